/** What a node says of itself (`/v1/status`), as far as the page shows it. */

import { amountOf, integerOf, type JsonObject, listOf, objectOf, textOf } from "../../json.ts";
import { numberOf } from "../ask.ts";

export interface NodeStatus {
  readonly chainId: string;
  readonly chainName: string;
  /** Undefined: it follows the chain and signs nothing. */
  readonly validator: number | undefined;
  readonly runtime: string;
  readonly version: string;
  readonly finalHeight: number;
  readonly whyNotFinal: string | undefined;
  readonly hasStopped: boolean;
  readonly hasMarkets: boolean;
  /** The whole response, for the panels of modules. */
  readonly json: JsonObject;
  readonly pool: Pool;
  readonly peers: readonly Peer[];
  readonly finality: Durations;
  readonly sealing: Sealing | undefined;
  readonly builders: Builders | undefined;
  readonly memoryBytes: number;
  readonly cpuMs: number;
  readonly uptimeMs: number;
}

export interface Pool {
  readonly transactions: number;
  readonly bytes: number;
}

export interface Peer {
  readonly validator: number | undefined;
  readonly isLinked: boolean;
  readonly roundTripMs: number | undefined;
  readonly finalHeight: number | undefined;
}

/** Counts by bucket, since the node's start. */
export interface Durations {
  readonly count: number;
  readonly boundsMs: readonly number[];
  readonly counts: readonly number[];
}

export interface Sealing {
  readonly isLive: boolean;
  readonly detail: string;
  readonly pool: Pool;
  /** In final blocks that wait to be opened. */
  readonly ordered: number;
  readonly opening: Durations;
}

export interface Builders {
  readonly links: number;
  readonly bidsReceived: number;
  readonly blocksByBuilders: number;
  readonly blocksBySelf: number;
  readonly paid: bigint;
  readonly last: { readonly height: number; readonly builder: string | undefined; readonly paid: bigint } | undefined;
}

const LIST_MAX = 4_096;
const NONE: Durations = { count: 0, boundsMs: [], counts: [] };

export function nodeStatusOf(value: unknown): NodeStatus | undefined {
  const json = objectOf(value);
  const [chainId, finalHeight] = [textOf(json?.chainId), integerOf(json?.finalHeight)];
  if (json === undefined || chainId === undefined || finalHeight === undefined) return undefined;
  return {
    ...{ chainId, finalHeight, chainName: textOf(json.name) ?? "", whyNotFinal: textOf(json.whyNotFinal) },
    ...{ validator: integerOf(json.validator), runtime: textOf(json.runtime) ?? "", version: textOf(json.version) ?? "" },
    hasMarkets: finalHeight >= (integerOf(objectOf(json.markets)?.fromHeight) ?? Number.POSITIVE_INFINITY),
    json,
    hasStopped: json.hasStoppedSigning === true || json.hasDiverged === true,
    ...{ pool: poolOf(json.pool), finality: durationsOf(json.finality) },
    peers: listOf(json.peers, peerOf, LIST_MAX) ?? [],
    ...{ sealing: sealingOf(objectOf(json.sealing)), builders: buildersOf(objectOf(json.builders)) },
    ...{ memoryBytes: integerOf(json.memoryBytes) ?? 0, cpuMs: numberOf(json.cpuMs) ?? 0, uptimeMs: numberOf(json.uptimeMs) ?? 0 },
  };
}

function poolOf(value: unknown): Pool {
  const json = objectOf(value);
  return { transactions: integerOf(json?.transactions) ?? 0, bytes: integerOf(json?.bytes) ?? 0 };
}

function peerOf(value: unknown): Peer | undefined {
  const json = objectOf(value);
  if (json === undefined) return undefined;
  const finalHeight = integerOf(objectOf(json.status)?.finalHeight);
  return { validator: integerOf(json.validator), isLinked: json.isLinked === true, roundTripMs: numberOf(json.roundTripMs), finalHeight };
}

function durationsOf(value: unknown): Durations {
  const json = objectOf(value);
  const histogram = objectOf(json?.histogram);
  const [boundsMs, counts] = [listOf(histogram?.boundsMs, numberOf, LIST_MAX), listOf(histogram?.counts, integerOf, LIST_MAX)];
  if (boundsMs === undefined || counts === undefined) return NONE;
  return { count: integerOf(json?.count) ?? 0, boundsMs, counts };
}

function sealingOf(json: JsonObject | undefined): Sealing | undefined {
  if (json === undefined) return undefined;
  const waiting = listOf(json.unopened, (item) => integerOf(objectOf(item)?.positionCount), LIST_MAX) ?? [];
  return {
    isLive: json.phase === "live",
    detail: textOf(json.detail) ?? "",
    pool: poolOf(json.pool),
    ordered: waiting.reduce((sum, count) => sum + count, 0),
    opening: durationsOf(json.opening),
  };
}

function buildersOf(json: JsonObject | undefined): Builders | undefined {
  if (json === undefined) return undefined;
  const last = objectOf(json.lastBlock);
  const count = (name: string): number => integerOf(json[name]) ?? 0;
  return {
    ...{ links: count("links"), bidsReceived: count("bidsReceived") },
    ...{ blocksByBuilders: count("blocksByBuilders"), blocksBySelf: count("blocksBySelf"), paid: amountOf(json.paid) ?? 0n },
    last: last && { height: integerOf(last.height) ?? 0, builder: textOf(last.builder), paid: amountOf(last.paid) ?? 0n },
  };
}

/** What came between two answers, of several nodes together. Undefined: nothing did. */
export function quantileMs(
  spans: readonly { readonly from: Durations | undefined; readonly to: Durations }[],
  share: number,
): number | undefined {
  const bounds = spans.find(({ to }) => to.boundsMs.length > 0)?.to.boundsMs ?? [];
  const counts = bounds.map((_, bucket) =>
    spans.reduce((sum, { from, to }) => sum + Math.max(0, (to.counts[bucket] ?? 0) - (from?.counts[bucket] ?? 0)), 0),
  );
  const total = counts.reduce((sum, count) => sum + count, 0);
  let seen = 0;
  for (const [bucket, count] of counts.entries()) {
    seen += count;
    if (total > 0 && seen >= Math.max(1, Math.ceil(share * total))) return bounds[bucket];
  }
  return undefined;
}
