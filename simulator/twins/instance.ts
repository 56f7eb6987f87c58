/** One running copy of a validator: its consensus core, and what a replica would keep around it. At a boundary the core is replaced (E8). */

import { createConsensus } from "../../consensus/core.ts";
import type { Consensus, ConsensusEffect, ConsensusInput, ConsensusTimer, FinalHead } from "../../consensus/interface.ts";
import type { BlockHeader, EpochEnd, Proposal } from "../../types/blocks/block.ts";
import { type BlockHash, Epoch, Height, ValidatorIndex, ZERO_HASH } from "../../types/ids.ts";
import { changesOf, LATEST_REVISION } from "../../types/revisions.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import type { TwinsFixture } from "./fixture.ts";
import { activeValidatorsOf, instanceCountOf, type TwinsScenario, validatorOf } from "./scenario.ts";

export type Build = Extract<ConsensusEffect, { type: "build" }>;
export type Synced = Extract<ConsensusInput, { type: "synced" }>;

export interface Instance {
  readonly number: number;
  readonly validator: number;
  consensus: Consensus;
  epoch: Epoch;
  /** The proof of the first epoch's end, with all its final headers. */
  proof: Synced | undefined;
  readonly timers: Map<ConsensusTimer, number>;
  readonly blocks: Map<BlockHash, Proposal>;
  readonly finalHeaders: BlockHeader[];
  finalCertificate: Certificate | undefined;
  /** Certificates that the instance received or sent, by kind and view. A known one changes nothing, so it is not delivered again. */
  readonly known: Map<string, BlockHash>;
  view: number;
  heldBuild: Build | undefined;
  peers: readonly Instance[];
  commitPeers: readonly Instance[];
}

export interface Stage {
  readonly fixture: TwinsFixture;
  readonly scenario: TwinsScenario;
}

export function createInstances(stage: Stage): readonly Instance[] {
  return Array.from({ length: instanceCountOf(stage.scenario) }, (_, number) => {
    const validator = validatorOf(stage.scenario, number);
    return {
      number,
      validator,
      consensus: coreOf(stage, validator, undefined),
      epoch: Epoch.ZERO,
      proof: undefined,
      timers: new Map(),
      blocks: new Map(),
      finalHeaders: [],
      finalCertificate: undefined,
      known: new Map(),
      view: 0,
      heldBuild: undefined,
      peers: [],
      commitPeers: [],
    };
  });
}

/** Replaces the instance's core, without starting the new one. */
export function enterNextEpoch(stage: Stage, instance: Instance, closing: FinalHead): void {
  instance.consensus = coreOf(stage, instance.validator, closing);
  instance.epoch = Epoch.next(instance.epoch);
  instance.heldBuild = undefined;
  instance.timers.clear();
  instance.known.clear();
}

function coreOf({ fixture, scenario }: Stage, validator: number, closing: FinalHead | undefined): Consensus {
  const seats = activeValidatorsOf(scenario.validators, closing === undefined ? 0 : 1);
  const leaders = scenario.rounds.map(({ leader }) =>
    ValidatorIndex.of(seats.indexOf(seats.includes(leader) ? leader : scenario.validators)),
  );
  const harness = {
    leaderOf: (view: number) => leaders[view - 1],
    isKeyShared: scenario.twins.includes(validator),
    skipsDoubleSignCheck: true,
    acceptsOldBlocks: true,
  };
  const given = fixture.options(validator, harness, closing);
  const config = scenario.sealed === true ? { ...given.config, proofDelayMs: given.config.resendMs / 2 } : given.config;
  const options = { ...given, config, changesAt: () => changesOf(scenario.revision ?? LATEST_REVISION) };
  return createConsensus(scenario.finality === "fast" ? { ...options, fastFromHeight: () => Height.ZERO } : options);
}

/** The header names the instance's final height as executed, so leaders that lag close the epoch later (E4). Above a closing block it is
 *  a tail block (E5). */
export function headerOf({ fixture, scenario }: Stage, by: Instance, build: Build): BlockHeader {
  const { view, height, parentHash, parentView, timeMs } = build;
  const parent = by.blocks.get(parentHash)?.header ?? by.finalHeaders.at(-1);
  const place = { epoch: by.epoch, height, view, parentHash, parentView, timeMs, proposer: by.validator, instance: by.number };
  if (parent?.end !== undefined && parent.epoch === by.epoch) {
    const closingHash = parent.end.closingHash === ZERO_HASH ? parentHash : parent.end.closingHash;
    return fixture.header({ ...place, executedHeight: parent.executedHeight, end: { ...parent.end, closingHash } });
  }
  const executedHeight = Height.of(Math.min(height - 1, Math.max(parent?.executedHeight ?? 0, by.finalHeaders.length)));
  const isClosing = by.proof === undefined && scenario.boundary !== undefined && executedHeight >= scenario.boundary - 1;
  const end: EpochEnd = { nextSetHash: fixture.nextSetHash, closingHash: ZERO_HASH };
  const hasTransaction = scenario.finality === "fast" || scenario.sealed === true;
  return fixture.header({ ...place, executedHeight, ...(isClosing ? { end } : { hasTransaction }) });
}

type Groups = readonly (readonly number[])[];

export function connect(instances: readonly Instance[], { groups, commitGroups }: Record<"groups" | "commitGroups", Groups>): void {
  for (const group of groups) {
    for (const member of group) (instances[member] as Instance).peers = others(instances, group, member);
  }
  for (const group of commitGroups) {
    for (const member of group) (instances[member] as Instance).commitPeers = others(instances, group, member);
  }
}

function others(instances: readonly Instance[], group: readonly number[], member: number): readonly Instance[] {
  return group.filter((other) => other !== member).map((other) => instances[other] as Instance);
}
