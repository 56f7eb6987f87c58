/** The periods of a blob, on the real ledger and on the model. The module sees four validators, and takes their signature as verified. */

import t from "tap";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { validatorSetContext } from "../../../../crypto/hashes.ts";
import { openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { ANYBODY, namespaces } from "../../../../modules/namespaces/api.ts";
import { state as namespacesState } from "../../../../modules/namespaces/state/index.ts";
import { validatorsOf } from "../../../../test/ledger/modules/module_fixture.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { blobs } from "../api.ts";
import { blobReaderOf, hasLapsed } from "../node/chain.ts";
import { model } from "../sim/model.ts";
import { state } from "../state/index.ts";
import { blobSigningBytes, encodeCertificate } from "../wire/announcement.ts";

const [CERTIFY_MS, KEEP_MS, HOUR_MS] = [10_000, 10_000, 3_600_000];
const FOUR = validatorSetContext({ epoch: 0, validators: validatorsOf([0, 1, 2, 3]) });

function open({ handlers = state, version = blobs.version, feePerKib = 0n } = {}) {
  const create = (context) => handlers.create({ ...context, validators: () => FOUR, isVerified: () => true });
  const chain = openModuleChain([
    { state: namespacesState, parameters: { deposit: 0n } },
    { state: { ...handlers, create }, version, parameters: { feePerKib, certifyMs: CERTIFY_MS, keepMs: KEEP_MS } },
  ]);
  const alice = chain.as("alice");
  chain.send("alice", slotsOf(namespaces, "open", { name: "a", writer: ANYBODY }));
  return {
    chain,
    announce: () => alice.announce({ name: "a", root: ZERO_HASH, size: 1, epoch: 0 }),
    certify(number) {
      const message = blobSigningBytes(chain.ledger.chainId, { ...chain.tables.records.get({ number }), number });
      const signed = { signers: new Uint8Array(16), signature: new Uint8Array(96) };
      return alice.certify({ certificate: encodeCertificate({ message, set: FOUR.set, ...signed }) });
    },
    /** Lets this time pass without a halt. */
    pass(ms) {
      for (let leftMs = ms; leftMs > 0; leftMs -= 1_000) chain.advance(Math.min(1_000, leftMs));
    },
    /** Lets time pass until no blob is left, and returns the seconds after which each record was deleted. */
    secondsKept() {
      const seconds = [];
      for (let second = 0; chain.tables.records.count > 0; second++) {
        const { count } = chain.tables.records;
        chain.advance(1_000);
        seconds.push(...new Array(count - chain.tables.records.count).fill(second + 1));
      }
      return seconds;
    },
  };
}

t.test("DA3, DA14: a certificate counts until 1 ms before the validators may delete the chunks, also after a halt", async (t) => {
  for (const haltMs of [2_000, HOUR_MS]) {
    const outcomes = [CERTIFY_MS - 1, CERTIFY_MS].map((afterMs) => {
      const { chain, announce, certify, pass } = open();
      announce();
      chain.advance(haltMs);
      pass(afterMs - 2_001);
      const code = certify(1);
      const blob = { ...blobReaderOf(chain.ledger).blobOf(1), isCertified: false };
      return [code, hasLapsed(blob, { timeMs: () => chain.timeMs })];
    });
    t.same(outcomes, [
      ["ok", false],
      ["tooLate", true],
    ]);
  }
});

t.test("DA2: the fee of a blob without a certificate is lost", async (t) => {
  const { chain, announce, secondsKept } = open({ feePerKib: 10n });
  const before = chain.balanceOf("alice");
  t.same([announce(), secondsKept().length, before - chain.balanceOf("alice")], ["ok", 1, 64n * 10n]);
});

t.test("DA14: each halt counts as 2 s for the blobs from before it, and the model has the same root", async (t) => {
  const roots = [state, model].map((handlers) => {
    const { chain, announce, secondsKept } = open({ handlers });
    chain.advance(HOUR_MS);
    for (const halts of [2, 0, 1, 0]) {
      announce();
      for (let count = 0; count < halts; count++) chain.advance(24 * HOUR_MS);
    }
    const root = chain.ledger.root;
    t.same([chain.tables.halts.count, secondsKept(), chain.tables.halts.count], [2, [14, 18, 18, 20], 0]);
    return root;
  });
  t.type(roots[0], "string");
  t.equal(roots[0], roots[1]);
});

t.test("DA14: version 2 loses a blob in a halt; one from before the upgrade keeps its times, and a later halt delays them", async (t) => {
  const outcomes = [
    { isRaised: false, haltMs: HOUR_MS },
    { isRaised: true, haltMs: 2_000 },
    { isRaised: true, haltMs: HOUR_MS },
  ].map(({ isRaised, haltMs }) => {
    const { chain, announce, certify, pass, secondsKept } = open({ version: 2 });
    announce();
    pass(5_000);
    if (isRaised) chain.raise("blobs");
    chain.advance(haltMs);
    return chain.tables.records.count === 0 ? "deleted" : [certify(1), ...secondsKept()];
  });
  t.same(outcomes, ["deleted", ["ok", 13], ["ok", 13]]);
});

t.test("DA14: a halt does not delay a blob from after it, while an earlier one is still kept", async (t) => {
  const { chain, announce, certify, pass } = open();
  announce();
  chain.advance(HOUR_MS);
  announce();
  pass(CERTIFY_MS);
  t.same([chain.tables.records.count, certify(2)], [2, "tooLate"]);
});
