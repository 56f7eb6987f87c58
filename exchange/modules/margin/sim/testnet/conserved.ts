/** Checks MC1, MC4 and MC5 on a running chain, from the module's tables as a validator reports them, and from its proven balance. */

import type { ModuleClient, TableClient, TablePage } from "../../../../../client/modules/interface.ts";
import { Unreadable } from "../../../../../testnet/modules/checks.ts";
import { readValue } from "../../../../../testnet/modules/senders.ts";
import type { TableApi } from "../../../../../types/modules/declaration.ts";
import type { margin } from "../../api.ts";

type Reader = Pick<ModuleClient<typeof margin>, "accounts" | "positions" | "marks" | "listings" | "pools" | "health">;

const ATTEMPTS = 40;
const PAUSE_MS = 250;

/** Says what does not hold for the money in one asset; undefined if all does. `balance` reads the scaled base units in the module's
 *  account. Throws Unreadable. */
export async function findImbalance(reader: Reader, asset: number, balance: () => Promise<bigint>): Promise<string | undefined> {
  let last: string | undefined;
  // Forced orders go on after the traders have stopped. Two equal readings in a row are of one state.
  for (let attempt = 0; attempt < ATTEMPTS; attempt++) {
    const books = { ...(await readBooks(reader, asset)), balance: await balance() };
    const text = JSON.stringify(books, (_, each: unknown) => (typeof each === "bigint" ? `${each}` : each));
    if (text === last) return findError(books) ?? findNegativeEquity(reader, books);
    last = text;
    await new Promise((resolve) => setTimeout(resolve, PAUSE_MS));
  }
  throw new Unreadable("the accounts did not stop changing");
}

type Books = Awaited<ReturnType<typeof readBooks>>;

async function readBooks(reader: Reader, asset: number) {
  const markets = (await entriesOf(reader.listings))
    .filter(({ value }) => value.asset === asset && value.lot > 0)
    .map(({ key }) => key.market);
  const { held = 0, fees = 0 } = readValue(await reader.pools.get({ asset })) ?? {};
  return {
    markets,
    held,
    fees,
    dust: (await entriesOf(reader.marks)).filter(({ key }) => markets.includes(key.market)).map(({ value }) => value.dust),
    accounts: (await entriesOf(reader.accounts)).flatMap(({ key, value }) =>
      value.asset === asset ? [{ key, cash: value.cash - value.debt }] : [],
    ),
    positions: (await entriesOf(reader.positions))
      .filter(({ key }) => markets.includes(key.market))
      .map(({ key: { market }, value }) => ({ market, size: value.long - value.short, fundingSum: BigInt.asIntN(128, value.fundingSum) })),
  };
}

/** Where MC4 holds, the contracts' own funding sums drop out of MC1. */
function findError({ markets, held, fees, dust, accounts, positions, balance }: Books & { readonly balance: bigint }): string | undefined {
  const sum = (values: readonly (number | bigint)[]): bigint => values.reduce<bigint>((total, each) => total + BigInt(each), 0n);
  const uneven = markets.find((market) => sum(positions.flatMap((each) => (each.market === market ? [each.size] : []))) !== 0n);
  if (uneven !== undefined) return `the positions of market ${uneven} do not add up to 0 (MC4)`;
  const owned = sum([fees, ...accounts.map(({ cash }) => cash)]) * 2n ** 32n;
  const unsettled = sum([...dust, ...positions.map(({ size, fundingSum }) => BigInt(size) * fundingSum)]);
  if (owned + unsettled !== BigInt(held) * 2n ** 32n) return `cash, fees and funding do not add up to ${held} grains (MC1)`;
  return balance >= held ? undefined : `the module's account has ${balance} grains and owes ${held} (MC1)`;
}

async function findNegativeEquity(reader: Reader, { accounts }: Books): Promise<string | undefined> {
  for (const { key } of accounts) {
    const equity = readValue(await reader.health(key))?.equity ?? 0;
    if (equity < 0) return `subaccount ${key.subaccount} of ${key.owner} has an equity of ${equity} grains (MC5)`;
  }
  return undefined;
}

export async function entriesOf<T extends TableApi>(table: TableClient<T>): Promise<TablePage<T>["entries"]> {
  let page = readValue(await table.list({ count: 100 }));
  const entries = [...page.entries];
  while (page.next !== undefined) {
    page = readValue(await table.list({ count: 100, after: page.next }));
    entries.push(...page.entries);
  }
  return entries;
}
