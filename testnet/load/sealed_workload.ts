/** The sealed part of a run's load: waits for the validators' sealing key, checks its proof as a client does, seals ahead, submits. */

import { verifyKeyProof } from "../../client/key_proof.ts";
import { createRpc } from "../../client/rpc.ts";
import { CommandFailure } from "../../command/failure.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { Height } from "../../types/ids.ts";
import { SEALED_EXPIRY_HEIGHTS_MAX } from "../../types/limits.ts";
import type { SealingKey } from "../../types/sealing/sealing.ts";
import { type LoadedNodes, loadApplicationLoad } from "../modules/application_load.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import { createTrustOf } from "../network/chain_trust.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { accountRangesOf } from "../network/parameters.ts";
import type { TestnetOptions } from "../options/options.ts";
import { createLoad, type Load, type LoadTarget } from "./load.ts";
import { createSealedSource, loadGeneratorSealer, type SealedSource } from "./sealed_source.ts";

export interface SealedWorkload {
  readonly source: SealedSource;
  readonly load: Load;
  /** Stops sealing in advance. The caller stops the load separately. */
  stop(): void;
}

export interface SealedWorkloadContext extends Pick<LoadedNodes, "fail"> {
  readonly options: TestnetOptions;
  readonly files: NetworkFiles;
  readonly client: RpcClient;
  readonly targets: () => readonly LoadTarget[];
  /** The number of sealed transactions that have been executed. */
  readonly finalized: () => number;
  /** Highest final height known. */
  readonly finalHeight: () => number;
  readonly nowMs: () => number;
  readonly pause: (ms: number) => Promise<void>;
  readonly rememberMs?: number | undefined;
}

const KEY_DEADLINE_MS = 60_000;
const KEY_INTERVAL_MS = 50;
const REQUEST_DEADLINE_MS = 5_000;
/** Work is sealed this far ahead, so that a burst never waits. */
const AHEAD_SECONDS = 2;
const SLICE_MS = 8;
const SLICE_PAUSE_MS = 20;
/** Envelopes are good for this many heights: within what validators take, with room for a height that is known late. */
const EXPIRY_HEIGHTS = SEALED_EXPIRY_HEIGHTS_MAX - 64;

/** These errors are temporary: just after a set change, the newest proof is still from the previous set. */
const NOT_YET: ReadonlySet<string> = new Set(["unanswered", "replacedValidators"]);

/** Resolves with the sealing key once its proof verifies. Throws CommandFailure "liveness" if no key comes in time, and "safety" if a
 *  key's certificate does not prove it. */
export async function waitForSealingKey(
  context: Pick<SealedWorkloadContext, "files" | "targets" | "nowMs" | "pause">,
): Promise<SealingKey> {
  const { files, targets, nowMs, pause } = context;
  const untilMs = nowMs() + KEY_DEADLINE_MS;
  let last = "no validator answers";
  for (;;) {
    const [target] = targets();
    if (target !== undefined) {
      const shown = await askForKey(target, files);
      if (typeof shown !== "string") return shown;
      last = shown;
    }
    if (nowMs() > untilMs) throw new CommandFailure("liveness", `no sealing key within ${KEY_DEADLINE_MS / 1_000} s: ${last}`);
    await pause(KEY_INTERVAL_MS);
  }
}

/** The proven key, or why there is none yet. */
async function askForKey({ validator, rpc: baseUrl }: LoadTarget, { genesis }: NetworkFiles): Promise<SealingKey | string> {
  const rpc = createRpc({ baseUrl, deadlineMs: REQUEST_DEADLINE_MS });
  const answer = await rpc.sealing();
  if (!answer.ok) return `validator ${validator}: ${answer.failure.type}`;
  if (answer.value.type !== "live") return describe(answer.value);
  const known = await (await createTrustOf(rpc, genesis))(answer.value.proof);
  const proven = known.ok ? verifyKeyProof(answer.value.proof, known.trust) : known;
  if (proven.ok) return proven.key;
  if (NOT_YET.has(proven.reason)) return `validator ${validator}: ${proven.reason}`;
  throw new CommandFailure("safety", `validator ${validator} shows a sealing key that is not proven: ${proven.reason}`);
}

const describe = (answer: { readonly type: string; readonly detail?: string }): string => answer.detail ?? answer.type;

/** Nothing is submitted before `load.start()`; sealing ahead begins at once. */
export async function createSealedWorkload(context: SealedWorkloadContext, key: SealingKey): Promise<SealedWorkload> {
  const { options, files, client, targets, finalized, nowMs } = context;
  const { sealed: senders } = accountRangesOf(options, files.accounts.length);
  const accounts = files.accounts.slice(senders.from, senders.from + senders.count);
  const source = createSealedSource({
    chainId: chainIdOf(files.genesis),
    parameters: files.genesis.parameters,
    plan: files.genesis.plan,
    key,
    suite: await loadGeneratorSealer(),
    senders: accounts,
    application: await loadApplicationLoad(options, accounts, context),
    lanes: options.validators,
    operationsPerTransaction: options.operationsPerTransaction,
    aheadMax: AHEAD_SECONDS * options.sealed,
    expiryHeight: () => Height.of(context.finalHeight() + EXPIRY_HEIGHTS),
    nowMs,
  });
  const timer = setInterval(() => source.sealAhead(SLICE_MS), SLICE_PAUSE_MS);
  const load = createLoad({
    source,
    client,
    rate: options.sealed,
    lanes: options.validators,
    targets,
    finalized,
    rememberMs: context.rememberMs,
  });
  return { source, load, stop: () => clearInterval(timer) };
}
