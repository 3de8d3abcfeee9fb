// The default theme, with <netsplit-lab> on every page. The import is safe during server-side rendering.
import "@netsplit/embed";

export { default } from "vitepress/theme";
