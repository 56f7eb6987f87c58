/** A log that is longer than the entries which the module keeps. One witness is the quorum, and no model runs. */

import t from "tap";
import { activeOf } from "../../../../chaos/modules/reading.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { operation } from "../../../../chaos/workload/sending.ts";
import { custody } from "../api.ts";
import { logHashesOf } from "../crypto/hashes.ts";
import { DOLLAR, FEE_ASSET } from "../sim/chain.ts";
import { addressNamed, CLAWBACK } from "../sim/fixture.ts";
import { deficitOf } from "../wire/books.ts";
import { encodeEntries, ZERO_ADDRESS } from "../wire/log.ts";
import { ENTRIES_KEPT, ENTRY_KEPT_MS_MIN, REPORT_ENTRIES_MAX } from "../wire/terms.ts";
import { ANN, depositOf, free, fundedFixture, W1 } from "./support.ts";

t.setTimeout(600_000);

const WITNESS_ACCOUNT = { account: W1.account, asset: FEE_ASSET };

/** Reports copies of the entry until the log has this count. Returns the first error, or "ok". */
function flood({ chain, state }, entry, until) {
  const entries = new Array(REPORT_ENTRIES_MAX).fill(entry);
  for (let { count, logHash } = state; count < until; count += entries.length) {
    const slots = slotsOf(custody, "report", { count, logHash, entries: encodeEntries(entries) });
    // A report that would fail is not free, and only a paid one shows why.
    if (chain.send(W1.account, slots, free(2 * (count + entries.length))) !== "ok") return chain.send(W1.account, slots);
    logHash = logHashesOf(logHash, entries).at(-1);
  }
  return "ok";
}

t.test("CU13: the kept entries are bounded, and one plan undoes them all", async (t) => {
  const fixture = fundedFixture({ ...CLAWBACK, settings: { witnesses: [W1] }, isModelled: false });
  const { chain, contract } = fixture;
  chain.send(ANN, [operation("openAccount", WITNESS_ACCOUNT), operation("transfer", { ...WITNESS_ACCOUNT, amount: DOLLAR })]);
  const before = chain.ledgerAt(chain.ledger.height);
  chain.timeMs += ENTRY_KEPT_MS_MIN;
  t.same([flood(fixture, depositOf(ANN, 1n), ENTRIES_KEPT + 34), fixture.state.count], ["reportEarly", ENTRIES_KEPT + 2]);
  chain.timeMs += ENTRY_KEPT_MS_MIN;
  const count = ENTRIES_KEPT + 34;
  t.equal(flood(fixture, depositOf(ANN, 1n), count), "ok", "only an entry that is old enough is displaced");
  const kept = () => activeOf(chain.ledger, custody).tables.entries.count;
  t.same([fixture.state.count, kept()], [count, ENTRIES_KEPT]);
  t.equal(fixture.plan({ repair: { number: 1, count: 2, logHash: contract.hashes[2] } }), undefined);
  t.match(fixture.state, { count: 2, owed: BigInt(ENTRIES_KEPT) }, "the 32 older ones are not undone");
  t.equal(kept(), 0);
  fixture.deposit(ANN, 5n);
  t.equal(fixture.state.count, 3);
  const { list } = fixture.draft({ before });
  t.same([list.unbacked, fixture.apply(list)], [32n, "ok"], "CU27: the list finds them");
  t.same([fixture.state.supply, deficitOf(fixture.state)], [contract.balance, 0n]);
});

t.test("CU13: no list is drafted over a false payment or cover that was too old to undo", async (t) => {
  for (const kind of ["payment", "cover"]) {
    const fixture = fundedFixture({ ...CLAWBACK, settings: { witnesses: [W1] }, isModelled: false });
    const { chain, contract } = fixture;
    fixture.withdraw(ANN, DOLLAR);
    const before = chain.ledgerAt(chain.ledger.height);
    fixture.mislead([{ kind, subject: fixture.open[0].id, amount: DOLLAR, address: addressNamed(ANN) }]);
    chain.timeMs += ENTRY_KEPT_MS_MIN;
    t.equal(flood(fixture, { kind: "return", subject: ANN, amount: 0n, address: ZERO_ADDRESS }, ENTRIES_KEPT + 3), "ok");
    fixture.plan({ repair: { number: 1, count: 2, logHash: contract.hashes[2] } });
    t.throws(() => fixture.draft({ before }), /too old to undo/, kind);
  }
});

t.test("CU103: version 3 drops a repair that cannot undo every entry, and takes the deepest one that can", async (t) => {
  const fixture = fundedFixture({ settings: { witnesses: [W1] }, isModelled: false });
  const { chain, contract } = fixture;
  const entry = { kind: "return", subject: ANN, amount: 0n, address: ZERO_ADDRESS };
  const hashes = [...contract.hashes, ...logHashesOf(contract.hashes[2], [entry])];
  chain.timeMs += ENTRY_KEPT_MS_MIN;
  t.equal(flood(fixture, entry, ENTRIES_KEPT + 2), "ok");
  const repairTo = (count) => fixture.plan({ repair: { number: 1, count, logHash: hashes[count] } });
  for (const count of [0, 2]) t.match(repairTo(count), /no longer kept.*wind the venue down/);
  t.same([repairTo(3), fixture.state.count], [undefined, 3]);
});
