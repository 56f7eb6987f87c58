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
import type { Metafile, Plugin } from "esbuild";
import { PROJECT_ROOT } from "../../node/command/paths.ts";
import {
  entryNameOf,
  isNodeSource,
  isPrebuildSource,
  LAUNCHER_PROGRAM,
  NODE_PROGRAM,
  PREBUILT_FOLDERS,
  PREBUILT_PROGRAMS,
  type PrebuiltProgram,
  prebuildDirectory,
  THREAD_PROGRAM,
} from "../../node/command/prebuild.ts";
import { assert } from "../../types/assert.ts";

/** Running programs load parts of their prebuild lazily, so earlier ones are kept for a while. Each has about 20 MB. */
export const PREBUILDS_MAX = 32;

/** These packages load binaries relative to their own path. */
const NATIVE_PACKAGES = ["sodium-native", "@chainsafe/blst", "@chainsafe/hashtree"];
/** For packages that are written as CommonJS. */
const REQUIRE = 'import { createRequire as requireAt } from "node:module"; const require = requireAt(import.meta.url);';

/** Every node imports these as it starts. As lazy imports they would be some 50 more files to find and link. */
const ALWAYS_IMPORTED =
  /\bimport\(("[./]+\/(?:(?:\w+\/)?node|\w+\/node\/index|(?:markets|members|builders)\/state\/index|validator_process|node\/embedded\/thread|node\/operator\/\w+)\.ts")\)/g;
/** The bundler makes a chunk for each set of lazy imports that share code. If all of them import the node, that is one chunk. */
const NODE_BASE = ["node/operator/command_line.ts", "modules/index.ts"];
const LAZY_PARTS = [
  /[\\/](modules[\\/](?!markets|members|builders)\w+[\\/]state[\\/]index|operator[\\/]successor|metrics[\\/]metrics)\.ts$/,
  /[\\/]node[\\/](signer[\\/]node_keys|lease[\\/](remote_signer|setup)|operator[\\/]handover)\.ts$/,
  /[\\/](node[\\/](keeper|ledger[\\/](local|remote)|modules[\\/]application_file)|(validity|hidden)[\\/]earlier[\\/]version_1)\.ts$/,
  /[\\/]testnet[\\/]\w+[\\/](faulty_parts|wire|recorder|bid_recorder|unheld_bids|state_sync_distances)\.ts$/,
];

const SIGNATURE_WORKER: PrebuiltProgram = "node/ingress/signature_worker.ts";
/** What runs in the process of a node. */
const OF_NODE: readonly PrebuiltProgram[] = [NODE_PROGRAM, LAUNCHER_PROGRAM, THREAD_PROGRAM, SIGNATURE_WORKER];

const isOfNode = (program: PrebuiltProgram): boolean => OF_NODE.includes(program);

function forNodeProgram(source: string, path: string): string {
  const isLazy = LAZY_PARTS.some((part) => part.test(path));
  const imports = isLazy ? NODE_BASE.map((file) => `import ${JSON.stringify(join(PROJECT_ROOT, file))};`) : [];
  const eager = source.replace(ALWAYS_IMPORTED, (_, specifier: string) => {
    const name = `imported${imports.length}`;
    imports.push(`import * as ${name} from ${specifier};`);
    return `Promise.resolve(${name})`;
  });
  return [eager, ...imports].join("\n");
}

/** Worker threads and data files resolve relative to the module's source. */
const sourcesWith = (rewrite: (source: string, path: string) => string): Plugin => ({
  name: "sources",
  setup(build) {
    build.onLoad({ filter: /\.ts$/ }, ({ path }) => {
      const places = { url: pathToFileURL(path).href, dirname: dirname(path), filename: path };
      const place = (_: string, name: keyof typeof places): string => JSON.stringify(places[name]);
      const source = readFileSync(path, "utf8").replace(/import\.meta\.(url|dirname|filename)/g, place);
      return { loader: "ts", contents: rewrite(source, path) };
    });
  },
});

/** A running validator never loads these parts of modules. */
const WITHOUT_SIMULATION_AND_COMMANDS: Plugin = {
  name: "without simulation and commands",
  setup(build) {
    build.onResolve({ filter: /^\.\/\w+\/(sim|commands)\b/ }, ({ path, resolveDir }) => ({
      path: pathToFileURL(join(resolveDir, path)).href,
      external: true,
    }));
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
    const bundle = (programs: readonly PrebuiltProgram[], plugins: Plugin[]) =>
      build({
        entryPoints: programs.map((program) => ({ in: join(PROJECT_ROOT, program), out: entryNameOf(program) })),
        absWorkingDir: PROJECT_ROOT,
        outdir: beside,
        outExtension: { ".js": ".mjs" },
        metafile: true,
        logLevel: "silent",
        bundle: true,
        splitting: true,
        format: "esm",
        platform: "node",
        target: "esnext",
        external: NATIVE_PACKAGES,
        banner: { js: REQUIRE },
        plugins,
        // A node keeps its source in memory, at two bytes a character if one comment is not ASCII. Names stay, for stack traces.
        ...(programs.some(isOfNode) && { minifyWhitespace: true, lineLimit: 200, legalComments: "none" as const }),
      });
    const others = PREBUILT_PROGRAMS.filter((program) => !isOfNode(program));
    const built = [
      await bundle(others, [sourcesWith((source) => source)]),
      await bundle([NODE_PROGRAM, LAUNCHER_PROGRAM], [sourcesWith(forNodeProgram), WITHOUT_SIMULATION_AND_COMMANDS]),
      await bundle([THREAD_PROGRAM], [sourcesWith((source) => source), WITHOUT_SIMULATION_AND_COMMANDS]),
      await bundle([SIGNATURE_WORKER], [sourcesWith((source) => source)]),
    ];
    for (const input of built.flatMap(({ metafile }) => Object.keys(metafile.inputs))) {
      const isNamed = input.includes("node_modules/") || (PREBUILT_FOLDERS.includes(input.split("/")[0] ?? "") && isPrebuildSource(input));
      assert(isNamed, `a change of ${input} changes the name of the prebuild`);
    }
    const imported = built.slice(1).flatMap(({ metafile }) => inputsOf([NODE_PROGRAM, THREAD_PROGRAM, SIGNATURE_WORKER], metafile));
    for (const input of imported)
      assert(input.includes("node_modules/") || isNodeSource(input), `a change of ${input} changes the first half of the name`);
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
