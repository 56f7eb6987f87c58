/** A validator that stands still, with another value in every place that its dashboard shows. */

import type { ReplicaInput, SealingStatus } from "../../../engine/replica/interface.ts";
import { addDashboard } from "../../../node/dashboard/routes.ts";
import { createViewLog } from "../../../node/driver/view_log.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import { createHistogram } from "../../../node/rpc/readers/histogram.ts";
import type { PeerInfo } from "../../../p2p/interface.ts";
import { type AccountId, Height, type Moment, View } from "../../../types/ids.ts";
import { appOf, fakeCore, HASH, header } from "../../node/rpc/fake_core.ts";

export const NAME = '<img src="x"><b>chain</b>';
/** The last ones before its start. */
export const SINCE_START = { height: 797, view: 900 } as const;

const BLOCKS = 15;
const HEIGHT = Height.of(SINCE_START.height + BLOCKS);
const LOST_VIEWS = [904, 909];
const LAST_VIEW = SINCE_START.view + BLOCKS + LOST_VIEWS.length;
const MADE_MS = performance.now();

/** Validators differ in their delays, and these from view to view; v3 misses every third view. */
function noteView(log: ReturnType<typeof createViewLog>, view: View, height: Height | undefined): void {
  const startMs = 20 * view;
  const note = (input: object, afterMs: number) => log.note(input as ReplicaInput, { nowMs: startMs + afterMs, wallMs: 0 } as Moment);
  const vote = (kind: string, validator: number, afterMs: number) =>
    note({ type: "vote", vote: { ballot: { kind, view }, validator } }, afterMs);
  if (height === undefined) {
    vote("timeout", 0, 0);
    return;
  }
  const own = { ...header, height, view, sealedCount: 2 };
  note({ type: "proposal", proposal: { header: own } }, 0);
  for (const validator of view % 3 === 0 ? [0, 1, 2] : [0, 1, 2, 3]) {
    vote("vote", validator, 12 + 9 * validator + (view % 5));
    vote("commit", validator, 50 + validator + (view % 7));
  }
  const receipts = Array.from({ length: 7 }, () => ({ hash: HASH, code: 0, operationCodes: [] }));
  log.noteExecuted([{ header: own, receipts, built: undefined }], startMs + 70);
}

/** All views of the node's life were in the last whole second, whenever one asks. */
function latestViews(): NodeCore["views"] {
  const log = createViewLog();
  let height: number = SINCE_START.height;
  for (let view = SINCE_START.view + 1; view <= LAST_VIEW; view++)
    noteView(log, View.of(view), LOST_VIEWS.includes(view) ? undefined : Height.of(++height));
  const wallMsOf = (view: number): number => 1_000 * Math.floor(Date.now() / 1_000) - 300 - 20 * (LAST_VIEW - view);
  return {
    transactionCount: log.transactionCount,
    sealedCount: log.sealedCount,
    executedAtMs: MADE_MS - 41 * 60_000,
    latestFrom: (_, count) => log.latestFrom(0, count).map((record) => ({ ...record, startWallMs: wallMsOf(record.view) })),
  };
}

function histogramOf(valuesMs: readonly number[], times: number) {
  const histogram = createHistogram();
  for (let count = 0; count < times; count++) for (const valueMs of valuesMs) histogram.record(valueMs);
  return histogram.snapshot();
}

/** `looks`: the page shows what came between two of them, so with each the same transactions have become final once more. */
export function nodeAfter(looks: number) {
  const { replica, genesis, identity } = fakeCore();
  const openings = [true, false].map((isFinal) => ({ isFinal, positionCount: 13 }));
  const keygen = { phase: "live", missing: [], barred: [], revealed: [] };
  const sealing = { keygen, waiting: 11, waitingBytes: 1, openings } as unknown as SealingStatus;
  const peers = [{ validator: 1, roundTripMs: 37, status: { finalHeight: 701 } }, { builder: HASH }, { builder: HASH }].map(
    (peer) => ({ ...peer, isLinked: true, queuedBytes: 0 }) as unknown as PeerInfo,
  );
  const leaders = [
    { validator: 0, isSlow: false },
    { validator: 1, delayMs: 143, isSlow: true, hasEquivocated: true },
  ];
  const [validator] = genesis.validators;
  const heights = { finalHeight: HEIGHT, executedHeight: HEIGHT, provenHeight: HEIGHT, view: View.of(LAST_VIEW + 1) };
  const last = { height: HEIGHT, builder: HASH as string as AccountId, paid: 77n };
  const app = appOf({
    genesis: { ...genesis, name: NAME, validators: Array.from({ length: 4 }, () => ({ ...validator, weight: 1 }) as never) },
    identity: { ...identity, startedAtMs: MADE_MS - 6 * 3_600_000 },
    replica: { ...replica, ...heights, poolTransactions: 43, poolBytes: 917, sealing, leaders },
    builtBlocks: {
      byBuilders: 300,
      bySelf: 100,
      bidsReceived: 555,
      paid: 666n,
      last,
      bidToProposal: histogramOf([], 0),
      proposalToBid: histogramOf([], 0),
    },
    finality: histogramOf([31, 63, 63, 255], looks),
    opening: histogramOf([15.5], 29),
    views: latestViews(),
    assets: () => [{ asset: genesis.parameters.feeAsset, decimals: 2, issuer: HASH }],
    peers,
  });
  addDashboard(app);
  return app;
}
