/** Backs up, wipes or restores the store of a validator that is not writing to it. Keys and configuration are left alone. */

import { existsSync } from "node:fs";
import { cp, readdir, rm } from "node:fs/promises";
import { dirname, join } from "node:path";
import { CommandFailure } from "../../command/failure.ts";
import { folderNameOf } from "../processes/cluster.ts";

export interface StoreFaults {
  /** Replaces an earlier backup. */
  backUp(): Promise<void>;
  wipe(): Promise<void>;
  /** Throws CommandFailure "usage" if there is no backup. */
  rollBack(): Promise<void>;
}

/** Builders are numbered after the `validators`. */
interface NodeIndex {
  readonly node: number;
  readonly validators: number;
}

export const storeOf = (network: string, { node, validators }: NodeIndex): string => join(network, folderNameOf(node, validators), "data");

export function storeFaultsOf(network: string, index: NodeIndex): StoreFaults {
  const store = storeOf(network, index);
  const copy = join(dirname(store), "copy");

  async function replace({ from, to }: { readonly from: string; readonly to: string }): Promise<void> {
    await empty(to);
    await cp(from, to, { recursive: true });
  }

  return {
    backUp: () => replace({ from: store, to: copy }),
    wipe: () => empty(store),
    async rollBack() {
      if (!existsSync(copy)) {
        throw new CommandFailure("usage", `there is no copy of this store: "backup ${index.node}" makes one, before the validator goes on`);
      }
      await replace({ from: copy, to: store });
    },
  };
}

/** The directory itself stays, since it may be a mount point. */
async function empty(directory: string): Promise<void> {
  for (const name of existsSync(directory) ? await readdir(directory) : [])
    await rm(join(directory, name), { recursive: true, force: true });
}
