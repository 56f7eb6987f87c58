/** Parses a client's transaction without hashing it again, if the RPC server's thread has hashed it. The usual kind, a signed and
 *  unencrypted (*plain*) transaction, is read in place from its bytes, and gives the same result as `parse`. Every other kind, and anything
 *  malformed, goes to `parse` (W16, SP2). */

import { senderNameAt } from "../../engine/mempool/sender_names.ts";
import type { ParseResult } from "../../types/application.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { createPlainFields, type PlainReader } from "../../types/transactions/plain.ts";

export function createHashedParser(
  plain: Pick<PlainReader, "read" | "signatureOf">,
  parse: (bytes: Uint8Array) => ParseResult,
): (bytes: Uint8Array, hash?: TransactionHash) => ParseResult {
  // Reused for every call, so its values are copied out at once. `senderAt` is the offset of the sender's key, or negative without one.
  const fields = createPlainFields();
  return (bytes, hash) => {
    if (hash === undefined || !plain.read(bytes, 0, bytes.length, fields) || fields.senderAt < 0) return parse(bytes);
    const { senderAt, nonce, expiryHeight, operationCount } = fields;
    const transaction = { hash, bytes, sender: senderNameAt(bytes, senderAt), nonce, expiryHeight, operationCount };
    return { ok: true, transaction, signature: plain.signatureOf(bytes, 0, bytes.length) };
  };
}
