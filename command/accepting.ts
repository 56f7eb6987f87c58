/** LI3: keeps a listener accepting on Deno. After one failed `accept`, as when the process has no free file for a moment, Deno reports
 *  nothing and never looks at that socket again. Listening once more on the same handle makes it look. */

import type { Server } from "node:net";
import { OWN_RUNTIME } from "./paths.ts";

const LOOK_INTERVAL_MS = 1_000;
/** The default of `node:net`. A socket that listens already keeps its own. */
const BACKLOG = 511;

/** `server` listens already. The timer ends with it, and keeps no process alive. */
export function keepAccepting(server: Server): void {
  if (OWN_RUNTIME !== "deno") return;
  const look = (): void => (server as { readonly _handle?: { listen?(backlog: number): void } | null })._handle?.listen?.(BACKLOG);
  const timer = setInterval(look, LOOK_INTERVAL_MS).unref();
  server.once("close", () => clearInterval(timer));
}
