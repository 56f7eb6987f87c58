/** The row `perpetual-orders` of `--against`: the ledger's processor time for orders in a perpetual, with events and the state root. Both
 *  ledgers run in this process, each at its latest revision, and take turns, so that a busy machine slows them alike. */

import { join } from "node:path";
import process from "node:process";
import { pathToFileURL } from "node:url";
import type { Checkout } from "../../../scripts/bench/checkout.ts";
import { pathIn } from "../../../scripts/bench/checkout.ts";
import { type ComparedRow, compareRow, type Row, type Side } from "../../../scripts/bench/comparison.ts";
import { assert } from "../../../types/assert.ts";
import type * as Fixture from "../../modules/margin/sim/fixture.ts";
import { DEFAULT_CONTRACT_FEES } from "../../modules/margin/wire/contracts.ts";

type Times = Readonly<Record<"restUs" | "takeUs" | "cancelUs", number>>;

export const PERPETUALS_ROW: Row<Times> = {
  name: "perpetual-orders",
  about: "the ledger's processor time for orders of 128 accounts in one perpetual",
  args: [],
  figures: [
    { name: "an order, µs", note: "to 7a88b491: ≤ 1.05", read: ({ restUs, takeUs }) => (restUs + takeUs) / 2 },
    { name: "one that rests, µs", read: ({ restUs }) => restUs },
    { name: "one that fills, µs", read: ({ takeUs }) => takeUs },
    { name: "a cancel, µs", read: ({ cancelUs }) => cancelUs },
  ],
};

const TRADERS = Array.from({ length: 128 }, (_, index) => `trader ${index}`);
const ORDERS_OF_TRADER = 32;
const WARM_UP_TURNS = 8;
/** A turn is short, so it takes many to even out the garbage collector. */
const TURNS_OF_PAIR = 16;

export async function comparePerpetuals(
  checkouts: Readonly<Record<"ours" | "theirs", Checkout>>,
  { pairs }: { readonly pairs: number },
): Promise<ComparedRow> {
  const sides = { ours: await sideOf(checkouts.ours), theirs: await sideOf(checkouts.theirs) };
  const say = (): void => undefined;
  await compareRow(PERPETUALS_ROW, { sides, pairs: WARM_UP_TURNS, say });
  return compareRow(PERPETUALS_ROW, { sides, pairs: TURNS_OF_PAIR * pairs, say });
}

async function sideOf({ name, root }: Checkout): Promise<Side<Times>> {
  const load = (path: string) => import(pathToFileURL(join(root, pathIn(root, path))).href);
  let turn: (() => Times) | undefined;
  // The first run loads the files, so a commit that lacks them fails only this row.
  async function open(): Promise<() => Times> {
    const hasher = await (await load("scripts/bench/ledger_bench.ts")).loadHasher();
    const { LATEST_REVISION: revision } = await load("types/revisions.ts");
    return turnsOf(await load("exchange/modules/margin/sim/fixture.ts"), { hasher, revision });
  }
  return {
    name,
    async run() {
      turn ??= await open();
      return turn();
    },
  };
}

function turnsOf({ MarginFixture, BTC, START_PRICE, order }: typeof Fixture, options: Fixture.FixtureOptions): () => Times {
  const fixture = new MarginFixture({ ...options, traders: TRADERS, fees: DEFAULT_CONTRACT_FEES, isAudited: false });
  for (const name of TRADERS) fixture.open(name, 1_000_000);
  const lotsNow = (): number => fixture.sizeOf(TRADERS[0] as string);

  function usOf(operationOf: (trader: number, index: number) => Fixture.Plan[1]): number {
    const operationsOf = (trader: number) => Array.from({ length: ORDERS_OF_TRADER }, (_, index) => operationOf(trader, index));
    const block = fixture.block(TRADERS.map((name, trader) => [name, ...operationsOf(trader)]));
    const start = process.cpuUsage();
    const { receipts } = fixture.ledger.execute(block);
    const { user, system } = process.cpuUsage(start);
    assert(
      receipts.every(({ code }) => code === 0),
      "the measured operations succeed",
    );
    return (user + system) / (TRADERS.length * ORDERS_OF_TRADER);
  }

  let turn = 0;
  return () => {
    turn++;
    fixture.second();
    // Half of the accounts sell and the others buy, and they change sides with each turn.
    const isSeller = (trader: number): boolean => (trader + turn) % 2 === 0;
    const rest = (trader: number, id: number, ticks: number) =>
      order(isSeller(trader) ? "sell" : "buy", 100, START_PRICE + (isSeller(trader) ? ticks : -ticks), { id, mode: "postOnly" });
    const firstId = 3 * ORDERS_OF_TRADER * turn;
    const restUs = usOf((trader, index) => rest(trader, firstId + index, 1 + ((7 * trader + index) % 60)));
    const before = lotsNow();
    const takeUs = usOf((trader, index) => {
      const fields = { id: firstId + ORDERS_OF_TRADER + index, mode: "immediateOrCancel" } as const;
      return order(isSeller(trader) ? "sell" : "buy", 100, START_PRICE + (isSeller(trader) ? -100 : 100), fields);
    });
    assert(Math.abs(lotsNow() - before) === 2 * 100 * ORDERS_OF_TRADER, "all orders have traded");
    usOf((trader, index) => rest(trader, firstId + 2 * ORDERS_OF_TRADER + index, 1 + index));
    const cancelUs = usOf((_, index) => {
      return { type: "cancel", subaccount: 0, market: BTC, id: firstId + 2 * ORDERS_OF_TRADER + index, openSize: 0 };
    });
    return { restUs, takeUs, cancelUs };
  };
}
