/** Clients that hold several things in one account, in a scenario with `modules.hedgers`. Each opens one account after another: a long
 *  position in both perpetuals, whose prices are inverse, or a short position against collateral that uses the pool's credit. So a jump
 *  bankrupts hedges (X400), and takes debts to the bound of the pool (X403). They predict no result. */

import { actorsFrom, clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Actor } from "../../../../chaos/workload/genesis.ts";
import type { WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { margin } from "../../margin/api.ts";
import { FIRST_MARK, MARKET_NUMBERS, opening } from "../../margin/sim/workload.ts";
import { lending } from "../api.ts";

const PAUSE_US = 500_000;

type Contracts = readonly [first: number, second: number];

export const hedgersOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "hedger keys", keys.scenario.modules?.hedgers ?? 0);

/** `spot` is the market of the collateral. */
export function startHedgers(context: WorkloadContext, spot: number): void {
  const actors = hedgersOf(context);
  const clients = clientsOf(context, lending, { actors, openMax: 128, firstClient: 6_500, streamName: "hedgers" });
  for (const actor of actors) {
    const act = (contracts: Contracts, turn: number, atUs: number): void => {
      clients.after(atUs, 2 * PAUSE_US, (nextUs) => act(contracts, turn + 1, nextUs));
      if (clients.hasRoom) clients.send(actor, turn % 2 === 0 ? hedge(contracts, turn) : shortOnCollateral(contracts, turn, spot), atUs);
    };
    // A gift succeeds only in a contract, and only once margin is active.
    const findContracts = (atUs: number): void => {
      const gifts = MARKET_NUMBERS.flatMap((market) => slotsOf(margin, "giveToFund", { market, grains: 1 }));
      clients.send(actor, gifts, atUs, ({ codes, atUs: doneUs }) => {
        const [first, second] = MARKET_NUMBERS.filter((_, at) => codes[at] === 0);
        if (first === undefined || second === undefined) clients.at(doneUs + PAUSE_US, findContracts);
        else clients.at(doneUs + 1, (nowUs) => act([first, second], 0, nowUs));
      });
    };
    clients.at(PAUSE_US, findContracts);
  }
}

const hedge = ([first, second]: Contracts, subaccount: number): readonly Operation[] => [
  ...opening(subaccount, 1_000),
  take({ subaccount, market: first, lots: 75 }),
  take({ subaccount, market: second, lots: 12 }),
];

/** It does not know the pool's credit, so it tries orders of halving size. */
const shortOnCollateral = ([, market]: Contracts, subaccount: number, spot: number): readonly Operation[] => [
  encodeMarketOperation({ type: "subaccountOpen", subaccount }),
  ...slotsOf(lending, "post", { subaccount, market: spot, lots: 200 }),
  ...[-128, -64, -32].map((lots) => take({ subaccount, market, lots })),
];

/** The band around the mark limits the price. */
function take({ subaccount, market, lots }: Readonly<Record<"subaccount" | "market" | "lots", number>>): Operation {
  const terms = lots > 0 ? ({ side: "buy", price: 2 * FIRST_MARK } as const) : ({ side: "sell", price: FIRST_MARK / 2 } as const);
  const size = Math.abs(lots);
  return encodeMarketOperation({ type: "place", subaccount, market, ...terms, mode: "immediateOrCancel", size, tillMs: 0, id: size });
}
