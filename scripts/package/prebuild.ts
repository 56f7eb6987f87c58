/** Makes the prebuild that node/command/prebuild.ts finds. Several processes may do so at once: each builds in a sibling directory and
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
  readFileSync,
  renameSync,
  rmSync,
  statSync,
} from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import type { Plugin } from "esbuild";
import { PROJECT_ROOT } from "../../node/command/paths.ts";
import { entryNameOf, PREBUILT_FOLDERS, PREBUILT_PROGRAMS, prebuildDirectory } from "../../node/command/prebuild.ts";
import { assert } from "../../types/assert.ts";

/** Running programs load parts of their prebuild lazily, so earlier ones are kept for a while. Each has about 5 MB. */
export const PREBUILDS_MAX = 32;

/** These packages load binaries relative to their own path. */
const NATIVE_PACKAGES = ["sodium-native", "@chainsafe/blst", "@chainsafe/hashtree"];
/** For packages that are written as CommonJS. */
const REQUIRE = 'import { createRequire as requireAt } from "node:module"; const require = requireAt(import.meta.url);';

/** Worker threads and data files resolve relative to the module's source. */
const SOURCE_URLS: Plugin = {
  name: "source URLs",
  setup(build) {
    build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const places = { url: pathToFileURL(path).href, dirname: dirname(path), filename: path };
      const place = (_: string, name: keyof typeof places): string => JSON.stringify(places[name]);
      return { loader: "ts", contents: readFileSync(path, "utf8").replace(/import\.meta\.(url|dirname|filename)/g, place) };
    });
  },
};

/** Makes the prebuild if it is wanted and missing. Never rejects: without the development packages or write permission, or with an error
 *  in a source, the sources run directly and report the error best. */
export async function providePrebuild(place = prebuildDirectory()): Promise<void> {
  if (place === undefined || existsSync(place)) return;
  await makePrebuild(place, () => prebuildDirectory() === place).catch(() => undefined);
}

/** `isCurrent` is checked at the end, since a source may change during the build. */
export async function makePrebuild(place: string, isCurrent: () => boolean): Promise<void> {
  const { build } = await import("esbuild");
  mkdirSync(dirname(place), { recursive: true });
  const beside = mkdtempSync(`${place}-`);
  try {
    const { metafile } = await build({
      entryPoints: PREBUILT_PROGRAMS.map((program) => ({ in: join(PROJECT_ROOT, program), out: entryNameOf(program) })),
      ...{ absWorkingDir: PROJECT_ROOT, outdir: beside, outExtension: { ".js": ".mjs" }, metafile: true, logLevel: "silent" },
      ...{ bundle: true, splitting: true, format: "esm", platform: "node", target: "esnext" },
      ...{ external: NATIVE_PACKAGES, banner: { js: REQUIRE }, plugins: [SOURCE_URLS] },
    });
    for (const input of Object.keys(metafile.inputs)) {
      const isNamed = input.includes("node_modules/") || (PREBUILT_FOLDERS.includes(input.split("/")[0] ?? "") && input.endsWith(".ts"));
      assert(isNamed, `a change of ${input} changes the name of the prebuild`);
    }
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
