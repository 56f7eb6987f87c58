/** Who gets a rollup's ids, and how many proofs a block verifies, from revision 1. The model follows every block. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { PUBLIC_IDS, validity } from "../api.ts";
import { tagOf } from "../crypto/accounts.ts";
import { encodeBatch } from "../wire/batch.ts";
import { openFixture, PARAMETERS } from "./fixture.ts";

const admissionOf = (tag: string) => ({ rollup: 1, tag, keyNonce: 2n ** 128n - 1n });
const openingOf = ({ key }) => ({ tag: tagOf(key), keyNonce: 0n });

t.test("ZK14: once half of the ids are used, only an account that the operator has admitted opens, and once", async (t) => {
  const { operator, people, send, sendSlots, ownerOf, rollup } = openFixture({ opened: 0 });
  const [ann, bob, cat] = people;
  const admissionsFrom = (first) =>
    Array.from({ length: Math.min(512, PUBLIC_IDS - first) }, (_, at) => (first + at).toString(16).padStart(64, "0"));
  for (let first = 1; first < PUBLIC_IDS; first += 512)
    sendSlots(
      operator,
      admissionsFrom(first).flatMap((tag) => slotsOf(validity, "open", admissionOf(tag))),
    );
  t.same([send(ann, "open", openingOf(ann)), ownerOf(ann).id, send(bob, "open", openingOf(bob))], ["ok", PUBLIC_IDS, "rollupFull"]);
  t.equal(send(cat, "open", admissionOf(tagOf(1n))), "rollupFull", "a stranger admits nobody");
  const admit = ({ account }) => send(operator, "admit", { owner: account });
  t.same([admit(bob), admit(bob), admit(ann), admit(cat)], ["ok", "accountExists", "accountExists", "ok"]);
  t.equal(send(bob, "deposit", { amount: 1n }), "noAccount");
  t.same([send(bob, "open", openingOf(bob)), ownerOf(bob).id, rollup().lastId], ["ok", PUBLIC_IDS + 1, PUBLIC_IDS + 2]);
  send(bob, "exit");
  const claim = () => send(bob, "claim", { key: tagOf(0n) }, 2_000);
  t.same([claim(), claim(), claim(), send(bob, "open", openingOf(bob))], ["exitTooEarly", "exitTooEarly", "ok", "rollupFull"]);
});

t.test("ZK14: at revision 0 that operation opens the operator's own account", async (t) => {
  const { operator, send, ownerOf } = openFixture({ opened: 0, revision: 0 });
  t.same([send(operator, "open", admissionOf(tagOf(1n))), ownerOf(operator).id], ["ok", 1]);
});

t.test("ZK9: an operator tries one proof in a block, also if proofEveryMs is 0", async (t) => {
  for (const [revision, second] of [
    [0, "badProof"],
    [1, "tooSoon"],
  ]) {
    const { operator, sendAll } = openFixture({ opened: 1, revision, parameters: { ...PARAMETERS, proofEveryMs: 0 } });
    const batch = encodeBatch({
      places: [{ id: 1, value: tagOf(1n), salt: 1n, commitment: tagOf(1n), absorbed: 0n }],
      proof: new Uint8Array(5_600),
    });
    const settling = [operator, slotsOf(validity, "settle", { rollup: 1, number: 1, batch })];
    t.same(sendAll([settling, settling]), ["badProof", second]);
  }
});
