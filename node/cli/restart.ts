/** CL41: what a program needs in order to restart before its node, and on a chain of any age. */

import { existsSync } from "node:fs";
import { rename, writeFile } from "node:fs/promises";
import { join } from "node:path";
import { type Checkpoint, type Client, ClientError } from "../../client/index.ts";
import { withAdvice } from "../../client/modules/failures.ts";
import { proveCheckpoint } from "../../client/proven_checkpoint.ts";
import { RENEWAL_MS } from "../../client/validator_sets.ts";
import { messageOf, systemCodeOf, usageFailure } from "../command/failure.ts";
import { pause } from "../command/pause.ts";
import { readTextFile } from "../config/text_file.ts";
import { printable, type TrustChoice } from "./client.ts";
import { warn } from "./outcome.ts";

interface Waiting {
  readonly log: (line: string) => void;
  readonly signal?: AbortSignal | undefined;
}

/** `data` is the program's directory. */
type StoringChoice = TrustChoice & { readonly data: string };

const FILE = "checkpoint.txt";
const RETRY_MS = 1_000;
const SAVE_RETRY_MS = 60_000;
/** What a node causes while it catches up. */
const STARTING = ["behind", "stale", "notCertified", "wrongEpoch", "generating", "replacedKey", "replacedValidators"];

/** For a program that stores no checkpoint. Unless it is given one, it follows the validator sets from genesis. */
export const withLastingTrust = <Choice extends TrustChoice>(choice: Choice): Choice => ({
  ...choice,
  checkpoint: choice.checkpoint ?? "genesis",
});

/** Repeats `start` while it fails because the node is down or behind. Once the signal aborts, it throws the last error. */
export async function whenNodeIsUp<Value>(start: () => Promise<Value>, waiting: Waiting): Promise<Value> {
  const { log, signal = new AbortController().signal } = waiting;
  for (let logged = ""; ; ) {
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
  const { epoch, validatorSetHash, timeMs } = await client.read<Checkpoint>(
    async (_rpc, _call, light) => {
      const proven = await proveCheckpoint(light);
      return proven.ok ? proven : withAdvice(proven);
    },
    { signal },
  );
  const isDated = choice.checkpoint?.split(":").length === 3;
  const path = join(choice.data, FILE);
  if (genesis.members === undefined && epoch === genesis.epoch && !isDated && !existsSync(path)) return;
  const text = `${epoch}:${validatorSetHash}:${timeMs}\n${chainId}\n${choice.checkpoint ?? ""}\n`;
  await writeFile(`${path}.new`, text, { mode: 0o600, flush: true });
  await rename(`${path}.new`, path);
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
      await pause(RENEWAL_MS, signal);
    } catch (error) {
      if (!(error instanceof ClientError) && systemCodeOf(error) === undefined) throw error;
      if (!signal.aborted) log(`no new checkpoint is stored: ${messageOf(error)}`);
      await pause(SAVE_RETRY_MS, signal);
    }
  }
}
