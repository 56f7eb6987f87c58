/** One request of each kind that the signer of fixture.ts signs. */

import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { DUTY_OPERATIONS, FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import { transactionPayloadCodec } from "../../../types/transactions/transaction.ts";
import { keygenMessages } from "../../conformance/keygen_samples.ts";
import { payload } from "../../conformance/samples.ts";
import { A, B, ballotOf, CHAIN_ID, certify, OWN, proposal, vote } from "./fixture.ts";

const own = { chainId: CHAIN_ID, key: OWN.ed25519PublicKey };
const filled = (length: number, byte: number) => new Uint8Array(length).fill(byte);
const handshake = { kind: "handshake", signer: filled(32, 1), verifier: filled(32, 2), challenge: filled(32, 3), session: filled(16, 4) };

const duty = encodeLongOperation({ module: DUTY_OPERATIONS.module, operation: DUTY_OPERATIONS.operations[0], payload: filled(60, 5) });
export const FREE_PAYLOAD = { ...payload, chainId: CHAIN_ID, sender: own.key, nonce: FREE_NONCE_MIN, feeMax: 0n, operations: duty };

export const REQUESTS = {
  vote: { ...vote("vote", 7), admittedBy: certify(ballotOf("timeout", 6)) },
  proposal: proposal(7),
  list: {
    kind: "list",
    list: { epoch: 0, view: 7, sequence: 1, validator: 0, entries: [{ id: A, expiryHeight: 9, feeClass: 1, sizeClass: 1 }] },
  },
  keygen: { kind: "keygen", session: B, message: { ...keygenMessages[0], chainId: CHAIN_ID } },
  readiness: { kind: "readiness", proof: { ...own, epoch: 1, nextSetHash: A, cutMs: 5 } },
  report: { kind: "report", report: { ...own, content: { type: "back", absentMs: 5 } } },
  handshake: { ...handshake, form: "validator" },
  accountHandshake: { ...handshake, form: "account" },
  addresses: { kind: "addresses", sequence: 3, addresses: ["/ip4/127.0.0.1/tcp/1", "/dns4/a.example/tcp/2"] },
  blob: { kind: "blob", announcement: Uint8Array.of(1, 2, 3) },
  free: { kind: "free", payload: transactionPayloadCodec.encode(FREE_PAYLOAD) },
};
