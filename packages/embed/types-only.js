// The empty module behind the entry points that only declare types.
export {};
