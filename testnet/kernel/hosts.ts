/** KN1: the machines of one run under `--kernel`: a namespace, a name and a disk for each node. It performs the kernel's part of faults. */

import { readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import type { FaultAction } from "../../chaos/scenario/manifest.ts";
import type { CommandLine } from "../../command/runtimes.ts";
import { assert, unreachable } from "../../types/assert.ts";
import { loopbackHost } from "../network/loopback.ts";
import type { Pair } from "../proxy/relay.ts";
import { addressOf, dnsNameOf } from "./addresses.ts";
import { createKernelDisk, type KernelDisk } from "./disk.ts";
import { isInOwnNamespaces, scratchPath } from "./namespaces.ts";
import { createKernelNetwork, type Made, madeOnce } from "./network.ts";
import { openResolver } from "./resolver.ts";

export type KernelAction =
  | { readonly type: "drop"; readonly links: Links; readonly chance: number }
  | { readonly type: "reset" | "halfOpen"; readonly links: Links }
  /** loseWrites: the node's process has been killed, and its machine starts again. */
  | { readonly type: "isolate" | "loseWrites" | "deadName"; readonly node: number };

type Links = Pick<Extract<FaultAction, { type: "partition" }>, "groups"> | Pick<Extract<FaultAction, { type: "cut" }>, "from" | "to">;

/** Begins the action under this name. Without an action it ends all of that name. */
export interface KernelCommand {
  readonly type: "kernel";
  readonly slot: string;
  readonly action?: KernelAction;
}

export interface Hosts {
  /** Wraps a node's command so that it runs on the node's machine. */
  commandLineOf(node: number, line: CommandLine): CommandLine;
  /** Mounts each node's disk, and moves its configuration from loopback to its own address. Builders come last. */
  moveIn(configPaths: readonly string[]): void;
  /** Unmounts the disks, and leaves their files in their place. No node may run. */
  moveOut(): void;
  /** All but `loseWrites` is in force when this returns. */
  perform(command: KernelCommand): Promise<void>;
  /** The effects of all faults that began under this name. */
  count(slot: string): number;
  close(): Promise<void>;
}

/** Throws CommandFailure "environment". */
export async function openHosts(nodeCount: number): Promise<Hosts> {
  assert(isInOwnNamespaces(), "KN2: nothing is mounted or linked in the host's namespaces");
  const nodes = Array.from({ length: nodeCount }, (_, node) => node);
  const network = createKernelNetwork(nodeCount, scratchPath());
  const resolver = await openResolver(nodeCount);
  const disks: KernelDisk[] = [];
  const made = new Map<string, Made[]>();

  function make(action: KernelAction): Made | Promise<Made> {
    switch (action.type) {
      case "drop":
        return network.drop(pairsOf(action.links, nodes), action.chance);
      case "reset":
        return madeOnce(network.reset(pairsOf(action.links, nodes)));
      case "halfOpen":
        return madeOnce(network.halfOpen(pairsOf(action.links, nodes)));
      case "isolate":
        return network.drop(pairsOf({ groups: [nodes.filter((node) => node !== action.node)] }, nodes), 1);
      case "loseWrites":
        network.forget(action.node);
        return (disks[action.node] as KernelDisk).losePageCache().then(madeOnce);
      case "deadName":
        return resolver.silence(action.node);
      default:
        return unreachable(action);
    }
  }

  return {
    commandLineOf: network.commandLineOf,
    moveIn(configPaths) {
      for (const [node, path] of configPaths.entries())
        disks.push(createKernelDisk({ image: join(scratchPath(), `disk${node}`), directory: join(dirname(path), "data") }));
      const configs = configPaths.map((path) => JSON.parse(readFileSync(path, "utf8")) as Placed);
      for (const [node, config] of withOwnAddresses(configs).entries())
        writeFileSync(configPaths[node] as string, `${JSON.stringify(config, undefined, 2)}\n`);
    },
    moveOut() {
      for (const disk of disks.splice(0)) disk.close();
    },
    async perform({ slot, action }) {
      const earlier = made.get(slot) ?? [];
      if (action !== undefined) made.set(slot, [...earlier, await make(action)]);
      else for (const each of earlier) each.end();
    },
    count: (slot) => (made.get(slot) ?? []).reduce((sum, each) => sum + each.count(), 0),
    async close() {
      await resolver.close();
      network.close();
    },
  };
}

/** The directions that the fault affects. */
export function pairsOf(links: Links, nodes: readonly number[]): readonly Pair[] {
  const isAffected = ({ from, to }: Pair): boolean =>
    "groups" in links
      ? !links.groups.some((group) => group.includes(from) && group.includes(to))
      : links.from.includes(from) && links.to.includes(to);
  return nodes.flatMap((from) => nodes.flatMap((to) => (from !== to && isAffected({ from, to }) ? [{ from, to }] : [])));
}

/** What a testnet's configuration says about addresses. */
interface Placed {
  readonly listen: readonly [string];
  readonly peers: readonly { readonly addresses: readonly string[] }[];
  readonly rpc: object;
  readonly builder?: { readonly endpoint?: object };
}

/** Peers are listed by name, as the manual advises. Each node keeps its ports. */
function withOwnAddresses(configs: readonly Placed[]): readonly object[] {
  const named = new Map(configs.map(({ listen: [own] }, node) => [own, own.replace(/^\/ip[46]\/[^/]+/, `/dns/${dnsNameOf(node)}`)]));
  return configs.map(({ listen: [own], peers, rpc, builder, ...rest }, node) => ({
    ...rest,
    builder,
    listen: [own.replace(loopbackHost(), addressOf(node))],
    announce: [named.get(own)],
    peers: peers.map((peer) => ({ ...peer, addresses: peer.addresses.map((address) => named.get(address)) })),
    rpc: { ...rpc, host: addressOf(node) },
    ...(builder?.endpoint && { builder: { ...builder, endpoint: { ...builder.endpoint, address: addressOf(node) } } }),
  }));
}
