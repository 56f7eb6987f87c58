/** Four processes of the bare loop, and their client. No process or file stays behind. */

import { hash, randomBytes } from "node:crypto";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { commandLineOf, OWN_RUNTIME, PROJECT_ROOT } from "../../../../command/runtimes.ts";
import { createEd25519Signer } from "../../../../crypto/ed25519_sodium.ts";
import { inDirectory } from "../../../../scripts/bench/harness.ts";
import { createSupervisor, ProcessEnded } from "../../../../testnet/processes/processes.ts";
import type { Target } from "../orders/measure.ts";
import { REQUEST_DEADLINE_MS } from "../orders/venue.ts";
import { CLIENT, createFrameReader, encodeFrame, FRAME, seedOf, VALIDATORS } from "./frames.ts";

/** With its signature, about the size of a transaction with one order. */
const ORDER_BYTES = 130;
const READY_DEADLINE_MS = 120_000;
const STOP_DEADLINE_MS = 3_000;

export function withBareCluster<Result>(interrupted: AbortSignal, work: (target: Target) => Promise<Result>): Promise<Result> {
  return inDirectory(async (directory) => {
    const crashed = new AbortController();
    const indices = Array.from({ length: VALIDATORS }, (_, index) => index);
    const supervisor = createSupervisor({
      plans: indices.map((index) => ({
        index,
        name: `validator ${index} of the bare loop`,
        runtime: OWN_RUNTIME,
        commandLine: commandLineOf(OWN_RUNTIME, "exchange/scripts/bench/floor/validator.ts", [
          String(index),
          join(directory, `journal${index}`),
        ]),
        input: "",
        logPath: join(directory, `log${index}`),
      })),
      cwd: PROJECT_ROOT,
      env: process.env,
      onCrash: (exit) => crashed.abort(new ProcessEnded(exit)),
    });
    try {
      const ready = await Promise.all(indices.map((index) => supervisor.start(index, READY_DEADLINE_MS)));
      const client = createClient(ready.map(({ rpc }) => new URL(rpc)));
      for (const index of indices)
        await client.introduce(
          index,
          ready.flatMap(({ addresses }) => addresses),
        );
      const senders = indices.map((index) => () => client.order(index));
      return await work({
        signal: AbortSignal.any([interrupted, crashed.signal]),
        sendersOf: () => senders,
        pids: () => indices.map((index) => supervisor.pidOf(index) as number),
        height: async () => client.height(),
        settle: async () => undefined,
      });
    } catch (error) {
      crashed.signal.throwIfAborted();
      throw error;
    } finally {
      await supervisor.stopAll(STOP_DEADLINE_MS);
    }
  });
}

/** Its sockets close when the validators end. */
function createClient(urls: readonly URL[]) {
  const sign = createEd25519Signer(seedOf(CLIENT));
  /** By the body of the response, in hex. */
  const waiting = new Map<string, () => void>();
  let height = 0;
  const sockets = urls.map(({ hostname, port }) => {
    const read = createFrameReader(({ view, body }) => {
      height = Math.max(height, view);
      waiting.get(body.toString("hex"))?.();
    });
    const socket = connect({ host: hostname, port: Number(port), noDelay: true }).on("data", read);
    // The supervisor reports a validator that has ended.
    return socket.on("error", () => socket.destroy());
  });

  async function request(validator: number, frame: Uint8Array, response: string): Promise<void> {
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const deadline = setTimeout(() => reject(new Error(`validator ${validator} of the bare loop did not respond`)), REQUEST_DEADLINE_MS);
    waiting.set(response, resolve);
    (sockets[validator] as Socket).write(frame);
    await promise.finally(() => {
      clearTimeout(deadline);
      waiting.delete(response);
    });
  }

  return {
    height: () => height,
    introduce: (validator: number, addresses: readonly string[]) =>
      request(validator, encodeFrame(FRAME.peers, 0, [Buffer.from(addresses.join(" "))]), ""),
    order(validator: number): Promise<void> {
      const body = randomBytes(ORDER_BYTES);
      const order = Buffer.concat([sign(body), body]);
      return request(validator, encodeFrame(FRAME.order, 0, [order]), hash("sha256", order, "hex"));
    },
  };
}
