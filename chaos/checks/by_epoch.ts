/** Creates checkers for each epoch and routes each trace event to its epoch, because the next epoch reuses views and renumbers validators.
 *  Process and link trace events go to all epochs, from the start of the run. Checks nothing itself. */

import type { Durable } from "../../engine/replica/interface.ts";
import type { SafetyRecord } from "../../types/votes/safety_record.ts";
import type { TraceEvent, TraceEventOf, WireMessage } from "../trace/events.ts";
import { ANY_COUNT, RecentMap } from "../trace/recent_map.ts";
import type { CheckedCluster, Checker, Violation } from "./checker.ts";
import { createDispatcher } from "./dispatcher.ts";
import { createHeaderHasher } from "./final_chain.ts";
import { type Sets, validatorIndexOf } from "./sets.ts";
import type { CheckWindow } from "./window.ts";

interface EpochCheckers {
  readonly cluster: CheckedCluster;
  readonly checkers: readonly Checker[];
  readonly dispatch: (event: TraceEvent) => void;
}

export function createByEpochChecker(
  sets: Sets,
  checkersOf: (cluster: CheckedCluster) => readonly Checker[],
  window?: CheckWindow,
): Checker {
  const byEpoch: EpochCheckers[] = [];
  /** Trace events to replay to the checkers of a new epoch. */
  let past: TraceEvent[] = [];
  const lives = new Map<number, TraceEventOf<"started">>();
  /** The current epoch of each node. */
  const currentEpochs = new Map<number, number>();
  /** By node: the records that it has saved, by epoch and view, until a later block is final there. */
  const records = new Map<number, Map<string, SafetyRecord>>();
  const blockEpochs = new RecentMap<string, number>(ANY_COUNT, window);
  const hashOf = createHeaderHasher();
  let thinned = { height: 0, atUs: 0 };
  let found: Violation | undefined;

  function note(epoch: number, violation: Violation | undefined): void {
    found ??= violation && { ...violation, detail: `In epoch ${epoch}: ${violation.detail}` };
  }

  function open(cluster: CheckedCluster): void {
    const checkers = checkersOf(cluster);
    const report = (_: Checker, violation: Violation): void => note(cluster.domain.epoch, violation);
    const entry = { cluster, checkers, dispatch: createDispatcher(checkers, { validators: cluster.weights.length, report }) };
    byEpoch.push(entry);
    for (const event of past) notify(entry, event);
  }

  /** Delivers a trace event that concerns all epochs. */
  function notify({ cluster, dispatch }: EpochCheckers, event: TraceEvent): void {
    if (event.type === "started") dispatch({ ...event, isSigning: event.isSigning && validatorIndexOf(cluster, event.validator) >= 0 });
    else if (event.type !== "keyLive" || (event.handed?.epoch ?? 0) === cluster.domain.epoch) dispatch(event);
  }

  /** E9: from now on the validator is an observer in the epochs that it has left. */
  function onEpoch({ validator, atUs, domain: { epoch } }: TraceEventOf<"epochBegan">): void {
    currentEpochs.set(validator, epoch);
    const life = lives.get(validator);
    if (life !== undefined) for (const { dispatch } of byEpoch.slice(0, epoch)) dispatch({ ...life, atUs, isSigning: false });
  }

  /** Every epoch receives every write, because checkers count writes. */
  function onSaved(event: TraceEventOf<"saved">): void {
    for (const { blockHash, block } of event.durable.blocks) blockEpochs.set(blockHash, block.header.epoch);
    noteRecords(event);
    for (const [epoch, { dispatch }] of byEpoch.entries()) dispatch({ ...event, durable: partOf(event.durable, epoch, blockEpochs) });
  }

  function noteRecords({ validator, durable }: TraceEventOf<"saved">): void {
    const held = records.get(validator) ?? new Map<string, SafetyRecord>();
    records.set(validator, held);
    for (const record of durable.records) held.set(`${record.epoch} ${record.view}`, record);
    for (const { view, certificate } of durable.finality) {
      const { epoch } = certificate.ballot;
      for (const [key, record] of held) if (record.epoch < epoch || (record.epoch === epoch && record.view <= view)) held.delete(key);
    }
  }

  /** Records of the views above a closing block stay until the next epoch has a final block. */
  function onSizes(event: TraceEventOf<"sizes">): void {
    const epoch = currentEpochs.get(event.validator) ?? 0;
    const former = [...(records.get(event.validator)?.values() ?? [])].filter((record) => record.epoch < epoch);
    byEpoch[epoch]?.dispatch({ ...event, records: event.records - former.length });
  }

  function onFinalized(event: TraceEventOf<"finalized">): void {
    for (const [epoch, { dispatch }] of byEpoch.entries()) {
      const blocks = event.blocks.filter(({ header }) => header.epoch === epoch);
      if (blocks.length > 0) dispatch({ ...event, blocks });
    }
  }

  function epochOf(event: Exclude<TraceEvent, TraceEventOf<"fault" | "phase">>): number | undefined {
    switch (event.type) {
      case "sent":
        return epochOfMessage(event.message, blockEpochs) ?? currentEpochs.get(event.from);
      case "delivered":
        return epochOfMessage(event.message, blockEpochs) ?? currentEpochs.get(event.to);
      case "signedVote":
        return event.vote.ballot.epoch;
      case "signedProposal":
        blockEpochs.set(hashOf(event.proposal.header), event.proposal.header.epoch);
        return event.proposal.header.epoch;
      case "certificate":
        return event.certificate.ballot.epoch;
      case "evidence":
        return epochOfEvidence(event.evidence);
      default:
        return currentEpochs.get(event.validator);
    }
  }

  /** CF17: of the submissions, only those of the last one or two windows stay. */
  function remember(event: TraceEvent): void {
    past.push(event);
    if (window === undefined || window.height < thinned.height + window.keptHeights) return;
    past = past.filter(({ type, atUs }) => type !== "submitted" || atUs >= thinned.atUs);
    thinned = { height: window.height, atUs: event.atUs };
  }

  function route(event: TraceEvent): void {
    switch (event.type) {
      case "started":
      case "stopped":
      case "halted":
      case "fault":
      case "phase":
      case "submitted":
      case "keyLive":
        if (event.type === "started") lives.set(event.validator, event);
        remember(event);
        for (const entry of byEpoch) notify(entry, event);
        return;
      case "epochBegan":
        return onEpoch(event);
      case "saved":
        return onSaved(event);
      case "sizes":
        return onSizes(event);
      case "finalized":
        return onFinalized(event);
      default:
        return byEpoch[epochOf(event) ?? 0]?.dispatch(event);
    }
  }

  return {
    invariant: "agreement",
    observesBuilders: true,
    parts: () => byEpoch.flatMap(({ checkers }) => checkers),
    observe(event) {
      sets.read(event);
      while (byEpoch.length < sets.epochs.length) open(sets.epochs[byEpoch.length] as CheckedCluster);
      route(event);
      return found;
    },
    finish(atUs) {
      for (const [epoch, { checkers }] of byEpoch.entries()) for (const checker of checkers) note(epoch, checker.finish?.(atUs));
      return found;
    },
  };
}

function partOf(durable: Durable, epoch: number, blockEpochs: RecentMap<string, number>): Durable {
  const isOfEpoch = ({ blockHash }: { readonly blockHash: string }): boolean => blockEpochs.get(blockHash) === epoch;
  return {
    ...durable,
    records: durable.records.filter((record) => record.epoch === epoch),
    blocks: durable.blocks.filter(isOfEpoch),
    finality: durable.finality.filter(({ certificate }) => certificate.ballot.epoch === epoch),
    operations: durable.operations.filter(isOfEpoch),
    evidence: durable.evidence.filter((evidence) => epochOfEvidence(evidence) === epoch),
    beaten: (durable.beaten ?? []).filter(({ ballot }) => ballot.epoch === epoch),
  };
}

function epochOfEvidence(evidence: Durable["evidence"][number]): number {
  return evidence.type === "doubleVote" ? evidence.first.ballot.epoch : evidence.first.header.epoch;
}

/** Returns undefined if the message does not identify its epoch. */
function epochOfMessage(message: WireMessage, blockEpochs: RecentMap<string, number>): number | undefined {
  switch (message.type) {
    case "proposal":
      return message.proposal.header.epoch;
    case "vote":
      return message.vote.ballot.epoch;
    case "certificate":
      return message.certificate.ballot.epoch;
    case "list":
      return message.list.epoch;
    case "signatures":
      return message.held?.epoch ?? 0;
    case "response":
      return message.response.type === "timeoutCertificates" ? message.response.certificates[0]?.ballot.epoch : undefined;
    default:
      return "blockHash" in message ? blockEpochs.get(message.blockHash) : undefined;
  }
}
