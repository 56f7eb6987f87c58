/** CL41: what a program needs in order to restart before its node, and on a chain of any age. */

import { randomUUID } from "node:crypto";
import { existsSync } from "node:fs";
import { mkdir, rename, rm, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import { parseId } from "../../client/keys.ts";
import { readCheckpoint } from "../../client/modules/checkpoints.ts";
import type { Client } from "../../client/modules/client.ts";
import { ClientError } from "../../client/modules/errors.ts";
import { RENEWAL_MS } from "../../client/validator_sets.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import type { ChainId } from "../../types/ids.ts";
import { messageOf, systemCodeOf, usageFailure } from "../failure.ts";
import { pause } from "../pause.ts";
import { statePath } from "../state_path.ts";
import { clientOf, printable, type TrustChoice } from "./client.ts";
import { firstCheckpointOf, isFixedSet, isTestnet } from "./first_checkpoint.ts";
import { checkpointOf } from "./node_option.ts";
import { warn } from "./outcome.ts";

interface Waiting {
  readonly log: (line: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/** `data` is the program's directory. `isUsers`: it is the user's instead, and outlives a testnet. */
type StoringChoice = TrustChoice & { readonly data: string; readonly isUsers?: true };

const FILE = "checkpoint.txt";
const RETRY_MS = 1_000;
const SAVE_RETRY_MS = 60_000;
/** A watcher must start even if its node hangs. */
const FIRST_SAVE_MS = 3_000;
/** What a node causes while it catches up. */
const STARTING = ["behind", "stale", "notCertified", "wrongEpoch", "generating", "replacedKey", "replacedValidators"];

/** For a program without a directory. It starts from the checkpoint that the user's programs have stored for this chain, and renews that
 *  through the last client that `clientOf` makes of the result. `firstCheckpointOf` decides what the very first start trusts. */
export async function withLastingTrust<Choice extends TrustChoice>(choice: Choice): Promise<Choice> {
  const chainId = parseId<ChainId>(choice.chain ?? "");
  if (chainId === undefined || checkpointOf(choice) === "genesis") return choice;
  const name = [chainId, ...(choice.checkpoint?.split(":") ?? [])].join("-");
  const storing = { ...choice, data: statePath("checkpoints", name), isUsers: true } as const;
  const firstCheckpoint = firstCheckpointOf(choice, chainId);
  const stored = async () => ({ ...choice, firstCheckpoint, checkpoint: (await withStoredCheckpoint(storing)).checkpoint });
  const first = clientOf(await stored());
  // `keepCheckpoint` soon tries again, and reports what keeps it from storing.
  const renewing = storeCheckpoint(first, storing, AbortSignal.timeout(FIRST_SAVE_MS));
  await Promise.race([Promise.allSettled([renewing]), rest(FIRST_SAVE_MS)]);
  const clients = [first];
  const keeping = { log: (line: string) => warn(printable(line)), signal: new AbortController().signal };
  void rest(SAVE_RETRY_MS).then(() => keepCheckpoint(clients, storing, keeping));
  return { ...(await stored()), onClient: (client: Client) => void clients.splice(0, 1, client) };
}

/** A pause that does not keep the process alive. It returns early when the signal aborts. */
const rest = (ms: number, signal?: AbortSignal): Promise<void> => sleep(ms, undefined, { ref: false, signal }).catch(() => undefined);

/** Repeats `start` while it fails because the node is down or behind. Once the signal aborts, it throws the last error. */
export async function whenNodeIsUp<Value>(start: () => Promise<Value>, waiting: Waiting): Promise<Value> {
  const { log, signal = new AbortController().signal } = waiting;
  for (let logged = ""; ;) {
    try {
      return await start();
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const isDown = error.reason === "unanswered" && Object(error.cause).canRetry !== false;
      if (!isDown && !STARTING.includes(error.reason)) throw error;
      if (logged !== error.reason) log(`waiting for the node: ${error.message}`);
      logged = error.reason;
      await pause(RETRY_MS, signal);
      if (signal.aborted) throw error;
    }
  }
}

/** `whenNodeIsUp` for a command that logs to stderr. */
export const startWhenUp = <Value>(start: () => Promise<Value>, signal?: AbortSignal): Promise<Value> =>
  whenNodeIsUp(start, { log: (line) => warn(printable(line)), signal });

/** The stored checkpoint replaces the `--checkpoint` that it follows from. Any other one wins, so an operator can always set a new one. */
export async function withStoredCheckpoint<Choice extends StoringChoice>(choice: Choice): Promise<Choice> {
  const path = join(choice.data, FILE);
  if (choice.chain === undefined || choice.checkpoint === "genesis" || !existsSync(path)) return choice;
  const [checkpoint = "", chain, origin] = (await readTextFile(path, "the checkpoint")).trim().split(/\s+/);
  if (!/^\d+:[0-9a-f]{64}:\d+$/.test(checkpoint)) throw usageFailure(`${path} is damaged; delete it, and give --checkpoint`);
  const isContinued = chain === choice.chain.toLowerCase() && (choice.checkpoint ?? origin) === origin;
  return isContinued ? { ...choice, checkpoint } : choice;
}

/** `choice` is the command line's. Where validators never change it stores nothing, since a dated checkpoint would make that set expire. */
export async function storeCheckpoint(client: Client, choice: StoringChoice, signal?: AbortSignal): Promise<void> {
  const { chainId, genesis } = await client.chain();
  if (choice.isUsers && isTestnet(genesis)) return;
  const checkpoint = await readCheckpoint(client, signal);
  const isDated = choice.checkpoint?.split(":").length === 3;
  const path = join(choice.data, FILE);
  if (isFixedSet(genesis, checkpoint) && !isDated && !existsSync(path)) return;
  const text = `${checkpoint.epoch}:${checkpoint.validatorSetHash}:${checkpoint.timeMs}\n${chainId}\n${choice.checkpoint ?? ""}\n`;
  // Several programs may share the file.
  const draft = `${path}.${randomUUID()}`;
  await mkdir(choice.data, { recursive: true, mode: 0o700 });
  await writeFile(draft, text, { mode: 0o600, flush: true })
    .then(() => rename(draft, path))
    .finally(() => rm(draft, { force: true }));
}

/** Stores a checkpoint every hour until the signal aborts. Proving it also renews the trust of each client, however idle it is. */
export async function keepCheckpoint(
  clients: readonly Client[],
  choice: StoringChoice,
  { log, signal }: Waiting & { readonly signal: AbortSignal },
): Promise<void> {
  while (!signal.aborted) {
    try {
      for (const client of clients) await storeCheckpoint(client, choice, signal);
      await rest(RENEWAL_MS, signal);
    } catch (error) {
      if (!(error instanceof ClientError) && systemCodeOf(error) === undefined) throw error;
      if (!signal.aborted) log(`no new checkpoint is stored: ${messageOf(error)}`);
      await rest(SAVE_RETRY_MS, signal);
    }
  }
}
