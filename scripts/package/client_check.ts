/** Checks `@sealstone/client` in a project that has nothing else: its size, and the example of its README on Node and in Chromium. */

import { deepStrictEqual } from "node:assert";
import { lstatSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import process from "node:process";
import { build } from "esbuild";
import { assert } from "../../types/assert.ts";
import { findChromium, openBrowser } from "../bench/chromium.ts";
import { blocksOf } from "../docs/blocks.ts";
import { CLIENT_TARGET } from "./client_build.ts";
import type { Project } from "./project.ts";
import type { Venue } from "./venue.ts";

const INSTALLED_BYTES_MAX = 25_000_000;
const TRADED = { status: "filled", proven: "result" };

const ON_NODE = `
import * as sdk from "@sealstone/client";
import { loadFastBls } from "@sealstone/client/bls";
import { buy } from "./example.js";
await loadFastBls();
console.log(JSON.stringify({ order: await buy(JSON.parse(process.argv[2])), exports: Object.keys(sdk) }));
`;

/** Resolves to the packed file. No install script runs, so nothing is compiled. */
export async function installClient(project: Project): Promise<string> {
  const packed = await project.install(CLIENT_TARGET, ["--ignore-scripts"]);
  const modules = join(project.folder, "node_modules");
  const entries = readdirSync(modules, { recursive: true, encoding: "utf8" });
  const bytes = entries.reduce((sum, path) => sum + lstatSync(join(modules, path)).size, 0);
  process.stderr.write(`@sealstone/client installs ${(bytes / 1e6).toFixed(1)} MB\n`);
  assert(bytes <= INSTALLED_BYTES_MAX, `the client installs at most ${INSTALLED_BYTES_MAX} bytes, not ${bytes}`);
  const [example] = blocksOf(join(modules, "@sealstone", "client", "README.md"));
  assert(example !== undefined, "the client's README has an example");
  writeFileSync(join(project.folder, "example.js"), example.text);
  return packed;
}

/** `--no-addons` makes every native package fail to load. */
export async function tradeOnNode(project: Project, { buyers, exports }: Venue, node: string): Promise<void> {
  writeFileSync(join(project.folder, "program.js"), ON_NODE);
  const printed = await project.run(node, ["--no-addons", "program.js", JSON.stringify(buyers.onNode)]);
  deepStrictEqual(JSON.parse(printed), { order: TRADED, exports });
}

/** The manual imports `sealstone` itself in a browser. */
export async function tradeWithFullPackage(
  { full, client }: Readonly<Record<"full" | "client", Project>>,
  { buyers }: Venue,
): Promise<void> {
  const example = readFileSync(join(client.folder, "example.js"), "utf8");
  writeFileSync(join(full.folder, "example.js"), example.replace('"@sealstone/client"', '"sealstone"'));
  await tradeInChromium(full, buyers.withFullPackage);
}

/** Without Chromium it only bundles, and says so. */
export async function tradeInChromium({ folder }: Project, buyer: object): Promise<void> {
  const bundled = await build({
    absWorkingDir: folder,
    entryPoints: ["example.js"],
    bundle: true,
    format: "esm",
    minify: true,
    write: false,
  });
  const executable = findChromium();
  if (executable === undefined) {
    process.stderr.write("skip: the client was bundled but not run in a browser, since no Chromium is on the PATH\n");
    return;
  }
  await using server = createServer((request, response) => {
    if (request.url === "/example.js") response.writeHead(200, { "content-type": "text/javascript" }).end(bundled.outputFiles[0]?.text);
    else response.writeHead(200, { "content-type": "text/html" }).end("<!doctype html>");
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  await using browser = await openBrowser(executable);
  const page = await browser.newPage();
  await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
  deepStrictEqual(await page.evaluate(`import("/example.js").then(({ buy }) => buy(${JSON.stringify(buyer)}))`), TRADED);
}
