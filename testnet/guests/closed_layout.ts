/** TN45: closes the validators and builders of a new testnet, before their configurations are written. */

import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer } from "node:net";
import { join } from "node:path";
import { HISTORY_GB_DEFAULT } from "../../node/config/config.ts";
import { loopbackAddressOf, loopbackHost } from "../network/loopback.ts";
import { chooseFreePorts } from "../network/ports.ts";
import { listedFullNodes, type Reach } from "./guest_routes.ts";

export interface ClosedLayout {
  /** Where the full nodes are to listen, one for each validator. */
  readonly addresses: readonly string[];
  /** Frees their ports, which are held so that no validator is given one of them. */
  release(): Promise<void>;
}

/** The nodes' folders exist. `writeConfigurations` keeps what this writes into them. */
export async function closeNodes(network: {
  readonly directory: string;
  readonly validators: number;
  readonly builders: number;
  readonly reach: Reach;
}): Promise<ClosedLayout> {
  const ports = await chooseFreePorts(network.validators);
  const holders = ports.map((port) =>
    createServer((socket) => socket.destroy())
      .listen(port, loopbackHost())
      .unref(),
  );
  await Promise.all(holders.map((holder) => once(holder, "listening")));
  const addresses = ports.map(loopbackAddressOf);
  const close = (kind: "v" | "b", count: number): readonly Promise<void>[] =>
    Array.from({ length: count }, async (_, index) => {
      const ownNodes = await listedFullNodes({ kind, position: index }, addresses, network.reach);
      const config = { closed: { ownNodes }, history: HISTORY_GB_DEFAULT };
      return writeFile(join(network.directory, `${kind}${index}`, "config.json"), JSON.stringify(config));
    });
  // A builder is admitted only once it is registered, and follows the chain through the full nodes until then.
  await Promise.all([...close("v", network.validators), ...close("b", network.builders)]);
  return {
    addresses,
    async release() {
      await Promise.all(holders.map((holder) => new Promise((resolve) => holder.close(resolve))));
    },
  };
}
