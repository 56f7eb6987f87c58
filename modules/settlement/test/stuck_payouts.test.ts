/** No offer and no earlier hook keeps a dividend from being paid. The test chain throws when a hook fails. */

import t from "tap";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { deposit } from "../../../client/market_operations.ts";
import { openAccount, registerAsset, transfer } from "../../../client/operations.ts";
import { accountAt } from "../../../ledger/modules/test_chain.ts";
import { changesOf, LATEST_REVISION, REVISIONS } from "../../../types/revisions.ts";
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

/** Of a dividend of 1 USD for each of 4,000 shares. The issuer then gives Dan so many more. */
function openDiluted(shares, options) {
  const fixture = openFixture({ hasTwin: true, ...options });
  fixture.announce(4_000n);
  fixture.must("issuer", transfer({ to: fixture.account("dan"), asset: ACME, amount: shares }));
  fixture.chain.advance(NOTICE_MS);
  fixture.payOut();
  return fixture;
}

t.test("X550: new shares dilute no dividend, whose record waits until they are burnt or covered", async (t) => {
  t.same(gainsOf(openDiluted(996_000n, { revision: 4 })), [4n, 4n, 4n, 3_988n], "at revision 4 the issuer's friend takes it");
  const burnt = openDiluted(996_000n);
  t.same([gainsOf(burnt), burnt.chain.queries.openDividends({ from: 0 }).dividends[0].isRecorded], [[0n, 0n, 0n, 0n], false]);
  burnt.must("dan", transfer({ to: burnt.account("issuer"), asset: ACME, amount: 996_000n }));
  burnt.chain.advance(1);
  burnt.payOut();
  t.same(gainsOf(burnt), [1_000n, 1_000n, 1_000n, 1_000n]);

  const covered = openDiluted(500n);
  const cover = (amount, payAsset = USD) => covered.chain.as("issuer").coverDividend({ asset: ACME, payAsset, amount });
  const before = covered.has("issuer", USD);
  t.same([cover(500n, ACME), cover(499n), cover(0n), covered.events.at(-1).name], ["dividendNotFound", "ok", "ok", "dividendCovered"]);
  t.equal(cover(301n), "ok", "one unit too few has not started the record");
  covered.chain.advance(1);
  covered.payOut();
  t.same([gainsOf(covered), before - covered.has("issuer", USD), cover(1n)], [[1_000n, 1_000n, 1_000n, 1_500n], 500n, "dividendNotFound"]);
});
