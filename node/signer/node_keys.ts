/** Reads the key file of a node that has a remote signer. */

import { NODE_KEY_FILE_FORMAT, type NodeKeys, openNodeKeyFile } from "../../crypto/node_key_file.ts";
import type { Warn } from "../config/json_file.ts";
import { readSealedFile } from "../config/key_store.ts";
import type { Passphrase } from "../config/passphrase.ts";

export type { NodeKeys };

/** Throws CommandFailure "usage" as `readKeyFile` does. */
export function readNodeKeyFile(path: string, passphrase: string | Passphrase, warn?: Warn): Promise<NodeKeys> {
  return readSealedFile(path, { passphrase, warn, format: NODE_KEY_FILE_FORMAT, open: openNodeKeyFile });
}
