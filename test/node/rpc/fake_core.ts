/** A node for the RPC's tests: one final block, and parts that a test replaces; and how its responses are asked for and checked. */

import type { Test } from "tap";
import { DEFAULT_PARAMETERS } from "../../../node/config/genesis_file.ts";
import { createContents } from "../../../node/history/contents.ts";
import { createMeters } from "../../../node/machine/meters.ts";
import { createRpcApp } from "../../../node/rpc/app.ts";
import type { NodeCore } from "../../../node/rpc/core.ts";
import { createHistogram } from "../../../node/rpc/readers/histogram.ts";
import type { Refusal } from "../../../types/application.ts";
import { PLAIN_BLOCK } from "../../../types/blocks/block.ts";
import {
  type BlockHash,
  type BodyRoot,
  type ChainId,
  Epoch,
  Height,
  type StateRoot,
  TimestampMs,
  type TransactionHash,
  ValidatorIndex,
  View,
} from "../../../types/ids.ts";
import { LATEST_RULES } from "../../../types/protocol_rules.ts";
import type { Certificate } from "../../../types/votes/vote.ts";
import { hostedWith } from "../../support/modules.ts";

export const hex = (byte: string) => byte.repeat(32);
export const HASH = hex("ab") as TransactionHash;
export const BLOCK_HASH = hex("cd") as BlockHash;
export const ROOT = hex("ef") as StateRoot;
export const BUSY: Refusal = { code: "busy", canRetry: true, advice: "later" };
export const EXPIRED: Refusal = { code: "expired", canRetry: false, advice: "sign again" };

export const certificate: Certificate = {
  ballot: { kind: "commit", epoch: Epoch.ZERO, view: View.of(3), height: Height.of(1), blockHash: BLOCK_HASH },
  signers: Uint8Array.from({ length: 16 }, (_, index) => (index === 0 ? 0b1011 : 0)),
  signature: new Uint8Array(96).fill(5),
};

export const header = {
  epoch: Epoch.ZERO,
  height: Height.of(1),
  view: View.of(3),
  proposer: ValidatorIndex.of(2),
  parentHash: BLOCK_HASH,
  parentView: View.ZERO,
  timeMs: TimestampMs.of(123),
  bodyRoot: ROOT as string as BodyRoot,
  transactionCount: 1,
  bodyBytes: 3,
  executedHeight: Height.ZERO,
  executedRoot: ROOT,
  ...PLAIN_BLOCK,
};

const NO_PROOF = { root: ROOT, height: 0, proof: new Uint8Array(0), header: null, certificate: null };
const HEAD = {
  finalHeight: Height.of(1),
  executedHeight: Height.of(1),
  executedHash: BLOCK_HASH,
  provenHeight: Height.of(1),
  provenHash: BLOCK_HASH,
};
const NO_ACCOUNT = { record: null, nonces: null, executedHeight: 1, ...NO_PROOF };
const SIGNING = { stop: undefined, resumesAbove: undefined, isResuming: false };

const NO_VIEWS = { latestFrom: () => [], executedAtMs: undefined, transactionCount: 0, sealedCount: 0 };
const NO_HISTORY = { history: undefined };
const UNSEEN = {
  stateSync: { progress: { phase: "following" } as const },
  acceptedAtMs: () => undefined,
  sealedTimesOf: () => ({ listedMs: undefined, openedMs: undefined }),
  recentSummary: () => undefined,
  recentOutline: () => undefined,
  viewsOf: () => undefined,
  proofs: { whenStored: () => undefined, checkEachWhile: () => undefined },
  views: NO_VIEWS,
  oldestHeight: Height.of(1),
  blockTimeAheadMs: 0,
  voteArrivals: [],
  intermittentVoters: [],
  peers: [],
  unreachable: [],
  linkedKeys: [],
  usage: { meters: createMeters(() => 0), disk: async () => undefined, snapshotHeights: () => [], tableSizes: undefined },
};
const NOTHING_AWAITED = { awaitedVotes: undefined, awaitedTimeMs: undefined, checkpointPages: 0 };

const receipt = { hash: HASH, code: 7, operationCodes: [0, 7] };

const storedBlock = () => ({
  blockHash: BLOCK_HASH,
  block: {
    header,
    transactions: [Uint8Array.of(1, 2, 3)],
    lists: [],
    signature: new Uint8Array(64),
    parentCertificate: undefined,
    timeoutCertificates: [],
  },
  finality: { height: Height.of(1), blockHash: BLOCK_HASH, view: View.of(3), certificate },
  operation: { height: Height.of(1), blockHash: BLOCK_HASH, stateRoot: ROOT, receipts: [receipt], bundleReceipts: [], openings: [] },
});

/** A node with one final block, whose parts a test replaces. */
export function fakeCore(change: Partial<NodeCore> = {}): NodeCore {
  const stored = storedBlock();
  return {
    chainId: hex("01") as ChainId,
    revision: () => 1,
    genesis: {
      name: "test",
      application: "ledger",
      timeMs: TimestampMs.of(1),
      epoch: Epoch.ZERO,
      parameters: DEFAULT_PARAMETERS,
      validators: Array.from({ length: 4 }, () => ({
        blsPublicKey: new Uint8Array(48),
        blsPossession: new Uint8Array(96),
        sealingPublicKey: new Uint8Array(32),
        ed25519PublicKey: hex("02"),
        weight: 1,
      })),
      assets: [],
      balances: [],
    },
    submit: async (transactions) => transactions.map(() => ({ hash: HASH, refusal: undefined })),
    closedTo: () => undefined,
    beatenProof: () => undefined,
    barrier: async () => Height.of(1),
    urgentPastLimit: () => 0,
    transaction: () => ({ status: "unknown", refusal: undefined }),
    waitForFinal: async () => undefined,
    blockAt: (height) => (height === 1 ? stored : undefined),
    heightOf: (hash) => (hash === BLOCK_HASH ? Height.of(1) : undefined),
    ...UNSEEN,
    contents: createContents({ chainId: hex("01") as ChainId, sealing: undefined }),
    ...NO_HISTORY,
    account: (query) => ({ ...query, ...NO_ACCOUNT }),
    assets: () => [],
    describeCode: (code) => `code${code}`,
    isFailedContent: (code) => code === 9,
    sealing: () => ({ type: "off" }),
    replica: {
      ...HEAD,
      stateRoot: ROOT,
      rules: LATEST_RULES,
      epoch: Epoch.ZERO,
      view: View.of(4),
      leader: ValidatorIndex.of(3),
      poolTransactions: 0,
      poolBytes: 0,
      urgent: { waiting: 0, admitted: 0, demoted: 0 },
      votesHeld: 0,
      selfBuilt: { noBid: 0, tailMissing: 0, unusable: 0, empty: 0 },
      isCatchingUp: false,
      hasDiverged: false,
      hasStoppedSigning: false,
      ...SIGNING,
      sealing: undefined,
      deltaMs: 50,
      proposalWaitMs: 400,
      leaders: [{ validator: ValidatorIndex.of(0), delayMs: 5, isSlow: false }],
      consecutiveTimeouts: 0,
      heardFrom: [],
      ...NOTHING_AWAITED,
      waitingFor: "idle",
    },
    builtBlocks: undefined,
    builder: undefined,
    finality: createHistogram().snapshot(),
    sealedFinality: createHistogram().snapshot(),
    opening: createHistogram().snapshot(),
    identity: { applicationName: "ledger", runtime: "node 1", validator: 0, epoch: 0, version: "1.2.3", startedAtMs: performance.now() },
    ...change,
  };
}

export const errors: unknown[] = [];
/** `services`: of modules, by name. */
export type NodeChange = Partial<NodeCore> & { readonly services?: Readonly<Record<string, unknown>> };

export const appOf = ({ services, ...change }: NodeChange = {}, requestsMax = 100) =>
  createRpcApp({ core: fakeCore(change), modules: hostedWith(services), requestsMax, onError: (error) => errors.push(error) });

type Validate = (
  asked: { readonly method: string; readonly path: string },
  answer: { status: number; body: unknown },
) => string | undefined;
/** What every response has to satisfy, besides what its test says; gives the error. */
export const judges: Validate[] = [];

export async function call(app: ReturnType<typeof appOf>, path: string, init?: RequestInit) {
  const response = await app.request(path, init);
  const answer = { status: response.status, body: await response.json() };
  for (const validate of judges) {
    const flaw = validate({ method: init?.method ?? "GET", path }, answer);
    if (flaw !== undefined) throw new Error(flaw);
  }
  return answer;
}

export const bytesPost = (body: Uint8Array<ArrayBuffer>, extra: Record<string, string> = {}): RequestInit => ({
  method: "POST",
  headers: { "content-type": "application/octet-stream", ...extra },
  body,
});

/** Every error has the whole shape and the expected code. */
export function isFailure(
  t: Test,
  answer: { status: number; body: unknown },
  expected: { status: number; code: string; message?: RegExp },
): void {
  t.equal(answer.status, expected.status, expected.code);
  t.match(answer.body, { error: { code: expected.code, message: expected.message ?? String, canRetry: Boolean, advice: /./ } });
}
