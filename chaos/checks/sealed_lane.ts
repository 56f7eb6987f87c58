/** The sealed lane: every block that an honest validator accepts names the live key, carries n − f signed inclusion lists for its view
 *  (unless too many ancestors await decryption), and has exactly the lane that follows from them, with each envelope matching its entry.
 *  All honest validators have the same key, with threshold n − f, and each holds its share even if it was offline during the DKG. */

import type { Block } from "../../types/blocks/block.ts";
import { compareBytes } from "../../types/bytes.ts";
import { hashToBytes } from "../../types/codec.ts";
import { ZERO_HASH } from "../../types/ids.ts";
import { changesOf } from "../../types/revisions.ts";
import { type InclusionList, listSigningBytes } from "../../types/sealing/inclusion_list.ts";
import type { TraceEventOf } from "../trace/events.ts";
import { RecentMap } from "../trace/recent_map.ts";
import { bodyOf } from "./bodies.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { EXPIRY_HEIGHTS_MAX, laneAgain } from "./lane_again.ts";
import type { LargeClasses } from "./large_classes.ts";
import { faultyMax, SEALED_BLOCK_EVENTS, type SealedBlock, type SealedBlocks } from "./sealed_blocks.ts";
import { holderOf, holdersOf, validatorIndexOf } from "./sets.ts";
import { brief, reporterOf } from "./violations.ts";
import { wipedBy } from "./wiped.ts";

const PRICED_LANE_MAX = 512;
const reportViolation = reporterOf("sealedLane", "safety");
/** Limits copied from the documentation, not imported from the product. */
const UNOPENED_MAX = 16;
const ENTRIES_MAX = 1_024;
const ENTRIES_IN_ALL = 15_360;
const SEALED_KIND = 2;

export function createSealedLaneChecker(
  cluster: CheckedCluster,
  {
    blocks,
    isUndisturbed,
    largeClasses,
  }: { readonly blocks: SealedBlocks; readonly isUndisturbed: boolean; readonly largeClasses: LargeClasses },
): Checker {
  const { honest, membership, sealingSuite } = cluster;
  const count = holdersOf(cluster).length;
  const quorum = count - faultyMax(count);
  const validated = new RecentMap<string, true>(16_384, cluster.window);
  /** Wiped validators return as observers, without a key share. */
  const wiped = new Set<number>();
  /** By activation height, ascending. */
  const keys = new Map<number, { readonly keyId: string; readonly isWhole: boolean; readonly validator: number }>();
  /** E3: from some executed height on, the headers of an ending epoch name no key. */
  let pausedFrom = Number.POSITIVE_INFINITY;

  function onKey({ atUs, validator, key, activationHeight, isWhole, secretShare }: TraceEventOf<"keyLive">): Violation | undefined {
    if (!honest.has(validator)) return undefined;
    if (key.threshold !== quorum || key.shareKeys.length !== count) {
      const detail = `Validator ${validator} has a key that ${key.threshold} of ${key.shareKeys.length} shares open; it has to be ${quorum} of ${count}.`;
      return reportViolation(atUs, [validator], detail);
    }
    if ((isWhole || isUndisturbed) && secretShare === undefined && validatorIndexOf(cluster, validator) >= 0 && !wiped.has(validator)) {
      return reportViolation(
        atUs,
        [validator],
        `Validator ${validator} has no share of the key, although no dealer may leave it without one.`,
      );
    }
    const shareKey = key.shareKeys[validatorIndexOf(cluster, validator)];
    const isOfKey =
      secretShare === undefined || (shareKey !== undefined && compareBytes(sealingSuite.publicKeyOf(secretShare), shareKey) === 0);
    if (!isOfKey) return reportViolation(atUs, [validator], `Validator ${validator} has another share than the one that the key names.`);
    const before = keys.get(activationHeight);
    if (before === undefined) keys.set(activationHeight, { keyId: key.keyId, isWhole, validator });
    // There is at most one key of rules 1 and one key with every share delivered (`isWhole`), each with one activation height.
    const wrong = before === undefined ? [...keys].find(([at, other]) => at !== activationHeight && other.isWhole === isWhole) : undefined;
    const [since, other] = wrong ?? [activationHeight, before];
    if (other === undefined || (since === activationHeight && other.keyId === key.keyId)) return undefined;
    const detail = `Validators ${other.validator} and ${validator} have different keys: ${brief(other.keyId)} from height ${since} on, ${brief(key.keyId)} from height ${activationHeight} on.`;
    return reportViolation(atUs, [other.validator, validator], detail);
  }

  /** Rules 2 use only a key of which every validator can have its share. */
  function keyOf({ executedHeight, rules }: Block["header"]): string {
    // E17: a reshared key counts as whole under any rules, and is named once the epoch's first block is executed.
    const isLive = (since: number, isWhole: boolean): boolean =>
      membership?.root === undefined ? since <= executedHeight + 1 && isWhole === (rules !== 1) : executedHeight > membership.root.height;
    const live = [...keys].filter(([since, { isWhole }]) => isLive(since, isWhole));
    return live[0]?.[1].keyId ?? ZERO_HASH;
  }

  function validate(block: Block, seen: SealedBlock): string | undefined {
    const { header } = block;
    const isPausing = membership !== undefined && header.keyId === (ZERO_HASH as string) && keyOf(header) !== ZERO_HASH;
    if (isPausing) pausedFrom = Math.min(pausedFrom, header.executedHeight);
    const wantedKey = header.executedHeight >= pausedFrom ? ZERO_HASH : keyOf(header);
    if (header.keyId !== (wantedKey as string)) return `names the key ${brief(header.keyId)} instead of ${brief(wantedKey)}`;
    const isOpen = header.keyId !== (ZERO_HASH as string) && header.height - header.executedHeight <= UNOPENED_MAX;
    if (!isOpen) return block.lists.length === 0 && header.sealedCount === 0 ? undefined : "has a sealed lane that it must not have";
    return findListsError(block.lists, header.view) ?? findLaneError(block, seen);
  }

  function findListsError(lists: readonly InclusionList[], view: number): string | undefined {
    if (lists.length !== quorum) return `carries ${lists.length} lists instead of ${quorum}`;
    let before = -1;
    for (const list of lists) {
      const { validator, entries } = list;
      if (validator <= before) return "carries lists that do not ascend";
      before = validator;
      if (list.view !== view || list.epoch !== cluster.domain.epoch) return `carries validator ${validator}'s list for view ${list.view}`;
      if (entries.length > Math.min(ENTRIES_MAX, Math.floor(ENTRIES_IN_ALL / count))) return `carries a list of ${entries.length} entries`;
      if (new Set(entries.map(({ id }) => id)).size !== entries.length) return "carries a list that names an id twice";
      const publicKey = cluster.ed25519PublicKeys[holderOf(cluster, validator)];
      const isSigned = publicKey !== undefined && cluster.verifyEd25519(publicKey, listSigningBytes(cluster.domain, list), list.signature);
      if (!isSigned) return `carries a list in the name of validator ${validator} that it did not sign`;
    }
    return undefined;
  }

  function findLaneError(block: Block, seen: SealedBlock): string | undefined {
    const { header, lists, transactions } = block;
    const below = blocks.chainOf(header.parentHash, EXPIRY_HEIGHTS_MAX);
    const given = { height: header.height, rules: header.rules, lists, below, threshold: count - quorum + 1 };
    // GW7, GW20. A chain that began without a bound may have got it by a plan.
    const changes = changesOf(cluster.revision ?? 0);
    const countedWith = (large: readonly number[]) => laneAgain({ ...given, entriesByClass: [1, 2, 4, 8, 8, 8, 8, ...large] });
    const latest = countedWith([9, 17]);
    const isLatest = largeClasses.isInForce(header.executedHeight) ?? seen.lane.length === latest.length;
    const counted = isLatest ? latest : countedWith([8, 8]);
    const whole = changes.joinedCalls || seen.lane.length === counted.length ? counted : laneAgain(given);
    const lane = changes.pricedWork || seen.lane.length === PRICED_LANE_MAX ? whole.slice(0, PRICED_LANE_MAX) : whole;
    const differs = lane.length !== seen.lane.length || lane.some((id, index) => id !== seen.lane[index]);
    if (differs) return `has the lane ${seen.lane.map(brief).join(" ")} instead of ${lane.map(brief).join(" ")}`;
    const { hashes } = bodyOf(block);
    for (const [index, bytes] of transactions.entries()) {
      const isInLane = index < lane.length;
      if ((bytes[0] === SEALED_KIND) !== isInLane) return `has transaction ${brief(hashes[index] ?? "")} in the wrong lane`;
      if (isInLane && compareBytes(bytes.subarray(34, 66), hashToBytes(header.keyId)) !== 0) {
        return `orders transaction ${brief(hashes[index] ?? "")}, which is sealed to another key`;
      }
    }
    return undefined;
  }

  function onSaved({ atUs, validator, durable }: TraceEventOf<"saved">): Violation | undefined {
    for (const { blockHash, block } of durable.blocks) {
      const seen = blocks.of(blockHash);
      if (validated.get(blockHash) !== undefined || seen === undefined || blocks.isOld(blockHash)) continue;
      validated.set(blockHash, true);
      const error = validate(block, seen);
      if (error === undefined) continue;
      const what = `Block ${brief(blockHash)} of height ${block.header.height} and view ${block.header.view}, which validator ${validator} stored as valid,`;
      return reportViolation(atUs, [validator], `${what} ${error}.`);
    }
    return undefined;
  }

  return {
    invariant: "sealedLane",
    interests: [...SEALED_BLOCK_EVENTS, "keyLive", "stopped", "fault"],
    observe(event) {
      blocks.read(event);
      const lost = wipedBy(event);
      if (lost !== undefined) wiped.add(lost);
      if (event.type === "keyLive") return onKey(event);
      return event.type === "saved" && honest.has(event.validator) ? onSaved(event) : undefined;
    },
  };
}
