/** The model of far jumps (X280, X281) and of the guardian's hold (X282), from SPEC.md. */

import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { oracles } from "../api.ts";
import { numbersOf } from "./decimals_model.ts";

type Context = ModuleContext<typeof oracles> & { readonly venue: { deadlineTimeMs(): number } };
type Second = Readonly<Record<"feed" | "median" | "price" | "validMs" | "jumpPpm", number>> & { readonly passesJumpLimit: boolean };

const MILLION = 1_000_000n;

function rowOf({ tables }: Context, feed: number) {
  const price = tables.indices.get({ feed })?.price ?? 0;
  return tables.farJumps.get({ feed }) ?? { reference: price, nextReference: price, farMedian: 0, waitedSeconds: 0, heldUntilMs: 0 };
}

/** Updates the feed's row for a second with a median, and returns whether that median has to wait. */
export function waitsAsFarJump(context: Context, { feed, median, price, validMs, jumpPpm, passesJumpLimit }: Second): boolean {
  const { tables, block, emit, api, changes } = context;
  if (api.version === 1 || !changes.farJumpsWait) return false;
  const before = rowOf(context, feed);
  const rates = tables.bounds
    .list({ limit: 1_000 })
    .entries.flatMap(({ key, value }) => (numbersOf(context, feed).includes(key.feed) ? [value.jumpPpm] : []));
  const differs = (other: number, times: number): boolean => {
    const factor = MILLION + BigInt(times * Math.max(50_000, Math.min(...rates)));
    return BigInt(median) * MILLION > BigInt(other) * factor || BigInt(other) * MILLION > BigInt(median) * factor;
  };
  const known = [price, before.reference];
  const isBelow = known.every((each) => BigInt(median) * MILLION < BigInt(each) * BigInt(1_000_000 - jumpPpm));
  const isAbove = known.every((each) => BigInt(median) * MILLION > BigInt(each) * BigInt(1_000_000 + jumpPpm));
  const staysAway = before.farMedian !== 0 && (isBelow || isAbove);
  const isDoubted = price > 0 && rates.length > 0 && (staysAway || differs(before.reference, 5) || known.every((each) => differs(each, 3)));
  const waited = isDoubted && before.farMedian !== 0 && !differs(before.farMedian, 3) ? before.waitedSeconds : 0;
  const mayMove = passesJumpLimit && context.venue.deadlineTimeMs() >= before.heldUntilMs;
  if (isDoubted && !(waited >= 300 && mayMove)) {
    tables.farJumps.put({ feed }, { ...before, farMedian: median, waitedSeconds: waited + 1 });
    if (waited === 0) emit.farJumpBegan({ feed, price, reference: before.reference, median });
    return true;
  }
  const after = { ...before, farMedian: 0, waitedSeconds: 0 };
  if (isDoubted || price === 0) Object.assign(after, { reference: median, nextReference: median });
  else if (mayMove && validMs < block.timeMs - (block.timeMs % 15_000))
    Object.assign(after, { reference: before.nextReference, nextReference: median });
  tables.farJumps.put({ feed }, after);
  return false;
}

export function holdFeed(context: Context, { feed, seconds }: Readonly<Record<"feed" | "seconds", number>>) {
  const { tables, block, changes, emit } = context;
  if (!changes.farJumpsWait) return "revisionTooLow";
  if (!tables.terms.has({ feed }) || seconds > 3 * 86_400) return "badHold";
  const untilMs = block.timeMs + 1_000 * seconds;
  for (const each of numbersOf(context, feed)) tables.farJumps.put({ feed: each }, { ...rowOf(context, each), heldUntilMs: untilMs });
  emit.feedHeld({ feed, untilMs });
  return "ok";
}
