/** `sealstone signer run`: a signer as a process, until a signal or a failed write ends it. */

import process from "node:process";
import { EXIT_CODES } from "../../command/failure.ts";
import { isForPeople } from "../../command/result.ts";
import { readPassphrase } from "../config/passphrase.ts";
import { tuneHeap } from "../operator/heap.ts";
import { createLogStream } from "../operator/log_stream.ts";
import { readSignerConfig } from "./config.ts";
import type { SignerLog } from "./server.ts";
import { type StartOptions, startSigner } from "./start.ts";

/** The numbers of a node's log. */
const LEVELS = { info: 30, warn: 40 } as const;
const STDERR = 2;

export async function runSigner(
  options: Pick<StartOptions, "files" | "folder" | "acceptMissingCounter" | "blobBytesOf"> & {
    readonly passphraseFile: string | undefined;
    readonly json: boolean | undefined;
  },
): Promise<number> {
  // A log that nobody reads must not hold up a vote.
  const stream = createLogStream({
    descriptor: STDERR,
    waitingBytesMax: 2 ** 20,
    onResumed: (lostLines) => log("warn", "log lines were lost", { lostLines }),
  });
  const log: SignerLog = (level, msg, fields) =>
    stream.write(`${JSON.stringify({ level: LEVELS[level], time: Date.now(), ...fields, msg })}\n`);
  try {
    const config = await readSignerConfig(options.folder, (message) => log("warn", message));
    const passphrase = await readPassphrase(config.passphraseEnv, options.passphraseFile);
    const { address, failure, close } = await startSigner({ ...options, config, passphrase, log });
    // SP9: every block passes through buffers here (RS19), beside a small heap.
    tuneHeap();
    const signalled = new Promise<undefined>((resolve) => {
      for (const signal of ["SIGINT", "SIGTERM"] as const) process.on(signal, () => resolve(undefined));
    });
    const isText = options.json !== true && isForPeople();
    process.stdout.write(`${isText ? `The signer listens on ${address}.` : JSON.stringify({ type: "ready", address })}\n`);
    const error = await Promise.race([signalled, failure]);
    close();
    if (error !== undefined) throw error;
    return EXIT_CODES.ok;
  } finally {
    await stream.flush(1_000);
  }
}
