/** Gives signers to validators of a new network that have never run, and writes the configurations of their second nodes. */

import { mkdir, writeFile } from "node:fs/promises";
import { dirname, join } from "node:path";
import { KEY_FILE_COST_MIN } from "../../crypto/key_file.ts";
import type { ConfigFile } from "../../node/config/config.ts";
import { readKeyFile } from "../../node/config/key_store.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import { formatHostPort } from "../../node/signer/channel.ts";
import { createSignerFolder } from "../../node/signer/folder.ts";
import { loopbackAddressOf, loopbackHost } from "../network/loopback.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { TESTNET_PASSPHRASE } from "../network/parameters.ts";
import { chooseFreePorts } from "../network/ports.ts";
import type { Process, SignedValidator } from "./layout.ts";

const NODE_KEY_FILE = "node.key";

/** Names the signer in the configuration of each node. `keys.json` stays for the commands that an operator signs, and no node reads it. */
export async function moveToSigners(files: NetworkFiles, layout: readonly SignedValidator[], leaseMs?: number): Promise<void> {
  const configs = await Promise.all(firstNodesOf(files).map(readConfigOf));
  const taken = configs.flatMap((config) => [portOf(config), config.rpc.port]);
  const ports = await chooseFreePorts(3 * layout.length, taken);
  const nextPort = (): number => ports.pop() ?? 0;
  for (const { signer, nodes } of layout) {
    const [first] = nodes;
    const keyFile = join(first.folder, "keys.json");
    const port = nextPort();
    const { signerKey: key } = await createSignerFolder({
      folder: signer.folder,
      genesis: join(files.directory, "genesis.json"),
      keys: await readKeyFile(keyFile, TESTNET_PASSPHRASE),
      passphrase: TESTNET_PASSPHRASE,
      cost: KEY_FILE_COST_MIN,
      listen: formatHostPort(loopbackHost(), port),
      leaseMs,
      requireProofs: true,
      nodes: nodes.map(({ name, folder }) => ({ name, keyFile: join(folder, NODE_KEY_FILE) })),
    });
    const config = await readConfigOf(first);
    for (const node of nodes) {
      await mkdir(join(node.folder, "data"), { recursive: true, mode: 0o700 });
      const address = formatHostPort(loopbackHost(), await routed(files, { from: node, to: signer }, port));
      const own = node === first ? {} : { listen: [loopbackAddressOf(nextPort())], rpc: { ...config.rpc, port: nextPort() } };
      await writeConfigOf(node, { ...config, ...own, keyFile: NODE_KEY_FILE, signer: { address, key } });
    }
  }
}

/** Lets every node dial both nodes of each validator, since either may be active. Call it whenever the ports have changed. */
export async function linkNodes(files: NetworkFiles, layout: readonly SignedValidator[]): Promise<void> {
  const firsts = firstNodesOf(files);
  const nodesOf = (index: number): readonly Process[] =>
    layout.find((each) => each.validator === index)?.nodes ?? firsts.slice(index, index + 1);
  for (const from of firsts.flatMap(({ index }) => nodesOf(index))) {
    const peers = [];
    for (const { index: validator } of files.validators) {
      const others = nodesOf(validator).filter(({ index }) => index !== from.index);
      const addresses = others.map(async (to) => loopbackAddressOf(await routed(files, { from, to }, portOf(await readConfigOf(to)))));
      if (others.length > 0) peers.push({ validator, addresses: await Promise.all(addresses) });
    }
    await writeConfigOf(from, { ...(await readConfigOf(from)), peers });
  }
}

const firstNodesOf = ({ validators, builders }: NetworkFiles): readonly Process[] =>
  [...validators, ...builders].map(({ configPath }, index) => ({ index, folder: dirname(configPath) }));

const routed = async ({ route }: NetworkFiles, { from, to }: { readonly from: Process; readonly to: Process }, port: number) =>
  route === undefined
    ? port
    : route({ from: from.index, to: to.index }, port, { from: from.beside ?? from.index, to: to.beside ?? to.index });

const portOf = ({ listen }: ConfigFile): number => Number(listen[0]?.split("/")[4]);

export const configPathOf = ({ folder }: Process): string => join(folder, "config.json");
const readConfigOf = async (node: Process): Promise<ConfigFile> => JSON.parse(await readTextFile(configPathOf(node), "configuration"));
const writeConfigOf = (node: Process, config: ConfigFile): Promise<void> =>
  writeFile(configPathOf(node), `${JSON.stringify(config, undefined, 2)}\n`);
