/** The child process of a mutation run: plants one bug before anything else is loaded, then runs case after case. It takes an order as its
 *  argument, reports in JSON lines, and exits when its standard input closes. */

import process from "node:process";
import { setImmediate } from "node:timers/promises";
import type { SimulatedModule } from "../../chaos/module_sim.ts";
import type { Finding } from "../../chaos/modules/mutation_hooks.ts";
import { messageOf } from "../../command/failure.ts";
import { applyMutant } from "./apply.ts";
import { MutantDoesNotFit } from "./mutant.ts";
import type { MutationEvent, MutationOrder } from "./protocol.ts";

const ENVIRONMENT_EXIT_CODE = 2;

/** Must import the module list only when it is called. */
type ModuleLoader = () => Promise<readonly SimulatedModule[]>;

function say(event: MutationEvent): void {
  process.stdout.write(`${JSON.stringify(event)}\n`);
}

/** Processor time of this process, from its start. */
function spentSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000_000;
}

async function search(order: MutationOrder, loadModules: ModuleLoader): Promise<void> {
  const applied = order.mutant === undefined ? undefined : applyMutant(order.mutant);
  // Imported only now, so that the bug is in force in everything that loads.
  const { caseAt, caseNamed } = await import("./cases.ts");
  const modules = await loadModules();
  const [missing] = applied?.notLoaded ?? [];
  if (missing !== undefined) throw new MutantDoesNotFit(`the simulator does not load ${missing}, so ${order.mutant?.name} has no effect`);
  const from = typeof order.from === "string" ? caseNamed(order.from, modules) : order.from;
  let cases = 0;
  while (cases < order.count && spentSeconds() < order.seconds) {
    const next = caseAt(from + cases, order.source, modules);
    say({ type: "case", case: next.name });
    const finding = await findingOf(() => next.run());
    cases++;
    if (finding !== undefined) return say({ type: "found", case: next.name, finding, cases, seconds: spentSeconds() });
    // Yields to the event loop, so that the end of standard input is noticed.
    await setImmediate();
  }
  say({ type: "nothing", cases, seconds: spentSeconds() });
}

/** An exception counts as a finding too; the control run shows whether the bug caused it. */
async function findingOf(run: () => Finding | undefined | Promise<Finding | undefined>): Promise<Finding | undefined> {
  try {
    return await run();
  } catch (error) {
    return { invariant: "noCrash", kind: "crash", detail: `the run itself failed: ${messageOf(error)}` };
  }
}

export function runMutantProcess(loadModules: ModuleLoader): void {
  process.stdin.on("end", () => process.exit(ENVIRONMENT_EXIT_CODE));
  process.stdin.resume();
  search(JSON.parse(process.argv[2] ?? "{}") as MutationOrder, loadModules).then(
    () => process.exit(0),
    (error: unknown) => {
      process.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
      process.exit(ENVIRONMENT_EXIT_CODE);
    },
  );
}
