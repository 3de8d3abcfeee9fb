// The worker of Find a bug.
import { serve } from "./kit/worker.js";
import { faults } from "./search/faults.js";
import { seeds } from "./search/seeds.js";

serve((glue, run, ...args) => (run.lab === "own-system" ? faults : seeds)(glue, run, ...args));
