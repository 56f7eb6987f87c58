/** `npm run bench -- --against COMMIT --only signers-transfers`: the rate of four validators with remote signers under the closed loop.
 *  The testnet's measured runs have no signers, so each side runs its own `measureProcessorTime`. */

import process from "node:process";
import type { Checkout } from "./checkout.ts";
import { runChild } from "./child.ts";
import type { Row, Side } from "./comparison.ts";
import type { Figure } from "./report.ts";

/** Both sides get a fixed time, since an earlier commit lacks the rule for warm-ups (SP23). */
const WARM_UP_MS = 30_000;
const DEADLINE_MS = 600_000;

/** RS19: every block crosses a connection to a signer, and is written once more. */
export const SIGNERS_ROWS: readonly Row<readonly Figure[]>[] = ["transfers", "payloads"].map((kind) => ({
  name: `signers-${kind}`,
  about: `cpu-${kind} with a remote signer for each validator`,
  args: [`cpu-${kind}`],
  figures: [{ name: `${kind}/s`, read: ([rate]) => rate?.value }],
}));

export const signersSideOf = (
  { name, root }: Checkout,
  { seconds, signal }: { readonly seconds: number; readonly signal: AbortSignal },
): Side<readonly Figure[]> => ({
  name,
  async run([plan]) {
    const run = { validators: 4, hasSigners: true, receipts: true, warmUpMs: WARM_UP_MS, measuredMs: 1_000 * seconds };
    const program = `
      const { measureProcessorTime, PROCESSOR_PLANS } = await import("./scripts/bench/processor_time.ts");
      const plan = PROCESSOR_PLANS.find(({ name }) => name === ${JSON.stringify(plan)});
      console.log(JSON.stringify(await measureProcessorTime(plan, ${JSON.stringify(run)})));`;
    const args = ["--input-type=module", "-e", program];
    const { output } = await runChild({ command: process.execPath, args, cwd: root, signal, deadlineMs: DEADLINE_MS + run.measuredMs });
    signal.throwIfAborted();
    return JSON.parse(output.at(-1) ?? "[]") as readonly Figure[];
  },
});
