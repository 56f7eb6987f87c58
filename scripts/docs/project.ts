/** The empty project in which a page runs. Its `sealstone` package forwards to this checkout, so nothing is built or installed. */

import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { DEFAULT_URL } from "../../client/testnet.ts";
import { PROJECT_ROOT } from "../../node/command/paths.ts";
import { TRANSCRIPT_VARIABLE } from "./terminal.ts";

interface Manifest {
  readonly version: string;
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

/** Writes the package into `folder`, which every project lies below. Returns a directory for the front of the PATH. */
export function linkPackage(folder: string, node: string): string {
  const { version, bin, exports } = JSON.parse(readFileSync(join(PROJECT_ROOT, "package.json"), "utf8")) as Manifest;
  const [home, commands, tools] = [join(folder, "node_modules", "sealstone"), join(folder, "node_modules", ".bin"), join(folder, "bin")];
  for (const directory of [home, commands, tools]) mkdirSync(directory, { recursive: true });
  writeFileSync(join(home, "default_port.js"), MOVED_DEFAULT_PORT);
  const entries = Object.entries(exports).map(([name, target], index) => {
    if (typeof target === "string") return [name, target];
    writeFileSync(join(home, `${index}.js`), `import "./default_port.js";\nexport * from ${sourceOf(target.default)};\n`);
    return [name, `./${index}.js`];
  });
  writeFileSync(
    join(home, "package.json"),
    JSON.stringify({ name: "sealstone", version, type: "module", exports: Object.fromEntries(entries) }),
  );
  writeFileSync(join(home, "command.js"), `#!/usr/bin/env node\n${AS_ON_TERMINAL}\nawait import(${sourceOf(bin.sealstone)});\n`, {
    mode: 0o755,
  });
  symlinkSync(join(home, "command.js"), join(commands, "sealstone"));
  writeFileSync(join(tools, "npx"), NPX, { mode: 0o755 });
  symlinkSync(node, join(tools, "node"));
  return tools;
}

/** The source from which a file of the package is built, as a string literal. */
function sourceOf(built: string): string {
  return JSON.stringify(pathToFileURL(join(PROJECT_ROOT, built.replace("./dist/", "").replace(/\.js$/, ".ts"))).href);
}
