/** UP15, VF32: finds the programs in a network's directory that have other settings than the venue file, and replaces their files. */

import { chmodSync, chownSync, existsSync, mkdirSync, renameSync, statSync, writeFileSync } from "node:fs";
import { dirname, join, normalize } from "node:path";
import process from "node:process";
import { isDeepStrictEqual } from "node:util";
import { CommandFailure, messageOf } from "../../../command/failure.ts";
import { readTextFile } from "../../../node/config/text_file.ts";
import { MANIFESTS, secretIn, withSecrets } from "../../../testnet/export/kubernetes.ts";
import type { PlacedProgram } from "../../../testnet/export/parts.ts";
import { unitOf, withCredentials } from "../../../testnet/export/systemd.ts";
import { documentOf } from "../../venue_file/document.ts";
import { VENUE_FILE } from "../../venue_file/program_settings.ts";
import type { VenueModule, VenueProgram, VenueReader } from "../../venue_file/venue.ts";
import { newFolderOf, programFilesOf } from "../network_venue.ts";
import { hostFoldersOf, type NetworkFolder } from "./network_folder.ts";

export interface OutdatedFile {
  readonly path: string;
  readonly text: string;
  readonly isNew: boolean;
}

type Merge = NonNullable<VenueProgram["merge"]>;
type Program = Pick<PlacedProgram, "name" | "files"> & { readonly merge: Merge };

/** The path and the text of the venue file. */
type VenueText = Readonly<Record<"file" | "text", string>>;

const replace: Merge = ({ wanted }) => wanted;

/** What has been moved to its host is left out. Throws CommandFailure. */
export async function outdatedFilesOf(
  { programs = [] }: Pick<VenueModule, "programs">,
  { folder, ...venue }: VenueText & { readonly folder: NetworkFolder | undefined },
): Promise<readonly OutdatedFile[]> {
  if (folder === undefined || folder.isTestnet) return [];
  const roots = [folder.path, ...hostFoldersOf(folder)];
  const outdated: OutdatedFile[] = [];
  for (const program of programs) {
    const name = program.account;
    const folders = folder.names.has(name) ? existingIn(roots, name) : [join(folder.path, name)];
    const manifests = existingIn([folder.path, join(folder.path, MANIFESTS)], `${name}.yaml`);
    const wantedIn = (path: string) =>
      wantedOf(program, async (file) => (existsSync(join(path, file)) ? readDeployed(join(path, file)) : undefined), venue);
    for (const path of folders) outdated.push(...(await outdatedIn(path, await wantedIn(path))));
    for (const path of manifests) {
      const wanted = await wantedOf(program, async (file) => secretIn(await readDeployed(path), { name, file }), venue);
      outdated.push(...(await edited(path, (text) => withSecrets(text, wanted))));
    }
    for (const path of existingIn(roots, unitOf(name))) {
      const [own = folders[0]] = existingIn([dirname(path)], name);
      if (own === undefined) continue;
      const wanted = await wantedIn(own);
      outdated.push(...(await edited(path, (text) => withCredentials(text, wanted))));
    }
  }
  return outdated;
}

/** The files that a folder or a Secret should have. `read` gives those that it has. */
async function wantedOf(program: VenueProgram, read: (file: string) => Promise<string | undefined>, venue: VenueText): Promise<Program> {
  const { account: name, reader, files, merge = replace } = program;
  const local = reader && (await read(reader.local.name));
  let named = local === undefined ? VENUE_FILE : reader?.venueNamedIn(local);
  // A local file with a syntax error must not be taken for a copy of the settings, and be replaced.
  if (named === null) named = (await read(VENUE_FILE)) === undefined ? undefined : VENUE_FILE;
  if (reader === undefined || named === undefined) return { name, merge, files: await programFilesOf({ files }, venue.file) };
  // Its operator keeps the venue file elsewhere.
  if (normalize(String(named)) !== VENUE_FILE) return { name, merge, files: {} };
  const wanted = await newFolderOf({ ...program, secrets: [] }, venue);
  if (local !== undefined) delete wanted[reader.local.name];
  return { name, files: wanted, merge: (file) => (file.name === VENUE_FILE && hasSameSettings(reader, file) ? file.present : file.wanted) };
}

/** A change of another section needs no restart. */
function hasSameSettings({ settingsIn }: VenueReader, { present, wanted }: Parameters<Merge>[0]): boolean {
  const settingsOf = (text: string): unknown => settingsIn(documentOf(text, { file: VENUE_FILE }));
  try {
    return present === wanted || isDeepStrictEqual(settingsOf(present), settingsOf(wanted));
  } catch (error) {
    if (error instanceof CommandFailure) return false;
    throw error;
  }
}

const readDeployed = (path: string): Promise<string> => readTextFile(path, "the file");

const existingIn = (folders: readonly string[], name: string): readonly string[] =>
  folders.map((folder) => join(folder, name)).filter((path) => existsSync(path));

async function outdatedIn(folder: string, { files, merge }: Program): Promise<readonly OutdatedFile[]> {
  const outdated: OutdatedFile[] = [];
  for (const [name, text] of Object.entries(files)) {
    const path = join(folder, name);
    outdated.push(
      ...(existsSync(path) ? await edited(path, (present) => merge({ name, present, wanted: text })) : [{ path, text, isNew: true }]),
    );
  }
  return outdated;
}

async function edited(path: string, edit: (text: string) => string): Promise<readonly OutdatedFile[]> {
  const present = await readDeployed(path);
  const text = edit(present);
  return text === present ? [] : [{ path, text, isNew: false }];
}

/** The former file is kept, since an operator may have edited it. Throws CommandFailure "environment". */
export function replaceFile({ path, text, isNew }: OutdatedFile): void {
  try {
    mkdirSync(dirname(path), { recursive: true });
    const { uid, gid, mode } = statSync(isNew ? dirname(path) : path);
    let kept = 1;
    while (existsSync(`${path}.old${kept}`)) kept++;
    if (!isNew) renameSync(path, `${path}.old${kept}`);
    writeFileSync(path, text, { mode: 0o600 });
    if (!isNew) chmodSync(path, mode & 0o777);
    // A container's user could not read a file of root.
    if (process.getuid?.() === 0) chownSync(path, uid, gid);
  } catch (error) {
    throw new CommandFailure("environment", `${path} cannot be written: ${messageOf(error)}`);
  }
}
