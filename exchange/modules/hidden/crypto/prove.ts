/** Proves statements (HO20). Nothing here checks that a statement is true: a false one gives a proof that fails. `randomness` is at
 *  least 32 secret bytes. The arithmetic does not run in constant time (ZK3). */

import { concatBytes } from "../../../../types/bytes.ts";
import { proveCiphertexts } from "./ciphertext_proof.ts";
import { bandClaim, type Claim, dealSideClaim, dealTranscript, orderClaim, rangeStatementOf, withdrawalClaim } from "./claims.ts";
import { combineOpenings, type Opening, validPoint } from "./commitments.ts";
import { proveRange } from "./range_proof.ts";
import type { BandStatement, DealSide, DealTerms, OrderStatement, WithdrawalStatement } from "./statements.ts";

/** The openings of an account's commitments. */
export interface Holdings {
  readonly size: Opening;
  readonly cash: Opening;
}

export interface Secrets {
  /** Before the operation. */
  readonly held: Holdings;
  readonly randomness: Uint8Array;
  /** HO12: only the simulator names another one. */
  readonly rangeProver?: typeof proveRange;
}

export const proveWithdrawal = (statement: WithdrawalStatement, secrets: Secrets): Uint8Array =>
  proveClaim(withdrawalClaim(statement), secrets, []);

export const proveBand = (statement: BandStatement, secrets: Secrets): Uint8Array => proveClaim(bandClaim(statement), secrets, []);

export function proveOrder(statement: OrderStatement, secrets: Secrets & { readonly lots: readonly Opening[] }): Uint8Array {
  const { lots, randomness } = secrets;
  const claim = orderClaim(statement);
  const ciphertexts = { key: validPoint(claim.key), ciphertexts: statement.ciphertexts };
  const wellFormed = proveCiphertexts(claim.transcript.clone(), ciphertexts, { openings: lots, randomness });
  return concatBytes([wellFormed, proveClaim(claim, secrets, lots)]);
}

/** The first part of a deal's proof. Either party can make it. */
export function proveDealSize(terms: DealTerms, given: { readonly size: Opening; readonly randomness: Uint8Array }): Uint8Array {
  const statement = { key: validPoint(terms.scope.key), ciphertexts: terms.size };
  return proveCiphertexts(dealTranscript(terms), statement, { openings: [given.size], randomness: given.randomness });
}

/** `size` and `cash` open the terms, with the same sign for both roles. */
export function proveDealSide(
  terms: DealTerms,
  given: Secrets & Holdings & { readonly role: "first" | "second"; readonly side: DealSide },
): Uint8Array {
  return proveClaim(dealSideClaim(terms, given.role, given.side), given, [given.size, given.cash]);
}

function proveClaim(claim: Claim, { held, randomness, rangeProver = proveRange }: Secrets, brought: readonly Opening[]): Uint8Array {
  const known = [held.size, held.cash, ...brought];
  const openings = claim.forms.map(({ factors, constant }) => {
    const terms = known.map((opening, index) => ({ opening, factor: factors[index] ?? 0n }));
    return combineOpenings(terms, constant);
  });
  return rangeProver(claim.transcript, rangeStatementOf(claim), { openings, randomness });
}
