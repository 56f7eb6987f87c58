/** Transactions that are signed for a group run only in that group: each signature covers the payloads of all members, in order. A leaked
 *  member has no valid signature on its own or in any other group.
 *
 *  A transaction has no field that marks this. Its signature is checked both for the group that it is in and for the transaction alone. */

import type { SignatureCheck } from "../types/application.ts";
import { concatBytes, fromHex, toHex } from "../types/bytes.ts";
import type { GroupHash } from "../types/ids.ts";
import { groupTransactionSigningBytes, payloadOfSigningBytes, TAGS } from "../types/votes/signing.ts";
import { sha256 } from "./hashes.ts";

/** SHA-256(tag ‖ SHA-256 of each payload), of encoded payloads with their version byte; 1 to BUNDLE_TRANSACTIONS_MAX of them. */
export function groupHashOf(payloads: readonly Uint8Array[]): GroupHash {
  return toHex<GroupHash>(sha256(concatBytes([TAGS.group, ...payloads.map(sha256)])));
}

/** Given the signature checks of each transaction on its own, returns the checks that apply if they were signed as a group. */
export function groupChecksOf(checks: readonly SignatureCheck[]): readonly SignatureCheck[] {
  const payloads = checks.map(({ message }) => payloadOfSigningBytes(message));
  const group = groupHashOf(payloads);
  return checks.map((check, index) => ({ ...check, message: groupTransactionSigningBytes(fromHex(group), payloads[index] as Uint8Array) }));
}
