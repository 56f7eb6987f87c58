/** The child process of `npm run mutants`. It imports the module list only after the bug is planted. */

import { runMutantProcess } from "../simulator/mutants/mutant_process.ts";

runMutantProcess(async () => {
  const [{ MODULES }, { loadModules }] = await Promise.all([import("../modules/index.ts"), import("../chaos/module_sim.ts")]);
  return loadModules(MODULES);
});
