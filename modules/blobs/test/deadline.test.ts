/** The deadline of a blob's certificate, on the real ledger. The module sees four validators, and takes their signature as verified. */

import t from "tap";
import { validatorSetContext } from "../../../crypto/hashes.ts";
import { openModuleChain } from "../../../ledger/modules/test_chain.ts";
import { slotsOf } from "../../../simulator/modules/slots.ts";
import { validatorsOf } from "../../../test/ledger/modules/module_fixture.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { ANYBODY, namespaces } from "../../namespaces/api.ts";
import { state as namespacesState } from "../../namespaces/state/index.ts";
import { state } from "../state/index.ts";
import { blobSigningBytes, encodeCertificate } from "../wire/announcement.ts";

const CERTIFY_MS = 500;
const FOUR = validatorSetContext({ epoch: 0, validators: validatorsOf([0, 1, 2, 3]) });

/** The result of a certificate in the block that comes `afterMs` after the announcement. */
function certify(afterMs: number): string {
  let chainId = "";
  function create(context) {
    chainId = context.chainId;
    return state.create({ ...context, validators: () => FOUR, isVerified: () => true });
  }
  const chain = openModuleChain([
    { state: namespacesState, parameters: { deposit: 0n } },
    { state: { ...state, create }, parameters: { feePerKib: 0n, certifyMs: CERTIFY_MS, keepMs: 500 } },
  ]);
  const alice = chain.as("alice");
  chain.send("alice", slotsOf(namespaces, "open", { name: "a", writer: ANYBODY }));
  alice.announce({ name: "a", root: ZERO_HASH, size: 1, epoch: 0 });
  const message = blobSigningBytes(chainId, { ...chain.tables.records.get({ number: 1 }), number: 1 });
  const certificate = encodeCertificate({ message, set: FOUR.set, signers: new Uint8Array(16), signature: new Uint8Array(96) });
  chain.advance(afterMs - 1);
  return alice.certify({ certificate });
}

t.test("DA3: a certificate counts until 1 ms before the validators may delete the chunks", async (t) => {
  t.same([certify(CERTIFY_MS - 1), certify(CERTIFY_MS)], ["ok", "tooLate"]);
});
