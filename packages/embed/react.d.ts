// JSX types of <netsplit-lab> for React 19. Add them with `import "@netsplit/embed/react"`.
import type { DetailedHTMLProps, HTMLAttributes } from "react";
import type { Lab, LabAttributes } from "./index.js";

declare module "react" {
  namespace JSX {
    interface IntrinsicElements {
      "netsplit-lab": DetailedHTMLProps<HTMLAttributes<Lab>, Lab> & LabAttributes;
    }
  }
}
