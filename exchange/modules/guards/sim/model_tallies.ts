/** The model of the table `tallies` and of X540, in BigInt. */

import { equityOf } from "../../margin/state/service.ts";
import { ALL, type Context } from "./model_operations.ts";

export const [DRAIN_MS, DAY_MS, MAX] = [600_000n, 86_400_000, 2n ** 51n];
const FIELDS = [
  "lost",
  "gained",
  "gross",
  "trips",
  "own",
  "countMs",
  "day",
  "peer",
  "lead",
  "bought",
  "sold",
  "washTillMs",
  "washPeer",
  "frontRuns",
] as const;

export type Row = Record<(typeof FIELDS)[number], bigint>;

export const max = (a: bigint, b: bigint): bigint => (a > b ? a : b);
export const min = (a: bigint, b: bigint): bigint => (a < b ? a : b);
export const abs = (a: bigint): bigint => max(a, -a);
export const clamp = (a: bigint): bigint => max(-MAX, min(MAX, a));

/** Brings a row to the block's time, lets `change` work on it, and stores it. */
export function withRow<T>({ tables, block }: Context, key: { slot: number; asset: number }, change: (row: Row) => T): T {
  const stored = tables.tallies.get(key);
  const row = Object.fromEntries(FIELDS.map((name) => [name, BigInt(stored?.[name] ?? 0)])) as Row;
  const [now, day] = [BigInt(block.timeMs), BigInt(Math.floor(block.timeMs / DAY_MS))];
  for (const name of ["lost", "gained", "gross", "trips", "own"] as const)
    row[name] = (row[name] * max(0n, DRAIN_MS - (now - row.countMs))) / DRAIN_MS;
  if (row.day !== day) for (const name of ["peer", "lead", "bought", "sold", "frontRuns"] as const) row[name] = 0n;
  Object.assign(row, { countMs: now, day });
  const result = change(row);
  tables.tallies.put(key, Object.fromEntries(FIELDS.map((name) => [name, Number(row[name])])) as NonNullable<typeof stored>);
  return result;
}

export function countMarkouts(context: Context): void {
  const { tables, margin, markets, block } = context;
  for (const { key, value } of tables.markouts.list(ALL).entries.filter((each) => 1_000 * (each.key.second + 5) <= block.timeMs)) {
    tables.markouts.delete(key);
    margin.store.sync();
    const { slot } = key;
    const contract = margin.store.cleared(key.market);
    if (contract === undefined || [0, key.mark].includes(contract.price.mark)) continue;
    const loss = BigInt(value.bought - value.sold) * BigInt(key.mark - contract.price.mark) * BigInt(contract.listing.tickValue);
    const { asset } = contract.pool;
    const net = withRow(context, { slot, asset }, (row) => {
      const sum = clamp(row.lost - row.gained + clamp(loss));
      Object.assign(row, { lost: max(0n, sum), gained: max(0n, -sum), gross: max(0n, sum), own: min(row.own, max(0n, sum)) });
      return sum;
    });
    if (2n * net > limitAfter(context, { slot, asset }, net)) markets.guarding.interruptExposure(slot, block.timeMs);
  }
}

export function isAboveLimit(context: Context, key: { slot: number; asset: number }): boolean {
  const { gross = 0, countMs = 0 } = context.tables.tallies.get(key) ?? {};
  const loss = (BigInt(gross) * max(0n, DRAIN_MS - BigInt(context.block.timeMs - countMs))) / DRAIN_MS;
  return loss > limitAfter(context, key, loss);
}

/** Of a subaccount that has lost this much in contracts. */
function limitAfter({ tables, margin, markets, parameters }: Context, { slot, asset }: { slot: number; asset: number }, loss: bigint) {
  const [account, unit] = [margin.store.accounts[slot], BigInt(markets.asset(asset)?.unit ?? 0)];
  const own = BigInt(tables.limits.get({ slot })?.lossUnits ?? 0) * unit;
  const worth = BigInt(account === undefined ? markets.guarding.spotWorthOf(slot, asset) : equityOf(account)) + loss;
  return own || max(BigInt(parameters.lossUnitsMin) * unit, worth / 10n);
}
