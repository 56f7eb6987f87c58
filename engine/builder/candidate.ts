/** Validates a block that a user's file has composed (BF2). Each error is a sentence for the file's author. */

import type { ParsedTransaction } from "../../types/application.ts";
import { bundleMessageBytes } from "../../types/blocks/bid.ts";
import { BUNDLE_GROUPS_MAX, BUNDLE_TRANSACTIONS_MAX } from "../../types/limits.ts";
import { type CandidateBundle, nonceKeyOf } from "./bundle.ts";
import { MESSAGE_BYTES_MAX } from "./groups.ts";
import type { TailLimits } from "./tail.ts";

export interface Candidate {
  readonly groups: readonly (readonly ParsedTransaction[])[];
  /** The searchers' bundles among the groups. */
  readonly bundles: readonly CandidateBundle[];
  /** It begins with `Sources.required`. */
  readonly tail: readonly ParsedTransaction[];
}

/** What a block may be made of. The maps are by hash. */
export interface Sources {
  /** BF3: the validators' own messages. */
  readonly required: readonly ParsedTransaction[];
  readonly pooled: ReadonlyMap<string, ParsedTransaction>;
  readonly own: ReadonlyMap<string, ParsedTransaction>;
  readonly bundles: readonly CandidateBundle[];
  readonly canSeal: boolean;
  readonly limits: TailLimits;
}

export function readCandidate(given: unknown, sources: Sources): Candidate | string {
  const { groups: namedGroups, transactions: namedTail, isPromise } = Object(given) as Readonly<Record<string, unknown>>;
  if (isPromise === true) return "it is a promise; build() must not be async";
  if (!Array.isArray(namedGroups) || !Array.from(namedGroups).every(isHashList))
    return "the field groups is missing, or is not a list of lists of transactions";
  if (!isHashList(namedTail)) return "the field transactions is missing, or is not a list of transactions";
  if (namedGroups.length > 0 && !sources.canSeal) return "it has groups, but takesGroups is false";
  if (namedGroups.length > BUNDLE_GROUPS_MAX) return `it has ${namedGroups.length} groups, and at most ${BUNDLE_GROUPS_MAX} fit`;
  const groups: (readonly ParsedTransaction[])[] = [];
  const bundles: CandidateBundle[] = [];
  for (const [index, hashes] of (namedGroups as readonly (readonly string[])[]).entries()) {
    const bundle = sources.bundles.find(({ transactions }) => isSame(transactions, hashes));
    if (bundle !== undefined) bundles.push(bundle);
    const group = bundle?.transactions ?? hashes.flatMap((hash) => sources.pooled.get(hash) ?? sources.own.get(hash) ?? []);
    if (hashes.length === 0) return `groups[${index}] is empty`;
    if (group.length < hashes.length) return `groups[${index}] has a part of a searcher's bundle, or a transaction of another block`;
    groups.push(group);
  }
  const tail = [...sources.required];
  for (const [index, hash] of namedTail.entries()) {
    const transaction = sources.pooled.get(hash);
    if (transaction === undefined) return `transactions[${index}] is not one of block.transactions; only a group can hold others`;
    tail.push(transaction);
  }
  return (
    findRepeat([...groups.flat(), ...tail.slice(sources.required.length)]) ??
    findExcess({ groups, tail }, sources.limits) ?? { groups, bundles, tail }
  );
}

/** `Array.from` fills the holes that `every` would skip. */
const isHashList = (list: unknown): list is readonly string[] =>
  Array.isArray(list) && Array.from(list).every((each) => typeof each === "string");

function isSame(transactions: readonly ParsedTransaction[], hashes: readonly string[]): boolean {
  return transactions.length === hashes.length && transactions.every(({ hash }, index) => hash === hashes[index]);
}

function findRepeat(transactions: readonly ParsedTransaction[]): string | undefined {
  const used = new Set<string>();
  for (const transaction of transactions) {
    const key = nonceKeyOf(transaction);
    if (used.has(key)) return `nonce ${transaction.nonce} of ${transaction.sender} is used twice`;
    used.add(key);
  }
  return undefined;
}

function findExcess({ groups, tail }: Omit<Candidate, "bundles">, limits: TailLimits): string | undefined {
  const { tailBytes, gas } = sizeOfTail(tail);
  const sizes = [
    ["transactions in groups", groups.flat().length, BUNDLE_TRANSACTIONS_MAX],
    ["bytes in groups", bundleMessageBytes(groups.map((group) => group.map(({ bytes }) => bytes))), MESSAGE_BYTES_MAX],
    ["transactions", tail.length, limits.transactionsMax],
    ["bytes of transactions", tailBytes, limits.bytesMax],
    ["operations", gas, limits.operationsMax],
  ] as const;
  const excess = sizes.find(([, size, max]) => size > max);
  return excess && `it has ${excess[1]} ${excess[0]}, and at most ${excess[2]} fit`;
}

/** The sum of the encodings, and of the operations. */
export function sizeOfTail(tail: readonly ParsedTransaction[]): { readonly tailBytes: number; readonly gas: number } {
  let [tailBytes, gas] = [0, 0];
  for (const { bytes, operationCount } of tail) {
    tailBytes += bytes.length;
    gas += operationCount;
  }
  return { tailBytes, gas };
}
