/** A long-range attacker: a Byzantine validator that also holds retired keys. It runs its own chain with them, claims a huge height
 *  towards one node, and serves that node's state sync with forgeries. It is otherwise honest. */

import type { SimulatedModule } from "../../chaos/module_sim.ts";
import type { WireMessage } from "../../chaos/trace/events.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { hashHeader } from "../../crypto/hashes.ts";
import { followStoredSets } from "../../engine/replica/state_sync/stored_sets.ts";
import { assert } from "../../types/assert.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { Height, ValidatorIndex } from "../../types/ids.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { domainOf } from "../../types/votes/signing.ts";
import { Signers, type ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import { signVote } from "../cluster/signing.ts";
import type { SimulatedValidator } from "../cluster/simulated_validator.ts";
import { FIRST_REQUEST_ID } from "../cluster/state_sync.ts";
import { beginEpochScenario } from "./run_scenario.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { nodeOf, rotate } from "./slashing.ts";

/** The members whose first keys the true chain retires: three of four. */
export const RETIRED = [1, 2, 3];
/** Nodes whose keys only the forger's chain ever uses. */
export const FORGER_KEYS = [8, 9, 10];

type Offered = Extract<SyncResponse, { readonly type: "snapshot" }>;

export interface FalseChain {
  /** A node that has the whole false chain. */
  readonly node: SimulatedValidator;
  answer(request: SyncRequest): SyncResponse;
  /** Grows the false chain until it has a snapshot above this height. */
  offerAbove(height: number): Offered;
}

/** The same genesis, certified by the retired keys alone. `hasSuccessors`: they hand over to keys of the forger, in as many epochs as the true chain has. */
export function forgeChain(
  scenario: EpochScenario,
  modules: readonly SimulatedModule[],
  { hasSuccessors }: { readonly hasSuccessors: boolean },
): FalseChain {
  const run = beginEpochScenario({ ...scenario, transferMs: 25, epochs: Number.MAX_SAFE_INTEGER, play: () => undefined }, modules, []);
  const { stage } = run;
  const until = (isReached: () => boolean): void => assert(run.runUntil(isReached), "the forger's chain goes on");
  run.start();
  for (const { index } of stage.cluster.nodes) if (![...RETIRED, ...FORGER_KEYS].includes(index)) stage.crash(index);
  const node = nodeOf(stage, FORGER_KEYS[0] as number);
  until(() => node.status.finalHeight > 2);
  for (const [index, member] of hasSuccessors ? RETIRED.entries() : []) {
    rotate(stage, { member, node: FORGER_KEYS[index] as number });
    until(() => node.status.epoch > index);
  }
  const answer = (request: SyncRequest): SyncResponse => node.answer?.(request) as SyncResponse;
  const offerAbove = (height: number): Offered => answer({ type: "snapshot", fromHeight: Height.of(height + 1) }) as Offered;
  return {
    node,
    answer,
    offerAbove(height) {
      const above = Math.max(height, node.status.finalHeight);
      until(() => node.status.finalHeight > above && offerAbove(above).headers.length > 0);
      return offerAbove(above);
    },
  };
}

/** Puts the false state of `offer` under a header that extends the true chain, so that its parent hashes lead to any true checkpoint. */
export function graft(stage: Stage, { offer, chain, onto }: { offer: Offered; chain: FalseChain; onto: SimulatedValidator }): Offered {
  const { fixture } = stage.cluster;
  const [naming] = offer.headers;
  const parent = naming && onto.disk.store.finality(Height.previous(naming.height));
  assert(naming !== undefined && parent !== undefined, "the true chain is as long as the false one");
  const header = { ...naming, parentHash: parent.blockHash, parentView: parent.view };
  const signers = followStoredSets(fixture.validators, chain.node.disk.store)(Height.previous(header.height)).validators;
  return { ...offer, headers: [header], certificate: certify(fixture, header, signers) };
}

function certify(fixture: Fixture, header: BlockHeader, validators: ValidatorSetContext): Certificate {
  const { epoch, view, height } = header;
  const ballot = { kind: "commit", epoch, view, height, blockHash: hashHeader(header) } as const;
  const domain = domainOf(fixture.chainId, validators);
  const votes = validators.set.validators.flatMap(({ ed25519PublicKey }, index) => {
    const node = fixture.storeKeys.indexOf(ed25519PublicKey);
    return [...RETIRED, ...FORGER_KEYS].includes(node) ? [signVote(fixture, node, ballot, { domain, self: ValidatorIndex.of(index) })] : [];
  });
  const signature = fixture.bls.aggregate(votes.map((vote) => vote.signature)) as Uint8Array;
  return { ballot, signers: Signers.of(votes.map(({ validator }) => validator)), signature };
}

export interface Attack {
  readonly liar: number;
  readonly victim: number;
  /** The epoch that the attacker claims. */
  readonly epoch: number;
  /** Returns undefined to send the true response. */
  readonly answer: (request: SyncRequest) => SyncResponse | undefined;
  /** For this long the victim receives no status from anybody else. */
  readonly aloneMs: number;
  /** The extra delay of the other nodes' boundary proofs. */
  readonly othersLateMs: number;
}

/** Returns whether the victim has been sent a forgery so far. */
export function attack(stage: Stage, { liar, victim, epoch, answer, aloneMs, othersLateMs }: Attack): () => boolean {
  const { cluster, hooks, after } = stage;
  const aloneUntilUs = cluster.scheduler.nowUs + aloneMs * 1_000;
  let [isOwn, hasForged] = [false, false];
  const send = (from: number, message: WireMessage): void => {
    isOwn = true;
    cluster.transmit(from, victim, message);
    isOwn = false;
  };
  hooks.filter = ({ from, to, message }) => {
    if (isOwn) return true;
    if (to === victim && message.type === "status") return from !== liar && cluster.scheduler.nowUs >= aloneUntilUs;
    if ((message.type !== "request" && message.type !== "response") || message.requestId < FIRST_REQUEST_ID) return true;
    if (message.type === "response") {
      after(from !== liar && message.response.type === "boundaries" ? othersLateMs : 0, () => send(from, message));
      return false;
    }
    const response = from === victim && to === liar ? answer(message.request) : undefined;
    if (response === undefined) return true;
    hasForged = true;
    after(1, () => send(liar, { type: "response", requestId: message.requestId, response }));
    return false;
  };
  const status = { ...nodeOf(stage, liar).status, epoch, finalHeight: Height.of(1_000_000) } as SimulatedValidator["status"];
  after(1, () => send(liar, { type: "status", status }));
  return () => hasForged;
}
