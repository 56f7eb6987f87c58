/** The two loads: their venues, keys and orders. The same on every run.
 *
 *  `spot` has 64 keys on one market, and every second order fills. `mix` is a venue with fees, guards, rent, 10 perpetuals and 1,000
 *  accounts, of which 100 makers send 85 %. Once the books are full, about a third each are places, cancels and amends, and 5 % take. */

import { hash } from "node:crypto";
import * as sdk from "../../../../client/index.ts";
import { encodeOperations } from "../../../../client/modules/transactions.ts";
import { encodeSigned } from "../../../../client/open_encoding.ts";
import { createEd25519Signer, ed25519PublicKeyOf } from "../../../../crypto/ed25519_sodium.ts";
import { assert } from "../../../../types/assert.ts";
import { toHex } from "../../../../types/bytes.ts";
import { type AccountId, type ChainId, Height } from "../../../../types/ids.ts";
import { margin } from "../../../modules/margin/api.ts";

export type LoadName = "spot" | "mix";
export type Shape = "real" | "server";
type Operations = Parameters<typeof encodeOperations>[0];

/** `window`: the orders under way on each link. */
export const LOADS = {
  spot: { accounts: 64, links: 64, window: { real: 75, server: 190 } },
  mix: { accounts: 1_000, links: 100, window: { real: 48, server: 120 } },
} as const;

export const VALIDATORS = 4;
export const PERPETUALS = 10;
export const PRICES_CSV = "time,btc\n2025-01-01T00:00:00Z,60000\n";
const MID_TICKS = 120_000;

const seedOf = (trader: number): Uint8Array => hash("sha256", `trader ${trader}`, "buffer");
export const accountOf = (trader: number): AccountId => toHex(ed25519PublicKeyOf(seedOf(trader)));

/** Signs with consecutive nonces from 0. */
export function createSender(chainId: ChainId, seed: Uint8Array): (operations: Operations) => Uint8Array {
  const sign = createEd25519Signer(seed);
  const fixed = { chainId, sender: toHex<AccountId>(ed25519PublicKeyOf(seed)), expiryHeight: Height.of(2 ** 31), feeMax: 1_000_000n };
  let nonce = 0;
  return (operations) => {
    const encoded = encodeOperations(operations, { isAtomic: false });
    assert(encoded.ok, "the load's operations are valid");
    return encodeSigned({ ...fixed, nonce: nonce++, operations: encoded.slots }, sign);
  };
}

export function venueOf(load: LoadName): object {
  const balances = ["20000000 USD", ...(load === "spot" ? ["100000 ETH"] : [])];
  const accounts = Array.from({ length: LOADS[load].accounts }, (_, trader) => [`t-${trader}`, { id: accountOf(trader), balances }]);
  const fees = [
    { from: "0 USD", taker: "0.045%", maker: "0.01%" },
    { from: "5000000 USD", taker: "0.04%", maker: "0.005%" },
  ];
  const spot = {
    name: "speed",
    validators: VALIDATORS,
    assets: { USD: { decimals: 6 }, ETH: { decimals: 6 } },
    accounts: Object.fromEntries(accounts),
    spot: { markets: { "ETH/USD": { tick: 0.01, lot: 0.001 } }, fees, minimumOrders: ["10 USD"] },
  };
  if (load === "spot") return spot;
  const bySymbol = (value: object) => Object.fromEntries([..."ABCDEFGHIJ"].map((letter) => [`C${letter}X/USD`, value]));
  const contracts = bySymbol({ tick: 0.5, lot: 0.001, initialMargin: "10%", openInterestCap: "50000000 USD" });
  return {
    ...spot,
    feeds: { sourcesMin: 1, prices: bySymbol({ decimals: 2, sources: { "made-up": { csv: "prices.csv", path: "btc" } } }) },
    perpetuals: { takerFee: "0.045%", makerFee: "0.01%", contracts },
    guards: { lossLimitMin: "1000 USD", pause: "15m" },
    fees: { transactionsPerSecond: 100_000, gasPerSecond: 1_000_000 },
    modules: { rent: { rentPerDay: "0.000001 USD" } },
  };
}

/** One deposit for each account, and then `count` orders. Transaction n belongs to link n modulo the number of links. */
export function* signLoad(load: LoadName, chainId: ChainId, count: number): Generator<Uint8Array> {
  const { accounts, links } = LOADS[load];
  const senders = Array.from({ length: accounts }, (_, trader) => createSender(chainId, seedOf(trader)));
  const funding: Operations =
    load === "mix"
      ? [sdk.openSubaccount({ subaccount: 1 }), { api: margin, name: "deposit", input: { subaccount: 1, asset: 1, grains: 1e12 } }]
      : [sdk.openSubaccount(), sdk.deposit({ asset: 1, grains: 1e13 }), sdk.deposit({ asset: 2, grains: 1e11 })];
  for (const send of senders) yield send(funding);
  const below = createRandom();
  const next = load === "mix" ? createMix(below) : crossingOrder;
  for (let at = 0; at < count; at++) {
    const trader = (at % links) + (load === "mix" && below(100) < 15 ? links * (1 + below(9)) : 0);
    yield (senders[trader] as (typeof senders)[number])(next({ trader, id: at + 1 }));
  }
}

export function createRandom(): (bound: number) => number {
  let state = 1;
  return (bound) => {
    state = (Math.imul(state, 1_664_525) + 1_013_904_223) >>> 0;
    return Math.floor((state / 2 ** 32) * bound);
  };
}

type NextOrder = (order: { readonly trader: number; readonly id: number }) => Operations;

const crossingOrder: NextOrder = ({ trader, id }) => [
  sdk.placeOrder({ market: 1, price: 10_000, size: 200, side: trader % 2 ? "sell" : "buy", id }),
];

function createMix(below: (bound: number) => number): NextOrder {
  type Resting = { readonly subaccount: number; readonly market: number; readonly id: number; readonly side: "buy" | "sell" };
  const resting = Array.from({ length: LOADS.mix.accounts }, (): Resting[] => []);
  const priceOf = ({ side }: Resting, ticksAway: number): number => MID_TICKS + (side === "buy" ? -ticksAway : ticksAway);
  return ({ trader, id }) => {
    const own = resting[trader] as Resting[];
    const isMaker = trader < LOADS.mix.links;
    const fresh: Resting = {
      subaccount: 1,
      market: 2 + ((trader + below(isMaker ? 3 : 2)) % PERPETUALS),
      id,
      side: below(2) ? "buy" : "sell",
    };
    if (!isMaker && below(100) < 33)
      return [sdk.placeOrder({ ...fresh, mode: "immediateOrCancel", size: 1 + below(3), price: priceOf(fresh, -60) })];

    function quote(order: Resting) {
      own.push(order);
      return { ...order, mode: "postOnly", size: 100, price: priceOf(order, 1 + below(40)) } as const;
    }

    const surplus = own.length - (isMaker ? 30 : 3);
    const roll = below(100);
    if (surplus < 0 || (surplus === 0 && roll >= 70)) return [sdk.placeOrder(quote(fresh))];
    const { side, ...oldest } = own.shift() as Resting;
    return roll < 40 ? sdk.replaceOrder(oldest, quote({ ...oldest, side, id })) : [sdk.cancelOrder(oldest)];
  };
}
