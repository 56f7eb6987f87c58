/** `npm run bench -- --against COMMIT`: alternates the testnet of this checkout with that of another. Each side brings its own
 *  validators, load generator and dependencies, and both run on this runtime. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { type OrdersTiming, ordersSideOf } from "../../exchange/scripts/bench/orders/index.ts";
import { ordersRowsOf, rowOf } from "../../exchange/scripts/bench/orders/rows.ts";
import { comparePerpetuals, PERPETUALS_ROW } from "../../exchange/scripts/bench/perpetuals_row.ts";
import {
  compareWarmOrders,
  compareWarmPayloads,
  WARM_ORDERS,
  WARM_PAYLOADS,
  type WarmRowsPlan,
} from "../../exchange/scripts/bench/warm_rows.ts";
import { describeWarmUp, type WarmUp } from "../../testnet/monitor/warm_up.ts";
import { type Checkout, INSTALL, withCheckout } from "./checkout.ts";
import { runChild } from "./child.ts";
import { runTestnetOf, TESTNET_SCRIPT } from "./cluster.ts";
import { type ComparedRow, type Comparison, compareRow, type Row, type Side } from "./comparison.ts";
import { compareEncryption, ENCRYPTION_ROW } from "./encryption_row.ts";
import { compareFirstBlocks, FIRST_BLOCK_ROW } from "./first_block.ts";
import { untilInterrupted } from "./harness.ts";
import { compareInstalled, INSTALLED_ROWS } from "./installed/rows.ts";
import { type Context, ownCheckout, withInstalled } from "./installed/workspace.ts";
import { SIGNERS_ROWS, signersSideOf } from "./signers_rate.ts";
import { compareStarts, START_ROW } from "./start.ts";

export interface ComparisonPlan {
  readonly rows: readonly Row[];
  /** The length of each run. */
  readonly seconds: number;
  readonly pairs: number;
  /** Undefined if no row of orders is wanted. */
  readonly orders?: OrdersTiming | undefined;
  /** For the rows `warm-…`. The bound of the warm-up is that of all rows. */
  readonly warm: Pick<WarmRowsPlan, "seconds" | "warmUpMsMax" | "wanted">;
  /** For the rows `installed…`. */
  readonly installed: Pick<Context, "seconds" | "warmUpMsMax">;
  /** The rows that are no plain run of the testnet, such as `start` and `warm-…`, run only if they are named here. */
  readonly only?: readonly string[];
  readonly cache?: string | undefined;
  readonly say: (line: string) => void;
}

const HELP_DEADLINE_MS = 120_000;

/** `wanted` is a commit or a directory. Rejects with Interrupted after a signal, when all processes and files are gone. */
export function compareWith(wanted: string, plan: ComparisonPlan): Promise<Comparison> {
  const { seconds, pairs, orders, say, only = [] } = plan;
  return untilInterrupted((signal) =>
    withCheckout(wanted, { repository: PROJECT_ROOT, install: INSTALL, say, signal, cache: plan.cache }, async (other) => {
      const own = { name: "this checkout", root: PROJECT_ROOT };
      const rows: ComparedRow[] = [];
      if (plan.rows.length > 0) {
        const canWarmUp = existsSync(join(other.root, "testnet", "run", "warm_up.ts"));
        if (!canWarmUp) say(`the testnet of ${other.name} has no --warm-up, so both testnets are measured cold`);
        const alike = { ...plan, warm: { ...plan.warm, warmUpMsMax: canWarmUp ? plan.warm.warmUpMsMax : 0 } };
        const sides = { theirs: await prepareSide(other, alike, signal), ours: await prepareSide(own, alike, signal) };
        for (const row of plan.rows) {
          signal.throwIfAborted();
          say(`${row.name}: testnet ${row.args.join(" ")}`);
          rows.push(await compareRow(row, { sides, pairs, say }));
        }
      }
      for (const wanted of ordersRowsOf(only)) {
        if (orders === undefined) break;
        const timing = { ...orders, isWithoutThreads: wanted.isWithoutThreads };
        const row = { ...rowOf(wanted, timing.wanted), about: `steps of ${timing.seconds} s, ${wanted.about}` };
        say(`${row.name}: ${row.about}`);
        const sides = { theirs: ordersSideOf(other, timing, { say, signal }), ours: ordersSideOf(own, timing, { say, signal }) };
        rows.push(await compareRow(row, { sides, pairs, say }));
      }
      const warm = { ...plan.warm, pairs, say, signal };
      if (only.includes(WARM_ORDERS)) rows.push(...(await compareWarmOrders({ ours: own, theirs: other }, warm)));
      if (only.includes(WARM_PAYLOADS)) rows.push(...(await compareWarmPayloads({ ours: own, theirs: other }, warm)));
      if (only.includes(ENCRYPTION_ROW.name)) rows.push(await compareEncryption({ ours: own, theirs: other }, { pairs, say }));
      if (only.includes(PERPETUALS_ROW.name)) rows.push(await comparePerpetuals({ ours: own, theirs: other }, { pairs }));
      for (const row of SIGNERS_ROWS.filter(({ name }) => only.includes(name))) {
        const sides = { theirs: signersSideOf(other, { seconds, signal }), ours: signersSideOf(own, { seconds, signal }) };
        rows.push(await compareRow(row, { sides, pairs, say }));
      }
      if (only.includes(FIRST_BLOCK_ROW.name)) rows.push(await compareFirstBlocks({ ours: own, theirs: other }, { pairs, say, signal }));
      if (only.includes(START_ROW.name)) rows.push(await compareStarts({ ours: own, theirs: other }, { pairs, say, signal }));
      if (INSTALLED_ROWS.some((name) => only.includes(name))) {
        const compared = await withInstalled(other, plan, (theirs) =>
          withInstalled(ownCheckout(), plan, (ours) => compareInstalled({ ours, theirs }, only, { ...plan.installed, pairs, say, signal })),
        );
        if (rows.length === 0) return { against: other.name, seconds: plan.installed.seconds, rows: compared };
        rows.push(...compared);
      }
      const hasSteps = orders !== undefined || only.includes(WARM_ORDERS) || only.includes(WARM_PAYLOADS);
      return { against: other.name, seconds: plan.rows.length === 0 && hasSteps ? warm.seconds : seconds, rows };
    }),
  );
}

/** Runs the checkout's testnet once, because the first start compiles the sources, those of the signature threads too. */
async function prepareSide({ name, root }: Checkout, { seconds, say, warm }: ComparisonPlan, signal: AbortSignal): Promise<Side> {
  say(`compiling ${name}`);
  const helpArgs = scriptArgs(OWN_RUNTIME, TESTNET_SCRIPT, ["--help"]);
  const help = await runChild({ command: process.execPath, args: helpArgs, cwd: root, signal, deadlineMs: HELP_DEADLINE_MS });
  // A commit without this option has no root over results, so both sides run the same chain.
  const receipts = help.output.some((line) => line.includes("--no-receipts")) ? ["--no-receipts"] : [];

  async function run(args: readonly string[], duration: number, msMax: number): ReturnType<Side["run"]> {
    const warmUps = { msMax, onEnd: (warmUp: WarmUp) => say(`  ${name}: ${describeWarmUp(warmUp)}`) };
    const summary = await runTestnetOf(root, { args: [...receipts, ...args], duration, say, warmUps, signal });
    // A run that was ended early has a summary too.
    signal.throwIfAborted();
    return summary;
  }

  try {
    await run(["--load", "1000"], 1, 0);
  } catch (cause) {
    throw new CommandFailure("environment", `--against: the testnet of ${name} does not run: ${messageOf(cause)}`, { cause });
  }
  return { name, run: (args) => run(args, seconds, warm.warmUpMsMax) };
}
