/** Runs the maker's strategy against a ledger in this process. */

import type { Ledger } from "../../../../ledger/ledger.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { margin } from "../api.ts";
import { makerSettingsOf, termsOf } from "../commands/maker/settings.ts";
import type { Observation, Operations } from "../commands/maker/strategy.ts";
import { activeOf, slotsOf } from "../sim/fixture.ts";

export const termsWith = (settings: object, unit: number) =>
  termsOf(makerSettingsOf({ subaccount: 0, ...settings }), { symbol: "USD", grain: { numerator: 1n, denominator: BigInt(unit) } });

export function observe(ledger: Ledger, owner: string, unit: number): Observation {
  const module = activeOf(ledger, margin);
  const listed = module.query("contracts", {}).output;
  const account = module.query("health", { owner, subaccount: 0 }).output;
  const orders = marketsOf(ledger).openOrders({ owner, number: 0 }) ?? [];
  return { ...listed, account, orders, nowMs: listed.timeMs, unit, orderValueMin: 10 * unit, hasTimer: true, hasFeeFunds: true };
}

export const encoded = (operations: Operations) =>
  operations.flatMap((each) => ("api" in each ? slotsOf(each.api, each.name, each.input) : each));
