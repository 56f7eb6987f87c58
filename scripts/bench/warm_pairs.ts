/** SP25: compares two running clusters under one load. It starts no process. */

import { messageOf } from "../../command/failure.ts";
import { describeWarmUp, type WarmUp } from "../../testnet/monitor/warm_up.ts";
import { type ComparedRow, compareRow, describeRows, type Row, type Side } from "./comparison.ts";

export interface WarmSide<Result> {
  readonly name: string;
  warmUp(): Promise<WarmUp>;
  /** Equal seeds give equal times of arrival. */
  measure(window: { readonly seconds: number; readonly seed: number }): Promise<Result>;
}

export interface WarmPairsPlan {
  /** Of each window. */
  readonly seconds: number;
  readonly pairs: number;
  readonly say: (line: string) => void;
}

/** A smaller difference between the warm-ups is not worth another run of the load. */
const SHORTFALL_MS_MIN = 2_000;

/** Prints the row as soon as it is complete. */
export async function compareWarm<Result>(
  row: Row<Result>,
  sides: Readonly<Record<"ours" | "theirs", WarmSide<Result>>>,
  { seconds, pairs, say }: WarmPairsPlan,
): Promise<ComparedRow> {
  function alternated({ name, measure }: WarmSide<Result>): Side<Result> {
    let pair = 0;
    return { name, run: () => measure({ seconds, seed: ++pair }) };
  }
  say(`${row.name}: ${row.about}`);
  const compared = await warmUpAlike([sides.theirs, sides.ours], say).then(
    (warmUps) => {
      const about = `${row.about}, windows of ${seconds} s (${warmUps.join("; ")})`;
      return compareRow({ ...row, about }, { sides: { ours: alternated(sides.ours), theirs: alternated(sides.theirs) }, pairs, say });
    },
    (error: unknown): ComparedRow => ({ ...row, pairs: 0, figures: [], failure: `the warm-up failed: ${messageOf(error)}` }),
  );
  say(describeRows([compared]));
  return compared;
}

/** The side that is steady sooner gets the load for as long as the other. Returns a line for each side. */
async function warmUpAlike(sides: readonly WarmSide<unknown>[], say: WarmPairsPlan["say"]): Promise<readonly string[]> {
  const ended: { readonly side: WarmSide<unknown>; readonly ms: number; readonly line: string }[] = [];
  for (const side of sides) {
    const warmUp = await side.warmUp();
    const line = `${side.name}: ${describeWarmUp(warmUp)}`;
    say(`  ${line}`);
    ended.push({ side, ms: warmUp.ms, line });
  }
  const longestMs = Math.max(...ended.map(({ ms }) => ms));
  for (const { side, ms } of ended)
    if (longestMs - ms >= SHORTFALL_MS_MIN) await side.measure({ seconds: (longestMs - ms) / 1_000, seed: 0 });
  return ended.map(({ line }) => line);
}
