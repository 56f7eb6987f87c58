/** The hunting process: plants one bug before anything else is loaded, then runs case after case. Started by `hunting.ts` with an order as
 *  its argument; says what it does in JSON lines. Ends when nobody listens any more. */

import process from "node:process";
import { setImmediate } from "node:timers/promises";
import { messageOf } from "../../node/command/failure.ts";
import { type AppliedMutant, applyMutant } from "./apply.ts";
import { MutantDoesNotFit } from "./mutant.ts";
import type { Finding, MutationEvent, MutationOrder } from "./protocol.ts";
import { findMutant } from "./table.ts";

const ENVIRONMENT_EXIT_CODE = 2;

function say(event: MutationEvent): void {
  process.stdout.write(`${JSON.stringify(event)}\n`);
}

function plant(name: string): AppliedMutant {
  const mutant = findMutant(name);
  if (mutant === undefined) throw new MutantDoesNotFit(`${name} names no planted bug`);
  return applyMutant(mutant);
}

/** Processor time of this process, from its start. */
function spentSeconds(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1_000_000;
}

async function hunt(order: MutationOrder): Promise<void> {
  const applied = order.mutant === undefined ? undefined : plant(order.mutant);
  // Only now, so that the bug is in force in all that is loaded.
  const { caseAt, caseNamed } = await import("./cases.ts");
  const [missing] = applied?.notLoaded ?? [];
  if (missing !== undefined) throw new MutantDoesNotFit(`the simulator does not load ${missing}, so ${order.mutant} has no effect`);
  const from = typeof order.from === "string" ? caseNamed(order.from) : order.from;
  let cases = 0;
  while (cases < order.count && spentSeconds() < order.seconds) {
    const next = caseAt(from + cases, order.source);
    say({ type: "case", case: next.name });
    const finding = await judge(() => next.run());
    cases++;
    if (finding !== undefined) return say({ type: "found", case: next.name, finding, cases, seconds: spentSeconds() });
    // Lets the end of standard input through.
    await setImmediate();
  }
  say({ type: "nothing", cases, seconds: spentSeconds() });
}

/** A run that throws has found something too: the same case without the bug tells whether it was the bug. */
async function judge(run: () => Finding | undefined | Promise<Finding | undefined>): Promise<Finding | undefined> {
  try {
    return await run();
  } catch (error) {
    return { invariant: "noCrash", kind: "crash", detail: `the run itself failed: ${messageOf(error)}` };
  }
}

process.stdin.on("end", () => process.exit(ENVIRONMENT_EXIT_CODE));
process.stdin.resume();
hunt(JSON.parse(process.argv[2] ?? "{}") as MutationOrder).then(
  () => process.exit(0),
  (error: unknown) => {
    process.stderr.write(`${error instanceof Error ? (error.stack ?? error.message) : String(error)}\n`);
    process.exit(ENVIRONMENT_EXIT_CODE);
  },
);
