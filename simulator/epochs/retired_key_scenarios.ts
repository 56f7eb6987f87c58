/** E25, E27: state sync against a Byzantine validator that holds three of the four keys of genesis, after the chain has retired them. */

import type { Checkpoint } from "../../engine/replica/state_sync/interface.ts";
import { fromHex } from "../../types/bytes.ts";
import { Height } from "../../types/ids.ts";
import type { SyncResponse } from "../../types/sync/sync.ts";
import type { SyncRequest } from "../../types/sync/sync_request.ts";
import { checkpointAt } from "../cluster/checkpoints.ts";
import { type Attack, attack, type FalseChain, FORGER_KEYS, forgeChain, graft, RETIRED } from "./forger.ts";
import type { EpochScenario, Stage } from "./scenario.ts";
import { demand, nodeOf, rotate, type Script, scripted } from "./slashing.ts";

const [HONEST, LIAR, NEWCOMER] = [0, 4, 7];
const APART = 16;

const BASE: EpochScenario = {
  name: "retired-keys",
  about: "",
  seats: 4,
  nodes: 11,
  lost: FORGER_KEYS.length,
  epochs: RETIRED.length,
  parameters: { epochMsMin: 1 },
  snapshotBlocks: APART,
  joiningLead: 2 * APART,
  liars: [LIAR],
  play: () => undefined,
};

const heightOf = (stage: Stage, node: number): number => nodeOf(stage, node).disk.store.finalHeight;

/** Nodes 4 to 6 replace the retired keys once the chain reaches this height. The newcomer stays down, so that the scenario does not end. */
function* retireKeys(stage: Stage, fromHeight: number): ReturnType<Script> {
  for (const node of [NEWCOMER, ...FORGER_KEYS]) stage.crash(node);
  yield () => heightOf(stage, HONEST) >= fromHeight;
  for (const member of RETIRED) {
    rotate(stage, { member, node: member + RETIRED.length });
    yield () => stage.epochOf(HONEST) === member && stage.epochOf(LIAR) === member;
  }
}

/** Checks that a node starts only from a state that the true chain had. */
function expectTrueStates(stage: Stage): void {
  const roots = new Map<number, string>();
  stage.onEvent((event) => {
    if (event.type === "finalized")
      for (const { header, stateRoot } of event.blocks) roots.set(header.height, roots.get(header.height) ?? stateRoot);
    if (event.type === "refusedStart") stage.cluster.emit({ ...event, type: "halted", error: event.reason });
    if (event.type !== "started" || event.restoredHeight === undefined) return;
    const { root } = nodeOf(stage, event.validator).disk.store.recovered.snapshot ?? {};
    if (root === roots.get(event.restoredHeight)) return;
    const { atUs, validator, restoredHeight } = event;
    stage.cluster.emit({
      type: "halted",
      atUs,
      validator,
      error: `it begins with a state at height ${restoredHeight} that the chain never had`,
    });
  });
}

/** Starts the newcomer so that the attacker is the first peer to reach it. */
function* meetNewcomer(stage: Stage, checkpoint: Checkpoint | undefined, how: Omit<Attack, "liar" | "victim">): ReturnType<Script> {
  stage.hooks.configure = (config) => ({ ...config, checkpoint });
  const hasForged = attack(stage, { ...how, liar: LIAR, victim: NEWCOMER });
  stage.start(NEWCOMER);
  stage.expect("the newcomer is sent a forgery.", hasForged);
  yield 0;
}

const checkpointNow = (stage: Stage): Checkpoint | undefined =>
  checkpointAt(stage.cluster.fixture, nodeOf(stage, HONEST).disk.store, Height.of(heightOf(stage, HONEST)));

/** The state comes from the false chain, headers and blocks from the true one. */
const servingGraft =
  (chain: FalseChain, offer: SyncResponse, { hidesEnds }: { readonly hidesEnds: boolean }) =>
  (request: SyncRequest): SyncResponse | undefined => {
    if (request.type === "snapshot") return offer;
    const isForged = request.type === "parts" || request.type === "keygen" || (hidesEnds && request.type === "boundaries");
    return isForged ? chain.answer(request) : undefined;
  };

/** A false state above a true checkpoint of the last epoch. `hidesEnds`: the attacker serves its own chain's boundary proofs instead of
 *  the true ones. */
const graftAbove = (how: { hasSuccessors: boolean; hidesEnds: boolean; namesSet: boolean }): Script =>
  function* (stage) {
    const chain = forgeChain(BASE, stage.cluster.fixture.modules, how);
    yield* retireKeys(stage, 1);
    yield () => heightOf(stage, HONEST) > chain.node.status.finalHeight;
    const named = checkpointNow(stage) as Checkpoint;
    const offer = chain.offerAbove(named.height);
    yield () => heightOf(stage, LIAR) > chain.node.status.finalHeight + 2 * APART;
    const answer = servingGraft(chain, graft(stage, { offer, chain, onto: nodeOf(stage, LIAR) }), how);
    const epoch = how.hidesEnds ? chain.node.status.epoch : RETIRED.length;
    const checkpoint = how.namesSet ? named : { height: named.height, hash: named.hash };
    yield* meetNewcomer(stage, checkpoint, { epoch, answer, aloneMs: 500, othersLateMs: 0 });
  };

/** A false state of the first epoch, at a height that the first epoch really had. */
const graftBelow = ({ hasCheckpoint }: { readonly hasCheckpoint: boolean }): Script =>
  function* (stage) {
    const chain = forgeChain(BASE, stage.cluster.fixture.modules, { hasSuccessors: false });
    const offer = chain.offerAbove(APART);
    yield* retireKeys(stage, chain.node.status.finalHeight + 1);
    const answer = servingGraft(chain, graft(stage, { offer, chain, onto: nodeOf(stage, LIAR) }), { hidesEnds: false });
    const checkpoint = hasCheckpoint ? checkpointNow(stage) : undefined;
    yield* meetNewcomer(stage, checkpoint, { epoch: RETIRED.length, answer, aloneMs: 500, othersLateMs: 0 });
  };

const scenario = (
  name: string,
  about: string,
  script: Script,
  more: Partial<EpochScenario> = { stateSyncNodes: [NEWCOMER] },
): EpochScenario => ({
  ...BASE,
  ...more,
  name: `retired-keys-${name}`,
  about,
  play(stage) {
    expectTrueStates(stage);
    scripted(script)(stage);
  },
});

export const RETIRED_KEY_SCENARIOS: readonly EpochScenario[] = [
  scenario(
    "running",
    "A validator that is in step is offered a longer chain, certified by the set with which its process began.",
    function* (stage) {
      const chain = forgeChain(BASE, stage.cluster.fixture.modules, { hasSuccessors: false });
      yield* retireKeys(stage, 1);
      // State sync learns of the last boundary on its next tick.
      yield 600;
      chain.offerAbove(heightOf(stage, HONEST) + 6 * APART);
      const { life } = nodeOf(stage, HONEST);
      const hasForged = attack(stage, { liar: LIAR, victim: HONEST, epoch: 0, answer: chain.answer, aloneMs: 1_000, othersLateMs: 400 });
      yield 1_000;
      demand(stage, "the validator is offered a forged snapshot, and runs on.", hasForged() && nodeOf(stage, HONEST).life === life);
      stage.start(NEWCOMER);
    },
    {},
  ),
  scenario(
    "above-checkpoint",
    "A newcomer knows how all epochs ended, and is offered a false state above its checkpoint, certified by the first set.",
    graftAbove({ hasSuccessors: false, hidesEnds: false, namesSet: true }),
  ),
  scenario(
    "hidden-ends",
    "The same where the newcomer is shown no end of an epoch, and its checkpoint names no validator set.",
    graftAbove({ hasSuccessors: false, hidesEnds: true, namesSet: false }),
  ),
  scenario(
    "false-successors",
    "The retired keys hand over to keys of the forger, which certify a false state above the checkpoint in an epoch of the same number.",
    graftAbove({ hasSuccessors: true, hidesEnds: true, namesSet: true }),
  ),
  scenario(
    "below-checkpoint",
    "A newcomer is offered a false state below its checkpoint, certified by the set that that height really had.",
    graftBelow({ hasCheckpoint: true }),
  ),
  scenario(
    "below-closing",
    "The same without a checkpoint: the closing blocks are all that it knows.",
    graftBelow({ hasCheckpoint: false }),
  ),
  scenario(
    "first-to-answer",
    "A newcomer without a checkpoint has loaded a whole false chain before the true ends of epochs arrive.",
    function* (stage) {
      const chain = forgeChain(BASE, stage.cluster.fixture.modules, { hasSuccessors: false });
      chain.offerAbove(APART);
      yield* retireKeys(stage, 3 * APART);
      yield* meetNewcomer(stage, undefined, { epoch: 0, answer: chain.answer, aloneMs: 0, othersLateMs: 200 });
    },
  ),
  scenario(
    "part-is-a-page",
    "A true snapshot is offered with a page in place of its part about epochs, which takes no retired key.",
    function* (stage) {
      yield* retireKeys(stage, 3 * APART);
      const liar = nodeOf(stage, LIAR);
      const answer = (request: SyncRequest): SyncResponse | undefined => {
        const offer = request.type === "snapshot" ? liar.answer?.(request) : undefined;
        if (offer?.type !== "snapshot" || offer.headers[0] === undefined) return undefined;
        const [page] = liar.disk.store.snapshots.at(offer.headers[0].executedHeight)?.names ?? [];
        return { ...offer, manifest: [fromHex(page as string), ...offer.manifest.slice(1)] };
      };
      yield* meetNewcomer(stage, undefined, { epoch: RETIRED.length, answer, aloneMs: 500, othersLateMs: 0 });
    },
  ),
];
