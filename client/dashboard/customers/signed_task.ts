/** What the signed tasks in the worker share: a client that fails over among the venue's nodes, and failures as results. */

import { type Client, createClient } from "../../modules/client.ts";
import { ClientError } from "../../modules/errors.ts";
import { signerOf } from "../proof/signer_of.ts";
import type { SigningKey } from "../proof/signing_key.ts";
import type { Node } from "../proof/worker.ts";
import { MAY_BE_SEEN, UNCONFIRMED, type Words, wordsOf } from "../result_words.ts";
import type { Done } from "../session.ts";

export type Nodes = Pick<Node, "urls" | "chainId" | "checkpoint">;

/** An order link is worth opening only for trading. */
export const clientOf = ({ urls, chainId, checkpoint }: Nodes, key: SigningKey | undefined, { orderLinks = false } = {}): Client =>
  createClient({ url: urls, chainId, checkpoint, account: key && signerOf(key), orderLinks });

const readers = new WeakMap<Node, Client>();

/** One client for all reads through a node, so that it verifies the validators only once. */
export function readerOf(node: Node): Client {
  const reader = readers.get(node) ?? clientOf(node, undefined);
  readers.set(node, reader);
  return reader;
}

/** `own` has the words for codes that mean something else on this page. */
export async function doneOf<Result extends Done>(work: Promise<Result>, own: Words = {}): Promise<Result | Done> {
  try {
    return await work;
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.mayHappenUntil !== "never") return { isDone: false, text: UNCONFIRMED };
    const part = error.receipt?.results.includes("ok") ? "Only a part was done. " : "";
    const warning = error.mayBePublic ? ` ${MAY_BE_SEEN}` : "";
    // LG14: only the message about a wrong input is written for a person.
    return { isDone: false, text: error.reason === "badInput" ? error.message : part + wordsOf(error.reason, own) + warning };
  }
}
