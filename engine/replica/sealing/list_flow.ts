/** Inclusion lists in the replica. With each vote or timeout, a validator sends the next leader the list of sealed transactions that it
 *  holds. It sends another only if the proposal is late (N5), or when the link to the leader comes up. The leader makes its own list
 *  when it builds. It keeps each validator's newest list and requests missing entries from its author. */

import type { ParsedTransaction } from "../../../types/application.ts";
import { Height, type TransactionHash, type ValidatorIndex, View } from "../../../types/ids.ts";
import { BODY_REQUEST_TRANSACTIONS_MAX } from "../../../types/limits.ts";
import type { ListEntry } from "../../../types/sealing/envelope.ts";
import { type InclusionList, listBytesMax, listEntriesMax, signList } from "../../../types/sealing/inclusion_list.ts";
import type { Sender } from "../../../types/sender.ts";
import type { SealedAdmission } from "../../mempool/sealed_pool.ts";
import { leaderWaitMs } from "../blocks/hedges.ts";
import { findListed } from "../blocks/held.ts";
import { pushEntries } from "../blocks/push.ts";
import { armBodyGrace, armTimer, type Context, isGraceSkipped, penalizePeer, sendRequest } from "../context.ts";
import { requestSignature } from "../lease/requests.ts";
import { type AskedEntries, keyIdAt, NO_KEY, type Sealing } from "./sealing.ts";

/** Sends our inclusion list to the next leader, in the step that sends our vote or timeout of `view`. */
export function sendListAfter(context: Context, view: View): void {
  sendList(context, View.next(view));
}

/** A view was entered: if its leader has no list of ours, as after a guess that was wrong, it gets one. */
export function sendListOnEntry(context: Context, view: View): void {
  const { sealing } = context;
  if (sealing === undefined) return;
  sealing.inclusion.advance(view);
  if (sealing.waitingBuild !== undefined && sealing.waitingBuild.view !== view) sealing.waitingBuild = undefined;
  const { sentList } = sealing;
  const isReportedAlready = sentList?.view === view && sentList.leader === context.consensus.leaderOf(view);
  if (!isReportedAlready) sendList(context, view);
}

/** A validator connected or restarted. If it leads the view of our last list, that list may have been lost, so it is resent. */
export function sendListAgain(context: Context, to: ValidatorIndex): void {
  const { sealing } = context;
  const sent = sealing?.sentList;
  if (sealing === undefined || sent?.leader !== to || sealing.proposedView >= sent.view) return;
  sendList(context, sent.view);
}

/** N5: sends a newer list for the awaited view an interval after a transaction was pooled, which the leader may lack, or after a listed one
 *  could no longer be paid, which the leader may be unable to hold. */
export function refreshList(context: Context): void {
  const { sealing, nowMs } = context;
  if (sealing === undefined) return;
  const sent = sealing.sentList;
  const { view } = context.consensus;
  if (sent === undefined || sent.view < view) {
    // A key has just become live, the first one or the next, or we have restarted: the leader may be waiting for our list.
    if (keyIdAt(sealing, context.blocks.execution.final.height) !== NO_KEY) sendListOnEntry(context, view);
    return;
  }
  if (changesOf(sealing) === sent.changes || sealing.proposedView >= sent.view) return;
  if (isListedAtBuild(sealing, sent.leader)) return;
  // RS8: a leader would otherwise ask its signer once for each transaction.
  if (context.lease?.pending.has(subjectOfLast(sealing)) === true) return;
  sent.outdatedAtMs ??= nowMs;
  const waitMs = sent.outdatedAtMs + sealing.config.listIntervalMs - nowMs;
  // Work that we can propose ourselves need not wait.
  if (waitMs > 0 && sent.leader !== sealing.self) return armTimer(context, "lists", Math.ceil(waitMs));
  sendList(context, sent.view);
}

/** A remote signer cannot sign within the step that builds, so its node keeps the list up to date instead (RS8). */
const isListedAtBuild = ({ self, sign }: Sealing, leader: ValidatorIndex): boolean => leader === self && sign !== undefined;

/** N5: makes our own list of a view, just before we build with it. */
export function listForOwnBuild(context: Context, sealing: Sealing, view: View): void {
  const { self, sign, domain, inclusion } = sealing;
  if (self === undefined || sign === undefined) return;
  // The step that enters a view may also build in it.
  inclusion.advance(view);
  inclusion.add(signList({ domain, list: nextListOf(context, sealing, { view, validator: self }), sign }));
}

/** A counter of the changes that alter our list, apart from ordering, which every leader sees. */
const changesOf = ({ pool, listed }: Sealing): number => pool.firstSeenCount + listed.droppedCount;

export function acceptList(context: Context, from: Sender, list: InclusionList): void {
  const { sealing } = context;
  // Lists are accepted only from their authors over direct links, so nobody else can make us verify one.
  if (sealing === undefined || from.type !== "validator" || from.validator !== list.validator) return;
  sealing.links.set(from.validator, from.peer);
  const refusal = sealing.inclusion.refusalOf(list);
  if (refusal === "staleView" || refusal === "futureView" || refusal === "superseded") return;
  if (refusal !== undefined || !sealing.verifyList(list)) return penalizePeer(context, from.peer, "invalidList");
  const isHeld = ({ id }: ListEntry): boolean => isKnown(context, id);
  sealing.inclusion.add(list, isHeld);
  // Gossip gets a moment to bring what the list names and we lack; a build that waits for it asks at once.
  const isOurs = context.consensus.leaderOf(list.view) === sealing.self;
  if (!isOurs || list.entries.every(isHeld)) return;
  if (isGraceSkipped(context, list.view)) askForMissing(context, sealing, list.view);
  armBodyGrace(context);
}

/** Requests missing entries from the author of each list, so that invented entries delay only their own list. One author is asked for an
 *  entry at a time. Unanswered requests are repeated at an interval, later to any peer. */
export function askForMissing(context: Context, sealing: Sealing, view: View): void {
  if (sealing.proposedView >= view || context.consensus.leaderOf(view) !== sealing.self) return;
  const { nowMs, config } = context;
  const isHeld = ({ id }: ListEntry): boolean => isKnown(context, id);
  const lacking = sealing.inclusion.missing({ view, isHeld });
  const isFresh = ({ atMs }: AskedEntries): boolean => nowMs - atMs < config.bodyRetryMs && nowMs >= atMs;
  // LT5: a silent author must not hold up the build by naming an entry of an honest list.
  const exclusiveMs = sealing.waitingBuild?.view === view ? leaderWaitMs(context) : config.bodyRetryMs;
  const isExclusive = (asked: AskedEntries): boolean => isFresh(asked) && nowMs - asked.atMs < exclusiveMs;
  const underWay = new Set([...sealing.asked.values()].filter(isExclusive).flatMap(({ ids }) => [...ids]));
  const lastAskedMs = (validator: ValidatorIndex): number => sealing.asked.get(validator)?.atMs ?? 0;
  for (const { validator, entries } of [...lacking].sort((left, right) => lastAskedMs(left.validator) - lastAskedMs(right.validator))) {
    const before = sealing.asked.get(validator);
    const stillAwaited = before !== undefined && isFresh(before) ? before.ids : new Set<TransactionHash>();
    const ids = entries.filter(({ id }) => !underWay.has(id) && !stillAwaited.has(id)).map(({ id }) => id);
    // A validator that floods us with lists does not get a request for each.
    const isTooSoon = before !== undefined && nowMs >= before.atMs && nowMs - before.atMs < config.bodyGraceMs;
    if (ids.length === 0 || isTooSoon) continue;
    const rounds = ids.some((id) => before?.ids.has(id)) ? (before?.rounds ?? 0) + 1 : 0;
    sealing.asked.set(validator, { ids: new Set([...stillAwaited, ...ids]), atMs: nowMs, rounds });
    for (const id of ids) underWay.add(id);
    const peer = sealing.links.get(validator);
    const candidates = peer === undefined || rounds % 2 === 1 ? [] : [peer];
    const hashes = ids.slice(0, BODY_REQUEST_TRANSACTIONS_MAX);
    sendRequest(context, { request: { type: "transactions", hashes }, candidates, blockHash: undefined });
  }
  if (lacking.length > 0) armTimer(context, "bodies", config.bodyGraceMs);
}

const isKnown = (context: Context, id: TransactionHash): boolean =>
  findListed(context, id) !== undefined || context.blocks.recentlyFinal.has(id);

/** Repeats unanswered requests for list entries. */
export function askAgainForMissing(context: Context): void {
  const { sealing } = context;
  if (sealing === undefined) return;
  const { view } = context.consensus;
  askForMissing(context, sealing, view);
  askForMissing(context, sealing, View.next(view));
}

/** Keeps a transaction that the pool refused if an inclusion list needs it. */
export function keepListed(sealing: Sealing, transaction: ParsedTransaction, admission: SealedAdmission): void {
  for (const [validator, { ids }] of sealing.asked) {
    if (ids.has(transaction.hash)) return sealing.listed.keep(validator, transaction, admission);
  }
}

/** Keeps a transaction that the pool evicted, since earlier lists, including ours, may name it. */
export function keepDropped({ sealing, blocks: { execution } }: Context, transaction: ParsedTransaction): void {
  if (transaction.sealed !== undefined) sealing?.listed.keepDropped(transaction, Height.next(execution.final.height));
}

function nextListOf(
  { blocks }: Context,
  sealing: Sealing,
  { view, validator }: Pick<InclusionList, "view" | "validator">,
): Omit<InclusionList, "signature"> {
  const { domain, pool, validatorCount } = sealing;
  const carried = pool.count === 0 ? new Set() : blocks.work.carriedByTip(blocks.execution.final.blockHash);
  const entries = pool.listFor({
    height: blocks.execution.final.height,
    countMax: listEntriesMax(validatorCount),
    bytesMax: listBytesMax(validatorCount),
    isExcluded: (id) => carried.has(id),
  });
  sealing.listSequence++;
  return { epoch: domain.epoch, view, sequence: sealing.listSequence, validator, entries };
}

function sendList(context: Context, view: View): void {
  const { sealing } = context;
  if (sealing?.self === undefined || context.blocks.hasDiverged) return;
  if (keyIdAt(sealing, context.blocks.execution.final.height) === NO_KEY) return;
  const leader: ValidatorIndex = context.consensus.leaderOf(view);
  const { domain, self, sign } = sealing;
  const sent = { view, leader, changes: changesOf(sealing) };
  sealing.sentList = sent;
  if (isListedAtBuild(sealing, leader)) return;
  const list = nextListOf(context, sealing, { view, validator: self });
  if (leader !== self) pushEntries(context, sealing, list);
  if (sign !== undefined) return deliverList(context, sealing, { leader, list: signList({ domain, list, sign }) });
  requestSignature(context, {
    subject: subjectOfLast(sealing),
    request: { kind: "list", list },
    onAnswer(signature) {
      if (sealing.domain.epoch !== list.epoch) return;
      if (signature !== undefined) deliverList(context, sealing, { leader, list: { ...list, signature } });
      // The leader may need it, so it is asked for again after the interval.
      else if (sealing.sentList === sent && leader !== self) sealing.sentList = { ...sent, changes: -1 };
    },
  });
}

const subjectOfLast = ({ listSequence }: Sealing): string => `list ${listSequence}`;

function deliverList(
  context: Context,
  sealing: Sealing,
  { leader, list }: { readonly leader: ValidatorIndex; readonly list: InclusionList },
): void {
  if (leader === sealing.self) sealing.inclusion.add(list);
  else context.outbox.effects.push({ type: "sendDirect", to: leader, message: { type: "list", list } });
}
