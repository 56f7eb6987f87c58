/** RS1: the bytes that the signer signs for each kind of request. */

import t from "tap";
import { hashHeader } from "../../../crypto/hashes.ts";
import { answerRequest } from "../../../engine/signer/requests.ts";
import { bytesEqual, fromHex } from "../../../types/bytes.ts";
import { reportSigningBytes } from "../../../types/members/member_report.ts";
import { readinessProofSigningBytes } from "../../../types/members/member_request.ts";
import { listSigningBytes } from "../../../types/sealing/inclusion_list.ts";
import { keygenSigningBytes } from "../../../types/sealing/keygen.ts";
import { addressSigningBytes, builderHandshakeSigningBytes, handshakeSigningBytes } from "../../../types/signer/link_proofs.ts";
import { signingMessageOf, transactionPayloadCodec } from "../../../types/transactions/transaction.ts";
import { domainOf, proposalSigningBytes, TAGS, voteSigningBytes } from "../../../types/votes/signing.ts";
import { B, CHAIN_ID, freshState, GENESIS, OWN, optionsOf } from "./fixture.ts";
import { FREE_PAYLOAD, REQUESTS } from "./samples.ts";

/** The "signature" is the signed bytes themselves. */
function signedBytesOf(request, change = {}, state = freshState()) {
  const blobBytesOf = (announcement: Uint8Array) => (announcement.length === 3 ? Uint8Array.of(...TAGS.blob, ...announcement) : undefined);
  const options = optionsOf(state, { signBls: (bytes) => bytes.slice(), signEd25519: (bytes) => bytes.slice(), blobBytesOf, ...change });
  const { result } = answerRequest(request, state, options);
  return result.ok ? result.signature : result.refusal;
}

t.test("RS1: each kind gives the bytes that its verifier builds, under that kind's tag and no other", async (t) => {
  const domain = domainOf(CHAIN_ID, GENESIS);
  const { vote, proposal, list, keygen, readiness, report, handshake, accountHandshake, addresses } = REQUESTS;
  const expected = {
    vote: ["vote", voteSigningBytes(domain, vote.ballot)],
    proposal: ["proposal", proposalSigningBytes(domain, proposal.header.view, hashHeader(proposal.header))],
    list: ["list", listSigningBytes(domain, list.list)],
    keygen: ["keygen", keygenSigningBytes({ ...domain, epoch: keygen.message.epoch, validatorSetHash: keygen.session }, keygen.message)],
    readiness: ["seatAnswer", readinessProofSigningBytes(readiness.proof)],
    report: ["report", reportSigningBytes(report.report)],
    handshake: ["handshake", handshakeSigningBytes({ ...handshake, ...domain, validator: 0 })],
    accountHandshake: ["builderHandshake", builderHandshakeSigningBytes({ ...accountHandshake, ...domain, builder: OWN.ed25519PublicKey })],
    addresses: ["addresses", addressSigningBytes(CHAIN_ID, { ...addresses, validator: 0 })],
    blob: ["blob", Uint8Array.of(...TAGS.blob, 1, 2, 3)],
    free: ["transaction", signingMessageOf(FREE_PAYLOAD)],
  };
  for (const [name, request] of Object.entries(REQUESTS)) {
    const bytes = signedBytesOf(request);
    const tags = Object.keys(TAGS).filter((tag) => bytesEqual(TAGS[tag], bytes.subarray(0, TAGS[tag].length)));
    // Transactions, plans, bids and members' requests are verified over bytes that begin with their own tags.
    t.same([...tags, [...bytes]], [expected[name][0], [...expected[name][1]]], name);
  }
});

t.test("RS1: no transaction is signed that could pay a fee or use an account's nonce", async (t) => {
  const changes = [{ nonce: 0 }, { nonce: FREE_PAYLOAD.nonce - 1 }, { feeMax: 1n }, { sender: B }, { chainId: B }];
  for (const change of changes)
    t.equal(signedBytesOf({ kind: "free", payload: transactionPayloadCodec.encode({ ...FREE_PAYLOAD, ...change }) }), "malformed");
  t.equal(signedBytesOf({ kind: "free", payload: fromHex(B) }), "malformed");
});

t.test("RS1: messages of another chain, key, epoch or index are refused", async (t) => {
  const { list, keygen, readiness, report } = REQUESTS;
  const cases = [
    [{ ...list, list: { ...list.list, epoch: 1 } }, "wrongEpoch"],
    [{ ...list, list: { ...list.list, validator: 1 } }, "notInSet"],
    [{ ...keygen, message: { ...keygen.message, chainId: B } }, "malformed"],
    ...[{ chainId: B }, { key: B }].flatMap((change) => [
      [{ ...readiness, proof: { ...readiness.proof, ...change } }, "malformed"],
      [{ ...report, report: { ...report.report, ...change } }, "malformed"],
    ]),
    [{ kind: "blob", announcement: fromHex(B) }, "malformed"],
  ];
  for (const [request, refusal] of cases) t.equal(signedBytesOf(request), refusal, request.kind);
});

t.test("RS1, RS6: a candidate and a stopped signer sign all that they need to join", async (t) => {
  const refusedOf = (change, state) =>
    Object.keys(REQUESTS).filter((name) => typeof signedBytesOf(REQUESTS[name], change, state) === "string");
  const outsider = { own: { ...OWN, blsPublicKey: new Uint8Array(48) } };
  t.same(refusedOf(outsider, freshState()), ["vote", "proposal", "list", "handshake", "addresses"]);
  t.same(refusedOf({}, freshState({ isStopped: true })), ["vote", "proposal"]);
});
