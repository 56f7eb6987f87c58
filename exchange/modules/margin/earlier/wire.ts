/** The encodings of version 1, which put later features into fields that were declared for something else (X240). This is the only
 *  file that knows them. Its operations stay valid on every version. */

import type { Values } from "../../../../types/modules/declaration.ts";
import type { margin } from "../api.ts";
import { PROFIT_WAIT_SECONDS } from "../wire/contracts.ts";
import { areTierFieldsValid, type TierFields } from "../wire/fee_tiers.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";

type Operations = typeof margin.operations;
type Row<Name extends keyof typeof margin.tables> = Values<(typeof margin.tables)[Name]["value"]["fields"]>;
type Terms = Omit<Call<"setTerms">["input"], "market">;

/** An operation of margin with its arguments. */
export type Call<Names extends keyof Operations = keyof Operations> = {
  [Name in Names]: { readonly name: Name; readonly input: Values<Operations[Name]["fields"]> };
}[Names];

/** No market has these numbers. */
const PROFIT_MARKET = 2 ** 31;
const TIER_MARKET = 2 ** 31 + 1;
/** `initialPpm` of a tier's `setTerms`. */
const TIER_ACTION = { set: 0, remove: 1 } as const;
/** Added to the `limit` of a stop-limit. No price has this bit. */
const RESTS_TAG = 2 ** 31;
/** Added to a value that stands in a field whose own values are smaller. */
const VALUE_TAG = 2 ** 52;

const NO_TERMS = { initialPpm: 0, takerPpm: 0, makerPpm: 0, rebatePpm: 0 } as const;
const NO_CONTRACT = { feed: 0, asset: 0, lot: 0, sizeDecimals: 0, tick: 0, tickValue: 0, fund: 0 } as const;

/** The call in the form that a chain with this version of margin accepts. CL90: a node that denies the module gets no earlier form. */
export function callForVersion(call: Call, version: number): Call {
  if (version !== 1) return call;
  switch (call.name) {
    case "setProfitWait":
      return { name: "setTerms", input: { ...NO_TERMS, market: PROFIT_MARKET, capUnits: call.input.seconds } };
    case "freezeProfits":
      return { name: "lowerCap", input: { market: PROFIT_MARKET, capUnits: call.input.seconds } };
    case "setFeeTier":
      return { name: "setTerms", input: { market: TIER_MARKET, ...termsOf(call.input) } };
    case "removeFeeTier":
      return {
        name: "setTerms",
        input: { ...NO_TERMS, market: TIER_MARKET, initialPpm: TIER_ACTION.remove, capUnits: call.input.fromUnits },
      };
    case "placeTriggerOrder": {
      const { subaccount, id, market, side, kind, isReduceOnly, triggerPrice, size } = call.input;
      const plain = { subaccount, id, market, side, kind, isReduceOnly, triggerPrice, size };
      return { name: "placeTrigger", input: { ...plain, limit: packLimit(call.input) } };
    }
    default:
      return call;
  }
}

/** What a call does, as an operation of today. Most calls mean themselves. */
export function meaningOf(call: Call): Call {
  const { name, input } = call;
  if (name === "placeTrigger" && input.limit >= RESTS_TAG)
    return { name: "placeTriggerOrder", input: { ...input, ...NO_TRIGGER_OPTIONS, ...unpackLimit(input.limit) } };
  if (name === "lowerCap" && input.market === PROFIT_MARKET) return { name: "freezeProfits", input: { seconds: input.capUnits } };
  if (name !== "setTerms") return call;
  if (input.market === PROFIT_MARKET) return { name: "setProfitWait", input: { seconds: input.capUnits } };
  if (input.market !== TIER_MARKET || isMalformedTier(call)) return call;
  if (input.initialPpm === TIER_ACTION.remove) return { name: "removeFeeTier", input: { fromUnits: input.capUnits } };
  return { name: "setFeeTier", input: unpackTier(input) };
}

/** Whether the call names a tier, with fields that neither set nor remove one. */
export const isMalformedTier = ({ name, input }: Call): boolean =>
  name === "setTerms" && input.market === TIER_MARKET && (input.initialPpm > TIER_ACTION.remove || !areTierFieldsValid(unpackTier(input)));

/** The field `limit` of `placeTrigger`, `triggers` and `triggerPlaced`. */
export const packLimit = ({ limit, rests }: { readonly limit: number; readonly rests: boolean }): number =>
  rests ? RESTS_TAG + limit : limit;

export const unpackLimit = (field: number) => ({ limit: field % RESTS_TAG, rests: field >= RESTS_TAG });

/** The tiers stand in `listings` behind the contracts, by ascending volume. */
export const tierKeyOf = (index: number) => ({ market: TIER_MARKET + index });

export const packTier = (tier: TierFields): Row<"listings"> => ({ ...NO_CONTRACT, ...termsOf(tier) });

export function unpackTier({ capUnits, takerPpm, makerPpm, rebatePpm }: Terms): TierFields {
  return { fromUnits: capUnits, takerPpm, makerPpm, rebatePpm };
}

const termsOf = ({ fromUnits, ...rates }: TierFields): Terms => ({ initialPpm: TIER_ACTION.set, capUnits: fromUnits, ...rates });

type AllowanceFields = Pick<Row<"pools">, "allowance" | "allowanceMs">;

/** The oldest pool holds the terms of profit. What revision 0 has left in those fields reads as the defaults. */
export function unpackProfitTerms({ allowance, allowanceMs }: AllowanceFields): Omit<Row<"settings">, "tiers"> {
  return { waitSeconds: allowance > VALUE_TAG ? allowance - VALUE_TAG : PROFIT_WAIT_SECONDS.default, frozenUntilMs: allowanceMs };
}

export function packProfitTerms({ waitSeconds, frozenUntilMs }: Omit<Row<"settings">, "tiers">, before: AllowanceFields): AllowanceFields {
  const isSameWait = waitSeconds === unpackProfitTerms(before).waitSeconds;
  return { allowance: isSameWait ? before.allowance : VALUE_TAG + waitSeconds, allowanceMs: frozenUntilMs };
}

type AccountFields = Record<"selectedSecond" | "pendingProfit" | "topUpLimit" | "agedNotional", number> & { readonly isFund: boolean };

/** `forcedSecond` holds pending profit in place of the second, and a fund's `topUpLimit` holds its aged notional. */
export const packForcedSecond = ({ pendingProfit, selectedSecond }: AccountFields): number =>
  pendingProfit > 0 ? VALUE_TAG + pendingProfit : selectedSecond;

export const packTopUpLimit = (account: AccountFields): number => (account.isFund ? account.agedNotional : account.topUpLimit);

/** Corrects an account that was read as its fields are declared. Returns whether its row had such a value. */
export function unpackAccount(account: AccountFields): boolean {
  if (account.isFund && account.topUpLimit > 0) {
    account.agedNotional = account.topUpLimit;
    account.topUpLimit = 0;
    return true;
  }
  if (account.selectedSecond <= VALUE_TAG) return false;
  account.pendingProfit = account.selectedSecond - VALUE_TAG;
  account.selectedSecond = 0;
  return true;
}
