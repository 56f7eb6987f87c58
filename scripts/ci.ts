/** The steps of `.ci/run` around the two gates: it installs the optional programs, and prints the end of the run. */

import { EXIT_CODES, usageFailure } from "../command/failure.ts";
import { runCommand } from "../command/run.ts";
import { installAll } from "./gate/install.ts";
import { INSTALLERS } from "./gate/installers.ts";
import { reportResults, writeInstallErrors } from "./gate/results.ts";

async function main([step, folder, ...rest]: readonly string[]): Promise<number> {
  if ((step !== "install" && step !== "report") || folder === undefined || rest.length > 0)
    throw usageFailure("give `install FOLDER` or `report FOLDER`; FOLDER holds the results of the run");
  if (step === "install") {
    writeInstallErrors(folder, await installAll(INSTALLERS, folder));
    return EXIT_CODES.ok;
  }
  const { lines, hasPassed } = reportResults(folder);
  process.stdout.write(`${lines.join("\n")}\n`);
  return hasPassed ? EXIT_CODES.ok : 1;
}

await runCommand({ name: "ci", run: main });
