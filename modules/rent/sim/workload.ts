/** Sleepers, whose accounts a keeper evicts one segment after the other. Later every account is revived twice at once, its fee account by the
 *  owner and by a stranger. The clients compute leaves and proofs themselves, so these must match the validators' bit for bit. */

import { actorsFrom, clientsOf, type Done, newestLedgerOf } from "../../../chaos/modules/clients.ts";
import { isCombined, type WorkloadKeys } from "../../../chaos/modules/declared.ts";
import type { Scenario } from "../../../chaos/scenario/manifest.ts";
import { createStream } from "../../../chaos/trace/streams.ts";
import { type Actor, FEE_ASSET, FUNDS, SECOND_ASSET } from "../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../chaos/workload/module_workload.ts";
import { hashPair } from "../../../crypto/hashes.ts";
import { PAGE_LEAVES } from "../../../ledger/tables/archive.ts";
import { concatBytes, toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { LEAF, type ProvenLeaf, SEGMENT_DEPTH, SEGMENT_LEAVES_MAX } from "../../../types/rent/leaf.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { rent } from "../api.ts";
import { evict, leavesOf, revive } from "./slots.ts";
import { createTurnover } from "./turnover.ts";

const ASSETS = [FEE_ASSET, SECOND_ASSET];
const REVIVALS_PER_TRANSACTION = 64;
/** A failed run names at most this many leaves. */
const NAMED_MAX = 8;
const SEGMENTS = 5;
const SLEEPERS_PER_SEGMENT = 3;
const PAUSE_US = 400_000;
/** The sleepers' first segment is revived at once, and the others after this share of the time of faults. */
const REVIVAL_SHARE = 0.85;

/** The keeper, two strangers, and the sleepers. */
export const peopleOf = (keys: WorkloadKeys): readonly Actor[] => actorsFrom(keys, "rent's keys", 3 + SEGMENTS * SLEEPERS_PER_SEGMENT);

/** Ids that never sign. In a scenario that prunes their accounts fill a page of the archive, which nodes then keep only in snapshots. */
export function crowdOf({ seed, protocol }: Scenario): readonly AccountId[] {
  const stream = createStream(seed, "rent's crowd");
  return Array.from({ length: protocol.prunes === true ? PAGE_LEAVES / ASSETS.length : 0 }, () => toHex<AccountId>(stream.bytes(32)));
}

export function startSleepers(context: WorkloadContext): ModuleWorkload {
  const { scenario, workload, endsAtUs } = context;
  const people = peopleOf(context);
  const [keeper, first, second, ...sleepers] = people as [Actor, Actor, Actor, ...Actor[]];
  const crowd = batchesOf(crowdOf(scenario), SEGMENT_LEAVES_MAX / ASSETS.length);
  const segments = [
    ...crowd,
    ...batchesOf(
      sleepers.map(({ account }) => account),
      SLEEPERS_PER_SEGMENT,
    ),
  ];
  const cold = new Set<ProvenLeaf>();
  const turnover = createTurnover(context);
  // An eviction has hundreds of slots, and raises a congestion fee steeply.
  const clients = clientsOf(context, rent, { actors: people, congestionFactor: 2_000, neverExpires: true, firstClient: 4_700 });
  let evicted = 0;

  /** Also after the workload's end, since no leaf may stay cold. */
  function send(actor: Actor, slots: readonly Operation[], atUs: number, onDone: (done: Done) => void): void {
    workload.simulatedClient.later(atUs, () => clients.send(actor, slots, atUs, onDone));
  }

  function reviveTwice(leaves: readonly ProvenLeaf[], atUs: number): void {
    const isCrowd = leaves.length > SLEEPERS_PER_SEGMENT * ASSETS.length;
    for (const batch of batchesOf(leaves, isCrowd ? REVIVALS_PER_TRANSACTION : 1)) {
      const owner = sleepers.find(({ account }) => account === batch[0]?.account && batch[0].asset === FEE_ASSET);
      const slots = batch.flatMap((leaf) => revive(leaf));
      for (const sender of [owner ?? first, second])
        send(sender, slots, atUs, ({ codes }) => {
          for (const [index, leaf] of batch.entries()) if (codes[(index * slots.length) / batch.length] === 0) cold.delete(leaf);
        });
    }
  }

  /** All accounts of genesis lapse on one day, so an eviction takes all of its list or nothing. */
  function evictNext(position: number, atUs: number): void {
    const owners = segments[evicted];
    if (owners === undefined || atUs >= endsAtUs()) return;
    const listed = segmentOf(owners, position);
    send(keeper, evict(listed), atUs, ({ codes: [code], atUs: doneUs }) => {
      if (code !== 0) return evictNext(position, doneUs + PAUSE_US);
      const leaves = readLeaves(context, owners) ?? listed;
      const isEarly = evicted++ === crowd.length;
      evictNext(position + leaves.length, doneUs + PAUSE_US);
      const revivalUs = Math.max(doneUs + PAUSE_US, isEarly ? 0 : 1_000 * Math.floor(REVIVAL_SHARE * scenario.phases.faultsMs));
      if (revivalUs >= endsAtUs()) return;
      for (const leaf of leaves) cold.add(leaf);
      if (isEarly) reviveTwice(leaves, revivalUs);
      else turnover.wait(leaves, revivalUs, (fromUs) => reviveTwice(leaves, fromUs));
    });
  }

  const unevicted = (): readonly string[] =>
    crowd.length > 0 && evicted < segments.length ? [`eviction of ${segments.length - evicted} segments`] : [];
  // Evictions follow each other only until the workload ends, which is too soon on a slow machine.
  const wasTooSlow = (): boolean => context.nodes === undefined && evicted > 0;

  evictNext(1, PAUSE_US);
  return {
    untested: () => (wasTooSlow() ? unevicted() : []),
    observe: turnover.observe,
    outstanding: () => [
      ...(wasTooSlow() ? [] : unevicted()),
      ...turnover.outstanding(),
      ...[...cold].slice(0, NAMED_MAX).map(({ segment, index }) => `revival of leaf ${index} of segment ${segment}`),
    ],
  };
}

/** CM1: dividends change the sleepers' balances and keep some accounts hot, so a node is asked. */
function readLeaves(context: WorkloadContext, owners: readonly AccountId[]): readonly ProvenLeaf[] | undefined {
  const ledger = isCombined(context.scenario) ? newestLedgerOf(context) : undefined;
  return ledger && owners.flatMap((account) => leavesOf(ledger, account));
}

const batchesOf = <T>(items: readonly T[], size: number): readonly (readonly T[])[] =>
  Array.from({ length: Math.ceil(items.length / size) }, (_, index) => items.slice(index * size, (index + 1) * size));

function segmentOf(owners: readonly AccountId[], segment: number): readonly ProvenLeaf[] {
  const leaves = owners.flatMap((account) =>
    ASSETS.map((asset) => ({ account, asset, amount: FUNDS, depositor: 0, deposits: 0, segment })),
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
