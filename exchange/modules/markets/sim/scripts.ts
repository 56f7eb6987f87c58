/** CM6: the markets' operations by name, and the life of a subaccount, which uses all that traders have. */

import { type Script, type ScriptContext, send } from "../../../../chaos/combined/script.ts";
import type { LegacyOperations } from "../../../../chaos/modules/declared.ts";
import { FEE_ASSET } from "../../../../chaos/workload/genesis.ts";
import * as operations from "../../../../types/markets/market_operation.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";

export const legacyOperations: LegacyOperations = {
  names: [...Object.keys(operations.MARKET_OPERATION_KINDS), "orderLimitSet"],
  nameOfSlot: (slot) => operations.decodeMarketOperation(slot)?.type,
};

export const scripts = (context: ScriptContext): readonly Script[] =>
  context.scenario.markets === undefined ? [] : [useSubaccount(context)];

function* useSubaccount({ actors: [owner, agent] }: ScriptContext): Script {
  const own = (...asked: readonly operations.MarketOperation[]) => send(owner, asked.map(operations.encodeMarketOperation));
  const subaccount = 0;
  const money = { subaccount: 0, asset: FEE_ASSET, grains: 1_000_000 };
  const named = { subaccount, market: 2, id: 1 };
  const rights = { type: "agentSet", subaccount, key: agent.account, market: ALL_MARKETS, tillMs: 0 } as const;
  yield own({ type: "subaccountOpen", subaccount }, { type: "deposit", ...money }, { type: "orderLimitSet", subaccount, units: 1_000 });
  yield own(
    { type: "place", ...named, side: "buy", mode: "postOnly", price: 1, size: 2_000, tillMs: 0 },
    { type: "cancel", ...named, openSize: 0 },
  );
  yield own({ type: "cancelAfter", subaccount, height: 0 }, { type: "cancelAll", subaccount, market: ALL_MARKETS, sides: "both" });
  yield send(agent, operations.encodeMarketOperation({ type: "agentServe", subaccount, owner: owner.account }));
  yield own({ ...rights, rights: "trade" });
  yield own({ ...rights, rights: "none" }, { type: "withdraw", ...money });
  yield own({ type: "subaccountClose", subaccount });
}
