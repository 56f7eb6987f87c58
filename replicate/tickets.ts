/** SM5: decides whether a signed frame is in the log, or never will be. No node's refusal counts, since that node still has the bytes. */

import { pause } from "../client/events.ts";
import { emptyOperation } from "../client/modules/barrier.ts";
import { ClientError, inputError, show } from "../client/modules/errors.ts";
import { fail } from "../client/modules/failures.ts";
import { findNonceUse } from "../client/taken_nonce.ts";
import { decodeFrame } from "../modules/namespaces/wire/frames.ts";
import type { AccountId } from "../types/ids.ts";
import type { Context } from "./context.ts";

/** A frame that was signed. */
export interface Signed {
  readonly id: string;
  readonly sender: AccountId;
  readonly nonce: number;
  readonly expiryHeight: number;
  /** The namespace had at least so many entries before. */
  readonly from: number;
}

export interface Search {
  readonly signal: AbortSignal;
  /** A proven height after which the transaction can no longer run, if one is known. */
  readonly closedHeight?: number | undefined;
  readonly onObstacle: (error: ClientError) => void;
}

const TICKET = /^([^:]+):([0-9a-f]{32}):([0-9a-f]{64}):(\d{1,16}):(\d{1,16}):(\d{1,15}):(\d{1,5})$/;
const RETRY_MS = 250;

/** `offset` is the entry's position in its frame. */
export const ticketOf = (name: string, { id, sender, nonce, expiryHeight, from }: Signed, offset: number): string =>
  [name, id, sender, nonce, expiryHeight, from, offset].join(":");

/** Throws ClientError "badInput". */
export function parseTicket(name: string, ticket: string): { readonly signed: Signed; readonly offset: number } {
  const [, ofName, id = "", sender, nonce, expiryHeight, from, offset] = (typeof ticket === "string" && TICKET.exec(ticket)) || [];
  if (ofName !== name) throw inputError(`${show(ticket)} is no ticket of a submission to "${name}".`);
  const signed = { id, sender: sender as AccountId, nonce: Number(nonce), expiryHeight: Number(expiryHeight), from: Number(from) };
  return { signed, offset: Number(offset) };
}

/** The height of the block that has the frame, or undefined if none ever will. It tries until the signal aborts, and throws its reason. */
export async function locateFrame(context: Context, signed: Signed, search: Search): Promise<number | undefined> {
  const closedHeight = search.closedHeight ?? (await closeFrame(context, signed, search));
  return keepTrying(() => scan(context, signed, { closedHeight, signal: search.signal }), search);
}

/** A proven height after which no block can have the frame. It tries until the signal aborts, and throws its reason. */
export const closeFrame = (context: Context, signed: Signed, search: Search): Promise<number> =>
  keepTrying(() => close(context, signed, search.signal), search);

async function keepTrying<Value>(step: () => Promise<Value>, { signal, onObstacle }: Search): Promise<Value> {
  for (; ; await pause(RETRY_MS, signal)) {
    signal.throwIfAborted();
    try {
      return await step();
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      onObstacle(error);
    }
  }
}

/** A proven height at which the transaction has expired or its nonce is used. Expiry takes minutes on an idle chain, so an empty
 *  transaction competes for the nonce. At most one of the two runs. */
async function close({ client, name }: Context, { sender, nonce, expiryHeight }: Signed, signal: AbortSignal): Promise<number> {
  const height = (await client.namespace.show(name, { minHeight: 0, signal }))?.height ?? 0;
  if (height >= expiryHeight) return height;
  const done = new AbortController();
  const how = { nonce, prove: false, signal: done.signal };
  // Only the proof below counts, so the result of this transaction is not needed.
  if (sender === client.account) client.send([emptyOperation()], how).catch(() => undefined);
  try {
    return await client.read(
      async (rpc, _, light) => {
        const value = await findNonceUse({ rpc, light, sender, nonce, own: [], signal });
        return value === undefined ? fail("notFinal", "No node proves that the transaction's nonce is used.") : { ok: true, value };
      },
      { minHeight: 0, signal },
    );
  } finally {
    done.abort();
  }
}

async function scan(
  { client, name }: Context,
  { id, sender, from, expiryHeight }: Signed,
  { closedHeight, signal }: { readonly closedHeight: number; readonly signal: AbortSignal },
): Promise<number | undefined> {
  for await (const entry of client.namespace.follow(name, { from, isLive: false, minHeight: closedHeight, signal })) {
    if (entry.height > Math.min(closedHeight, expiryHeight)) break;
    const frame = entry.sender === sender ? decodeFrame(entry.data) : undefined;
    if (frame?.type === "entries" && frame.id === id) return entry.height;
  }
  // A follower that is aborted ends like one that has read everything.
  signal.throwIfAborted();
  return undefined;
}
