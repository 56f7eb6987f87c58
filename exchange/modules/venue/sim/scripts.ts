/** CM6: the venue's scripts, and the steps by which those of other modules act as the venue. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { type Actor, FEE_ASSET } from "../../../../chaos/workload/genesis.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { bytesEqual } from "../../../../types/bytes.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { encodeFeeLevels } from "../../../types/markets/fee_levels.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { type Announced, announcementOf, venueAnnouncementOf, venueOperationOf } from "../../../types/venue/announcement.ts";
import { venue } from "../api.ts";
import { actsAtOnce, guardianOf, peopleOf } from "./people.ts";
import { firstSignersOf } from "./random_steps.ts";

/** No other client uses this number. */
const asset = 70_002;

export const scripts = (context: ScriptContext): readonly Script[] => [
  haltMarket(context),
  changeFees(context),
  changeListing(context),
  actsAtOnce(context) ? keepSigners(context) : withdrawAnnouncement(context),
];

/** Ends when the operation has run. After a delay it may have failed. */
export function* asVenue(context: ScriptContext, announced: Announced): Script {
  if (actsAtOnce(context)) {
    const slot = venueOperationOf(announced);
    const key = peopleOf(context)[0] as Actor;
    // Only an announcement gets the market's number filled in.
    if (slot?.type === "marketOpen")
      return yield (now) => send(key, encodeMarketOperation({ ...slot, market: marketsIn(now.ledger()).markets().length + 1 }))(now);
    return yield send(key, slot === undefined ? encodeLongOperation(announced) : encodeMarketOperation(slot));
  }
  yield* approve(context, announced);
  yield* waitFor((ledger) => numberOf(ledger, announced) === undefined);
}

function numberOf(ledger: Ledger, { module, operation, payload }: Announced): number | undefined {
  return rowsOf(ledger, venue, "announcements").find(
    (row) => row.module === module && row.operation === operation && bytesEqual(row.payload as Uint8Array, payload),
  )?.announcement as number | undefined;
}

function* announce(key: Actor, announced: Announced): Script<{ readonly announcement: number }> {
  yield send(key, slotsOf(venue, "announce", announced));
  return { announcement: yield* waitFor((ledger) => numberOf(ledger, announced)) };
}

/** The second key announces, since the first has announcements of its own, and their number is limited (X86). */
function* approve(context: ScriptContext, announced: Announced): Script<{ readonly announcement: number }> {
  const [first, second] = peopleOf(context) as [Actor, Actor];
  const key = yield* announce(second, announced);
  yield send(first, slotsOf(venue, "approve", key));
  return key;
}

/** In a market of its own, so that no other client is disturbed. */
function* haltMarket(context: ScriptContext): Script {
  yield send(context.actors[0], operation("registerAsset", { asset }));
  yield* asVenue(context, venueAnnouncementOf({ type: "assetAdmit", asset, grainDigits: 0, unit: 0 }));
  yield* asVenue(context, venueAnnouncementOf({ type: "marketOpen", market: 0, base: asset, quote: FEE_ASSET, lot: 1, tickValue: 1 }));
  const { market } = yield* waitFor((ledger) => (ledger.service("markets") as MarketsReader).markets().find(({ base }) => base === asset));
  yield send(guardianOf(context), slotsOf(venue, "halt", { market }));
  const reopening = venueAnnouncementOf({ type: "marketSet", market, state: "open" });
  if (actsAtOnce(context)) return yield* asVenue(context, reopening);
  yield send(guardianOf(context), slotsOf(venue, "reopen", yield* approve(context, reopening)));
}

const marketsIn = (ledger: Ledger) => ledger.service("markets") as MarketsReader;
const hasVersion2 = (ledger: Ledger): boolean => ledger.modules.active.some(({ api }) => api.id === venue.id && api.version > 1);

/** The highest fee stays, since other modules' models count with it. */
function* changeFees(context: ScriptContext): Script {
  yield* waitFor(hasVersion2);
  const { venue: account, feeLevels } = marketsIn(context.ledger()).parameters;
  yield* asVenue(context, announcementOf(venue, "setSpotFees", { tiers: encodeFeeLevels(feeLevels.slice(0, 1)) }));
  yield* asVenue(context, announcementOf(venue, "setFeeAccount", { account }));
}

/** In an asset and a market of its own. The tick comes first, before the planner moves the market to another shard. */
function* changeListing(context: ScriptContext): Script {
  const [first, second] = context.actors;
  const own = asset + 100;
  yield* waitFor(hasVersion2);
  yield send(first, operation("registerAsset", { asset: own }), operation("openAccount", { asset: own, account: second.account }));
  yield* asVenue(context, venueAnnouncementOf({ type: "assetAdmit", asset: own, grainDigits: 0, unit: 0 }));
  yield* asVenue(context, venueAnnouncementOf({ type: "marketOpen", market: 0, base: own, quote: FEE_ASSET, lot: 1, tickValue: 1 }));
  const { market } = yield* waitFor((ledger) =>
    marketsIn(ledger)
      .markets()
      .find(({ base }) => base === own),
  );
  yield* asVenue(context, announcementOf(venue, "setSpotTick", { market, lot: 1, tickValue: 2 }));
  yield send(first, slotsOf(venue, "entrustAsset", { asset: own }));
  yield* asVenue(context, announcementOf(venue, "setIssuer", { asset: own, issuer: second.account }));
}

const signersOf = (context: ScriptContext) => firstSignersOf(peopleOf(context).map(({ account }) => account));

function* withdrawAnnouncement(context: ScriptContext): Script {
  const key = peopleOf(context)[2] as Actor;
  yield send(key, slotsOf(venue, "strike", yield* announce(key, announcementOf(venue, "setSigners", signersOf(context)))));
}

/** It drops all announcements, so it waits until those of the beginning have run. */
function* keepSigners(context: ScriptContext): Script {
  const startMs = context.ledger().query("timeMs");
  yield* waitFor((ledger) => ledger.query("timeMs") > startMs + 4_000);
  yield* asVenue(context, announcementOf(venue, "setSigners", { ...signersOf(context), threshold: 1 }));
}
