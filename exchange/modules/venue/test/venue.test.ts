/** The venue module on the real ledger, with the markets and a module whose rate only the venue may change. */

import t from "tap";
import { decoded, implement } from "../../../../ledger/modules/interface.ts";
import { accountAt, openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { encodeMarketOperation } from "../../../../types/markets/market_operation.ts";
import { defineModule } from "../../../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { t as field } from "../../../../types/schema/index.ts";
import { announcementOf, encodeKeys, venueAnnouncementOf } from "../../../types/venue/announcement.ts";
import { APPROVAL_WINDOW_MS, VENUE_DELAY_MS_DEFAULT as DELAY_MS, KEY_ANNOUNCEMENTS_MAX } from "../../../types/venue/venue.ts";
import { IDLE_CHAIN } from "../../margin/sim/fixture.ts";
import { state as markets, marketsOf } from "../../markets/state/index.ts";
import { venue } from "../api.ts";
import { state } from "../state/index.ts";

const rates = defineModule({
  id: 200,
  name: "rates",
  version: 1,
  needs: [...venue.needs, venue],
  tables: { rate: { key: {}, value: { ppm: field.u32 } } },
  operations: { setRate: { ppm: field.u32 }, list: {} },
  errors: { notApproved: "Announce it.", tooHigh: "Lower it." },
});
const ratesState = implement(rates, (context) => ({
  callbacks: {
    clearing: {
      beforeTrading() {},
      reference: () => 0,
      bandPpm: () => 0,
      isTrading: () => true,
      forcedOrders() {},
      triggeredOrders() {},
      check: () => true,
    },
  },
  operations: {
    setRate: decoded(context, "setRate", ({ ppm }) => {
      if (!context.venue.isApproved()) return "notApproved";
      context.tables.rate.put({}, { ppm });
      return ppm > 1_000 ? "tooHigh" : "ok";
    }),
    list: decoded(context, "list", () => (context.markets.openContract({ quote: 1, lot: 1, tickValue: 1 }) > 0 ? "ok" : "tooHigh")),
  },
}));

const NAMES = ["a", "b", "c", "guardian", "d"];
const [A, B, C, GUARDIAN, D] = NAMES.map((_, index) => accountAt(index));
const setRate = (ppm) => announcementOf(rates, "setRate", { ppm });
const ADMIT = { type: "assetAdmit", asset: 1, grainDigits: 0, unit: 10 };
const setMarket = (marketState) => venueAnnouncementOf({ type: "marketSet", market: 1, state: marketState });

function open(parameters = {}) {
  const all = { keys: encodeKeys([A, B, C]), threshold: 2, guardian: GUARDIAN, delayMs: DELAY_MS, ...parameters };
  const chain = openModuleChain([{ state: markets }, { state, parameters: all }, { state: ratesState }], IDLE_CHAIN);
  for (const name of NAMES) chain.account(name);
  const tables = () => chain.ledger.modules.active.find(({ api }) => api.id === venue.id).tables;
  const send = (name, operation, input) => chain.send(name, encodeLongOperation(announcementOf(venue, operation, input)));
  return {
    chain,
    send,
    rate: () => chain.tables.rate.get({})?.ppm,
    waiting: () =>
      tables()
        .announcements.list({ limit: 1_000 })
        .entries.map(({ key }) => key.announcement),
    /** Announced by a and approved by b. Returns its number. */
    approved(announced) {
      const codes = [send("a", "announce", announced)];
      const announcement = tables().signers.get({}).announced;
      codes.push(send("b", "approve", { announcement }));
      if (codes.join() !== "ok,ok") throw new Error(codes.join());
      return announcement;
    },
  };
}

t.test("X64, MK19: an announcement runs once, exactly 48 hours after the approval that reaches the threshold", async (t) => {
  const { chain, send, rate, waiting } = open();
  t.equal(chain.as("a").setRate({ ppm: 5 }), "notApproved");
  t.equal(send("d", "announce", setRate(5)), "notKey");
  t.equal(send("a", "announce", setRate(5)), "ok");
  t.equal(send("a", "approve", { announcement: 1 }), "approvedAlready");
  t.equal(send("guardian", "approve", { announcement: 1 }), "notKey");
  chain.advance(DELAY_MS);
  t.equal(rate(), undefined, "one key is not enough");
  t.equal(send("c", "approve", { announcement: 1 }), "ok");
  chain.advance(DELAY_MS - 1);
  t.equal(rate(), undefined);
  chain.advance(1);
  t.same([rate(), waiting()], [5, []]);
  t.equal(send("b", "approve", { announcement: 1 }), "announcementNotFound");
  t.equal(chain.as("a").setRate({ ppm: 5 }), "notApproved");
});

t.test("X64, MK19: an operation that fails is taken back, and the next one still runs", async (t) => {
  const { chain, approved, rate, waiting } = open();
  approved(setRate(7));
  approved(setRate(2_000));
  approved(venueAnnouncementOf(ADMIT));
  chain.advance(DELAY_MS);
  t.same([rate(), waiting(), marketsOf(chain.ledger).assets().length], [7, [], 1]);
});

t.test("X64: only operations that the chain could run can be announced", async (t) => {
  const { send } = open();
  const refused = [
    { ...setRate(1), module: 201 },
    { ...setRate(1), operation: 9 },
    { ...setRate(1), payload: new Uint8Array(5) },
    announcementOf(venue, "halt", { market: 1 }),
    venueAnnouncementOf({ type: "withdraw", subaccount: 0, asset: 1, grains: 1 }),
    { ...venueAnnouncementOf(ADMIT), operation: setMarket("open").operation },
  ];
  for (const announced of refused) t.equal(send("a", "announce", announced), "notAnnounceable");
});

t.test("X64: the guardian halts at once, and a reopening needs both the threshold and the guardian to skip the delay", async (t) => {
  const { chain, send, approved, waiting, rate } = open();
  t.equal(chain.send("a", [encodeMarketOperation(ADMIT)]), "notVenue", "the markets' own venue account has lost its powers");
  approved(venueAnnouncementOf(ADMIT));
  chain.advance(DELAY_MS);
  t.equal(chain.as("d").list({}), "ok");
  const stateOf = () => marketsOf(chain.ledger).market(1).state;
  const early = approved(setMarket("noTakers"));
  t.equal(send("guardian", "reopen", { announcement: early }), "notReopening", "the market is open");
  t.equal(send("guardian", "strike", { announcement: early }), "ok");
  t.same([send("a", "halt", { market: 1 }), send("guardian", "halt", { market: 2 })], ["notGuardian", "marketNotFound"]);
  t.same([send("guardian", "halt", { market: 1 }), stateOf()], ["ok", "cancelsOnly"]);
  t.equal(send("guardian", "reopen", { announcement: approved(setRate(9)) }), "notReopening");
  t.equal(send("a", "announce", setMarket("open")), "ok");
  const announcement = waiting().at(-1);
  t.equal(send("guardian", "reopen", { announcement }), "belowThreshold");
  t.equal(send("c", "approve", { announcement }), "ok");
  t.same([send("a", "reopen", { announcement }), stateOf()], ["notGuardian", "cancelsOnly"]);
  t.same([send("guardian", "reopen", { announcement }), stateOf(), rate()], ["ok", "open", undefined]);
});

t.test("X86: a stolen key fills only its own announcements, and they expire", async (t) => {
  const { chain, send, waiting, approved } = open();
  for (let count = 0; count < KEY_ANNOUNCEMENTS_MAX; count++) send("c", "announce", setRate(count));
  t.equal(send("c", "announce", setRate(1)), "tooManyAnnouncements");
  const honest = approved(setRate(3));
  t.same([send("c", "strike", { announcement: honest }), send("a", "strike", { announcement: honest })], ["notGuardian", "notGuardian"]);
  t.same([send("a", "strike", { announcement: 1 }), send("c", "strike", { announcement: 1 })], ["notGuardian", "ok"]);
  t.equal(send("c", "strike", { announcement: 0 }), "notGuardian");
  chain.advance(APPROVAL_WINDOW_MS);
  t.same(waiting(), []);
});

t.test("X86: a block runs 16 announcements, and the next block the rest", async (t) => {
  const { chain, approved, rate } = open();
  for (let ppm = 1; ppm <= 17; ppm++) approved(setRate(ppm));
  chain.advance(DELAY_MS);
  t.equal(rate(), 16);
  chain.advance(1);
  t.equal(rate(), 17);
});

t.test("X64: new signers end what the old ones announced", async (t) => {
  const { chain, send, approved, waiting, rate } = open();
  const next = { keys: encodeKeys([D]), threshold: 1, guardian: A };
  t.equal(send("a", "setSigners", next), "notApproved");
  approved(announcementOf(venue, "setSigners", { ...next, threshold: 2 }));
  approved(announcementOf(venue, "setSigners", next));
  approved(setRate(8));
  chain.advance(DELAY_MS);
  t.same([waiting(), rate()], [[], undefined]);
  t.same([send("b", "announce", setRate(1)), send("d", "announce", setRate(1)), waiting()], ["notKey", "ok", [4]]);
  t.same([send("guardian", "strike", { announcement: 0 }), send("a", "strike", { announcement: 0 }), waiting()], ["notGuardian", "ok", []]);
});

t.test("X64: keys act directly only with a threshold of 1 and no delay", async (t) => {
  const codesOf = (parameters, name) => {
    const { chain } = open(parameters);
    return [chain.as(name).setRate({ ppm: 1 }), chain.send(name, [encodeMarketOperation(ADMIT)])];
  };
  t.same(codesOf({ threshold: 1, delayMs: 0 }, "b"), ["ok", "ok"]);
  t.same(codesOf({ threshold: 1, delayMs: 0 }, "guardian"), ["notApproved", "notVenue"]);
  t.same(codesOf({ threshold: 2, delayMs: 0 }, "b"), ["notApproved", "notVenue"]);
  t.same(codesOf({ threshold: 1, delayMs: 1 }, "b"), ["notApproved", "notVenue"]);
});

t.test("X64: a plan with signers that nobody could satisfy is refused", async (t) => {
  const bad = [
    { threshold: 0 },
    { threshold: 4 },
    { keys: encodeKeys([A, A]) },
    { keys: new Uint8Array(65).fill(1) },
    { guardian: "0".repeat(64) },
  ];
  for (const parameters of bad) t.throws(() => open(parameters), /different keys/);
});
