/** No supervisor: a folder for each host, from which `sealstone validator` runs. All paths are relative, so the folder can be copied anywhere. */

import { isLoopback } from "../../command/hosts.ts";
import { configurationOf, type Engine, genesisFileOf, hostFiles } from "./parts.ts";
import { addressOf } from "./placement.ts";

export const plainFiles: Engine = (parts) =>
  hostFiles(parts, (placed) => {
    const paths = { genesis: `../${genesisFileOf(placed)}`, keyFile: "keys.json", dataDirectory: "data" };
    // A network on loopback is not exposed to other machines.
    const reach = isLoopback(placed.host) ? { listen: [addressOf(placed)], rpcHost: placed.host } : { rpcHost: "127.0.0.1" };
    return configurationOf(placed, parts, { ...paths, ...reach });
  });
