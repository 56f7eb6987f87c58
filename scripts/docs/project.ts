/** The empty project in which a page runs. Its `sealstone` package forwards to this checkout, so nothing is built or installed. */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { DEFAULT_URL } from "../../client/testnet.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import type { Page } from "./blocks.ts";
import { quote, type Terminal, TRANSCRIPT_VARIABLE } from "./terminal.ts";

interface Manifest {
  readonly version: string;
  readonly peerDependencies: { readonly vitepress: string };
  readonly bin: { readonly sealstone: string };
  readonly exports: Readonly<Record<string, string | { readonly default: string }>>;
}

/** Skips the start-up of the real npx, and never downloads a package. */
const NPX = `#!/usr/bin/env bash
[ "$1" = sealstone ] || { echo "npx $1: the project has only sealstone" >&2; exit 127; }
shift
exec node "$(dirname "$0")/../node_modules/.bin/sealstone" "$@"
`;

/** Readers see what a command prints on a terminal, unless the page pipes or redirects it. */
const AS_ON_TERMINAL = `import { fstatSync, statSync } from "node:fs";
const [output, transcript] = [fstatSync(1), statSync(process.env.${TRANSCRIPT_VARIABLE})];
if (output.dev === transcript.dev && output.ino === transcript.ino) process.stdout.isTTY = true;`;

/** The SDK reads no environment, so its requests to the default address are sent to the port that stands for it. */
const MOVED_DEFAULT_PORT = `const { fetch } = globalThis;
const moved = (url) => url.replace(${JSON.stringify(DEFAULT_URL)}, "http://127.0.0.1:" + process.env.SEALSTONE_PORT);
globalThis.fetch = (to, init) => fetch(to instanceof Request ? to : moved(String(to)), init);
`;

/** The package's entry points: their names in `exports`, and the paths of the sources that they are built from. */
export function entryPoints(): { readonly name: string; readonly source: string }[] {
  return Object.entries(readManifest().exports).flatMap(([name, target]) =>
    typeof target === "string" ? [] : [{ name, source: sourceOf(target.default) }],
  );
}

/** Writes the package into `folder`, which every project lies below. Returns a directory for the front of the PATH. */
export function linkPackage(folder: string, node: string): string {
  const { version, bin } = readManifest();
  const [home, commands, tools] = [join(folder, "node_modules", "sealstone"), join(folder, "node_modules", ".bin"), join(folder, "bin")];
  for (const directory of [home, commands, tools]) mkdirSync(directory, { recursive: true });
  const exports: Record<string, string> = { "./package.json": "./package.json" };
  for (const [index, { name, source }] of entryPoints().entries()) {
    writeFileSync(join(home, `${index}.js`), `import "./default_port.js";\nexport * from ${specifierOf(source)};\n`);
    exports[name] = `./${index}.js`;
  }
  writeFileSync(join(home, "default_port.js"), MOVED_DEFAULT_PORT);
  writeFileSync(join(home, "package.json"), JSON.stringify({ name: "sealstone", version, type: "module", exports }));
  const command = `#!/usr/bin/env node\n${AS_ON_TERMINAL}\nawait import(${specifierOf(sourceOf(bin.sealstone))});\n`;
  writeFileSync(join(home, "command.js"), command, { mode: 0o755 });
  symlinkSync(join(home, "command.js"), join(commands, "sealstone"));
  writeFileSync(join(tools, "npx"), NPX, { mode: 0o755 });
  const postgres = `#!/bin/sh\nexec node ${quote(join(PROJECT_ROOT, "exchange/scripts/docs/postgres.ts"))}\n`;
  writeFileSync(join(tools, "temporary-postgres"), postgres, { mode: 0o755 });
  symlinkSync(node, join(tools, "node"));
  return tools;
}

/** Puts the command of `linkPackage` into the page's own folder, if the page starts it by its path. Other pages keep an empty folder. */
export async function linkCommand(folder: string, { blocks }: Page, terminal: Terminal): Promise<void> {
  const command = "node_modules/.bin/sealstone";
  if (!blocks.some(({ text }) => text.includes(command))) return;
  const link = join(await terminal.directory(), command);
  mkdirSync(dirname(link), { recursive: true });
  symlinkSync(join(folder, command), link);
}

export const readManifest = (): Manifest => JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")) as Manifest;

const sourceOf = (built: string): string => join(PROJECT_ROOT, built.replace("./dist/", "").replace(/\.js$/, ".ts"));

const specifierOf = (path: string): string => JSON.stringify(pathToFileURL(path).href);
