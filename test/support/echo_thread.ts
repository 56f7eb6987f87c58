/** A part that echoes messages, and fails on request. As a thread's program it runs that part. */

import process from "node:process";
import { isMainThread } from "node:worker_threads";
import { CommandFailure } from "../../command/failure.ts";
import { runThread } from "../../node/threads/worker.ts";

export function echo({ setup, port, log, loadModules, fail }) {
  if (setup === "refuse") throw new CommandFailure("usage", "refused");
  port.listen((message) => {
    if (message === "throw") throw new Error("broken");
    if (message === "reject") void Promise.reject(new Error("broken"));
    else if (message === "exit") process.exit(3);
    else if (message === "full") fail(new CommandFailure("environment", "full", { cause: Object.assign(new Error(), { code: "ENOSPC" }) }));
    else if (message === "modules") loadModules().then((list) => port.send(list.map(({ api }) => api.name)), fail);
    else if (message.lines > 0) for (let line = 0; line < message.lines; line++) log.info("x".repeat(100_000));
    else if (message instanceof Int32Array) Atomics.wait(message, 0, 0);
    else port.send(message);
  });
  return { stop: () => log.warn({ setup }, "stopped") };
}

if (!isMainThread)
  runThread({ parts: { history: async () => echo }, modules: async () => (await import("../../modules/index.ts")).MODULES });
