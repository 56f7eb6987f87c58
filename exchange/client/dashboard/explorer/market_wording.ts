/** Describes the operations on markets with symbols and decimals. The result code of an order says that it was accepted, not that it traded. */

import type { Operation } from "../../../../client/dashboard/explorer/responses.ts";
import { type ModuleWording, unitsOf } from "../../../../client/dashboard/units.ts";
import { countOf, dateText, numberText, type Wording } from "../../../../client/dashboard/words.ts";
import type { CallRoute } from "../../../../client/route_caller.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { type Catalog, fetchCatalog } from "../../catalog.ts";
import { fundsText, MARKET_STATE_WORDS, priceText, sizeText } from "../units.ts";

const MODES: Readonly<Record<string, string>> = {
  limit: "limit",
  immediateOrCancel: "immediate-or-cancel",
  fillOrKill: "fill-or-kill",
  postOnly: "post-only",
};

/** Undefined if the node does not respond. */
export async function fetchMarketWording(call: CallRoute, signal: AbortSignal): Promise<ModuleWording | undefined> {
  const catalog = await fetchCatalog(call, { signal });
  return catalog.ok ? (operation) => marketWordingOf(operation, catalog.value) : undefined;
}

/** Undefined for any other operation. */
export function marketWordingOf({ kind, fields, account }: Operation, catalog: Catalog): Wording | undefined {
  const units = marketUnitsOf(catalog);
  const text = (name: string): string => String(fields[name]).slice(0, 64);
  const number = (name: string): number => (Number.isSafeInteger(fields[name]) ? Number(fields[name]) : 0);
  const market = units.marketOf(number("market"));
  const offer = (size: string, price: string): string => `${market.sizeText(number(size))} at ${market.priceText(number(price))}`;
  const until = number("tillMs") > 0 && number("tillMs") < 8e15 ? `, until ${dateText(number("tillMs"))}` : "";
  const markets = number("market") === ALL_MARKETS ? "all markets" : market.symbol;
  const subaccount = `subaccount ${number("subaccount")}`;
  const worded = (noun: string, verb: string, object: string, role?: string): Wording => ({
    request: `${noun} ${object}`,
    done: `${verb} ${object}`,
    party: role === undefined ? undefined : { role, account },
  });
  const ofSubaccount = number("subaccount") === 0 ? "" : ` (${subaccount})`;
  switch (kind) {
    case "subaccountOpen":
      return worded("Opening of", "Opened", `trading ${subaccount}`);
    case "subaccountClose":
      return worded("Closing of", "Closed", `trading ${subaccount}`);
    case "deposit":
      return worded("Deposit of", "Deposited", `${units.grainsText(number("asset"), number("grains"))} for trading${ofSubaccount}`);
    case "withdraw":
      return worded("Withdrawal of", "Withdrew", `${units.grainsText(number("asset"), number("grains"))} from trading${ofSubaccount}`);
    case "place": {
      const terms = `${market.symbol}, ${MODES[text("mode")] ?? text("mode")}${fields.isReduceOnly === true ? ", reduce-only" : ""}${until}, id ${number("id")}`;
      return worded("Order to", "Placed an order to", `${text("side")} ${offer("size", "price")} (${terms})${ofSubaccount}`);
    }
    case "cancel":
      if (number("keptSize") > 0) {
        const size = market.sizeText(number("keptSize"));
        return worded("Reduction of", "Reduced", `order ${number("id")} in ${market.symbol} to ${size}${ofSubaccount}`);
      }
      return worded("Cancellation of", "Cancelled", `order ${number("id")} in ${market.symbol}${ofSubaccount}`);
    case "cancelAll": {
      const side = text("sides") === "both" ? "" : `${text("sides")} `;
      return worded("Cancellation of", "Cancelled", `all ${side}orders in ${markets}${ofSubaccount}`);
    }
    case "cancelAfter":
    case "cancelAfterTime": {
      const time = number("timeMs") === 0 ? "off" : dateText(number("timeMs"));
      const when = number("height") === 0 ? time : `block ${numberText(number("height"))}`;
      return worded("Setting of", "Set", `the dead man's switch to ${when}${ofSubaccount}`);
    }
    case "quote": {
      const sides = ["bid", "ask"].map((side) => (number(`${side}Size`) === 0 ? `no ${side}` : `${side} ${offer(`${side}Size`, side)}`));
      return worded("Quote in", "Quoted", `${market.symbol}, layer ${number("layer")}: ${sides.join(", ")}${until}${ofSubaccount}`);
    }
    case "agentSet":
      return worded("Grant of", "Granted", `the permission "${text("rights")}" in ${markets}${until}${ofSubaccount}`, "to agent");
    case "agentServe":
      return /^0+$/.test(account)
        ? worded("Request to stop", "Stopped", "trading as an agent")
        : worded("Request to start", "Started", `trading as an agent for ${subaccount}`, "of");
    case "assetAdmit":
      return worded("Listing of", "Listed", units.symbolOf(number("asset")));
    case "marketOpen":
      return worded("Opening of", "Opened", `the market ${units.symbolOf(number("base"))}/${units.symbolOf(number("quote"))}`);
    case "marketSet":
      return worded("Change of", "Changed", `${market.symbol} to ${MARKET_STATE_WORDS[text("state")] ?? text("state")}`);
    default:
      return undefined;
  }
}

/** What the catalog lacks is shown in the ledger's units. */
function marketUnitsOf(catalog: Catalog) {
  const { symbolOf } = unitsOf(catalog);
  return {
    symbolOf,
    grainsText(asset: number, grains: number): string {
      const known = catalog.traded.find((each) => each.asset === asset);
      return known === undefined ? `${countOf(grains, "unit")} of ${symbolOf(asset)}` : fundsText(known, grains);
    },
    marketOf(market: number) {
      const known = catalog.markets.find((each) => each.market === market);
      return {
        symbol: known?.symbol ?? `market ${market}`,
        priceText: (ticks: number) => (known === undefined ? countOf(ticks, "tick") : `${priceText(known, ticks)} ${known.quote.symbol}`),
        sizeText: (lots: number) => (known === undefined ? countOf(lots, "lot") : `${sizeText(known, lots)} ${known.base.symbol}`),
      };
    },
  };
}
