/** HO20 Turns a statement into a claim: a transcript that holds all of it, and the linear forms of its commitments that must be in
 *  range. Prover and verifier both read the claim, the one with openings and the other with points, so they cannot differ. */

import { asciiBytes } from "../../../../types/bytes.ts";
import { bases } from "./bases.ts";
import { splitCiphertext, validPoint } from "./commitments.ts";
import { Transcript } from "./merlin.ts";
import { encodePoint, type Product, sumOf } from "./points.ts";
import type { RangeStatement } from "./range_proof.ts";
import {
  type AccountCommitments,
  type AccountVersion,
  type BandEdges,
  type BandStatement,
  type DealSide,
  type DealTerms,
  HIDDEN_BITS,
  type OrderStatement,
  type PoolScope,
  type WithdrawalStatement,
} from "./statements.ts";

/** Σ factors[i]·commitments[i] + constant has `bits` bits. Factors that are left out are zero. */
export interface RangeForm {
  readonly factors: readonly bigint[];
  readonly constant: bigint;
  readonly bits: number;
}

export interface Claim {
  readonly transcript: Transcript;
  readonly key: Uint8Array;
  /** The account's size and cash, then those that the operation brings. */
  readonly commitments: readonly Uint8Array[];
  readonly forms: readonly RangeForm[];
}

export function withdrawalClaim({ scope, account, asset, amount }: WithdrawalStatement): Claim {
  const transcript = beginAccount(`withdrawal/${asset}`, scope, account);
  appendNumber(transcript, "amount", amount);
  const remainder = { factors: asset === "size" ? [1n, 0n] : [0n, 1n], constant: -amount, bits: HIDDEN_BITS.remainder };
  return { transcript, key: scope.key, commitments: [account.size, account.cash], forms: [remainder] };
}

export function orderClaim({ scope, account, auction, buyCosts, lotSize, ciphertexts }: OrderStatement): Claim {
  const transcript = beginAccount("order", scope, account);
  appendNumber(transcript, "auction", auction);
  for (const cost of buyCosts) appendNumber(transcript, "cost", cost);
  appendNumber(transcript, "lotSize", lotSize);
  transcript.append("order", ciphertexts);
  const prices = buyCosts.length;
  const bits = prices === 1 ? HIDDEN_BITS.midpointLots : HIDDEN_BITS.orderLots;
  const lots = Array.from({ length: 2 * prices }, (_, level) => splitCiphertext(ciphertexts, level).commitment);
  const forms: RangeForm[] = [
    ...lots.map((_, level) => ({ factors: [...repeat(0n, 2 + level), 1n], constant: 0n, bits })),
    { factors: [0n, 1n, ...buyCosts.map((cost) => -cost)], constant: 0n, bits: HIDDEN_BITS.orderRemainder },
    { factors: [1n, 0n, ...repeat(0n, prices), ...repeat(-lotSize, prices)], constant: 0n, bits: HIDDEN_BITS.orderRemainder },
  ];
  return { transcript, key: scope.key, commitments: [account.size, account.cash, ...lots], forms };
}

export function bandClaim({ purpose, scope, account, change, edges }: BandStatement): Claim {
  const transcript = beginAccount(`band/${purpose}`, scope, account);
  appendNumber(transcript, "sizeChange", change.size);
  appendNumber(transcript, "cashChange", change.cash);
  appendEdges(transcript, edges);
  const forms = bandForms(edges, (ofSize, ofCash) => ({
    factors: [ofSize, ofCash],
    constant: ofSize * change.size + ofCash * change.cash,
  }));
  return { transcript, key: scope.key, commitments: [account.size, account.cash], forms };
}

export function dealTranscript({ scope, first, second, size, cash, expiresAtMs }: DealTerms): Transcript {
  const transcript = begin("deal", scope, [first, second]);
  transcript.append("dealSize", size);
  transcript.append("dealCash", cash);
  appendNumber(transcript, "expiresAtMs", expiresAtMs);
  return transcript;
}

export function dealSideClaim(terms: DealTerms, role: "first" | "second", side: DealSide): Claim {
  const transcript = dealTranscript(terms);
  transcript.append("role", asciiBytes(role));
  appendCommitments(transcript, side);
  appendEdges(transcript, side.edges);
  const sign = role === "first" ? 1n : -1n;
  const forms = bandForms(side.edges, (ofSize, ofCash) => ({ factors: [ofSize, ofCash, sign * ofSize, sign * ofCash], constant: 0n }));
  return {
    transcript,
    key: terms.scope.key,
    commitments: [side.size, side.cash, splitCiphertext(terms.size).commitment, terms.cash],
    forms,
  };
}

/** The claim's points must be valid. */
export function rangeStatementOf({ key, commitments, forms }: Claim): RangeStatement {
  const points = commitments.map(validPoint);
  const values = forms.map(({ factors, constant, bits }) => {
    const products = points.map((point, index): Product => [point, factors[index] ?? 0n]);
    return { commitment: sumOf([...products, [bases().amount, constant]]), bits };
  });
  return { valueBase: bases().amount, blindingBase: validPoint(key), values };
}

/** PM2: equity at both edges, and the size. `formOf` gives ofSize·size + ofCash·cash of the account after the operation. */
function bandForms(edges: BandEdges, formOf: (ofSize: bigint, ofCash: bigint) => Omit<RangeForm, "bits">): RangeForm[] {
  const size = formOf(1n, 0n);
  return [
    { ...formOf(edges.low, 1n), bits: HIDDEN_BITS.equity },
    { ...formOf(edges.high, 1n), bits: HIDDEN_BITS.equity },
    { factors: size.factors, constant: size.constant + 2n ** BigInt(HIDDEN_BITS.size - 1), bits: HIDDEN_BITS.size },
  ];
}

function begin(operation: string, { chainId, pool, key }: PoolScope, accounts: readonly AccountVersion[]): Transcript {
  const transcript = new Transcript("sealstone/hidden/1");
  transcript.append("chain", asciiBytes(chainId));
  transcript.append("operation", asciiBytes(operation));
  appendNumber(transcript, "pool", pool);
  transcript.append("B", encodePoint(bases().amount));
  transcript.append("Y", key);
  for (const { owner, version } of accounts) {
    transcript.append("owner", asciiBytes(owner));
    appendNumber(transcript, "version", version);
  }
  return transcript;
}

function beginAccount(operation: string, scope: PoolScope, account: AccountCommitments): Transcript {
  const transcript = begin(operation, scope, [account]);
  appendCommitments(transcript, account);
  return transcript;
}

function appendCommitments(transcript: Transcript, { size, cash }: { readonly size: Uint8Array; readonly cash: Uint8Array }): void {
  transcript.append("size", size);
  transcript.append("cash", cash);
}

function appendEdges(transcript: Transcript, { low, high }: BandEdges): void {
  appendNumber(transcript, "low", low);
  appendNumber(transcript, "high", high);
}

/** In decimal digits, which has room for a sign and any width. */
function appendNumber(transcript: Transcript, label: string, value: number | bigint): void {
  transcript.append(label, asciiBytes(String(value)));
}

const repeat = (value: bigint, count: number): bigint[] => new Array<bigint>(count).fill(value);
