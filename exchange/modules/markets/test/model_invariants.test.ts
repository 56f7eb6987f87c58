/** What must hold in the markets after every block: each rule is noticed when it is broken. */

import t from "tap";
import { LedgerModel } from "../../../../chaos/workload/ledger_model.ts";
import { modules } from "../../../../test/support/simulator.ts";
import { type ChainId, Height } from "../../../../types/ids.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { findMarketsError } from "../sim/checks.ts";
import { beginningOfTrade, comparedGenesis, FULL_LIMITS, TRADERS } from "../sim/compared_chain.ts";
import type { MarketsModel } from "../sim/model.ts";
import { marketsModelOf } from "../sim/module_model.ts";

const CHAIN_ID = "ab".repeat(32) as ChainId;
const [BUYER, SELLER] = TRADERS as [(typeof TRADERS)[0], (typeof TRADERS)[0]];

/** Two orders rest, 10 ticks apart. */
function tradedLedger(): { readonly ledger: LedgerModel; readonly markets: MarketsModel } {
  const ledger = new LedgerModel({
    genesis: comparedGenesis({ hasDeposits: false, version: 2 }),
    chainId: CHAIN_ID,
    limits: FULL_LIMITS,
    modules,
  });
  const order = (side: "buy" | "sell", price: number): readonly Operation[] => [
    encodeMarketOperation({ type: "place", subaccount: 0, market: 1, side, mode: "limit", price, size: 20, tillMs: 0, id: 1 }),
  ];
  const orders = [
    { sender: BUYER, operations: order("buy", 990) },
    { sender: SELLER, operations: order("sell", 1_000) },
  ];
  for (const [index, block] of [...beginningOfTrade(), orders].entries()) {
    const payloads = block.map(({ sender, operations }) => ({
      chainId: CHAIN_ID,
      sender,
      operations,
      nonce: index,
      expiryHeight: Height.of(100),
      feeMax: 1_000n,
    }));
    ledger.execute({ height: index + 1, timeMs: 2_000_000 + index, payloads });
  }
  return { ledger, markets: marketsModelOf(ledger) };
}

t.test("findMarketsError: nothing is wrong, nothing is found", async (t) => {
  const { ledger, markets } = tradedLedger();
  t.equal(markets.orders.all().length, 2);
  t.equal(findMarketsError(ledger, markets), undefined);
});

const BROKEN: readonly (readonly [rule: string, breakIt: (markets: MarketsModel) => void])[] = [
  ["MC1", ({ money }) => money.add(`${BUYER}/0`, 1, { free: 1n })],
  [
    "MC1",
    ({ assets, money }) => {
      const asset = assets.get("1");
      if (asset !== undefined) assets.set("1", { ...asset, held: asset.held + 10n ** 9n });
      money.add(`${BUYER}/0`, 1, { free: 10n ** 9n });
    },
  ],
  ["MC2", ({ money }) => money.add(`${BUYER}/0`, 1, { free: -1n, reserved: 1n })],
  [
    "MC3",
    (markets) => {
      const ask = markets.orders.all().find(({ side }) => side === "sell");
      if (ask !== undefined) Object.assign(ask, { price: 990n });
    },
  ],
];

for (const [rule, breakIt] of BROKEN) {
  t.test(`findMarketsError: ${rule} is broken, it is named`, async (t) => {
    const { ledger, markets } = tradedLedger();
    breakIt(markets);
    t.match(findMarketsError(ledger, markets), new RegExp(`^${rule}:`));
  });
}
