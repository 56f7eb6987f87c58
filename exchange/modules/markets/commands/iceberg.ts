/** X66: runs an iceberg for `sealstone spot buy` and `sell` and those of margin, and prints its progress. The first Ctrl-C cancels the open slice, the second ends
 *  the command. */

import process from "node:process";
import type { IcebergProgress, IcebergRequest, MarketInfo } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import type { JsonChoice } from "../../../../command/result.ts";
import { END_SIGNALS } from "../../../../command/run.ts";
import { sent } from "../../../../command/sdk/client.ts";
import type { Side } from "../../../../types/markets/terms.ts";
import { describeIceberg } from "./text.ts";

export const VISIBLE = {
  "--visible <size>": "an iceberg: show only this size, and keep running to place the next slice; Ctrl-C cancels the rest",
} as const;

/** The options of an order that its slices take. Throws CommandFailure. */
export function sliceTermsOf({ price, slippage, id, mode }: { price?: string; slippage?: string; id?: number; mode?: string }) {
  if (price === undefined || slippage !== undefined || id !== undefined)
    throw usageFailure("--visible needs a --price, and takes no --slippage or --id");
  return { price, mode: mode as IcebergRequest["mode"] };
}

export async function followIceberg(
  start: (signal: AbortSignal) => AsyncIterator<IcebergProgress, void>,
  { market, side, json }: JsonChoice & { readonly market: MarketInfo; readonly side: Side },
): Promise<void> {
  const ending = new AbortController();
  const abort = (): void => ending.abort();
  for (const signal of END_SIGNALS) process.once(signal, abort);
  // A closed pipe must not leave a slice behind.
  process.stdout.on("error", abort);
  const steps = start(ending.signal);
  for (let step = await sent(steps.next()); step.done !== true; step = await sent(steps.next()))
    process.stdout.write(`${json === true ? JSON.stringify(step.value) : describeIceberg(market, side, step.value)}\n`);
}
