/** X129: reads Nasdaq messages in LOBSTER's format: seconds after midnight, type, order id, shares, dollars × 10,000, and side.
 *  They name no owners and no blocks. So each order, and each run of executions with one time, is given to a random account, and a block
 *  is 100 ms. */

import { parseCsv } from "../../../../node/config/csv_text.ts";
import { InputError } from "../../../../types/assets/units.ts";
import { decimalMarkOf, isNumber, numberOf } from "../../../../types/csv/cells.ts";
import type { FlowMessage } from "../detector/flow.ts";
import { type Random, seededRandom } from "../detector/random.ts";
import { BLOCK_MS } from "../detector/synthetic_cases.ts";

export interface RecordedMessage {
  readonly timeMs: number;
  readonly type: "order" | "cancel" | "fill";
  /** 0 for a hidden order. */
  readonly id: number;
  readonly size: number;
  readonly price: number;
  /** Of the resting order. */
  readonly side: "buy" | "sell";
}

const TYPES = [undefined, "order", "cancel", "cancel", "fill", "fill"] as const;
/** An auction's trade, and a halt. */
const IGNORED_TYPES = [6, 7];
const DAY_SECONDS = 86_400;

/** In order of time. Rows without numbers, such as a header, are left out. Throws InputError. */
export function parseRecording(text: string): readonly RecordedMessage[] {
  const rows = parseCsv(text, { keepsErrors: true }).rows.filter(({ cells }) => cells.length > 1 && cells.some(isNumber));
  const mark = decimalMarkOf(rows.slice(0, 100).flatMap(({ cells }) => cells)) ?? ".";
  const messages = rows.flatMap(({ line, cells }): RecordedMessage[] => {
    const [seconds = -1, number = 0, id = -1, size = 0, price = 0, side] = cells.map((cell) => numberOf(cell, mark));
    if (IGNORED_TYPES.includes(number)) return [];
    const type = TYPES[number];
    const isInRange = seconds >= 0 && seconds <= DAY_SECONDS && id >= 0 && [size, price].every((each) => each > 0 && each < 1e15);
    if (type === undefined || !isInRange || (side !== 1 && side !== -1))
      throw new InputError(
        `line ${line} is not: seconds after midnight, type (1 to 7), order id, shares, dollars × 10,000, side (1 or -1)`,
      );
    return [{ timeMs: 1_000 * seconds, type, id, size, price: price / 10_000, side: side === 1 ? "buy" : "sell" }];
  });
  return messages.sort((a, b) => a.timeMs - b.timeMs);
}

/** Account k of `accounts` is drawn about 1/k as often as the first (Zipf's law). */
export function withOwners(recording: readonly RecordedMessage[], { accounts, seed }: Record<"accounts" | "seed", number>): FlowMessage[] {
  const random: Random = seededRandom(seed);
  const draw = (): string => `account ${Math.floor((accounts + 1) ** random())}`;
  const owners = new Map<number, string>();
  let run = { timeMs: -1, taker: "" };
  return recording.map(({ timeMs, type, id, side, size, price }) => {
    const account = owners.get(id) ?? draw();
    if (id !== 0) owners.set(id, account);
    const common = { timeMs, height: Math.floor(timeMs / BLOCK_MS), market: 1, size, price };
    if (type !== "fill") return { ...common, type, account, side };
    if (run.timeMs !== timeMs) run = { timeMs, taker: draw() };
    // Nobody trades with itself.
    const taker = run.taker === account ? "account 0" : run.taker;
    return {
      ...common,
      type,
      ...(side === "buy" ? { buyer: account, seller: taker, taker: "sell" } : { buyer: taker, seller: account, taker: "buy" }),
    };
  });
}
