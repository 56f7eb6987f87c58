/** Bundles programs with esbuild, for a checkout's prebuild. Finding and linking files is the larger part of loading,
 *  so the code that a program always needs goes into few files. Lazy imports stay lazy. */

import { globSync, readFileSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { pathToFileURL } from "node:url";
import type { Metafile, Plugin } from "esbuild";
import { entryNameOf, type PrebuiltProgram } from "../../command/prebuild.ts";

export interface BundleTarget {
  readonly root: string;
  readonly directory: string;
}

export interface BundleKind {
  /** Patterns of the files that nearly every run needs. They and their imports become one chunk. */
  readonly base?: readonly string[];
  /** Matches lazy imports that every run makes. They become static. */
  readonly eager?: RegExp;
  /** It runs in the process of a node, which never loads the modules' simulation and commands. */
  readonly isOfNode?: boolean;
}

export const NODE_BUNDLE: BundleKind = {
  base: ["node/operator/command_line.ts", "modules/list.ts"],
  eager:
    /\bimport\(("[./]+\/(?:(?:(?:members|builders|symbols|rent)\/)?node|(?:fees|namespaces)\/node\/index|(?:members|builders)\/state\/index|validator_process|node\/embedded\/thread|node\/operator\/\w+)\.[jt]s")\)/g,
  isOfNode: true,
};
export const THREAD_BUNDLE: BundleKind = { isOfNode: true };
/** What writes the network's files is left out, since it loads while the validators do. */
export const TESTNET_BUNDLE: BundleKind = {
  base: ["modules/index.ts", "{,exchange/}modules/*/sim/testnet/index.ts", "testnet/options/options.ts", "testnet/run.ts"],
};

/** The namespace of the modules that stand in for lazy imports. It is a prefix of their names among a bundle's inputs. */
export const LAZY = "lazy";
/** These packages load binaries relative to their own path. */
export const NATIVE_PACKAGES = ["sodium-native", "@chainsafe/blst", "@chainsafe/hashtree"];
/** For packages that are written as CommonJS. */
const REQUIRE = 'import { createRequire as requireAt } from "node:module"; const require = requireAt(import.meta.url);';

export async function bundlePrograms(target: BundleTarget, programs: readonly PrebuiltProgram[], kind: BundleKind): Promise<Metafile> {
  const { build } = await import("esbuild");
  const { root, directory } = target;
  const base = (kind.base ?? []).flatMap((pattern) => globSync(pattern, { cwd: root }).sort());
  const { metafile } = await build({
    entryPoints: programs.map((program) => ({ in: join(root, program), out: entryNameOf(program) })),
    absWorkingDir: root,
    outdir: directory,
    outExtension: { ".js": ".mjs" },
    metafile: true,
    logLevel: "silent",
    bundle: true,
    splitting: true,
    format: "esm",
    platform: "node",
    target: "esnext",
    external: NATIVE_PACKAGES,
    // Its main file hides its imports from bundlers.
    alias: { "jsonc-parser": "jsonc-parser/lib/esm/main.js" },
    banner: { js: REQUIRE },
    plugins: [
      ownFiles(kind),
      ...(kind.isOfNode === true ? [withoutSimulationAndCommands()] : []),
      ...(base.length > 0 ? [withBase(root, base)] : []),
    ],
    // A node keeps its source in memory, at two bytes a character if one comment is not ASCII. Names stay, for stack traces.
    ...(kind.isOfNode === true && { minifyWhitespace: true, lineLimit: 200, legalComments: "none" as const }),
  });
  return metafile;
}

function ownFiles({ eager }: BundleKind): Plugin {
  return {
    name: "own files",
    setup(build) {
      build.onLoad({ filter: /\.ts$/, namespace: "file" }, ({ path }) => {
        const positions = positionsOf(path);
        const position = (_: string, name: keyof typeof positions): string => positions[name];
        const source = readFileSync(path, "utf8").replace(/import\.meta\.(url|dirname|filename)/g, position);
        return { loader: "ts", contents: eager === undefined ? source : withStaticImports(source, eager) };
      });
    },
  };
}

/** The expressions that replace `import.meta` in a file. Worker threads and data files resolve relative to the file, not to the bundle. */
function positionsOf(path: string): Readonly<Record<"url" | "dirname" | "filename", string>> {
  return { url: JSON.stringify(pathToFileURL(path).href), dirname: JSON.stringify(dirname(path)), filename: JSON.stringify(path) };
}

function withStaticImports(source: string, eager: RegExp): string {
  const imports: string[] = [];
  const rewritten = source.replace(eager, (_, specifier: string) => {
    const name = `imported${imports.length}`;
    imports.push(`import * as ${name} from ${specifier};`);
    return `Promise.resolve(${name})`;
  });
  return [rewritten, ...imports].join("\n");
}

/** As modules/list.ts imports them. The venue file's parts of the cluster's modules are commands too. */
const SIMULATION_AND_COMMANDS = /^(\.|\.\.\/exchange\/modules)\/\w+\/(sim|commands)\b|^\.\.\/exchange\/venue_file\/modules\//;

function withoutSimulationAndCommands(): Plugin {
  return {
    name: "without simulation and commands",
    setup(build) {
      build.onResolve({ filter: SIMULATION_AND_COMMANDS }, ({ path, resolveDir }) => {
        const file = join(resolveDir, path);
        return { path: pathToFileURL(file).href, external: true };
      });
    },
  };
}

/** The bundler makes a chunk for each set of lazy imports that share code. If all of them import the base, that is one chunk. */
function withBase(root: string, base: readonly string[]): Plugin {
  const imports = base.map((file) => `import ${JSON.stringify(join(root, file))};`).join("\n");
  return {
    name: "with base",
    setup(build) {
      build.onResolve({ filter: /^\.\.?\/.*\.[jt]s$/ }, ({ path, resolveDir, kind }) => {
        const file = join(resolveDir, path);
        if (kind !== "dynamic-import" || relative(root, file).includes("node_modules")) return undefined;
        // The chunk of an index file is named after its folder.
        return { path: relative(root, file).replace(/\/index\.[jt]s$/, ".index"), namespace: LAZY, pluginData: file };
      });
      build.onLoad({ filter: /./, namespace: LAZY }, ({ pluginData }) => ({
        contents: `${imports}\nexport * from ${JSON.stringify(pluginData)};`,
        resolveDir: root,
      }));
    },
  };
}
