/** DB3 The fresh process. It replays the calls from last to first, so that a variable that is set once gets another value. */

import { loadApplication } from "../../node/modules/application_file.ts";
import { replayCall } from "../modules/call_log.ts";
import { bindHandler, type HandlerCall } from "../modules/determinism.ts";
import { respondAsFreshProcess } from "./fresh_process.ts";
import type { ReplayRequest, ReplayResponse } from "./fresh_replay.ts";
import { invertEnvironment, ownSurroundings } from "./surroundings.ts";
import { unpack } from "./transport.ts";

await respondAsFreshProcess(async ({ file, version, variables, calls }: ReplayRequest): Promise<ReplayResponse> => {
  const surroundings = ownSurroundings();
  invertEnvironment(variables);
  const { versions } = await loadApplication(file);
  const handlers = versions.find(({ api }) => api.version === version)?.application?.handlers;
  if (handlers === undefined) throw new Error(`${file} has no version ${version} there`);
  let first: ReplayResponse["first"];
  for (const [index, packed] of [...calls.entries()].reverse()) {
    const recorded = unpack(packed) as HandlerCall;
    const divergence = replayCall(bindHandler(handlers, recorded), recorded.call);
    if (divergence !== undefined) first = { ...divergence, index };
  }
  return { surroundings, first };
});
