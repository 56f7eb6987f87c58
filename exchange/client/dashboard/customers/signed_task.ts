/** What the signed tasks in the worker share: a client that fails over among the venue's nodes, and failures as results. */

import { signerOf } from "../../../../client/dashboard/proof/signer_of.ts";
import type { SigningKey } from "../../../../client/dashboard/proof/signing_key.ts";
import type { Node } from "../../../../client/dashboard/proof/worker.ts";
import { AGENT_FAULTS, MAY_BE_SEEN, UNCONFIRMED, type Words, wordsOf } from "../../../../client/dashboard/result_words.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import { type Client, createClient } from "../../../../client/modules/client.ts";
import { ClientError } from "../../../../client/modules/errors.ts";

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

/** For an order. `own` has the words for codes that mean something else on this page. */
export const doneOf = <Result extends Done>(work: Promise<Result>, own: Words = {}): Promise<Result | Done> =>
  work.catch((error: unknown) => failureOf(error, own, ` ${MAY_BE_SEEN}`));

/** The same for what nobody can trade ahead of, such as a transfer. It does not matter who has seen that. */
export const plainDoneOf = <Result extends Done>(work: Promise<Result>, own: Words = {}): Promise<Result | Done> =>
  work.catch((error: unknown) => failureOf(error, own, ""));

function failureOf(error: unknown, own: Words, ifPublic: string): Done {
  if (!(error instanceof ClientError)) throw error;
  if (error.mayHappenUntil !== "never")
    return { isDone: false, text: error.isRejected ? `${wordsOf(error.reason, own)} ${UNCONFIRMED}` : UNCONFIRMED };
  // LG14: only the message about a wrong input is written for a person.
  if (error.reason === "badInput") return { isDone: false, text: error.message };
  const part = error.receipt?.results.includes("ok") ? "Only a part was done. " : "";
  const text = part + wordsOf(error.reason, own) + (error.mayBePublic ? ifPublic : "");
  return AGENT_FAULTS.includes(error.reason) ? { isDone: false, text, isKeyUnfit: true } : { isDone: false, text };
}
