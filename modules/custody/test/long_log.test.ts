/** A log that is longer than the entries which the module keeps. One witness is the quorum, and no model runs. */

import t from "tap";
import { activeOf } from "../../../simulator/modules/reading.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { custody } from "../api.ts";
import { logHashesOf } from "../crypto/hashes.ts";
import { deficitOf } from "../wire/books.ts";
import { encodeEntries } from "../wire/log.ts";
import { ENTRIES_KEPT, REPORT_ENTRIES_MAX } from "../wire/terms.ts";
import { ANN, depositOf, free, fundedFixture, W1 } from "./support.ts";

t.setTimeout(240_000);

t.test("CU13: the kept entries are bounded, and one plan undoes them all", async (t) => {
  const fixture = fundedFixture({ settings: { witnesses: [W1] }, isModelled: false });
  const { chain, contract } = fixture;
  const before = chain.ledgerAt(chain.ledger.height);
  const entries = new Array(REPORT_ENTRIES_MAX).fill(depositOf(ANN, 1n));
  let { count, logHash } = fixture.state;
  while (count < ENTRIES_KEPT + 34) {
    const slots = slotsOf(custody, "report", { count, logHash, entries: encodeEntries(entries) });
    [count, logHash] = [count + entries.length, logHashesOf(logHash, entries).at(-1)];
    chain.send(W1.account, slots, free(2 * count));
  }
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
