/** The venue opens its end of the bridge, the routes and the clients' accounts, and lists the voucher as collateral where there are
 *  pledges. It sends whatever is still missing, so it also waits for a plan that activates the modules. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { type Actor, FEE_ASSET } from "../../../../chaos/workload/genesis.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { validatorSetContext } from "../../../../crypto/hashes.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { lending } from "../../lending/api.ts";
import { peopleOf } from "../../venue/sim/index.ts";
import { bridges } from "../api.ts";
import { remoteAccountOf } from "../crypto/packets.ts";
import { AMOUNT_MAX, AMOUNTS_MIN, BRIDGE, OWN_ASSET, REFILL_SECONDS, TOKENS, VOUCHER } from "./cast.ts";
import { activeIn, type ChainView, headerOf } from "./chain_view.ts";
import type { Step } from "./intents.ts";
import type { Pair, Side } from "./side.ts";

const PAUSE_US = 25_000;
/** The first feed of margin's reporters. */
const FEED = 1;

/** Returns a function that says whether all is set up. */
export function startSetup(pair: Pair): () => boolean {
  const { here } = pair;
  const key = peopleOf(here.context)[0] as Actor;
  let isDone = false;
  here.repeat(here.streamOf("setup"), PAUSE_US, () => {
    if (isDone || !here.isIdle(key) || here.view.module === undefined) return;
    const steps = openingOf(pair);
    const missing = steps && [...steps, ...accountsOf(here), ...collateralOf(here)];
    isDone = missing?.length === 0;
    here.send(key, ...(missing ?? []));
  });
  return () => isDone;
}

export const bucketOf = ({ plan }: Side): bigint => BigInt(plan.bucket * AMOUNT_MAX);

export const voucherMarketOf = ({ ledger }: ChainView): number | undefined =>
  (ledger.service("markets") as MarketsReader).markets().find(({ base }) => base === VOUCHER)?.market;

/** Undefined while the peer has no header that could be the checkpoint. */
function openingOf({ here, there }: Pair): readonly Step[] | undefined {
  const { view } = here;
  const size = bucketOf(here);
  const terms = { amountMin: AMOUNTS_MIN[here.cluster] as bigint, size, ratePerSecond: size / BigInt(REFILL_SECONDS) };
  const routes = TOKENS.filter((asset) => !view.module?.tables.routes?.has({ bridge: BRIDGE, asset })).map(
    (asset): Step => ({
      slots: slotsOf(bridges, "route", { bridge: BRIDGE, asset, isHome: asset === OWN_ASSET, decimals: 0, homeAsset: OWN_ASSET, ...terms }),
      intent: { type: "route", asset, ...terms },
    }),
  );
  if (view.record !== undefined) return routes;
  const finality = there.view.newest();
  if (finality === undefined) return undefined;
  const { epoch, timeMs: checkpointMs } = headerOf(finality);
  const checkpoint = { checkpointEpoch: epoch, checkpointSetHash: validatorSetContext(finality.set).hash, checkpointMs };
  const slots = slotsOf(bridges, "open", { bridge: BRIDGE, peerChain: there.view.fixture.chainId, ...checkpoint });
  return [{ slots, intent: { type: "open", epoch, checkpointMs } }, ...routes];
}

/** The last user gets no remote account, so its calls fail. */
function accountsOf({ cast, view }: Side): readonly Step[] {
  const holders = [...cast.users, cast.pledger, cast.buyer, cast.thief].map(({ account }) => ({ account, asset: VOUCHER }));
  const remote = cast.users
    .slice(0, -1)
    .flatMap((user) => [FEE_ASSET, ...TOKENS].map((asset) => ({ account: remoteAccountOf(BRIDGE, user.account), asset })));
  return [...holders, ...remote]
    .filter(({ account, asset }) => view.balanceOf(account, asset) === undefined)
    .map((opened) => ({ slots: [operation("openAccount", opened)], intent: { type: "account", ...opened } }));
}

/** A lot is one voucher, which has the price of margin's first contract. */
function collateralOf({ cluster, plan, view }: Side): readonly Step[] {
  if (cluster === 0 || plan.mix.pledge === 0) return [];
  const market = voucherMarketOf(view);
  if (market === undefined) {
    const next = (view.ledger.service("markets") as MarketsReader).markets().length + 1;
    const admit = encodeMarketOperation({ type: "assetAdmit", asset: VOUCHER, grainDigits: 0, unit: 1 });
    const open = encodeMarketOperation({ type: "marketOpen", market: next, base: VOUCHER, quote: OWN_ASSET, lot: 1, tickValue: 1 });
    return [{ slots: [admit, open] }];
  }
  if (activeIn(view.ledger, lending.name)?.tables.listings?.has({ market }) === true) return [];
  return [{ slots: slotsOf(lending, "setCollateral", { market, feed: FEED, haircutPpm: 100_000, capUnits: 1_000_000 }) }];
}
