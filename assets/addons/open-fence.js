// Opens the TOML fence that an animated SVG carries, by going to its figure's address. `src/app/tour/start.rs` starts it.
import { parseFence } from "../../packages/embed/fence/parse.js";
import { figureAddress } from "../../packages/embed/still/address.js";

/** @type {(page: unknown, source: string) => void} */
export function start(_, source) {
  const figure = parseFence(source);
  const here = new URL(location.href);
  const address = new URL(figureAddress(here, figure, figure.query.lab));
  if (!here.searchParams.get("tour")?.endsWith(".svg")) return location.assign(address);

  // The address named the picture. Its other options still apply, and Back must not come here again.
  here.searchParams.delete("tour");
  for (const [name, value] of here.searchParams) address.searchParams.set(name, value);
  location.replace(address);
}
