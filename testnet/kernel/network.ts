/** KN1: a network namespace for each node, joined by a bridge. KN4: nftables drops packets on that bridge, where neither end notices, and
 *  `ss` destroys sockets. */

import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import type { CommandLine } from "../../command/runtimes.ts";
import type { Pair } from "../proxy/relay.ts";
import { addressOf, HUB_ADDRESS, IS_IPV6, NODE_LINK, RESOLVERS } from "./addresses.ts";
import { runTool, type Words } from "./tools.ts";

/** A fault that the kernel has begun to make. */
export interface Made {
  /** Its effects so far. It may be called after `end`. */
  count(): number;
  end(): void;
}

/** A fault that is over at once. */
export const madeOnce = (count: number): Made => ({ count: () => count, end: () => undefined });

export interface KernelNetwork {
  /** Wraps a command so that it runs in the node's namespace, under the same pid. */
  commandLineOf(node: number, line: CommandLine): CommandLine;
  /** Drops this share of the packets in these directions. Counts the packets. */
  drop(pairs: readonly Pair[], chance: number): Made;
  /** Destroys the connections of each pair at `from`, which sends `to` a reset. Returns their number. */
  reset(pairs: readonly Pair[]): number;
  /** Destroys the connections of each pair at `from`, and nothing tells `to`. Returns their number. */
  halfOpen(pairs: readonly Pair[]): number;
  /** Destroys what a killed process has left of its connections to other nodes. */
  forget(node: number): void;
  close(): void;
}

const BRIDGE = "hub";
const CHANCE_STEPS = 1_000_000;
/** The family, as nftables names it. */
const IP = IS_IPV6 ? "ip6" : "ip";

/** An address in a filter of `ss`. */
const inFilter = (address: string): string => (IS_IPV6 ? `[${address}]` : address);
/** Without `nodad`, an IPv6 address cannot be bound for its first second. */
const addAddress = (address: string, link: string): string =>
  IS_IPV6 ? `address add ${address}/64 dev ${link} nodad` : `address add ${address}/24 dev ${link}`;

/** `scratch` is a directory for the files that hold the namespaces. */
export function createKernelNetwork(nodeCount: number, scratch: string): KernelNetwork {
  const nodes = Array.from({ length: nodeCount }, (_, node) => node);
  const fileOf = (node: number): string => join(scratch, `net${node}`);
  const inside = (node: number, words: readonly string[]): Words => ["nsenter", `--net=${fileOf(node)}`, ...words];
  let tables = 0;
  connect(nodes, { fileOf, inside });

  /** Each fault has a table of its own, so it ends without touching another. */
  function addRule(match: string): Made {
    const table = `table bridge fault${tables++}`;
    runTool(["nft", "-f", "-"], `${table} { chain faults { type filter hook forward priority 0; ${match} counter drop; }; }\n`);
    const read = (): number => Number(/counter packets (\d+)/.exec(runTool(["nft", `list ${table}`]))?.[1]);
    let last: number | undefined;
    return {
      count: () => last ?? read(),
      end() {
        last = read();
        runTool(["nft", `delete ${table}`]);
      },
    };
  }

  /** Lists, or with `--kill` destroys, the sockets of each `from` that lead to its `to`. */
  function visitSockets(pairs: readonly Pair[], flags: readonly string[]): readonly Socket[] {
    return [...Map.groupBy(pairs, ({ from }) => from)].flatMap(([from, own]) => {
      const filter = own.map(({ to }) => `dst ${inFilter(addressOf(to))}`).join(" or ");
      return socketsIn(runTool(inside(from, ["ss", "-Htn", ...flags, "state", "established", `( ${filter} )`])));
    });
  }

  /** KN8: counts only the connections that are gone afterwards. */
  function destroy(pairs: readonly Pair[]): number {
    const hit = new Set(visitSockets(pairs, ["--kill"]).map(connectionOf));
    for (const left of visitSockets(pairs, [])) hit.delete(connectionOf(left));
    return hit.size;
  }

  return {
    commandLineOf(node, { command, args, env }) {
      const [program, ...words] = inside(node, [command, ...args]);
      return { command: program, args: words, env };
    },
    drop(pairs, chance) {
      if (pairs.length === 0) return madeOnce(0);
      const ways = pairs.map(({ from, to }) => `${addressOf(from)} . ${addressOf(to)}`);
      const draw = chance < 1 ? ` numgen random mod ${CHANCE_STEPS} < ${Math.round(chance * CHANCE_STEPS)}` : "";
      // Only TCP: if neighbour discovery were dropped too, the sender would get an error.
      return addRule(`meta l4proto tcp ${IP} saddr . ${IP} daddr { ${ways.join(", ")} }${draw}`);
    },
    reset: destroy,
    halfOpen(pairs) {
      const sockets = visitSockets(pairs, []);
      if (sockets.length === 0) return 0;
      // The rule stays, since the kernel responds to every later packet of a destroyed connection with a reset.
      const ends = sockets.map(({ local, peer }) => [local, peer].map((end) => end.replace(/^\[?(.+?)\]?:(\d+)$/, "$1 . $2")).join(" . "));
      addRule(`${IP} saddr . tcp sport . ${IP} daddr . tcp dport { ${ends.join(", ")} }`);
      return destroy(pairs);
    },
    forget: (node) => void runTool(inside(node, ["ss", "-Htn", "--kill", "state", "connected", `( not dst ${inFilter(HUB_ADDRESS)} )`])),
    close() {
      runTool(["nft", "flush ruleset"]);
      runTool(["ip", "-batch", "-"], [...nodes.map((node) => `link delete node${node}`), `link delete ${BRIDGE}`, ""].join("\n"));
      runTool(["umount", "-n", ...nodes.map(fileOf)]);
      for (const node of nodes) rmSync(fileOf(node));
    },
  };
}

function connect(
  nodes: readonly number[],
  { fileOf, inside }: { fileOf(node: number): string; inside(node: number, words: readonly string[]): Words },
): void {
  for (const node of nodes) {
    writeFileSync(fileOf(node), "");
    runTool(["unshare", `--net=${fileOf(node)}`, "ip", "link", "set", "lo", "up"]);
  }
  const hub = [
    // Without an address of its own, a bridge takes that of its lowest port.
    `link add name ${BRIDGE} address 02:00:00:00:00:01 type bridge`,
    ...[HUB_ADDRESS, ...RESOLVERS].map((address) => addAddress(address, BRIDGE)),
    `link set ${BRIDGE} up`,
    ...nodes.map((node) => `link add name node${node} type veth peer name ${NODE_LINK} netns "${fileOf(node)}"`),
    ...nodes.map((node) => `link set node${node} master ${BRIDGE} up`),
  ];
  runTool(["ip", "-batch", "-"], `${hub.join("\n")}\n`);
  for (const node of nodes)
    runTool(inside(node, ["ip", "-batch", "-"]), `${addAddress(addressOf(node), NODE_LINK)}\nlink set ${NODE_LINK} up\n`);
}

/** Each end is ADDRESS:PORT, with an IPv6 address in brackets. */
interface Socket {
  readonly local: string;
  readonly peer: string;
}

const socketsIn = (text: string): readonly Socket[] =>
  [...text.matchAll(/(\S+:\d+) +(\S+:\d+)/g)].map(([, local = "", peer = ""]) => ({ local, peer }));

const connectionOf = ({ local, peer }: Socket): string => [local, peer].sort().join();
