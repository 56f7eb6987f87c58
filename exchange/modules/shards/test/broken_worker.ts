/** A worker for tests. It returns each request, and vanishes without a word at an empty one. */

import { parentPort, workerData } from "node:worker_threads";
import { ChannelEnd } from "../node/threads/channel.ts";
import { ENDS } from "../node/threads/protocol.ts";

const channel = new ChannelEnd(workerData, ENDS.worker, () => undefined);
parentPort?.postMessage("ready");
for (let request = channel.receive(); request.bytes.length > 0; request = channel.receive())
  channel.send({ tag: request.tag >>> 1, bytes: request.bytes });
