/** Says of a failure that its transaction may be public. An envelope that has left the client may be decrypted until it expires, whatever a
 *  node says of it (CL49). */

import { TRANSACTION_KINDS } from "../types/application.ts";
import type { PreparedTransaction } from "./open.ts";

export interface Exposure {
  /** The transaction was encrypted and given to a node, and has not succeeded. Others may have read it, or still may. The SDK does not
   *  send it again, since they could get ahead of it. */
  readonly mayBePublic?: true;
}

export const MAY_BE_PUBLIC =
  "It was encrypted, but may be public now, so it was not sent again. Others may get ahead of another one like it.";

/** A node chooses the code of its refusal. So a front end keeps such a message, even if it has a text of its own for that code. */
export const hasWarning = (message: string): boolean => message.includes(MAY_BE_PUBLIC);

export const isSealed = ({ bytes }: Pick<PreparedTransaction, "bytes">): boolean => bytes[0] === TRANSACTION_KINDS.sealed;

/** For a transaction that was submitted and has not succeeded. */
export const exposureOf = (transaction: Pick<PreparedTransaction, "bytes">): Exposure =>
  isSealed(transaction) ? { mayBePublic: true } : {};
