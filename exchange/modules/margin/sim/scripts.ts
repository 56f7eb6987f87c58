/** CM6: the life of a margin account, and that of a contract on a feed of its own. */

import { type Script, type ScriptContext, send, waitFor } from "../../../../chaos/combined/script.ts";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { type Actor, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { changesOf } from "../../../../types/revisions.ts";
import { announcementOf } from "../../../types/venue/announcement.ts";
import { oracles } from "../../oracles/api.ts";
import { reportersOf } from "../../oracles/sim/reporters.ts";
import { SCRIPTED_FEED } from "../../oracles/sim/scripts.ts";
import { encodePrices } from "../../oracles/wire/feeds.ts";
import { venue } from "../../venue/api.ts";
import { guardianOf } from "../../venue/sim/people.ts";
import { asVenue } from "../../venue/sim/scripts.ts";
import { margin } from "../api.ts";
import { DEFAULT_CONTRACT_FEES } from "../wire/contracts.ts";
import { encodePayments } from "../wire/repayments.ts";
import { NO_TRIGGER_OPTIONS } from "../wire/trigger_options.ts";
import { marginOf } from "./tables.ts";
import { FIRST_MARK, opening, UNIT } from "./workload.ts";

const asset = SECOND_ASSET;

export const scripts = (context: ScriptContext): readonly Script[] => [
  useAccounts(context),
  listAndSettle(context),
  changeSettings(context),
  segregate(context),
  ...reportersOf(context).map((reporter) => report(context, reporter)),
];

const feedOf = (ledger: Ledger): number | undefined =>
  rowsOf(ledger, oracles, "terms").find(({ symbol }) => symbol === SCRIPTED_FEED)?.feed;

export const contractOf = (ledger: Ledger, feed: unknown): number | undefined =>
  rowsOf(ledger, margin, "listings").find((row) => row.feed === feed)?.market;

function* useAccounts({ actors: [owner] }: ScriptContext): Script {
  const grains = 1_000 * UNIT;
  const market = yield* waitFor((ledger) => contractOf(ledger, 1));
  yield send(owner, opening(0, 1_000), opening(1, 1_000), encodeMarketOperation({ type: "subaccountOpen", subaccount: 2 }));
  yield send(owner, slotsOf(margin, "move", { subaccount: 1, to: 0, grains }), slotsOf(margin, "closeAccount", { subaccount: 1 }));
  yield send(owner, slotsOf(margin, "setMode", { subaccount: 0, mode: "isolated" }));
  yield send(owner, slotsOf(margin, "setTopUp", { subaccount: 0, source: 2, grains }));
  const named = { subaccount: 0, market, id: 1 };
  const prices = { triggerPrice: FIRST_MARK / 2, limit: FIRST_MARK / 2 };
  const stop = { ...named, ...prices, side: "sell", kind: "stop", isReduceOnly: false, size: 5 } as const;
  yield send(owner, slotsOf(margin, "placeTrigger", stop));
  yield send(owner, slotsOf(margin, "cancelTrigger", named));
  yield send(owner, slotsOf(margin, "collectFees", { asset }));
  yield* waitFor(hasVersion2);
  yield send(
    owner,
    slotsOf(margin, "placeTriggerOrder", { ...stop, ...NO_TRIGGER_OPTIONS, rests: true }),
    slotsOf(margin, "cancelTrigger", named),
  );
  yield send(owner, slotsOf(margin, "moveExits", { subaccount: 0, market, entryId: 1, newEntryId: 2 }));
  yield* waitFor((ledger) => (marginOf(ledger)?.api.version ?? 0) > 2);
  yield send(
    owner,
    slotsOf(margin, "placeTrigger", stop),
    slotsOf(margin, "amendTrigger", { ...stop, ...NO_TRIGGER_OPTIONS, openSize: 5, size: 6, coveredMin: 0 }),
    slotsOf(margin, "cancelTriggers", { subaccount: 0, market, fromId: 1, toId: 1 }),
  );
}

const hasVersion2 = (ledger: Ledger): boolean => (marginOf(ledger)?.api.version ?? 0) > 1;

function* changeSettings(context: ScriptContext): Script {
  yield* waitFor(hasVersion2);
  yield send(guardianOf(context), slotsOf(margin, "freezeProfits", { seconds: 60 }));
  yield* asVenue(context, announcementOf(margin, "setProfitWait", { seconds: 3_600 }));
  yield* asVenue(context, announcementOf(margin, "setFeeTier", { fromUnits: 1_000, takerPpm: 300, makerPpm: 0, rebatePpm: 0 }));
  yield* asVenue(context, announcementOf(margin, "removeFeeTier", { fromUnits: 1_000 }));
}

const canSegregate = (ledger: Ledger): boolean =>
  (marginOf(ledger)?.api.version ?? 0) > 2 && changesOf(ledger.modules.revision).segregatedMargin;

/** Late in the run, so that the other modules' clients meet both kinds of margin. A step may take any time, so the last day is far. */
function* segregate(context: ScriptContext): Script {
  const startMs = yield* waitFor((ledger) => canSegregate(ledger) && ledger.height > 0 && ledger.query("timeMs"));
  yield* waitFor((ledger) => ledger.query("timeMs") > startMs + 8_000);
  yield* asVenue(context, announcementOf(margin, "segregateMargin", { lastDayMs: startMs + 86_400_000 }));
}

function* listAndSettle(context: ScriptContext): Script {
  const feed = yield* waitFor(feedOf);
  const terms = { initialPpm: 100_000, capUnits: 1_000_000, ...DEFAULT_CONTRACT_FEES };
  const listing = { feed, asset, lot: 1, sizeDecimals: 0, tick: 100 };
  yield* asVenue(context, announcementOf(margin, "openContract", { ...listing, ...terms }));
  const market = yield* waitFor((ledger) => contractOf(ledger, feed));
  yield* asVenue(context, announcementOf(margin, "setTerms", { market, ...terms, initialPpm: 400_000 }));
  yield* takeLosers(context, market);
  const payments = encodePayments([{ owner: context.actors[0].account, subaccount: 3, grains: 1_000 * UNIT }]);
  if (hasVersion2(context.ledger())) yield* asVenue(context, announcementOf(margin, "repayFromFund", { market, asset, payments }));
  yield send(guardianOf(context), slotsOf(margin, "lowerCap", { market, capUnits: 1_000 }));
  if (hasVersion2(context.ledger())) {
    yield* changeTickAndSettle(context, market);
    yield* asVenue(context, announcementOf(margin, "withdrawFund", { feed, asset }));
    const name = canSegregate(context.ledger()) ? "openIsolatedContract" : "openContract";
    yield* asVenue(context, announcementOf(margin, name, { ...listing, ...terms }));
  }
  const last = { market: yield* waitFor((ledger) => contractOf(ledger, feed)) };
  yield send(guardianOf(context), slotsOf(venue, "halt", last));
  yield* asVenue(context, announcementOf(margin, "settleContract", last));
}

function* changeTickAndSettle(context: ScriptContext, old: number): Script {
  const listings = () => rowsOf(context.ledger(), margin, "listings");
  const fund = listings().find((row) => row.market === old)?.fund;
  yield* asVenue(context, announcementOf(margin, "setTick", { market: old, tick: 2, priceDecimals: 0, lot: 1, sizeDecimals: 0 }));
  const { market } = yield* waitFor(() => listings().find((row) => row.fund === fund && row.market !== old));
  const { low } = yield* waitFor((ledger) => rowsOf(ledger, margin, "contractStates").find((row) => row.market === market && row.low > 0));
  yield send(guardianOf(context), slotsOf(venue, "halt", { market }));
  yield* asVenue(context, announcementOf(margin, "settleAt", { market, price: 2 * low, priceDecimals: 0 }));
  yield* waitFor(() => listings().every((row) => row.fund !== fund));
}

/** The price halves, and nobody bids. One long position passes to the fund (X45). The other is left with a fraction of its maintenance
 *  margin (X44). Both are too large for the backstops. */
function* takeLosers(context: ScriptContext, market: number): Script {
  const [long, short] = context.actors;
  const orderOf = (side: "buy" | "sell", { subaccount, size }: Readonly<Record<"subaccount" | "size", number>>) =>
    encodeMarketOperation({ type: "place", subaccount, market, side, mode: "limit", price: FIRST_MARK, size, tillMs: 0, id: 1 });
  yield send(short, opening(3, 200_000), slotsOf(margin, "giveToFund", { market, grains: 400_000 * UNIT }));
  yield send(long, opening(3, 45_000), opening(4, 51_800));
  yield send(short, orderOf("sell", { subaccount: 3, size: 2_000 }));
  yield send(long, orderOf("buy", { subaccount: 3, size: 1_000 }), orderOf("buy", { subaccount: 4, size: 1_000 }));
  yield send(short, slotsOf(margin, "takeOver", { subaccount: 3, owner: long.account, target: 4, sharePpm: 1_000_000 }));
  yield send(short, slotsOf(margin, "takeFromFund", { subaccount: 3, market, size: 40 }));
}

/** Halves the price as soon as there is a position. */
function* report({ ledger, actors: [long] }: ScriptContext, reporter: Actor): Script {
  const feed = yield* waitFor(feedOf);
  const reportOf = (mark: number) =>
    slotsOf(oracles, "report", { timeMs: ledger().query("timeMs"), prices: encodePrices([{ feed, price: 100 * mark }]) });
  const isLong = (): boolean => rowsOf(ledger(), margin, "positions").some((row) => row.owner === long.account && row.long !== 0);
  for (let hasJumped = false; ; hasJumped ||= isLong()) {
    const sentMs = ledger().query("timeMs");
    yield send(reporter, reportOf(hasJumped ? FIRST_MARK / 2 : FIRST_MARK));
    yield* waitFor((each) => each.query("timeMs") > sentMs + 2_000 || (!hasJumped && isLong()));
  }
}
