/** Pledges from cluster 0 to margin accounts on cluster 1 (BR11, BR12). The pledger borrows all that it can against those in its even
 *  subaccounts, and releases those in the odd ones. A buyer bids for the collateral, and redeems on the source chain what it gets. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import type { Stream } from "../../../../chaos/trace/streams.ts";
import { linked } from "../../../../chaos/workload/sending.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { lending } from "../../lending/api.ts";
import { margin } from "../../margin/api.ts";
import { UNIT } from "../../margin/sim/workload.ts";
import { bridges } from "../api.ts";
import { BRIDGE, OWN_ASSET, VOUCHER } from "./cast.ts";
import { activeIn } from "./chain_view.ts";
import { type Step, transferOf } from "./intents.ts";
import { voucherMarketOf } from "./setup.ts";
import type { Pair, Side } from "./side.ts";

const SUBACCOUNTS = 24;
/** Worth 2,000 units at the first price, which is above the least that X38 takes. */
const LOTS = 20;
const PAUSE_US = 150_000;
/** Below the first price of 10,000 ticks: one that a slide reaches, and one for after a jump. */
const BID_PRICES = [7_700, 9_300];

const marketsOf = ({ view }: Side): MarketsReader => view.ledger.service("markets") as MarketsReader;

/** Now and then a pledge names a subaccount that is not open. */
export function pledgeOrRelease({ here, there }: Pair, stream: Stream): void {
  const { pledger } = here.cast;
  const market = voucherMarketOf((here.cluster === 0 ? there : here).view);
  if (market === undefined) return;
  const tokens = { sender: pledger.account, to: pledger.account, amount: BigInt(LOTS), validMs: here.plan.validMs };
  if (here.cluster === 0) {
    const subaccount = stream.below(SUBACCOUNTS + 2);
    const slots = slotsOf(bridges, "pledge", { bridge: BRIDGE, ...tokens, asset: OWN_ASSET, market, subaccount });
    const draft = { ...tokens, kind: "pledge", asset: OWN_ASSET, payments: [], gas: 0 } as const;
    return here.send(pledger, { slots, intent: { type: "send", draft } });
  }
  const held = [...pledgedIn(here, market).keys()].filter((subaccount) => subaccount % 2 === 1);
  if (held.length === 0 || stream.chance(0.5)) return;
  const release = slotsOf(lending, "release", { subaccount: stream.pick(held), market, lots: LOTS });
  here.send(pledger, sendHome(release, tokens));
}

/** The vouchers that `withdrawal` brings go back to the source chain, or neither happens. */
function sendHome(withdrawal: readonly Operation[], tokens: Omit<Parameters<typeof transferOf>[0], "asset">): Step {
  const { slots, intent } = transferOf({ ...tokens, asset: VOUCHER });
  return { slots: linked([...withdrawal, ...slots]), intent: { ...intent, isFromMarkets: true } };
}

/** The lots of vouchers in each subaccount of the pledger that has some as collateral. */
function pledgedIn(side: Side, market: number): ReadonlyMap<number, number> {
  const holdings = activeIn(side.view.ledger, lending.name)?.tables.holdings;
  const pledged = new Map<number, number>();
  for (let subaccount = 0; subaccount < SUBACCOUNTS; subaccount++) {
    const slot = marketsOf(side).subaccount({ owner: side.cast.pledger.account, number: subaccount })?.slot;
    const holding = slot === undefined ? undefined : holdings?.get({ slot, market });
    if (holding !== undefined) pledged.set(subaccount, holding.lots as number);
  }
  return pledged;
}

/** For cluster 1. */
export function startTraders(side: Side): void {
  const { pledger, buyer } = side.cast;
  const stream = side.streamOf("traders");
  const open = (subaccount: number): Operation => encodeMarketOperation({ type: "subaccountOpen", subaccount });
  side.send(pledger, { slots: Array.from({ length: SUBACCOUNTS }, (_, subaccount) => open(subaccount)) });
  side.send(buyer, { slots: [open(0), encodeMarketOperation({ type: "deposit", subaccount: 0, asset: OWN_ASSET, grains: 1e6 * UNIT })] });
  /** The collateral against which each subaccount last borrowed. Without a new loan, later pledges would make it safe. */
  const borrowed = new Map<number, number>();
  let orders = 0;
  side.repeat(stream, PAUSE_US, () => {
    const market = voucherMarketOf(side.view);
    if (!side.isBusy || market === undefined) return;
    for (const [subaccount, lots] of pledgedIn(side, market)) {
      if (subaccount % 2 === 1 || lots <= (borrowed.get(subaccount) ?? 0)) continue;
      borrowed.set(subaccount, lots);
      // It does not know the price, so it tries withdrawals of halving size.
      const sizes = [1_024, 512, 256, 128, 64, 32, 16];
      side.send(pledger, { slots: sizes.flatMap((units) => slotsOf(margin, "withdraw", { subaccount, grains: units * UNIT })) });
    }
    if (side.isIdle(buyer)) side.send(buyer, redemptionOf(side) ?? bidOf(stream, { market, id: orders++ }));
  });
}

function redemptionOf(side: Side): Step | undefined {
  const { account } = side.cast.buyer;
  const grains = marketsOf(side).holding({ owner: account, number: 0, asset: VOUCHER })?.free ?? 0;
  if (grains < LOTS / 2) return undefined;
  const withdrawal = encodeMarketOperation({ type: "withdraw", subaccount: 0, asset: VOUCHER, grains });
  return sendHome([withdrawal], { sender: account, to: account, amount: BigInt(grains), validMs: side.plan.validMs });
}

function bidOf(stream: Stream, order: { readonly market: number; readonly id: number }): Step {
  const terms = { side: "buy", mode: "postOnly", price: stream.pick(BID_PRICES), size: stream.between(1, 3), tillMs: 0 } as const;
  return { slots: [encodeMarketOperation({ type: "place", subaccount: 0, ...order, ...terms })] };
}
