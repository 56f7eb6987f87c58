/** Makes the prebuild that command/prebuild.ts finds. Several processes may do so at once: each builds in a sibling directory and
 *  renames it into place. */

import {
  chmodSync,
  closeSync,
  existsSync,
  fsyncSync,
  mkdirSync,
  mkdtempSync,
  openSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname, join } from "node:path";
import type { Metafile } from "esbuild";
import { PROJECT_ROOT } from "../../command/paths.ts";
import {
  isNodeSource,
  isPrebuildSource,
  LAUNCHER_PROGRAM,
  NODE_PROGRAM,
  PREBUILT_FOLDERS,
  PREBUILT_PROGRAMS,
  type PrebuiltProgram,
  prebuildDirectory,
  THREAD_PROGRAM,
} from "../../command/prebuild.ts";
import { assert } from "../../types/assert.ts";
import { type BundleKind, bundlePrograms, LAZY, NODE_BUNDLE, TESTNET_BUNDLE, THREAD_BUNDLE } from "./bundles.ts";

/** Running programs load parts of their prebuild lazily, so earlier ones are kept for a while. Each has about 40 MB. */
export const PREBUILDS_MAX = 32;

const TESTNET_PROGRAMS: readonly PrebuiltProgram[] = ["scripts/programs/testnet.ts", "scripts/programs/host.ts"];
const SIGNATURE_WORKER: PrebuiltProgram = "node/ingress/signature_worker.ts";
const WITH_OWN_BUNDLE = [...TESTNET_PROGRAMS, NODE_PROGRAM, LAUNCHER_PROGRAM, THREAD_PROGRAM, SIGNATURE_WORKER];

/** Makes the prebuild if it is wanted and missing. Never rejects: without the development packages or write permission, or with an error
 *  in a source, the sources run directly and report the error best. */
export async function providePrebuild(place = prebuildDirectory()): Promise<void> {
  if (place === undefined || existsSync(place)) return;
  await makePrebuild(place, () => prebuildDirectory() === place).catch(() => undefined);
}

/** `isCurrent` is checked at the end, since a source may change during the build. */
export async function makePrebuild(place: string, isCurrent: () => boolean): Promise<void> {
  mkdirSync(dirname(place), { recursive: true });
  const beside = mkdtempSync(`${place}-`);
  try {
    const bundle = (programs: readonly PrebuiltProgram[], kind: BundleKind) =>
      bundlePrograms({ root: PROJECT_ROOT, directory: beside }, programs, kind);
    const others = PREBUILT_PROGRAMS.filter((program) => !WITH_OWN_BUNDLE.includes(program));
    const ofCommands = [await bundle(others, {}), await bundle(TESTNET_PROGRAMS, TESTNET_BUNDLE)];
    const ofNodes = [
      await bundle([NODE_PROGRAM, LAUNCHER_PROGRAM], NODE_BUNDLE),
      await bundle([THREAD_PROGRAM], THREAD_BUNDLE),
      await bundle([SIGNATURE_WORKER], THREAD_BUNDLE),
    ];
    for (const input of [...ofCommands, ...ofNodes].flatMap(({ inputs }) => Object.keys(inputs)).filter(isOwnFile)) {
      const isNamed = PREBUILT_FOLDERS.includes(input.split("/")[0] ?? "") && isPrebuildSource(input);
      assert(isNamed, `a change of ${input} changes the name of the prebuild`);
    }
    for (const input of ofNodes.flatMap((built) => inputsOf([NODE_PROGRAM, THREAD_PROGRAM, SIGNATURE_WORKER], built)).filter(isOwnFile))
      assert(isNodeSource(input), `a change of ${input} changes the first half of the name`);
    // The user who installs is often not the one who runs it.
    chmodSync(beside, statSync(dirname(place)).mode);
    // Syncs the files. A power cut could otherwise leave an empty program, which would exit with success.
    for (const name of [...readdirSync(beside), "."]) sync(join(beside, name));
    if (isCurrent() && !existsSync(place)) renameSync(beside, place);
  } finally {
    rmSync(beside, { recursive: true, force: true });
  }
  removeOldest(dirname(place));
}

const isOwnFile = (input: string): boolean => !input.includes("node_modules/") && !input.startsWith(`${LAZY}:`);

/** The bundled files that these programs import, directly or not. */
function inputsOf(programs: readonly string[], { inputs }: Metafile): readonly string[] {
  const found = new Set(programs.filter((program) => program in inputs));
  // The loop also visits what it adds.
  for (const file of found) for (const { path } of inputs[file]?.imports ?? []) if (path in inputs) found.add(path);
  return [...found];
}

function sync(path: string): void {
  const descriptor = openSync(path, "r");
  try {
    fsyncSync(descriptor);
  } finally {
    closeSync(descriptor);
  }
}

function removeOldest(prebuilds: string): void {
  const all = readdirSync(prebuilds).map((name) => join(prebuilds, name));
  const aged = all.map((path) => ({ path, madeMs: statSync(path, { throwIfNoEntry: false })?.mtimeMs ?? 0 }));
  aged.sort((left, right) => right.madeMs - left.madeMs);
  for (const { path } of aged.slice(PREBUILDS_MAX)) rmSync(path, { recursive: true, force: true });
}
