/** The nodes of a chaos scenario that has builders, or whose validator set changes. Faults and checkers name a node by its index in the
 *  scenario, which is neither its validator index nor its link number (E12), and a builder or a node outside the set proves no
 *  validator's key at all. So the network's directory has `roster/`, with a file for each peer id, in which the node that uses it has
 *  written its index. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { PeerKey } from "../../types/sender.ts";

interface RosterNodes {
  /** Those that are or may become validators. The builders are numbered after them. */
  readonly validators: number;
  readonly builders: number;
  /** The validators' Ed25519 public keys, by node. Undefined if the set never changes. */
  readonly keys?: readonly string[] | undefined;
}

export interface Roster extends RosterNodes {
  /** The index of this node. */
  readonly self: number;
  /** Call before this peer id sends anything to another node. */
  announce(peer: PeerKey): void;
  /** Undefined for a guest. */
  nodeOf(peer: PeerKey): number | undefined;
}

const NODES_FILE = "nodes.json";

export function writeRoster(networkDirectory: string, nodes: RosterNodes): void {
  mkdirSync(join(networkDirectory, "roster"), { recursive: true });
  writeFileSync(join(networkDirectory, "roster", NODES_FILE), JSON.stringify(nodes));
}

/** `nodeDirectory` is `v<i>` or `b<i>` in the network's directory. Undefined: the network has no roster, or the node is not on it. */
export function openRoster(nodeDirectory: string): Roster | undefined {
  const directory = join(nodeDirectory, "..", "roster");
  const [, kind, index] = /^([vb])(\d+)$/.exec(basename(nodeDirectory)) ?? [];
  if (index === undefined || !existsSync(join(directory, NODES_FILE))) return undefined;
  const listed = JSON.parse(readFileSync(join(directory, NODES_FILE), "utf8")) as RosterNodes;
  const self = Number(index) + (kind === "b" ? listed.validators : 0);
  const nodes = new Map<PeerKey, number | undefined>();
  const fileOf = (peer: PeerKey): string => join(directory, peer);
  return {
    ...listed,
    self,
    // A node has the same peer id after a restart, and others may be reading its file.
    announce: (peer) => (existsSync(fileOf(peer)) ? undefined : writeFileSync(fileOf(peer), String(self))),
    nodeOf(peer) {
      if (!nodes.has(peer)) nodes.set(peer, existsSync(fileOf(peer)) ? Number(readFileSync(fileOf(peer), "utf8")) : undefined);
      return nodes.get(peer);
    },
  };
}
