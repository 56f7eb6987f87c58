/** Collects and validates inclusion lists. The keeper is the leader's side: it holds each validator's newest list for the coming views.
 *  No signature is verified here: the keeper's caller verifies before `add`, and `validateLists` is given a verifier.
 *  N1 Bounded: two lists per validator for the current view and LIST_VIEWS_AHEAD more, each of at most `listEntriesMax` entries.
 *  N2 A higher sequence replaces a lower one; an equal sequence is refused. The newest list whose transactions we hold counts. Under load
 *  the very newest names transactions still in transit, and a leader that waited for them would never catch up.
 *  N3 A list counts only if we hold its transactions and it describes them correctly, so a made-up entry spoils only its own list.
 *  N4 Exactly n − f lists count: our own first, then the longest, then by validator index. */

import { assert } from "../../types/assert.ts";
import { type Epoch, type ValidatorIndex, View } from "../../types/ids.ts";
import type { ListEntry } from "../../types/sealing/envelope.ts";
import { areIdsDistinct, type InclusionList, listEntriesMax } from "../../types/sealing/inclusion_list.ts";

/** How many views beyond the current one lists are kept for (N1). */
export const LIST_VIEWS_AHEAD = 4;

/** Errors that make a list invalid for every validator. */
export type ListError = "wrongEpoch" | "unknownValidator" | "tooManyEntries" | "duplicateEntry";
/** `staleView`, `futureView` and `superseded` depend on timing, so an honest validator's list can get them. */
export type ListRefusal = ListError | "staleView" | "futureView" | "superseded";
export type ListsRefusal = ListError | "wrongView" | "wrongCount" | "notAscending" | "invalidSignature";

export interface ChooseRequest {
  readonly view: View;
  /** n − f. */
  readonly quorumCount: number;
  /** True if we hold the entry's transaction and the entry describes it correctly, or if it cannot enter the lane anyway (already
   *  ordered, or expired). */
  readonly isHeld: (entry: ListEntry) => boolean;
}

export interface InclusionKeeper {
  /** Would `add` refuse it? Cheap: ask before its signature is verified. */
  refusalOf(list: InclusionList): ListRefusal | undefined;
  /** Stores a list whose signature was verified. `isHeld` is applied to the list being replaced, so that a usable list is not lost for
   *  one that is not usable yet. Without it only the newest list is kept. */
  add(list: InclusionList, isHeld?: (entry: ListEntry) => boolean): ListRefusal | undefined;
  /** Enters a view: lists of earlier ones are dropped. */
  advance(view: View): void;
  /** Chooses the lists for a proposal, ascending by validator (N3, N4). Undefined while too few are usable. */
  choose(request: ChooseRequest): readonly InclusionList[] | undefined;
  /** The lists of a view that are not usable yet, each with the transactions to request from its author. */
  missing(
    request: Omit<ChooseRequest, "quorumCount">,
  ): readonly { readonly validator: ValidatorIndex; readonly entries: readonly ListEntry[] }[];
  /** Number of lists kept, counting only each validator's newest per view. */
  readonly count: number;
  /** Total number of lists accepted. */
  readonly addedCount: number;
}

export function createInclusionKeeper(options: {
  readonly epoch: Epoch;
  readonly validatorCount: number;
  /** Undefined for a node that is no validator. */
  readonly self: ValidatorIndex | undefined;
  readonly view: View;
}): InclusionKeeper {
  const { epoch, validatorCount, self } = options;
  let { view: current } = options;
  let addedCount = 0;
  /** By view, then by validator. */
  const kept = new Map<View, Map<ValidatorIndex, KeptLists>>();

  function refusalOf(list: InclusionList): ListRefusal | undefined {
    if (list.view < current) return "staleView";
    if (list.view > View.plus(current, LIST_VIEWS_AHEAD)) return "futureView";
    const before = kept.get(list.view)?.get(list.validator)?.newest;
    if (before !== undefined && list.sequence <= before.sequence) return "superseded";
    return findError(list, { epoch, validatorCount });
  }

  const newestFor = (view: View): InclusionList[] => [...(kept.get(view)?.values() ?? [])].map(({ newest }) => newest);

  /** Each validator's newest list whose transactions we hold (N2). */
  function heldFor(view: View, isHeld: (entry: ListEntry) => boolean): InclusionList[] {
    return [...(kept.get(view)?.values() ?? [])].flatMap(({ newest, older }) => {
      const held = [newest, older].find((list) => list?.entries.every(isHeld));
      return held === undefined ? [] : [held];
    });
  }

  /** Sorts lists in the order of N4. */
  function byPreference(lists: InclusionList[]): readonly InclusionList[] {
    return lists.sort(
      (left, right) =>
        Number(right.validator === self) - Number(left.validator === self) ||
        right.entries.length - left.entries.length ||
        left.validator - right.validator,
    );
  }

  return {
    refusalOf,
    add(list, isHeld) {
      const refusal = refusalOf(list);
      if (refusal !== undefined) return refusal;
      const lists = kept.get(list.view) ?? new Map<ValidatorIndex, KeptLists>();
      const older = olderOf(lists.get(list.validator), isHeld);
      kept.set(list.view, lists.set(list.validator, { newest: list, older }));
      addedCount++;
      return undefined;
    },
    advance(view) {
      assert(view >= current, "views only go up");
      current = view;
      for (const key of kept.keys()) if (key < view) kept.delete(key);
    },
    choose({ view, quorumCount, isHeld }) {
      const chosen = byPreference(heldFor(view, isHeld)).slice(0, quorumCount);
      return chosen.length < quorumCount ? undefined : chosen.sort((left, right) => left.validator - right.validator);
    },
    missing({ view, isHeld }) {
      const lacking = byPreference(newestFor(view)).map(({ validator, entries }) => ({
        validator,
        entries: entries.filter((entry) => !isHeld(entry)),
      }));
      return lacking.filter(({ entries }) => entries.length > 0);
    },
    get count() {
      let count = 0;
      for (const lists of kept.values()) count += lists.size;
      return count;
    },
    get addedCount() {
      return addedCount;
    },
  };
}

interface KeptLists {
  readonly newest: InclusionList;
  /** The newest earlier list that was usable when it was replaced. If there is none, the oldest list, which will become usable first. */
  readonly older: InclusionList | undefined;
}

function olderOf(before: KeptLists | undefined, isHeld: ((entry: ListEntry) => boolean) | undefined): InclusionList | undefined {
  if (before === undefined || isHeld === undefined) return undefined;
  const { newest, older } = before;
  return older === undefined || newest.entries.every(isHeld) ? newest : older;
}

export interface ValidateListsInput {
  readonly lists: readonly InclusionList[];
  /** The proposal's view. */
  readonly view: View;
  readonly epoch: Epoch;
  /** The exact number of lists required: n − f. */
  readonly quorumCount: number;
  readonly validatorCount: number;
  /** Verifies the Ed25519 signature of the list's author. Called last, once per list. */
  readonly verify: (list: InclusionList) => boolean;
}

/** The voter's side: returns why a proposal's lists are invalid, or undefined. Their entries are checked later, when the transactions
 *  have arrived. */
export function validateLists(input: ValidateListsInput): ListsRefusal | undefined {
  const { lists, view, quorumCount } = input;
  if (lists.length !== quorumCount) return "wrongCount";
  let validatorBefore = -1;
  for (const list of lists) {
    if (list.validator <= validatorBefore) return "notAscending";
    validatorBefore = list.validator;
    if (list.view !== view) return "wrongView";
    const error = findError(list, input);
    if (error !== undefined) return error;
  }
  return lists.every(input.verify) ? undefined : "invalidSignature";
}

function findError(
  list: InclusionList,
  { epoch, validatorCount }: { readonly epoch: Epoch; readonly validatorCount: number },
): ListError | undefined {
  if (list.epoch !== epoch) return "wrongEpoch";
  if (list.validator >= validatorCount) return "unknownValidator";
  if (list.entries.length > listEntriesMax(validatorCount)) return "tooManyEntries";
  return areIdsDistinct(list.entries) ? undefined : "duplicateEntry";
}
