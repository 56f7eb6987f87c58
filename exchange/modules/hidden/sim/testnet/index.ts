/** The part of hidden pools in a testnet: traders with encrypted orders, and margin accounts through a fall of the price. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { REPORTERS_MIN } from "../../../oracles/wire/feeds.ts";
import { AUCTION_ORDERS_MIN, PATIENCE_MS } from "../../wire/terms.ts";
import type { HiddenSettings } from "./margin.ts";

/** So many fit into the bucket at once (HO9). */
const ORDERS_MAX = 32;
const OWNERS = { min: 4, max: 32 } as const;
const [DROP_PERCENT_MAX, DROP_SECONDS_MAX] = [90, 3_600];
/** A run is too short for the usual minute at an edge. */
const WIND_UP_MS = 10_000;

export const testnet: ModuleTestnet<HiddenSettings> = {
  options: {
    "midpoint-orders": {
      type: "string",
      value: "N",
      default: "10",
      about: `orders in each auction at the oracle's mid price, ${AUCTION_ORDERS_MIN} to ${ORDERS_MAX}`,
    },
    "hidden-orders": {
      type: "string",
      value: "N",
      default: "0",
      about: `orders in each auction with a ladder of prices, ${AUCTION_ORDERS_MIN} to ${ORDERS_MAX}`,
    },
    "private-margin": {
      type: "string",
      value: "N",
      default: "0",
      about: `accounts that trade in a private margin pool, ${OWNERS.min} to ${OWNERS.max}`,
    },
    "price-drop": {
      type: "string",
      value: "PERCENT",
      default: "0",
      about: "after some trades, half of those accounts go offline and the price falls by this much",
    },
    "price-drop-seconds": { type: "string", value: "N", default: "one for each percent", about: "how long that fall takes; 0 for a jump" },
  },
  about: "Traders send encrypted orders to dark pool auctions, or trade on private margin.",
  isStarted: (values) => Number(values["hidden-orders"]) > 0 || Number(values["private-margin"]) > 0,
  parameters: { accountFee: 1_000n, patienceMs: PATIENCE_MS, pools: "" },
  plan(values, { application }) {
    const countOf = (name: string, max: number, fallback = 0): number =>
      integerOf(values[name] as string | undefined, { name: `--${name}`, min: 0, max, fallback });
    const [atMid, inLadder] = [countOf("midpoint-orders", ORDERS_MAX), countOf("hidden-orders", ORDERS_MAX)];
    const [orders, owners, isMidpoint] = [atMid + inLadder, countOf("private-margin", OWNERS.max), atMid > 0];
    const percent = countOf("price-drop", DROP_PERCENT_MAX);
    const flag = isMidpoint ? "--midpoint-orders" : orders > 0 ? "--hidden-orders" : "--private-margin";
    const mistakes: readonly (readonly [isMade: boolean, message: string])[] = [
      [isMidpoint && inLadder > 0, "--midpoint-orders goes without --hidden-orders: both open a pool on one market"],
      [orders > 0 && orders < AUCTION_ORDERS_MIN, `${flag} must be at least ${AUCTION_ORDERS_MIN}: an auction with fewer is void`],
      [owners > 0 && owners < OWNERS.min, `--private-margin must be at least ${OWNERS.min}`],
      [percent > 0 && owners === 0, "--price-drop needs --private-margin"],
      [percent === 0 && values["price-drop-seconds"] !== undefined, "--price-drop-seconds needs --price-drop"],
      [orders + owners > 0 && application === "null", `${flag} needs --application ledger: the null application has no modules`],
      [
        orders + owners > 0 && values["no-receipts"] === true,
        `--no-receipts goes without ${flag}: a chain with modules always certifies results`,
      ],
    ];
    const [, mistake] = mistakes.find(([isMade]) => isMade) ?? [];
    if (mistake !== undefined) throw usageFailure(mistake);
    if (orders + owners === 0) return undefined;
    const ofAuction = orders === 0 ? 0 : orders + 1 + (isMidpoint ? REPORTERS_MIN : 0);
    return {
      settings: {
        orders,
        isMidpoint,
        ofAuction,
        owners,
        drop: { percent, seconds: countOf("price-drop-seconds", DROP_SECONDS_MAX, percent) },
      },
      // A maker for the spot book, and reporters for its index; reporters and a taker for the margin pool.
      accounts: ofAuction + (owners > 0 ? owners + REPORTERS_MIN + 1 : 0),
      extraAssets: orders > 0 ? 1 : 0,
      activates: true,
      ...(percent > 0 && { parameters: { patienceMs: WIND_UP_MS } }),
      offOption: `${flag} 0`,
      traffic: [
        ...(orders > 0 ? [`${orders} hidden orders an auction`] : []),
        ...(owners > 0 ? [`${owners} private margin accounts`] : []),
      ].join(", "),
    };
  },
  workload: ({ "midpoint-orders": atMid }) => ({
    options: atMid === undefined ? { "hidden-orders": `${AUCTION_ORDERS_MIN}` } : { "midpoint-orders": `${atMid}` },
  }),
  start: async (settings, context) => (await import("./run.ts")).startHidden(settings, context),
};
