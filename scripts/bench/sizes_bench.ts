/** What the size of the validator set costs one validator: its messages for a block, counted in the simulator, and the processor time of
 *  key generation with the real suite. No figure depends on the wall clock.
 *  Run: node scripts/bench/sizes_bench.ts [VALIDATORS …] */

import process from "node:process";
import { sizeOf } from "../../chaos/network/wire.ts";
import { parseScenario } from "../../chaos/scenario/schema.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";
import { SEALING_CONFIG } from "../../node/limits.ts";
import { runScenario } from "../../simulator/run.ts";
import { benchKeygen, type KeygenTimes } from "./keygen_times.ts";

export interface SizeReport {
  /** Sent by one validator, for one block. */
  readonly messages: number;
  readonly certificates: number;
  readonly kilobytes: number;
  readonly keygen: KeygenTimes;
  /** With f validators absent. */
  readonly keygenAbsent: KeygenTimes;
  readonly resharingAbsent: KeygenTimes;
}

export const SIZES = [16, 32, 64, 100, 128];
/** Messages are counted from the end of the first of these views to the end of the second. The key is live before. */
const VIEWS = { from: 9, to: 15 };
const RUN_MS = 800;

export async function benchSizes(sizes: readonly number[]): Promise<Record<string, SizeReport>> {
  const report: Record<string, SizeReport> = {};
  for (const count of sizes) {
    const absent = Math.floor((count - 1) / 3);
    report[`${count} validators`] = {
      ...countMessages(count),
      keygen: await benchKeygen({ count, absent: 0, isResharing: false }),
      keygenAbsent: await benchKeygen({ count, absent, isResharing: false }),
      resharingAbsent: await benchKeygen({ count, absent, isResharing: true }),
    };
  }
  return report;
}

/** A healthy chain with about three sealed transactions in a block. */
function countMessages(count: number): Pick<SizeReport, "messages" | "certificates" | "kilobytes"> {
  const { fewSealed, openMs } = SEALING_CONFIG.opening;
  const parsed = parseScenario({
    version: 1,
    validators: count,
    workload: { clients: 4, perSecond: 4, mix: { transfer: 1 } },
    protocol: { resendMs: 500 },
    sealing: { perSecond: 100, mix: { valid: 1 }, fewSealed, openMs, listIntervalMs: SEALING_CONFIG.listIntervalMs },
    phases: { faultsMs: RUN_MS },
  });
  if (!parsed.ok) throw new Error(`no scenario has ${count} validators`);
  const sent = { messages: 0, certificates: 0, bytes: 0 };
  const views = new Array<number>(count).fill(0);
  function observe(event: TraceEvent): void {
    if (event.type === "enteredView") views[event.validator] = event.view;
    if (event.type !== "sent") return;
    const view = views[event.from] as number;
    if (view <= VIEWS.from || view > VIEWS.to) return;
    sent.messages++;
    sent.bytes += sizeOf(event.message);
    if (event.kind === "certificate") sent.certificates++;
  }
  // A run that expects `break` ends with its first phase, and spares the rotation of leaders that the last checks wait for.
  const { violations } = runScenario({ ...parsed.scenario, expect: "break" }, { modules: [], observers: [observe] });
  if (violations[0] !== undefined) throw new Error(violations[0].detail);
  if (views.some((view) => view <= VIEWS.to)) throw new Error(`${count} validators did not all pass view ${VIEWS.to} in ${RUN_MS} ms`);
  const each = count * (VIEWS.to - VIEWS.from);
  return { messages: sent.messages / each, certificates: sent.certificates / each, kilobytes: sent.bytes / each / 1_000 };
}

if (import.meta.main) {
  const sizes = process.argv.slice(2).map(Number);
  process.stdout.write(`${JSON.stringify(await benchSizes(sizes.length === 0 ? SIZES : sizes), null, 2)}\n`);
}
