/** L8: proves to a payee that a transaction has reserved funds for it, which the payer cannot take back. */

import { type AccountId, parseHash, type TransactionHash } from "../../types/ids.ts";
import { rekey } from "../../types/modules/rekey.ts";
import { accountRoute } from "../../types/rpc/chain.ts";
import { OPERATION_KINDS } from "../../types/transactions/transaction.ts";
import { provesOpenPending } from "../account_proof.ts";
import type { LightClient } from "../light_client.ts";
import { isUnsigned, type PendingName } from "../operations.ts";
import type { Rpc } from "../rpc.ts";
import type { Client } from "./client.ts";
import { type Reading, readCurrent } from "./consistency.ts";
import { checkKeys, inputError, orThrow } from "./errors.ts";
import { fail, unanswered, withAdvice } from "./failures.ts";
import type { Session } from "./session.ts";

export interface ReservationQuery {
  /** Of the payer's transaction, which must not be sealed. */
  readonly hash: string;
  /** The position of the `reserve` among its operations. Default: 0. */
  readonly index?: number | undefined;
  readonly signal?: AbortSignal | undefined;
}

export interface Reservation extends PendingName {
  readonly payer: AccountId;
  readonly asset: number;
  readonly amount: bigint;
  /** In block time. */
  readonly expiresAtMs: number;
}

/** Proves that a transaction has reserved funds for this client's account, and that they are still reserved. Returns the
 *  terms. Throws ClientError, with "badInput" if it is no such reservation or has ended. */
export async function verifyReservation(client: Client, query: ReservationQuery): Promise<Reservation> {
  checkKeys(query, ["hash", "index", "signal"], "verifyReservation(client, { hash })");
  const { index = 0, signal } = query;
  const hash = parseHash<TransactionHash>(query.hash);
  if (hash === undefined || !isUnsigned(index, 16)) throw inputError("Give a transaction's hash, and the index of one of its operations.");
  const { session } = client.use({ name: "session", extend: (_, own: Session) => own });
  const read = await readCurrent(session, { signal }, (_, { light }) => proveTransaction(light, hash));
  const { payload, codes, header } = orThrow(read, { what: "The reservation could not be proven" });
  if (payload === undefined) throw inputError("The transaction cannot be read. The payer must send it with `sealed: false`.");
  const operation = payload.operations[index];
  if (operation?.kind !== OPERATION_KINDS.reserve) throw inputError(`Operation ${index} is no \`reserve\`, so it promises nothing.`);
  if (codes.operationCodes[index] !== 0) throw inputError("The reservation has failed.");
  if (operation.account !== client.account) throw inputError(`The reservation is for ${operation.account}, not for this client's account.`);
  const { asset, amount, reference } = operation;
  // Rent would end it after 180 days, and only a node's word says that a chain has no rent.
  if (reference === 0) throw inputError("The reservation names no expiry. The payer must give it a `timeToLiveMs` above 0.");
  const payer = await accountOfKey(client, payload.sender, { minHeight: header.height, signal });
  const reservation = { payer, nonce: payload.nonce, index, asset, amount, expiresAtMs: header.timeMs + reference };
  const state = await readCurrent(session, { signal }, (node, { light, minHeight }) =>
    proveOpen(reservation, { rpc: node.rpc, light, minHeight: Math.max(minHeight, header.height), signal }),
  );
  const { isOpen, timeMs } = orThrow(state, { what: "The reservation's state could not be proven" });
  // Its time also runs during a halt, when no block says so.
  if (reservation.expiresAtMs <= Math.max(timeMs, Date.now())) throw inputError("The reservation has expired.");
  if (!isOpen) throw inputError("The node says that the reservation has been posted or voided.");
  return reservation;
}

/** Only `isOpen: true` is proven. A node can deny a reservation, but cannot revive one. */
async function proveOpen(
  { payer, nonce, index, asset }: Reservation,
  { rpc, light, minHeight, signal }: Reading & { readonly rpc: Rpc; readonly signal: AbortSignal | undefined },
) {
  const shown = await rpc.call(accountRoute, { id: payer, asset, pendingNonce: nonce, pendingIndex: index, fast: 1 }, { signal });
  if (!shown.ok) return unanswered(shown.failure);
  const { pendingProof: proof, header, certificate } = shown.value;
  if (proof === undefined) return fail("malformedProof", "The node does not prove pending transfers. Ask its operator to upgrade it.");
  if (header === null || certificate === null) return fail("behind");
  const certified = await light.verifyStateRoot({ header, certificate });
  if (!certified.ok) return withAdvice(certified);
  if (certified.header.executedHeight < minHeight) return fail("behind");
  if (proof !== null && !provesOpenPending({ payer, nonce, index }, { root: certified.value, proof })) return fail("wrongRoot");
  return { ok: true, isOpen: proof !== null, timeMs: certified.header.timeMs } as const;
}

async function proveTransaction(light: LightClient, hash: TransactionHash) {
  const receipt = await light.receipt(hash);
  if (!receipt.ok) return receipt.reason === "notFinal" ? fail("behind") : withAdvice(receipt);
  const { height, codes } = receipt.value;
  if (codes === undefined) return fail("noResultProof");
  const content = await light.content(hash);
  if (!content.ok) return withAdvice(content);
  // A later block can hold the same bytes again, and its time would overstate the expiry.
  if (content.header.height !== height) return fail("otherBlock");
  return { ok: true, payload: content.value, codes, header: content.header } as const;
}

/** AK1: a pending transfer is named by its payer's account, and a transaction by the key that signed it. */
async function accountOfKey(client: Client, key: AccountId, options: { minHeight: number; signal: AbortSignal | undefined }) {
  const proven = await client.use(rekey).rekey.keys.prove({ key }, options);
  if (!proven.ok && proven.reason === "moduleInactive") return key;
  return orThrow(proven, { what: "The payer could not be proven" }).value?.account ?? key;
}
