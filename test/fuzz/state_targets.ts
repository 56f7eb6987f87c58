/** Fuzz targets for the contents of snapshots, which peers send: manifests, pages, key generation, epochs, and the events of markets. */

import { epochStateCodec } from "../../engine/replica/epochs/epoch_state.ts";
import { custodyStateCodec } from "../../engine/sealing/keygen/custody_state.ts";
import { decodeState, encodeState } from "../../engine/sealing/keygen/state.ts";
import { cancel, MarketFixture, marketGenesis, rests, takes } from "../../exchange/modules/markets/test/market_fixture.ts";
import { decodeMarketEvents, encodeMarketEvent, type MarketEvent } from "../../exchange/types/markets/market_event.ts";
import { LedgerState } from "../../ledger/ledger_state.ts";
import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import { restoreState, takeSnapshot } from "../../ledger/snapshot.ts";
import { wasmPairHasher } from "../../ledger/tables/pair_hasher_wasm.ts";
import { RECORD_BYTES } from "../../ledger/tables/record_layout.ts";
import { PAGE_RECORDS } from "../../ledger/tables/record_table.ts";
import { createFastSealing } from "../../simulator/cluster/fast_sealing.ts";
import type { StateSnapshot } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { concatBytes, toHex } from "../../types/bytes.ts";
import { type StateRoot, ValidatorIndex } from "../../types/ids.ts";
import { bytesOfChunk } from "../../types/sync/chunk.ts";
import { domain, header, validatorSet } from "../conformance/samples.ts";
import { createNetwork, dueOf } from "../engine/sealing/keygen/network.ts";
import { ALICE, BOB } from "../ledger/ledger_fixture.ts";
import { STATES } from "../support/modules.ts";
import { binaryTarget, roundTrip, type Sample, type Target } from "./target.ts";
import { codecCheck } from "./wire_targets.ts";

export function stateTargets(): readonly Target[] {
  return [...ledgerTargets(), ...machineTargets()];
}

function ledgerTargets(): readonly Target[] {
  const fixture = new MarketFixture({ revision: 0 }).open();
  const events = [
    fixture.mustRun({ open: [[ALICE, rests(1, "sell", 10_000, 500), rests(2, "sell", 10_001, 500)]] }),
    fixture.mustRun({ open: [[BOB, takes(1, "buy", 10_000, 200)]] }),
    fixture.mustRun({ open: [[ALICE, cancel(2)]] }),
  ].map((outcome) => encodeEvents(outcome.events));
  const taken = fixture.ledger.snapshot();
  const snapshot = { ...taken, chunks: taken.chunks.map((chunk) => bytesOfChunk(chunk).slice()) };
  const ledger = fixture.create();
  const restores = (changed: StateSnapshot): boolean => {
    if (!ledger.restore(changed)) return false;
    assert(ledger.snapshot().root === snapshot.root, "a restored ledger has the root of its snapshot");
    return true;
  };
  const plan = ledger.planOf?.(snapshot.manifest, snapshot.root);
  assert(plan !== undefined, "the sample manifest reaches its root");
  const checkManifest = (manifest: Uint8Array): boolean =>
    ledger.planOf?.(manifest, snapshot.root) !== undefined && restores({ ...snapshot, manifest });
  const pages = snapshot.chunks.map(
    (bytes, index): Sample => ({
      bytes,
      check(page) {
        const isRestored = restores({ ...snapshot, chunks: snapshot.chunks.with(index, Uint8Array.from(page)) });
        assert(plan.isChunk(index, page) === isRestored, "a page that passes alone is one that can be restored");
        return isRestored;
      },
    }),
  );
  return [
    binaryTarget("snapshot/manifest", [snapshot.manifest], checkManifest),
    { name: "snapshot/page", isText: false, cases: 10, samples: pages },
    { name: "snapshot/page-rehashed", isText: false, cases: 10, samples: pagesBeneathRoot(fixture, snapshot) },
    binaryTarget("snapshot/market-events", events, roundTrip(decodeMarketEvents, encodeEvents)),
  ];
}

/** A page is put into a state by force, and the snapshot of that state has a root that fits. So the checks behind the root are reached. */
function pagesBeneathRoot(fixture: MarketFixture, snapshot: StateSnapshot): readonly Sample[] {
  const { chainId } = fixture.ledger;
  const genesis = marketGenesis();
  const options = { genesis, chainId, modules: STATES, limits: LEDGER_LIMITS, hasher: wasmPairHasher, indexSeed: new Uint8Array(32) };
  const valid = restoreState(snapshot, options);
  const [validMeta, validEdge] = [valid?.storeIn("markets")?.meta, valid?.history?.edge()];
  assert(valid !== undefined && validMeta !== undefined && validEdge !== undefined, "the sample snapshot is restored");
  const ledger = fixture.create();
  const pages = snapshot.chunks.map(bytesOfChunk);
  assert(pages.length === valid.tables.length, "each table of the sample has one page");
  return pages.map((bytes, replaced) => ({
    bytes,
    check(page) {
      const count = Math.floor(page.length / RECORD_BYTES);
      if (count === 0 || count > PAGE_RECORDS) return false;
      const state = new LedgerState(options);
      state.meta.words.set(valid.meta.words);
      state.openModules(snapshot.height);
      state.storeIn("markets")?.meta?.words.set(validMeta.words);
      state.history?.load(snapshot.height + 1, validEdge);
      for (const [index, own] of pages.with(replaced, page.subarray(0, count * RECORD_BYTES)).entries())
        state.tables[index]?.load([own], own.length / RECORD_BYTES);
      return ledger.restore(takeSnapshot(state, toHex<StateRoot>(state.root())));
    },
  }));
}

const encodeEvents = (events: readonly MarketEvent[]): Uint8Array => concatBytes(events.map(encodeMarketEvent));

function machineTargets(): readonly Target[] {
  const network = createNetwork({ suite: createFastSealing(), count: 4 });
  const { observer, session, people } = network;
  const states = [observer.encode()];
  while (observer.live === undefined) {
    network.block(dueOf(network.keygens).slice(0, 2));
    states.push(observer.encode());
  }
  const { height, timeMs } = header;
  const newcomers = [ValidatorIndex.of(1)];
  const { key } = observer.live;
  const resharing = { previousKey: key, origin: key, holders: people.map(({ ed25519PublicKey }) => ({ ed25519PublicKey })) };
  const terms = { epoch: domain.epoch, setHash: domain.validatorSetHash, validators: people, newcomers, height, resharing };
  const custody = custodyStateCodec.encode({
    present: observer.encode().slice(0, 64),
    taken: { terms, closingHeight: height },
    handover: { terms, sinceMs: timeMs, state: new Uint8Array(8) },
    failures: 1,
    retired: [key],
  });
  const epoch = epochStateCodec.encode({
    set: validatorSet,
    startHeight: height,
    startView: 9,
    startMs: timeMs,
    retryMs: timeMs,
    custody: new Uint8Array(8),
    newcomers,
    selection: { timeMs, nextSet: validatorSet, answered: [ALICE], readyHeight: height },
    absent: [{ member: BOB, untilMs: timeMs }],
  });
  const checkKeygen = roundTrip(
    (bytes) => decodeState(session, bytes),
    (state) => encodeState(session, state),
  );
  return [
    binaryTarget("snapshot/key-generation", states, checkKeygen),
    binaryTarget("snapshot/custody", [custody], codecCheck(custodyStateCodec)),
    binaryTarget("snapshot/epoch", [epoch], codecCheck(epochStateCodec)),
  ];
}
