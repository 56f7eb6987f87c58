/** Loans on a simulated chain, also on real processes. The fee asset is collateral for margin's asset, and follows the first feed of
 *  margin's workload. A lender supplies and redeems, a buyer bids below the index, and debtors open one account after another and borrow
 *  all that they can. All predict no result, and their operations fail until the module is active. */

import { actorsFrom, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { type Actor, FEE_ASSET, type ModuleGenesis, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { margin } from "../../margin/api.ts";
import { lending } from "../api.ts";
import { formatCollateralList } from "../wire/terms.ts";
import { hedgersOf, startHedgers } from "./hedgers.ts";

const UNIT = 100;
const asset = SECOND_ASSET;
/** A lot is one coin, which begins at 10,000 ticks and 100 units. */
const market = 1;
const PAUSE_US = 600_000;
const OPEN_MAX = 128;
const ROLES = [lenderOperations, buyerOperations, debtorOperations, debtorOperations];

export const PARAMETERS = { collateral: formatCollateralList([{ feed: "BTC/USD", market, haircutPpm: 100_000 }]), periodSeconds: 2 };

export function lendingGenesis(keys: WorkloadKeys): ModuleGenesis | undefined {
  if (!namesModule(keys.scenario, lending.name)) return undefined;
  const assets = [FEE_ASSET, asset].map((each) => ({ asset: each, grainDigits: 0, unit: UNIT }));
  return {
    spenders: [...actorsOf(keys), ...hedgersOf(keys)],
    sections: { listings: { assets, markets: [{ base: FEE_ASSET, quote: asset, lot: 100, tickValue: 1 }] } },
  };
}

export function startLendingWorkload(context: WorkloadContext): ModuleWorkload | undefined {
  if (!namesModule(context.scenario, lending.name)) return undefined;
  const actors = actorsOf(context);
  const clients = clientsOf(context, lending, { actors, openMax: OPEN_MAX, firstClient: 6_000, streamName: "lending workload" });
  for (const [index, actor] of actors.entries()) {
    const act = (turn: number, atUs: number): void => {
      clients.after(atUs, 2 * PAUSE_US, (nextUs) => act(turn + 1, nextUs));
      const operations = (ROLES[index] as (typeof ROLES)[number])(clients.stream, turn);
      const trades = ROLES[index] === debtorOperations && context.scenario.modules?.segregateAtMs !== undefined;
      if (clients.hasRoom) clients.send(actor, trades ? [...operations, ...perpetualOrders(clients.stream, turn)] : operations, atUs);
    };
    clients.after(0, PAUSE_US, (atUs) => act(0, atUs));
  }
  startHedgers(context, market);
  return {};
}

const actorsOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "lending keys", ROLES.length);

function lenderOperations(stream: Stream): readonly Operation[] {
  return [
    ...slotsOf(lending, "supply", { asset, grains: stream.between(4_000, 8_000) * UNIT }),
    ...slotsOf(lending, "redeem", { asset, shares: BigInt(stream.between(0, 500) * UNIT) }),
  ];
}

/** A bid at any price that the feed may have. */
function buyerOperations(stream: Stream, turn: number): readonly Operation[] {
  return [
    encodeMarketOperation({ type: "subaccountOpen", subaccount: 0 }),
    encodeMarketOperation({ type: "deposit", subaccount: 0, asset, grains: 20_000 * UNIT }),
    ...[7_700, 9_300].map((price, at) =>
      encodeMarketOperation({
        type: "place",
        subaccount: 0,
        market,
        side: "buy",
        mode: "postOnly",
        price,
        size: stream.between(5, 30),
        tillMs: 0,
        id: 2 * turn + at,
      }),
    ),
  ];
}

/** It does not know the price, so it tries withdrawals of halving size. */
function debtorOperations(stream: Stream, turn: number): readonly Operation[] {
  const subaccount = stream.chance(0.7) ? turn : stream.between(0, turn);
  if (subaccount !== turn) {
    const repayment = slotsOf(margin, "deposit", { subaccount, asset, grains: 1_700 * UNIT });
    return [...repayment, ...slotsOf(lending, "release", { subaccount, market, lots: 20 })];
  }
  return [
    encodeMarketOperation({ type: "subaccountOpen", subaccount }),
    ...slotsOf(lending, "post", { subaccount, market, lots: 20 }),
    ...[1_024, 512, 256, 128, 64, 32, 16].flatMap((units) => slotsOf(margin, "withdraw", { subaccount, grains: units * UNIT })),
  ];
}

/** X421: they make the newest account a mixed one until the switch, and are refused after it. The contracts follow the spot markets. */
function perpetualOrders(stream: Stream, subaccount: number): readonly Operation[] {
  const [side, price] = stream.pick([
    ["buy", 10_500],
    ["sell", 9_500],
  ] as const);
  const order = { type: "place", subaccount, side, mode: "immediateOrCancel", price, size: 3, tillMs: 0, id: 0 } as const;
  const deposit = slotsOf(margin, "deposit", { subaccount, asset, grains: 300 * UNIT });
  return [...deposit, ...[2, 3, 4, 5].map((contract) => encodeMarketOperation({ ...order, market: contract }))];
}
