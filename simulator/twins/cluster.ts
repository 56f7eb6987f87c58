/** Runs instances of the consensus core under one clock, on a FIFO network without randomness that is instant within a group and drops
 *  everything between groups. It stands in for the replica in the simplest way: bodies are always available and valid.
 *
 *  Time advances in slots. A slot begins with the due resends and ends with the view timeouts of stuck instances, and messages flow until
 *  none is left. A block for view v is built only in a slot whose gate is at least v, so that the chain cannot run away within one slot.
 *  Messages exist only within their slot; an unreachable instance gets the resends later.
 *
 *  A boundary proof travels like a commit certificate: it is broadcast once, and sent again when a message crosses epochs (E10). */

import type { ConsensusEffect, ConsensusInput, ConsensusTimer } from "../../consensus/interface.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { assert } from "../../types/assert.ts";
import { isClosing, type Proposal } from "../../types/blocks/block.ts";
import { type BlockHash, MonotonicMs, TimestampMs } from "../../types/ids.ts";
import { RANGE_CERTIFICATES_MAX } from "../../types/limits.ts";
import { Signers } from "../../types/votes/validator_set.ts";
import type { Certificate, VotePayload } from "../../types/votes/vote.ts";
import { createTwinsChecker, finalBlocksOf, type TwinsChecker } from "./checker.ts";
import { GENESIS_TIME, SLOT_MS, TRANSACTION_HASHES, type TwinsFixture } from "./fixture.ts";
import { type Build, connect, createInstances, enterNextEpoch, headerOf, type Instance, type Synced } from "./instance.ts";
import type { TwinsScenario } from "./scenario.ts";

type Groups = readonly (readonly number[])[];

export interface Slot {
  /** For proposals, votes, QCs, requests and answers. */
  readonly groups: Groups;
  /** For commit votes, timeouts, keeps and their certificates. */
  readonly commitGroups: Groups;
  /** Instances that receive no votes and no QCs. */
  readonly deaf: readonly number[];
  /** The highest view that may get a proposal, and that may time out at the slot's end. */
  readonly gate: number;
}

export interface TwinsCluster {
  readonly checker: TwinsChecker;
  runSlot(slot: Slot): void;
  /** The highest view that an instance has entered. */
  readonly highestView: number;
  /** Inputs handled so far. */
  readonly stepCount: number;
}

const SELF = { type: "self" } as const;
/** Limit on a slot's inputs, divided by the square of the instance count; about ten times what any slot needs. Reaching it means a
 *  livelock. */
const SLOT_STEPS_PER_PAIR_MAX = 64;

export function createTwinsCluster(fixture: TwinsFixture, scenario: TwinsScenario): TwinsCluster {
  fixture.forget();
  const checker = createTwinsChecker(scenario);
  const stage = { fixture, scenario };
  const instances = createInstances(stage);
  /** Each input is for the core that its receiver had when it was posted. */
  let posted: { readonly to: Instance; readonly epoch: number; readonly input: ConsensusInput }[] = [];
  let nowMs: TimestampMs = GENESIS_TIME;
  let gate = 0;
  let deaf: Slot["deaf"] = [];
  let stepCount = 0;

  function post(to: Instance, input: ConsensusInput): void {
    posted.push({ to, epoch: to.epoch, input });
  }

  function send(from: Instance, to: Instance, input: ConsensusInput): void {
    if (from.epoch === to.epoch) post(to, input);
    else if (from.commitPeers.includes(to)) reportEnd(from.epoch > to.epoch ? { from, to } : { from: to, to: from });
  }

  function reportEnd({ from, to }: Record<"from" | "to", Instance>): void {
    if (from.proof !== undefined && to.proof === undefined) post(to, from.proof);
  }

  /** E8: moves the instance to the next epoch if it has finalized the closing block. */
  function crossIfEnded(by: Instance, { certificate, tail }: Pick<Synced, "certificate" | "tail">): void {
    const closing = by.finalHeaders.at(-1);
    if (by.proof !== undefined || closing === undefined || !isClosing(closing)) return;
    by.proof = { type: "synced", headers: [...by.finalHeaders], certificate, tail };
    enterNextEpoch(stage, by, { ...closing, blockHash: hashHeader(closing) });
    for (const to of by.commitPeers) reportEnd({ from: by, to });
    start(by);
  }

  function start(instance: Instance): void {
    feed(instance, { type: "start" });
    feed(instance, { type: "work", isAvailable: true });
  }

  /** Processes posted inputs until none is left. */
  function settle(): void {
    const stepsMax = SLOT_STEPS_PER_PAIR_MAX * instances.length ** 2;
    for (const [count, { to, epoch, input }] of posted.entries()) {
      assert(count < stepsMax, "a slot comes to rest");
      if (to.epoch === epoch) feed(to, input);
    }
    posted = [];
  }

  function feed(to: Instance, input: ConsensusInput): void {
    stepCount++;
    const effects = to.consensus.step(input, { nowMs: MonotonicMs.of(nowMs), wallMs: nowMs });
    if (input.type === "synced") noteSynced(to, input);
    for (const effect of effects) {
      checker.effect(to.number, effect, to.epoch);
      perform(to, effect);
    }
    const finality = effects.findLast((effect) => effect.type === "finalize") ?? (input.type === "synced" ? input : undefined);
    if (finality !== undefined) crossIfEnded(to, finality);
  }

  function perform(by: Instance, effect: ConsensusEffect): void {
    switch (effect.type) {
      case "castVote": {
        const vote = fixture.vote(by.validator, effect.ballot);
        post(by, { type: "vote", from: SELF, vote });
        const input: ConsensusInput = { type: "vote", from: senderOf(by), vote };
        // Skips the other copy, which would treat a vote of its own key as an echo.
        for (const peer of receiversOf(by, effect.ballot)) if (peer.validator !== by.validator) send(by, peer, input);
        return;
      }
      case "castProposal": {
        const { header, blockHash, justification, transactionHashes, lists } = effect;
        const proposal: Proposal = { header, ...justification, transactionHashes, lists, signature: fixture.sign(header, blockHash) };
        post(by, { type: "proposal", from: SELF, proposal });
        const input: ConsensusInput = { type: "proposal", from: senderOf(by), proposal };
        for (const peer of by.peers) send(by, peer, input);
        return;
      }
      case "broadcastCertificate":
        return forward(by, effect.certificate);
      case "build":
        if (effect.view > gate) by.heldBuild = effect;
        else answerBuild(by, effect);
        return;
      case "checkBody":
        by.blocks.set(effect.blockHash, effect.proposal);
        return post(by, { type: "bodyChecked", blockHash: effect.blockHash, isValid: true });
      case "fetchBlock":
        return fetchBlock(by, effect.blockHash);
      case "fetchVotedBlock":
        return fetchVotedBlock(by, effect);
      case "fetchTimeoutCertificates":
        return fetchTimeouts(by, effect);
      case "behind":
        return catchUp(by);
      case "finalize":
        checker.final(by.number, effect.blocks);
        for (const { header } of effect.blocks) by.finalHeaders.push(header);
        by.finalCertificate = effect.certificate;
        return;
      case "enteredView":
        by.view = effect.view;
        return;
      case "setTimer":
        by.timers.set(effect.timer, nowMs + effect.afterMs);
        return;
      case "cancelTimer":
        by.timers.delete(effect.timer);
        return;
      default:
        return;
    }
  }

  const senderOf = ({ validator, epoch }: Instance) => fixture.senderOf(validator, epoch);

  function receiversOf(by: Instance, { kind }: VotePayload): readonly Instance[] {
    if (kind !== "vote" && kind !== "fastVote") return by.commitPeers;
    return deaf.length === 0 ? by.peers : by.peers.filter(({ number }) => !deaf.includes(number));
  }

  function forward(by: Instance, certificate: Certificate): void {
    const { kind, view, blockHash } = certificate.ballot;
    // FF3: more fast votes can make an FC of a known QC.
    const key = `${kind}${view} ${kind === "fastVote" ? Signers.indices(certificate.signers).length : ""}`;
    by.known.set(key, blockHash);
    let input: ConsensusInput | undefined;
    for (const peer of receiversOf(by, certificate.ballot)) {
      if (peer.epoch === by.epoch) {
        if (peer.known.get(key) === blockHash) continue;
        peer.known.set(key, blockHash);
      }
      input ??= { type: "certificate", from: senderOf(by), certificate };
      send(by, peer, input);
    }
  }

  function answerBuild(by: Instance, build: Build): void {
    const header = headerOf(stage, by, build);
    post(by, {
      type: "built",
      view: build.view,
      header,
      transactionHashes: header.transactionCount === 0 ? [] : TRANSACTION_HASHES,
      lists: [],
    });
  }

  function fetchBlock(by: Instance, blockHash: BlockHash): void {
    for (const peer of by.peers) {
      const proposal = peer.blocks.get(blockHash);
      if (proposal === undefined) continue;
      return post(by, { type: "fetchedBlock", from: fixture.senderOf(peer.validator, by.epoch), proposal });
    }
  }

  /** FF7: only the voter is asked; of a twinned one, any copy within reach. */
  function fetchVotedBlock(by: Instance, { blockHash, from }: Extract<ConsensusEffect, { type: "fetchVotedBlock" }>): void {
    for (const peer of by.peers) {
      const proposal = peer.blocks.get(blockHash);
      if (proposal !== undefined && senderOf(peer) === from) return post(by, { type: "votedBlock", from, proposal });
    }
  }

  function fetchTimeouts(by: Instance, range: Extract<ConsensusEffect, { type: "fetchTimeoutCertificates" }>): void {
    for (const peer of by.peers) {
      if (peer.epoch !== by.epoch) continue;
      const held = peer.consensus.timeoutCertificates({ ...range, countMax: RANGE_CERTIFICATES_MAX });
      for (const certificate of held) post(by, { type: "certificate", from: senderOf(peer), certificate });
      if (held.length > 0) return;
    }
  }

  /** Range sync from the peer with the most final blocks. */
  function catchUp(by: Instance): void {
    let best = by;
    for (const peer of by.peers) if (peer.finalHeaders.length > best.finalHeaders.length) best = peer;
    if (best.epoch > by.epoch) return reportEnd({ from: best, to: by });
    const headers = best.finalHeaders.slice(by.finalHeaders.length);
    if (best === by || best.finalCertificate === undefined) return;
    post(by, { type: "synced", headers, certificate: best.finalCertificate });
    post(by, { type: "bodyChecked", blockHash: best.finalCertificate.ballot.blockHash, isValid: true });
  }

  /** The core ignores a range that does not extend its head. */
  function noteSynced(by: Instance, { headers, certificate }: Synced): void {
    const taken = headers.filter(({ height }) => height > by.finalHeaders.length && height <= by.consensus.status.finalHeight);
    checker.final(by.number, finalBlocksOf(taken));
    by.finalHeaders.push(...taken);
    if (taken.length > 0) by.finalCertificate = certificate;
  }

  function fire(instance: Instance, timer: ConsensusTimer): void {
    const dueMs = instance.timers.get(timer);
    if (dueMs === undefined || dueMs > nowMs) return;
    instance.timers.delete(timer);
    feed(instance, { type: "timer", timer });
  }

  instances.forEach(start);

  return {
    checker,
    runSlot(slot) {
      connect(instances, slot);
      ({ gate, deaf } = slot);
      nowMs = TimestampMs.plus(nowMs, SLOT_MS);
      for (const instance of instances) {
        const { heldBuild } = instance;
        if (heldBuild === undefined || heldBuild.view > gate) continue;
        instance.heldBuild = undefined;
        answerBuild(instance, heldBuild);
      }
      for (const instance of instances) for (const timer of ["proof", "propose", "resend"] as const) fire(instance, timer);
      settle();
      nowMs = TimestampMs.plus(nowMs, SLOT_MS);
      for (const instance of instances) if (instance.view <= gate) fire(instance, "view");
      settle();
    },
    get highestView() {
      return Math.max(...instances.map(({ view }) => view));
    },
    get stepCount() {
      return stepCount;
    },
  };
}
