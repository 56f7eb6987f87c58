/** Chooses and orders the searchers' bundles (groups) that make up a block's bundle.
 *  K3 At most BUNDLE_GROUPS_MAX groups and BUNDLE_TRANSACTIONS_MAX transactions, within a message of the largest size class.
 *  K4 No nonce appears in two groups, or in a group and the unencrypted part: the one that pays more stays.
 *  K5 The highest gain per unit of space comes first, but a sender's nonces must ascend. A group that cannot be ordered so is left out. */

import { bundleMessageBytes } from "../../types/blocks/bid.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { BUNDLE_GROUPS_MAX, BUNDLE_TRANSACTIONS_MAX } from "../../types/limits.ts";
import { messageBytesOf, SEALED_SIZE_CLASS_MAX } from "../../types/sealing/envelope.ts";
import { type BundleId, type CandidateBundle, type Conflict, type NotIncludedReason, nonceKeyOf } from "./bundle.ts";
import { compareDensity, type Dense, groupCostOf } from "./density.ts";
import type { PricedTransaction } from "./tail.ts";

export interface GroupChoice {
  /** In the order in which they run. */
  readonly chosen: readonly CandidateBundle[];
  readonly left: ReadonlyMap<BundleId, NotIncludedReason>;
  /** Unencrypted transactions that cannot follow the chosen groups (K4, K5). */
  readonly displaced: ReadonlySet<TransactionHash>;
}

/** Bytes of the largest message that a bundle can be. */
export const MESSAGE_BYTES_MAX = messageBytesOf(SEALED_SIZE_CLASS_MAX);
const EMPTY_MESSAGE_BYTES = bundleMessageBytes([]);

/** `tail` is what the unencrypted part would contain without any group, with each transaction's gain. */
export function chooseGroups(candidates: readonly CandidateBundle[], tail: readonly PricedTransaction[]): GroupChoice {
  const choice = new Choice(tail);
  for (const group of candidates.map(groupOf).sort(compareGroups)) choice.offer(group);
  return choice;
}

/** Unencrypted transactions that cannot follow these groups. */
export function displacedBy(bundles: readonly CandidateBundle[], tail: readonly PricedTransaction[]): ReadonlySet<TransactionHash> {
  const choice = new Choice(tail);
  for (const bundle of bundles) choice.displace(groupOf(bundle));
  return choice.displaced;
}

interface Group extends Dense {
  readonly bundle: CandidateBundle;
  readonly messageBytes: number;
  readonly nonceKeys: readonly string[];
  /** Lowest and highest nonce of each sender. */
  readonly nonces: ReadonlyMap<string, { readonly min: number; readonly max: number }>;
}

function groupOf(bundle: CandidateBundle): Group {
  const { transactions, worth } = bundle;
  const nonces = new Map<string, { min: number; max: number }>();
  for (const { sender, nonce } of transactions) {
    const range = nonces.get(sender);
    if (sender !== "") nonces.set(sender, { min: Math.min(nonce, range?.min ?? nonce), max: Math.max(nonce, range?.max ?? nonce) });
  }
  const messageBytes = bundleMessageBytes([transactions.map(({ bytes }) => bytes)]) - EMPTY_MESSAGE_BYTES;
  const cost = groupCostOf({ messageBytes, transactionCount: transactions.length }, MESSAGE_BYTES_MAX);
  return { bundle, gain: worth, cost, messageBytes, nonceKeys: transactions.map(nonceKeyOf), nonces };
}

function compareGroups(left: Group, right: Group): number {
  return compareDensity(left, right) || (left.bundle.id < right.bundle.id ? -1 : 1);
}

class Choice implements GroupChoice {
  readonly left = new Map<BundleId, NotIncludedReason>();
  readonly displaced = new Set<TransactionHash>();
  readonly #groups: Group[] = [];
  readonly #holders = new Map<string, BundleId>();
  readonly #tailBySender = new Map<string, PricedTransaction[]>();
  readonly #tailByHash = new Map<string, PricedTransaction>();
  #transactionCount = 0;
  #messageBytes = EMPTY_MESSAGE_BYTES;

  constructor(tail: readonly PricedTransaction[]) {
    for (const each of tail) {
      const { sender, hash, keygen } = each.transaction;
      if (keygen !== undefined) continue;
      this.#tailByHash.set(hash, each);
      const own = this.#tailBySender.get(sender);
      if (sender === "") continue;
      if (own === undefined) this.#tailBySender.set(sender, [each]);
      else own.push(each);
    }
  }

  get chosen(): readonly CandidateBundle[] {
    return this.#groups.map(({ bundle }) => bundle);
  }

  offer(group: Group): void {
    const reason = this.#reasonAgainst(group);
    if (reason !== undefined) this.left.set(group.bundle.id, reason);
  }

  displace(group: Group): void {
    for (const { transaction } of this.#displacedBy(group)) this.displaced.add(transaction.hash);
  }

  /** Adds the group, or returns why it cannot be added. */
  #reasonAgainst(group: Group): NotIncludedReason | undefined {
    const { bundle, messageBytes, nonceKeys } = group;
    const conflicting = this.#conflictOf(group);
    if (conflicting !== undefined) return { type: "conflict", with: conflicting };
    const isRoomy =
      this.#groups.length < BUNDLE_GROUPS_MAX &&
      this.#transactionCount + nonceKeys.length <= BUNDLE_TRANSACTIONS_MAX &&
      this.#messageBytes + messageBytes <= MESSAGE_BYTES_MAX;
    if (!isRoomy) return { type: "noRoom" };
    const position = this.#positionOf(group);
    if (typeof position === "object") return { type: "conflict", with: position };
    const behind = this.#displacedBy(group);
    const lost = behind.reduce((sum, { gain }) => sum + gain, 0n);
    const [first] = behind;
    if (first !== undefined && bundle.worth <= lost)
      return { type: "conflict", with: { type: "transaction", hash: first.transaction.hash } };
    this.displace(group);
    for (const key of nonceKeys) this.#holders.set(key, bundle.id);
    this.#groups.splice(position, 0, group);
    this.#transactionCount += nonceKeys.length;
    this.#messageBytes += messageBytes;
    return undefined;
  }

  /** Finds a nonce conflict (K4). */
  #conflictOf({ nonceKeys }: Group): Conflict | undefined {
    for (const key of nonceKeys) {
      const id = this.#holders.get(key);
      if (id !== undefined) return { type: "bundle", id };
    }
    return undefined;
  }

  /** The latest position that the nonces allow, or the conflicting group if there is none (K5). */
  #positionOf(group: Group): number | Conflict {
    let position = this.#groups.length;
    let positionMin = 0;
    for (let index = this.#groups.length - 1; index >= 0; index--) {
      const other = this.#groups[index] as Group;
      const order = orderOf(group, other);
      if (order === "before") position = index;
      else if (order === "after") positionMin = Math.max(positionMin, index + 1);
      if (order === "mixed" || position < positionMin) return { type: "bundle", id: other.bundle.id };
    }
    return position;
  }

  /** Unencrypted transactions that use one of the group's nonces, or a lower nonce of one of its senders. */
  #displacedBy({ nonces, bundle }: Group): readonly PricedTransaction[] {
    const found = new Set<PricedTransaction>();
    for (const { hash } of bundle.transactions) {
      const same = this.#tailByHash.get(hash);
      if (same !== undefined) found.add(same);
    }
    for (const [sender, { max }] of nonces) {
      for (const each of this.#tailBySender.get(sender) ?? []) if (each.transaction.nonce <= max) found.add(each);
    }
    return [...found].filter(({ transaction }) => !this.displaced.has(transaction.hash));
  }
}

/** Where `group` must go relative to `other`, going by the nonces of their common senders. */
function orderOf(group: Group, other: Group): "before" | "after" | "free" | "mixed" {
  let order: "before" | "after" | "free" = "free";
  for (const [sender, { min, max }] of group.nonces) {
    const theirs = other.nonces.get(sender);
    if (theirs === undefined) continue;
    const here = max < theirs.min ? "before" : min > theirs.max ? "after" : "mixed";
    if (here === "mixed" || (order !== "free" && order !== here)) return "mixed";
    order = here;
  }
  return order;
}
