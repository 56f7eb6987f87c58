/** BR20, BR21 Keeps the proven statements of an account and of its float from one comparison to the next, and makes the chain's book. */

import type { Asset } from "../../../../../client/modules/assets.ts";
import { ClientError } from "../../../../../client/modules/errors.ts";
import { toHex } from "../../../../../types/bytes.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { encodePayload } from "../../../../../types/modules/layout.ts";
import { type Moved, statements } from "../../api.ts";
import type { Book } from "../../books/book.ts";
import { chainBookOf } from "../../books/chain_book.ts";
import type { Comparison } from "../../books/compare.ts";
import type { BookAsset } from "../../books/reading.ts";
import type { Statement, StatementsClient } from "../../client/index.ts";

export interface ChainSide {
  readonly book: Book;
  readonly own?: Statement;
  /** Undefined if there is no float, or it is not watched. */
  readonly float?: Statement | undefined;
}

export interface ChainRequest {
  readonly account: AccountId;
  readonly float: AccountId | undefined;
  readonly asset: Asset & BookAsset;
  readonly comparesFees: boolean;
  readonly graceMs: number;
  /** Where the outside book begins; undefined if it has the whole history. */
  readonly fromMs: number | undefined;
  /** The user has named that time, so nothing before it is fetched. */
  readonly isFromGiven: boolean;
  readonly signal: AbortSignal | undefined;
}

/** A report of 50 breaks in a million movements should still open in a browser. */
const PROOF_MOVEMENTS_MAX = 20_000;

export const unknownChain = (reason: string): Book => ({ status: "unknown", name: "the chain", reason });

/** A chain that cannot be read or proven gives an unknown book (BR16). */
export async function readChainSide(reader: StatementsClient, request: ChainRequest, last: ChainSide | undefined): Promise<ChainSide> {
  const { account, asset, graceMs, signal } = request;
  const neededMs = (request.fromMs ?? -Infinity) - graceMs;
  // BR23: the float is read whole, since its repairs from before the period count too.
  const read = (of: AccountId, after: Statement | undefined): Promise<Statement> =>
    reader.read({ account: of, asset: asset.asset, fromMs: request.isFromGiven && of === account ? neededMs : undefined, after, signal });
  const unlessUnwatched = (error: unknown): undefined => {
    if (!(error instanceof ClientError && error.reason === "notWatched")) throw error;
  };
  try {
    const [own, float] = await Promise.all([
      read(account, last?.own),
      request.float && read(request.float, last?.float).catch(unlessUnwatched),
    ]);
    // BR20: a node that claims to have pruned must not decide which entries are compared.
    const short = [own, float].find((each) => each !== undefined && each.fromMs > Math.max(each.sinceMs, neededMs));
    if (short !== undefined) {
      const [has, from] = [short.fromMs, short.fromMs + graceMs].map((ms) => new Date(ms).toISOString());
      return { book: unknownChain(`the nodes have its movements only from ${has} on; use an archive node, or add --from ${from}`) };
    }
    const paying = request.float && { account: request.float, movements: float };
    return { book: chainBookOf(own, { ...request, float: paying }), own, float };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return { ...last, book: unknownChain(error.message) };
  }
}

/** BR16: the certified heads, and the payloads whose digests lead from them back to the oldest movement that a difference names. */
export function withProofs(comparison: Comparison, { own, float }: ChainSide): Comparison {
  const { books, breaks, timing } = comparison;
  if (books.chain.status === "unknown" || own === undefined) return comparison;
  const named = [...breaks, ...timing].flatMap(({ chain }) => (chain === undefined ? [] : [chain.proof as Moved]));
  const proofOf = ({ account, asset, height, head, proofs, entries }: Statement) => {
    const oldest = named.reduce((min, each) => (each.account === account ? Math.min(min, each.sequence) : min), head.count + 1);
    const linked = entries.slice(entries.length - Math.min(PROOF_MOVEMENTS_MAX, head.count + 1 - oldest));
    const movements = linked.map(({ event }) => toHex(encodePayload(statements.events.moved, event)));
    return { account, asset, height, ...head, proofs, movements };
  };
  return { ...comparison, books: { ...books, chain: { ...books.chain, proof: { ...proofOf(own), float: float && proofOf(float) } } } };
}
