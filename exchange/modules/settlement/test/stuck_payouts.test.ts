/** No offer and no earlier hook keeps a dividend from being paid. The test chain throws when a hook fails. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { openAccount, pend, registerAsset, transfer } from "../../../../client/operations.ts";
import { accountAt } from "../../../../ledger/modules/test_chain.ts";
import { changesOf, LATEST_REVISION, REVISIONS } from "../../../../types/revisions.ts";
import { deposit, openSubaccount } from "../../../client/market_operations.ts";
import { announcementOf, encodeKeys } from "../../../types/venue/announcement.ts";
import { venue } from "../../venue/api.ts";
import { state as venueState } from "../../venue/state/index.ts";
import { ACME, CASH, NOTICE_MS, openFixture, PEOPLE, USD } from "./fixture.ts";

const JUNK = 9;
const SIGNERS = { keys: encodeKeys([accountAt(0)]), threshold: 1, guardian: accountAt(9), delayMs: 0 };

const gainsOf = ({ has }) => PEOPLE.map((name) => has(name, USD) - CASH);

/** Bob offers so much of Ann's asset that his total of credits has no room for its return. */
function openWithHugeOffer(revision, amount) {
  const fixture = openFixture({ revision });
  const to = fixture.account("bob");
  fixture.must("ann", registerAsset({ asset: JUNK, decimals: 0 }), openAccount({ account: to, asset: JUNK }));
  fixture.must("ann", transfer({ to, asset: JUNK, amount }));
  fixture.offer("bob", "ann", { giveAsset: JUNK, giveAmount: amount, wantAsset: USD, wantAmount: 1n });
  return fixture;
}

for (const revision of REVISIONS) {
  t.test(`X116: at revision ${revision}, an offer of 2^127 units expires into a debt beside a dividend`, async (t) => {
    const fixture = openWithHugeOffer(revision, 2n ** 127n);
    const { chain } = fixture;
    t.equal(chain.ledger.modules.revision, revision);
    t.equal(fixture.announce(4_000n), "ok");
    if (!changesOf(revision).largestOffersEnd) return t.throws(() => chain.advance(NOTICE_MS), /beginBlock failed/);
    chain.advance(NOTICE_MS);
    fixture.payOut();
    t.same(gainsOf(fixture), [1_000n, 1_000n, 1_000n, 1_000n]);
    t.equal(chain.tables.owed.get({ asset: JUNK, account: fixture.account("bob") }).amount, 2n ** 127n);
  });

  t.test(`X119: at revision ${revision}, a holder becomes the issuer in the record's block`, async (t) => {
    const fixture = openFixture({ revision, earlier: [{ state: venueState, parameters: SIGNERS }], hasTwin: true });
    const { chain, account } = fixture;
    // The model takes its balances from the block before.
    fixture.isModelled = false;
    fixture.must("bob", deposit({ asset: ACME, grains: 400 }));
    t.equal(chain.send("issuer", slotsOf(venue, "entrustAsset", { asset: ACME })), "ok");
    t.equal(fixture.announce(6_000n), "ok");
    const change = announcementOf(venue, "setIssuer", { asset: ACME, issuer: account("ann") });
    t.equal(chain.send("venue", slotsOf(venue, "announce", change)), "ok");
    chain.advance(NOTICE_MS);
    if (!changesOf(revision).recordsAfterHooks) return t.throws(() => fixture.payOut(), /attempt failed/);
    fixture.payOut();
    t.same([...gainsOf(fixture), fixture.holds("bob", USD)], [0n, 1_200n, 2_000n, 2_000n, 80]);
    t.match(fixture.events.at(-1), { name: "dividendEnded", paid: 6_000n, returned: 0n, omitted: 0n });
  });
}

t.test("X116: the largest offer can be declined", async (t) => {
  const { chain, account } = openWithHugeOffer(LATEST_REVISION, 2n ** 128n - 1n);
  t.equal(chain.as("ann").decline({ offer: 1 }), "ok");
  t.same(chain.tables.escrow.get({ asset: JUNK, account: account("bob") }), { amount: 2n ** 128n - 1n });
});

t.test("X550: new shares dilute no dividend, since none is issued until the record, which is on time", async (t) => {
  for (const revision of [4, LATEST_REVISION]) {
    const fixture = openFixture({ hasTwin: true, revision });
    const { chain, account } = fixture;
    const issue = () => chain.send("issuer", [transfer({ to: account("dan"), asset: ACME, amount: 996_000n })]);
    fixture.announce(4_000n);
    t.equal(issue(), revision === 4 ? "ok" : "insufficientFunds");
    if (revision > 4) {
      fixture.must("issuer", openSubaccount());
      t.equal(chain.send("issuer", [deposit({ asset: ACME, grains: 1 })]), "fundsTooLow");
      t.equal(fixture.offer("issuer", "dan", { giveAsset: ACME, giveAmount: 1n, wantAsset: USD, wantAmount: 1n }), "insufficientFunds");
    }
    chain.advance(NOTICE_MS);
    fixture.must("ann", transfer({ to: account("dan"), asset: ACME, amount: 1_000n }));
    t.equal(issue(), "ok", "the record ends the cap");
    fixture.payOut();
    t.same(gainsOf(fixture), revision === 4 ? [4n, 4n, 4n, 3_988n] : [1_000n, 1_000n, 1_000n, 1_000n]);
  }
});

t.test("X550: no dividend is announced while the issuer has a pending transfer", async (t) => {
  const { chain, account, must, announce } = openFixture();
  must("issuer", pend({ to: account("dan"), asset: ACME, amount: 1n, timeToLiveMs: 1_000 }));
  t.equal(announce(4_000n), "cannotCapSupply");
  chain.advance(2_000);
  t.equal(announce(4_000n), "ok");
});

t.test("X550: the cap passes to a new issuer, and ends with the record", async (t) => {
  const { chain, account, announce } = Object.assign(openFixture({ earlier: [{ state: venueState, parameters: SIGNERS }] }), {
    isModelled: false,
  });
  const issue = () => chain.send("ann", [transfer({ to: account("dan"), asset: ACME, amount: 5_000n })]);
  chain.send("issuer", slotsOf(venue, "entrustAsset", { asset: ACME }));
  announce(6_000n, { recordMs: chain.timeMs + 3 * NOTICE_MS });
  chain.send("venue", slotsOf(venue, "announce", announcementOf(venue, "setIssuer", { asset: ACME, issuer: account("ann") })));
  chain.advance(1);
  t.equal(issue(), "insufficientFunds");
  chain.advance(NOTICE_MS);
  t.equal(issue(), "ok");
});

t.test("X550: a new issuer brings a far record forward to the notice, and each share gets its amount", async (t) => {
  for (const revision of [4, LATEST_REVISION]) {
    const fixture = openFixture({ earlier: [{ state: venueState, parameters: SIGNERS }], hasTwin: true, revision });
    const { chain, account } = fixture;
    const recordMsOf = () => chain.queries.openDividends({ from: 0 }).dividends[0].recordMs;
    function replaceBy(name: string): void {
      chain.send("venue", slotsOf(venue, "announce", announcementOf(venue, "setIssuer", { asset: ACME, issuer: account(name) })));
      chain.advance(1);
    }
    fixture.must("venue", openAccount({ account: account("venue"), asset: ACME }), openAccount({ account: account("venue"), asset: USD }));
    chain.send("issuer", slotsOf(venue, "entrustAsset", { asset: ACME }));
    const farMs = chain.timeMs + 365 * NOTICE_MS;
    fixture.announce(4_000n, { recordMs: farMs });
    replaceBy("venue");
    const recordMs = recordMsOf();
    t.equal(recordMs, revision === 4 ? farMs : chain.timeMs + NOTICE_MS);
    if (revision === 4) continue;
    replaceBy("issuer");
    t.equal(recordMsOf(), recordMs, "no replacement puts it off");
    const issue = () => chain.send("issuer", [transfer({ to: account("dan"), asset: ACME, amount: 5_000n })]);
    t.equal(issue(), "insufficientFunds");
    chain.advance(NOTICE_MS);
    t.equal(issue(), "ok");
    fixture.payOut();
    t.same([gainsOf(fixture), chain.tables.schedule.count], [[1_000n, 1_000n, 1_000n, 1_000n], 0]);
  }
});
