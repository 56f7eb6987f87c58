/** The sequencer, the verifier and the exit on real files, nodes and time. The commands and `sealstone/rollups` run these. */

import { setMaxListeners } from "node:events";
import { getHeapStatistics } from "node:v8";
import { pause } from "../../../../client/events.ts";
import { describeUnits } from "../../../../client/modules/assets.ts";
import { keepTrust } from "../../../../client/modules/checkpoints.ts";
import { type Client, createClient } from "../../../../client/modules/client.ts";
import { checkKeys, inputError } from "../../../../client/modules/errors.ts";
import type { ClientOptions } from "../../../../client/modules/session.ts";
import { DEFAULT_URL } from "../../../../client/testnet.ts";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../../../../command/failure.ts";
import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { useHashPairs } from "../../../../crypto/hashes.ts";
import { readBytesSync } from "../../../../node/config/text_file.ts";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { useNativeBytes } from "../../../../node/machine/native_bytes.ts";
import { startRpcServer } from "../../../../node/rpc/http/server.ts";
import { createRealFiles } from "../../../../storage/files/real_files.ts";
import { toHex } from "../../../../types/bytes.ts";
import { LARGE_FILE_BYTES_MAX } from "../../../../types/file_limits.ts";
import type { AccountId, ChainId } from "../../../../types/ids.ts";
import { checkStackRoom } from "../../programs/vm/index.ts";
import { proveFreeLeaves } from "../client/bounds.ts";
import { INBOX_FUEL } from "../client/connection.ts";
import { fuelOf, inputOf, numberOf, type RollupArguments } from "../client/input.ts";
import { type Clock, type RollupEvent, repeatRounds } from "../node/offchain/chain.ts";
import { Exit } from "../node/offchain/exit.ts";
import { Follower } from "../node/offchain/follower.ts";
import { decodeExport } from "../node/offchain/replica_store.ts";
import { Sequencer } from "../node/offchain/sequencer.ts";
import { createSequencerApp } from "../node/offchain/server.ts";
import { Verifier } from "../node/offchain/verifier.ts";
import { stakeOf } from "../wire/terms.ts";
import { NodeChain } from "./chain.ts";
import { loadRollup, methodsOf } from "./code.ts";

/** What a sequencer, a verifier and an exit need. */
export interface ReplicaOptions extends Pick<ClientOptions, "url" | "chainId" | "checkpoint" | "firstCheckpoint" | "feeCap" | "fetch"> {
  readonly rollup: number;
  /** The 32-byte seed of the account that pays fees, bonds and stakes. */
  readonly seed: Uint8Array;
  /** That account's id, if it has changed its key. A sequencer needs its first key. */
  readonly account?: string | undefined;
  /** For its files. One process at a time can use it. */
  readonly directory: string;
  /** A file of `sealstone rollup export`, for a start after the nodes have pruned the first batches. It is verified. */
  readonly importFile?: string | undefined;
  readonly onEvent?: ((event: RollupEvent) => void) | undefined;
}

/** A verifier disputes false claims, and defends its own. */
export interface VerifierOptions extends ReplicaOptions {
  /** How many claims it keeps open, each with a bond. With any, a verifier also posts overdue inbox entries. Default: 0, and 4 for a
   *  sequencer. */
  readonly claims?: number | undefined;
}

/** A sequencer is a verifier too. */
export interface SequencerOptions extends VerifierOptions {
  /** Default: 127.0.0.1. */
  readonly host?: string | undefined;
  /** Default: any free one. */
  readonly port?: number | undefined;
  /** How long a batch that is not full waits for more calls. Default: 250. */
  readonly batchMs?: number | undefined;
}

/** The call that withdraws. Without a method, the exit only finishes what the account has begun. */
export interface ExitOptions extends ReplicaOptions {
  readonly method?: string | undefined;
  readonly args?: RollupArguments | undefined;
  readonly fuel?: number | undefined;
  /** Ends the exit early. A claim that it has made is then undefended until it runs again. */
  readonly signal?: AbortSignal | undefined;
}

/** A sequencer or verifier that runs. It waits out failures of nodes. */
export interface RollupService {
  /** Rejects if it cannot go on: its disk has failed, or the final root is not the replica's. */
  readonly stopped: Promise<void>;
  stop(): Promise<void>;
}

const KEYS = [
  "url",
  "chainId",
  "checkpoint",
  "firstCheckpoint",
  "feeCap",
  "fetch",
  "rollup",
  "seed",
  "account",
  "directory",
  "importFile",
  "onEvent",
];
const CONNECTIONS_MAX = 512;
/** OR34: a node of a tree takes about 265 bytes, and each of the two kinds of saved trees gets a fifth of the heap. */
const HEAP_BYTES_PER_NODE = 5 * 265;
const FUNDS_CHECK_MS = 600_000;
const clock: Clock = { nowMs: () => performance.now(), pause };

/** Resolves once it has replayed its own files. */
export async function startVerifier(options: VerifierOptions): Promise<RollupService> {
  checkKeys(options, [...KEYS, "claims"], "startVerifier({ rollup, seed, directory })");
  const { claims: claimsMax = 0 } = options;
  const parts = await openReplica(options);
  const verifier = new Verifier(parts);
  const verify = async () => (await verifier.round({ claimsMax, forces: claimsMax > 0 })).pauseMs;
  return serviceOf(parts, [verify, () => checkFunds(parts)]);
}

/** OR33: a verifier disputes with whatever it has, so it can only warn. Returns how long to pause. */
async function checkFunds({ chain, record, report }: OpenReplica): Promise<number> {
  const needed = stakeOf(record.bond) + (await chain.defenceFee());
  const message = `A dispute may need ${needed} smallest units of the fee asset at the highest prices, and the account has less.`;
  if ((await chain.balance()) < needed) report({ type: "error", reason: "feesLow", message });
  return FUNDS_CHECK_MS;
}

/** Resolves when it listens. */
export async function startSequencer(options: SequencerOptions): Promise<RollupService & { readonly url: string }> {
  checkKeys(options, [...KEYS, "claims", "host", "port", "batchMs"], "startSequencer({ rollup, seed, directory })");
  const { claims: claimsMax = 4, host = "127.0.0.1", port = 0, batchMs = 250 } = options;
  const parts = await openReplica(options);
  const { follower, record, ending } = parts;
  try {
    if (record.sequencer !== parts.chain.account) throw usageFailure(`the sequencer of rollup ${options.rollup} is ${record.sequencer}`);
    // Batches must follow each other closely, so they stay with one node for as long as that works.
    const chain = new NodeChain([parts.client], options.rollup, ending.signal);
    const sequencer = new Sequencer({ ...parts, chain, sign: parts.sign, batchMs: Math.min(batchMs, record.forceMs / 4) });
    parts.closers.push(() => sequencer.close());
    const app = createSequencerApp({ sequencer, follower, report: parts.report });
    const server = await startRpcServer({ app, host, port, origins: ["*"], connectionsMax: CONNECTIONS_MAX });
    parts.closers.push(() => server.stop());
    const verifier = new Verifier(parts);
    // The sequencer's plans end when the follower has proven them.
    const verify = async () => Math.min((await verifier.round({ claimsMax, forces: false })).pauseMs, sequencer.waiting > 0 ? 100 : 1_000);
    return { ...serviceOf(parts, [() => sequencer.round(), verify]), url: server.url };
  } catch (error) {
    await parts.close();
    throw error;
  }
}

/** Resolves with the amounts that were paid, such as "12.5 USD", and with why the call has failed, if it has. It takes `forceMs` and a
 *  period if nobody else helps, and the account then needs a bond. */
export async function exitRollup(
  options: ExitOptions,
): Promise<{ readonly paid: readonly string[]; readonly failure: string | undefined }> {
  checkKeys(options, [...KEYS, "method", "args", "fuel", "signal"], 'exitRollup({ rollup, seed, directory, method: "withdraw", args })');
  const { method, signal } = options;
  const parts = await openReplica(options);
  const { client, follower } = parts;
  const exit = await (async () => {
    const { program } = follower.replica.machine;
    if (method === undefined) return new Exit(parts, undefined);
    if (!program.methods.includes(method)) throw inputError(`The program has no method ${method}. It has ${program.methods.join(", ")}.`);
    const input = await inputOf(client, methodsOf(program), method, options.args);
    return new Exit(parts, { method, input, fuel: fuelOf(options.fuel ?? INBOX_FUEL) });
  })().catch(async (error: unknown) => {
    await parts.close();
    throw error;
  });
  const abort = (): void => parts.ending.abort({ error: signal?.reason });
  if (signal?.aborted === true) abort();
  signal?.addEventListener("abort", abort);
  await serviceOf(parts, [() => exit.round()]).stopped.finally(() => signal?.removeEventListener("abort", abort));
  const paid = exit.result.paid.map(async ({ asset, amount }) => describeUnits(amount, await client.asset(asset)));
  return { paid: await Promise.all(paid), failure: exit.result.failure };
}

export type OpenReplica = Awaited<ReturnType<typeof openReplica>>;

/** `client` uses all nodes. `ending` may be aborted with `{ error }`. */
export async function openReplica(options: ReplicaOptions) {
  const { seed, directory, importFile, onEvent: report = () => undefined, feeCap, fetch, firstCheckpoint } = options;
  if (!(seed instanceof Uint8Array) || seed.length !== 32) throw inputError("`seed` is the 32 bytes of an account's seed.");
  const [rollup, sign, urls] = [numberOf(options.rollup), createEd25519Signer(seed), [options.url ?? DEFAULT_URL].flat()];
  const signingKey = toHex<AccountId>(ed25519PublicKeyOf(seed));
  const shared = {
    account: { id: options.account ?? signingKey, signingKey, sign },
    bls: (await loadBlsBackend()).suite,
    feeCap,
    fetch,
    firstCheckpoint,
  };
  const client: Client = createClient({ ...shared, url: urls, chainId: options.chainId, checkpoint: options.checkpoint });
  const [{ chainId }, { record, program }] = [await client.chain(), await loadRollup(client, rollup)];
  const checkpoint = options.checkpoint ?? (options.chainId === undefined ? "genesis" : undefined);
  const clients = urls.length === 1 ? [client] : urls.map((url) => createClient({ ...shared, url, chainId, checkpoint }));
  checkStackRoom();
  useNativeBytes();
  useHashPairs((await import("../../../../ledger/tables/pair_hasher_native.ts").catch(() => undefined))?.nativePairHasher.hashPairs);
  const freeLeaves = await proveFreeLeaves(client, rollup);
  const [machine, ending] = [{ chainId: record.chainId as ChainId, rollup, program, freeLeaves, verifyEd25519 }, new AbortController()];
  setMaxListeners(64, ending.signal);
  const chain = new NodeChain(clients, rollup, ending.signal);
  const imported =
    importFile === undefined
      ? undefined
      : decodeExport(readBytesSync(importFile, "the checkpoint", LARGE_FILE_BYTES_MAX), machine, importFile);
  const folder = { files: createRealFiles(), directory };
  const lock = withFile(directory, () => {
    folder.files.makeDirectory(directory);
    return folder.files.lock(`${directory}/lock`);
  });
  if (lock === undefined) throw new CommandFailure("environment", `another process uses ${directory}; stop it, or choose another folder`);
  const closers: (() => unknown)[] = [() => lock.release()];
  const close = async (): Promise<void> => {
    for (const closer of closers.splice(0).reverse()) await closer();
  };
  try {
    const nodesMax = Math.floor(getHeapStatistics().heap_size_limit / HEAP_BYTES_PER_NODE);
    const follower = new Follower({ machine, chain, folder, report, imported, nodesMax });
    const renewing = new AbortController();
    void keepTrust([...new Set([client, ...clients])], renewing.signal);
    closers.push(
      () => follower.close(),
      () => renewing.abort(),
    );
    return { client, chain, follower, folder, record, sign, clock, report, ending, closers, close };
  } catch (error) {
    await close();
    throw error;
  }
}

/** Turns an error of the file system into CommandFailure "usage". */
export function withFile<Value>(path: string, use: (path: string) => Value): Value {
  try {
    return use(path);
  } catch (cause) {
    if (systemCodeOf(cause) === undefined) throw cause;
    throw new CommandFailure("usage", `${path} cannot be used: ${messageOf(cause)}`, { cause });
  }
}

/** Runs the loops until one of them ends. */
export function serviceOf(parts: OpenReplica, rounds: readonly (() => Promise<number | undefined>)[]): RollupService {
  const { ending } = parts;
  const loops = rounds.map((round) =>
    repeatRounds({ ...parts, signal: ending.signal }, round).then(
      () => ending.abort({}),
      (error: unknown) => ending.abort({ error }),
    ),
  );
  const stopped = Promise.all(loops).then(async () => {
    await parts.close();
    const { reason } = ending.signal as { readonly reason: { readonly error?: unknown } };
    if ("error" in reason) throw reason.error;
  });
  return {
    stopped,
    stop() {
      ending.abort({});
      return stopped;
    },
  };
}
