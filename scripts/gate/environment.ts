/** Environment for everything the gate starts: no colours, no look-ups on the network, compiled code kept between runs. tap's own
 *  limit per test, in seconds, is for people who wait; a busy machine only needs the deadline of the file. */

import { COMPILE_CACHE } from "../../node/command/runtimes.ts";

export const GATE_ENVIRONMENT: Readonly<Record<string, string>> = {
  TAP_TIMEOUT: "240",
  NO_COLOR: "1",
  DENO_NO_UPDATE_CHECK: "1",
  NODE_COMPILE_CACHE: COMPILE_CACHE,
};
