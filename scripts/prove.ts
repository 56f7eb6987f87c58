/** Command line of the machine-checked proof: `npm run prove`, see docs/design/proof.md. */

import process from "node:process";
import { runCommand } from "../command/run.ts";
import { allObligations } from "../consensus/proof/obligations.ts";
import { prove } from "./prove/command.ts";

await runCommand({ name: "prove", run: (args) => prove(args, allObligations(), (line) => void process.stdout.write(`${line}\n`)) });
