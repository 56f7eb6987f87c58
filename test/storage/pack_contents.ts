/** What the packs of a store in `directory` hold, as somebody sees it who reads the disk; and harm to it. */

import type { Files } from "../../storage/files/files.ts";
import { PACK_NAME, type PackEntry, readEntries } from "../../storage/snapshots/pack_file.ts";

/** Every copy, the oldest first. */
export function packedParts(files: Files, directory: string): readonly (PackEntry & { readonly path: string })[] {
  const chunks = `${directory}/snapshots/chunks`;
  const paths = files.list(chunks).flatMap((file) => (PACK_NAME.test(file) ? `${chunks}/${file}` : []));
  return paths.flatMap((path) => readEntries(files, path).map((entry) => ({ ...entry, path })));
}

/** Changes a byte of its latest copy, for good. */
export function damagePart(files: Files, directory: string, name: string | undefined): void {
  const part = packedParts(files, directory).findLast((each) => each.name === name);
  if (part === undefined) throw new Error(`part ${name} is in no pack`);
  damageByte(files, part.path, part.position + (part.length >> 1));
}

export function damageByte(files: Files, path: string, position: number): void {
  const file = files.open(path);
  file.writeAt(
    file.read(position, 1).map((byte) => byte + 1),
    position,
  );
  file.sync();
  file.close();
}
