/** RE4: verifies that a transaction got these replies in one block, against a state root. It needs SHA-256 only. */

import { fromHex, toHex } from "../types/bytes.ts";
import type { StateRoot, TransactionHash } from "../types/ids.ts";
import { HISTORY_DEPTH } from "../types/markets/root_limits.ts";
import type { ModuleApi } from "../types/modules/declaration.ts";
import { EVENTS_DEPTH } from "../types/modules/limits.ts";
import { REPLY_LAYOUT, replyEventOf } from "../types/modules/replies.ts";
import { MODULE_LEAVES } from "../types/modules/table_proof.ts";
import type { ReplyProof, ShownReply } from "../types/rpc/reply_route.ts";
import { encodeUtf8 } from "../types/schema/utf8.ts";
import { hashPair, sha256 } from "./hashes.ts";
import { PathReader } from "./merkle_paths.ts";

export interface ReplyClaim {
  readonly root: StateRoot;
  readonly api: Pick<ModuleApi, "id" | "events">;
  readonly transaction: TransactionHash;
  readonly height: number;
  readonly replies: readonly ShownReply[];
  readonly proof: Pick<ReplyProof, "eventCount" | "entry" | "entryCount" | "nodes">;
}

/** False also for an empty list. Never throws on what the route's schema has read. */
export function verifyReplies({ root, api, transaction, height, replies, proof }: ReplyClaim): boolean {
  const event = replyEventOf(api);
  if (event === undefined || !replies.every(({ json }) => json.isWellFormed())) return false;
  const paths = new PathReader(proof.nodes);
  const hash = fromHex(transaction);
  const leaves = replies.map((reply) => [reply.index, hashPair(hash, eventHashOf(event, reply))] as const);
  const events = paths.climbList(leaves, { depth: EVENTS_DEPTH, count: proof.eventCount });
  const block = new Uint8Array(32);
  new DataView(block.buffer).setBigUint64(0, BigInt(height), true);
  const history = paths.climbList([[proof.entry, hashPair(block, events)]], { depth: HISTORY_DEPTH, count: proof.entryCount });
  return paths.reachesState(root, { id: api.id, leaves: [[MODULE_LEAVES.events, history]] });
}

/** An event is hashed with its number in front (MK13). */
function eventHashOf(event: number, { slot, operation, json }: ShownReply): Uint8Array {
  const message = new Uint8Array(1 + REPLY_LAYOUT.bytes);
  message[0] = event;
  REPLY_LAYOUT.encode({ slot, operation, hash: toHex(sha256(encodeUtf8(json))) }, message, 1);
  return sha256(message);
}
