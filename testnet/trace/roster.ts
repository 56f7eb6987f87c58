/** The nodes of a chaos scenario whose validator set changes. Faults and checkers name a node by its index in the scenario, which is neither its
 *  validator index nor its link number (E12), and a node outside the set proves no key at all. So the network's directory has `roster/keys.json`,
 *  the Ed25519 public keys by node, and a file for each peer id, in which the node that uses it has written its index. */

import { existsSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { basename, join } from "node:path";
import type { PeerKey } from "../../types/sender.ts";

export interface Roster {
  /** The index of this node. */
  readonly self: number;
  /** Ed25519 public keys, by node. */
  readonly keys: readonly string[];
  /** Call before this peer id sends anything to another node. */
  announce(peer: PeerKey): void;
  /** Undefined for a builder or a guest. */
  nodeOf(peer: PeerKey): number | undefined;
}

export function writeRoster(networkDirectory: string, keys: readonly string[]): void {
  mkdirSync(join(networkDirectory, "roster"), { recursive: true });
  writeFileSync(join(networkDirectory, "roster", "keys.json"), JSON.stringify(keys));
}

/** `nodeDirectory` is `v<i>` in the network's directory. Undefined: the network has no roster, or the node is not on it. */
export function openRoster(nodeDirectory: string): Roster | undefined {
  const directory = join(nodeDirectory, "..", "roster");
  const index = /^v(\d+)$/.exec(basename(nodeDirectory))?.[1];
  if (index === undefined || !existsSync(directory)) return undefined;
  const nodes = new Map<PeerKey, number | undefined>();
  const fileOf = (peer: PeerKey): string => join(directory, peer);
  return {
    self: Number(index),
    keys: JSON.parse(readFileSync(join(directory, "keys.json"), "utf8")) as readonly string[],
    // A validator has the same peer id after a restart, and others may be reading its file.
    announce: (peer) => (existsSync(fileOf(peer)) ? undefined : writeFileSync(fileOf(peer), index)),
    nodeOf(peer) {
      if (!nodes.has(peer)) nodes.set(peer, existsSync(fileOf(peer)) ? Number(readFileSync(fileOf(peer), "utf8")) : undefined);
      return nodes.get(peer);
    },
  };
}
