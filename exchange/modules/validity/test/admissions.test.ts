/** ZK14: admissions in each version, and across upgrades. The model follows every block. */

import t from "tap";
import { rowsOf } from "../../../../chaos/modules/reading.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { validity } from "../api.ts";
import { tagOf } from "../crypto/accounts.ts";
import { openFixture } from "./fixture.ts";

const openingOf = ({ key }) => ({ tag: tagOf(key), keyNonce: 0n });
const earlierAdmissionOf = ({ account }) => ({ tag: account, keyNonce: 2n ** 128n - 1n });
const admittedIn = (events) => events.filter(({ name }) => name === "admitted").map(({ fields }) => fields);

t.test("ZK14: only the operator admits, with a row and an event, and the account's open uses the row up", async (t) => {
  for (const revision of REVISIONS) {
    const { operator, people, send, ownerOf, ledger, events } = openFixture({ opened: 0, revision });
    const [ann, bob] = people;
    const admit = (sender, rollup = 1) => send(sender, "admit", { rollup, owner: ann.account });
    t.same([admit(bob), admit(operator, 2), admit(operator), admit(operator)], ["notOperator", "rollupNotFound", "ok", "accountExists"]);
    const admission = { rollup: 1, id: 1, owner: ann.account };
    t.same(
      [rowsOf(ledger, validity, "admissions"), admittedIn(events), rowsOf(ledger, validity, "owners")],
      [[admission], [admission], []],
    );
    for (const person of [bob, ann]) send(person, "open", openingOf(person));
    t.same([ownerOf(ann).id, ownerOf(bob).id, rowsOf(ledger, validity, "admissions")], [1, 2, []]);
    t.same([admit(operator), send(operator, "retire"), admit(operator)], ["accountExists", "ok", "rollupRetired"]);
  }
});

t.test("ZK14: the earlier encoding admits in every version, and its admissions survive the upgrades", async (t) => {
  const { operator, people, send, ownerOf, ledger, events, upgrade } = openFixture({ people: 3, opened: 0, revision: 1, version: 1 });
  const [ann, bob, cat] = people;
  const admit = (person) => send(operator, "open", earlierAdmissionOf(person));
  t.same([admit(ann), upgrade(2), admit(bob), send(operator, "admit", { owner: cat.account })], ["ok", "ok", "ok", "unknownOperation"]);
  t.same([upgrade(3), admit(cat), send(operator, "admit", { owner: ann.account })], ["ok", "ok", "accountExists"]);
  t.same(admittedIn(events), [{ rollup: 1, id: 3, owner: cat.account }]);
  for (const person of [cat, bob, ann]) send(person, "open", openingOf(person));
  t.same(
    people.map((person) => ownerOf(person).id),
    [1, 2, 3],
  );
  t.same([rowsOf(ledger, validity, "owners").length, rowsOf(ledger, validity, "admissions")], [3, []]);
});
