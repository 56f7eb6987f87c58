/** The environment of every process that the gate starts: no colours, no network lookups, and a compile cache. tap's timeout per test, in
 *  seconds, is too short for a busy machine, which relies on the deadline of the file. */

import { COMPILE_CACHE } from "../../node/command/runtimes.ts";

export const GATE_ENVIRONMENT: Readonly<Record<string, string>> = {
  TAP_TIMEOUT: "420",
  NO_COLOR: "1",
  DENO_NO_UPDATE_CHECK: "1",
  NODE_COMPILE_CACHE: COMPILE_CACHE,
};
