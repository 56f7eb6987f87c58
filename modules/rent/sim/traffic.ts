/** Sleepers, whose accounts a keeper evicts one segment after the other. Later every account is revived twice at once, its fee account by the
 *  owner and by a stranger. The clients compute leaves and proofs themselves, so these must match the validators' bit for bit. */

import { hashPair } from "../../../crypto/hashes.ts";
import type { WorkloadKeys } from "../../../simulator/modules/declared.ts";
import { createStream } from "../../../simulator/trace/streams.ts";
import { type Actor, actorOf, FEE_ASSET, FUNDS, SECOND_ASSET } from "../../../simulator/workload/genesis.ts";
import type { ModuleTraffic, TrafficContext } from "../../../simulator/workload/module_traffic.ts";
import type { Outcome } from "../../../simulator/workload/simulated_client.ts";
import { compose } from "../../../simulator/workload/traffic.ts";
import { concatBytes } from "../../../types/bytes.ts";
import { Height } from "../../../types/ids.ts";
import { LEAF, type ProvenLeaf, SEGMENT_DEPTH } from "../../../types/rent/leaf.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { evict, revive } from "./slots.ts";

const SEGMENTS = 5;
const SLEEPERS_PER_SEGMENT = 3;
/** Above the numbers of all other clients. */
const FIRST_CLIENT = 4_700;
const PAUSE_US = 400_000;
/** The first segment is revived at once, and the others after this share of the time of faults. */
const REVIVAL_SHARE = 0.85;
const LATE = Height.of(10_000_000);

/** The keeper, two strangers, and the sleepers. */
export function peopleOf({ scenario, ed25519 }: WorkloadKeys): readonly Actor[] {
  const stream = createStream(scenario.seed, "rent's keys");
  return Array.from({ length: 3 + SEGMENTS * SLEEPERS_PER_SEGMENT }, () => actorOf(ed25519, stream.bytes(32)));
}

export function startSleepers(context: TrafficContext): ModuleTraffic {
  const { scenario, traffic, endsAtUs } = context;
  const { simulatedClient } = traffic;
  const people = peopleOf(context);
  const [keeper, first, second, ...sleepers] = people as [Actor, Actor, Actor, ...Actor[]];
  const cold = new Set<ProvenLeaf>();

  function send(actor: Actor, slots: readonly Operation[], atUs: number, onDone: (isOk: boolean, atUs: number) => void): void {
    const report = (outcome: Outcome): void => onDone(outcome.type === "final" && outcome.operationCodes[0] === 0, outcome.atUs);
    simulatedClient.later(atUs, () => {
      const composed = compose(traffic, actor, slots, { expiryHeight: LATE });
      simulatedClient.send({ client: FIRST_CLIENT + people.indexOf(actor), ...composed, onDone: report }, atUs);
    });
  }

  /** All accounts of genesis lapse on one day, so an eviction takes all of its list or nothing. */
  function evictSegment(number: number, atUs: number): void {
    if (number === SEGMENTS || atUs >= endsAtUs()) return;
    const owners = sleepers.slice(number * SLEEPERS_PER_SEGMENT, (number + 1) * SLEEPERS_PER_SEGMENT);
    const leaves = segmentOf(owners, 1 + 2 * number * SLEEPERS_PER_SEGMENT);
    send(keeper, evict(leaves), atUs, (isEvicted, doneUs) => {
      evictSegment(number + Number(isEvicted), doneUs + PAUSE_US);
      const revivalUs = Math.max(doneUs + PAUSE_US, number === 0 ? 0 : 1_000 * Math.floor(REVIVAL_SHARE * scenario.phases.faultsMs));
      for (const leaf of isEvicted && revivalUs < endsAtUs() ? leaves : []) {
        const owner = owners.find(({ account }) => account === leaf.account) as Actor;
        cold.add(leaf);
        for (const sender of [leaf.asset === FEE_ASSET ? owner : first, second])
          send(sender, revive(leaf), revivalUs, (isRevived) => isRevived && cold.delete(leaf));
      }
    });
  }

  evictSegment(0, PAUSE_US);
  return { outstanding: () => [...cold].map(({ segment, index }) => `revival of leaf ${index} of segment ${segment}`) };
}

function segmentOf(owners: readonly Actor[], segment: number): readonly ProvenLeaf[] {
  const leaves = owners.flatMap(({ account }) =>
    [FEE_ASSET, SECOND_ASSET].map((asset) => ({ account, asset, amount: FUNDS, depositor: 0, deposits: 0, segment })),
  );
  let nodes = leaves.map((leaf) => {
    const bytes = new Uint8Array(LEAF.bytes);
    LEAF.encode(leaf, bytes, 0);
    return hashPair(bytes.subarray(0, 32), bytes.subarray(32));
  });
  const proofs = leaves.map((): Uint8Array[] => []);
  for (let level = 0, empty: Uint8Array = new Uint8Array(32); level < SEGMENT_DEPTH; level++, empty = hashPair(empty, empty)) {
    const [below, padding] = [nodes, empty];
    for (const [index, proof] of proofs.entries()) proof.push(below[(index >>> level) ^ 1] ?? padding);
    nodes = below.flatMap((node, index) => (index % 2 === 0 ? [hashPair(node, below[index + 1] ?? padding)] : []));
  }
  return leaves.map((leaf, index) => ({ ...leaf, index, proof: concatBytes(proofs[index] as Uint8Array[]) }));
}
