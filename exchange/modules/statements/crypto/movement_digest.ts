/** BR19: the digest that links a watched account's movements. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { toHex } from "../../../../types/bytes.ts";
import { type Moved, statements } from "../api.ts";

const { moved } = statements.events;

/** SHA-256 of the event's payload, which holds the digest of the movement before. The fields must pass the event's `check`. */
export function digestOfMovement(fields: Moved): string {
  const payload = new Uint8Array(moved.bytes);
  moved.encode(fields, payload, 0);
  return digestOfPayload(payload);
}

export const digestOfPayload = (payload: Uint8Array): string => toHex(sha256(payload));
