/** Loads the optional peer dependencies of the readers. */

import { createRequire } from "node:module";
import { CommandFailure } from "../../../../../command/failure.ts";
import { findPeer } from "../../../../../command/peers.ts";

const USES = { pg: "a PostgreSQL view", "fast-xml-parser": "camt" } as const;

/** Throws CommandFailure "environment" if the library is not installed. */
export function loadLibrary(name: keyof typeof USES): unknown {
  const file = findPeer(name);
  if (file === undefined)
    throw new CommandFailure("environment", `reading ${USES[name]} needs ${name}. Install it with: sealstone install ${name}`);
  return createRequire(file)(file);
}
