/** What import and export share (RS15): the node's store and its position, and the names of its key files. */

import { realpathSync } from "node:fs";
import { basename, dirname, parse } from "node:path";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { StoreError } from "../../storage/errors.ts";
import { openFileStore } from "../../storage/file_store.ts";
import type { FileStoreOptions } from "../../storage/file_store_options.ts";
import type { Files } from "../../storage/files/files.ts";
import { readIdentity, type StoredIdentity } from "../../storage/files/identity_file.ts";
import type { Store } from "../../storage/interface.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import { Epoch, View } from "../../types/ids.ts";
import type { NodeConfig } from "../config/config.ts";
import type { Warn } from "../config/json_file.ts";
import { openFailure } from "../driver/store_errors.ts";

export function storeIdentityOf(files: Files, { dataDirectory }: NodeConfig): StoredIdentity | undefined {
  try {
    return readIdentity(files, dataDirectory);
  } catch (cause) {
    throw openFailure(cause, dataDirectory);
  }
}

/** Holds the store open, and so locked against its node, while `use` runs. */
export async function withStore(
  { dataDirectory: directory, counterFile }: NodeConfig,
  options: Pick<FileStoreOptions, "files" | "identity" | "hasRemoteSigner" | "signerMark">,
  use: (store: Store) => Promise<void> | void,
): Promise<void> {
  try {
    const store = await openFileStore({ directory, counterFile, ...options });
    try {
      await use(store);
    } finally {
      await store.close();
    }
  } catch (cause) {
    throw cause instanceof StoreError ? openFailure(cause, directory) : cause;
  }
}

/** The epoch in which the store's node would sign next, the proof that began it, and the view up to which it has forgotten what it
 *  signed (R9). */
export function positionOfStore(
  store: Store,
  firstEpoch: Epoch,
): { readonly epoch: Epoch; readonly boundary: BoundaryProof | undefined; readonly finalView: View } {
  const head = store.recovered.finalHead;
  if (head === undefined) return { epoch: firstEpoch, boundary: undefined, finalView: View.ZERO };
  const { epoch } = head.certificate.ballot;
  const end = store.boundary(epoch);
  if (end !== undefined && end.closing.height <= head.height) return { epoch: Epoch.next(epoch), boundary: end, finalView: head.view };
  const boundary = epoch === firstEpoch ? undefined : store.boundary(Epoch.of(epoch - 1));
  if (epoch !== firstEpoch && boundary === undefined)
    throw new CommandFailure(
      "safety",
      `the store lacks the proof that began its epoch ${epoch}; \`sealstone store check\` shows what is damaged`,
    );
  return { epoch, boundary, finalView: head.view };
}

/** keys.json gives keys.node.json, in the same directory. */
export const nodeKeyFileBeside = (path: string): string => renamed(path, (stem) => `${stem}.node`);

/** keys.node.json gives keys.json again, and standby.key gives standby.validator.key. */
export const validatorKeyFileBeside = (path: string): string =>
  renamed(path, (stem) => (stem.endsWith(".node") ? stem.slice(0, -".node".length) : `${stem}.validator`));

/** Removes a key file, and the file that it links to. A failure is only a warning, since a platform may mount it read-only. */
export function removeKeyFile({ files, warn }: { readonly files: Files; readonly warn: Warn }, path: string): void {
  if (!files.exists(path)) return;
  try {
    const target = realpathSync(path);
    const isLink = target !== `${realpathSync(dirname(path))}/${basename(path)}`;
    for (const each of isLink ? [target, path] : [path]) {
      files.remove(each);
      files.syncDirectory(dirname(each));
    }
  } catch (error) {
    warn(`the key file ${path} is no longer used, but could not be removed (${messageOf(error)}); remove it yourself`);
  }
}

function renamed(path: string, rename: (stem: string) => string): string {
  const { base, name, ext } = parse(path);
  // keys.node, as the import names the node's file beside one without an extension.
  const [stem, extension] = ext === ".node" ? [base, ""] : [name, ext];
  return `${path.slice(0, path.length - base.length)}${rename(stem)}${extension}`;
}
