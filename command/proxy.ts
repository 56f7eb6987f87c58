/** CL53: keeps every HTTP and WebSocket client of this process, and of its children, from reaching loopback through a proxy. */

import process from "node:process";
import { loopbackExemptionOf } from "../types/loopback.ts";

/** Call it before the first request, at which Deno reads the variables. */
export function exemptLoopbackFromProxy(): void {
  Object.assign(process.env, loopbackExemptionOf(process.env));
}
