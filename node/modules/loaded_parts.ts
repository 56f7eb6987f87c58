/** NM2: the node parts of a running node. The part of a deferred module takes the place of its stand-in when the module is loaded. */

import { assert } from "../../types/assert.ts";
import type { ListedEntry, NodeModuleEntry } from "./entry.ts";
import { loadNodeParts, type NodePart } from "./host.ts";

type Listener = (part: NodePart, standIn: NodePart) => Promise<void>;

export interface LoadedParts {
  /** In list order. Its elements are replaced. */
  readonly all: readonly NodePart[];
  /** The ids of the deferred modules that are loaded. */
  readonly added: readonly number[];
  /** Takes the entries of one module, and resolves when the listener has. */
  readonly add: (entries: readonly NodeModuleEntry[]) => Promise<void>;
  /** Registers the one listener. */
  follow(listener: Listener): void;
}

export async function loadParts(modules: readonly ListedEntry[]): Promise<LoadedParts> {
  const all = [...(await loadNodeParts(modules))];
  const added: number[] = [];
  let listener: Listener | undefined;
  return {
    all,
    added,
    async add(entries) {
      const index = all.findIndex(({ api }) => api.id === entries[0]?.api.id);
      const standIn = all[index];
      assert(standIn !== undefined, "NM2: a deferred module has a stand-in");
      const part = (await loadNodeParts(entries)).find(({ api }) => api.id === standIn.api.id) ?? { api: standIn.api, node: {} };
      all[index] = part;
      added.push(part.api.id);
      await listener?.(part, standIn);
    },
    follow(given) {
      listener = given;
    },
  };
}
