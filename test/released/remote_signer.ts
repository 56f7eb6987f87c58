/** The remote signer that a released network has in its folder `signer`. */

import { readFileSync } from "node:fs";
import { join } from "node:path";
import type { Test } from "tap";
import { readSignerConfig } from "../../node/signer/config.ts";
import { startSigner } from "../../node/signer/start.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { chooseFreePorts } from "../../testnet/network/ports.ts";
import { addToJson } from "../support/local_nodes.ts";
import { configOf } from "./indexed_network.ts";
import { RELEASED_PASSPHRASE } from "./released_network.ts";

/** The remote signer of v3, on a free port. */
export async function startSignerOf(t: Test, directory: string): Promise<void> {
  const folder = join(directory, "signer");
  addToJson(join(folder, "signer.json"), { listen: `127.0.0.1:${(await chooseFreePorts(1))[0]}` });
  const log = () => undefined;
  const config = await readSignerConfig(folder, log);
  const { address, close } = await startSigner({
    files: createRealFiles(),
    folder,
    config,
    passphrase: RELEASED_PASSPHRASE,
    acceptMissingCounter: false,
    log,
  });
  t.teardown(close);
  const { signer } = JSON.parse(readFileSync(configOf(directory, 3), "utf8"));
  addToJson(configOf(directory, 3), { signer: { ...signer, address }, rpc: { port: 0 } });
}
