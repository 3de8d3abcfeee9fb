// The globals that assets/boot.js defines, for `tsc --checkJs`. docs/PAGE-API.md describes the members of `netsplit`.
declare var netsplit: Record<string, any>;
declare var netsplitAddon: (name: string, options?: unknown) => Promise<void>;
