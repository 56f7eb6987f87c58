/** The hashes of bridges: the head of a run of packets (BR31), and remote accounts (BR9). */

import { sha256 } from "../../../../crypto/hashes.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { encodeUtf8 } from "../../../../types/schema/utf8.ts";

const REMOTE_TAG = asciiBytes("sls/remote/1\0\0\0\0");

/** The head after one more encoded packet. Before the first packet it is zero. */
export const nextHeadOf = (head: string, packet: Uint8Array): string => toHex(sha256(concatBytes([fromHex(head), packet])));

/** The account as which a sender's calls run on the other end of a bridge. Nobody has a key for it. */
export const remoteAccountOf = (bridge: string, sender: AccountId): AccountId =>
  toHex<AccountId>(sha256(concatBytes([REMOTE_TAG, fromHex(sender), encodeUtf8(bridge)])));
