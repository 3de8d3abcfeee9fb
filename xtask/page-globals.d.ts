// The globals that assets/boot.js defines, for `tsc --checkJs`. docs/PAGE-API.md describes the members of `netsplit`.
declare var netsplit: Record<string, any>;
declare var netsplitAddon: (name: string, options?: unknown) => Promise<void>;
/** From src/platform/api/mod.rs, once the page is ready. */
declare var netsplitFigure: {
  open(options: object): Promise<boolean>;
  act(name: string): Promise<void>;
  caption(): object;
  save(): string | undefined;
  restore(saved: string): void;
};
