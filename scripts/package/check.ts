/** Checks that the package works without a checkout: packs it, installs it into an empty folder, and runs it there. */

import { execFileSync } from "node:child_process";
import { existsSync, mkdtempSync, readdirSync, realpathSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { CommandFailure, messageOf } from "../../node/command/failure.ts";
import { PEERS_VARIABLE } from "../../node/command/peers.ts";
import { findRuntime, PROJECT_ROOT } from "../../node/command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import { manualPages, readPage } from "../docs/blocks.ts";
import { runManual } from "../docs/run_manual.ts";
import { findNpm } from "../gate/npm.ts";
import { TARGET } from "./build.ts";
import { deadLinksOf } from "./links.ts";
import { requireSmallPage } from "./page_size.ts";

/** Ends a step that hangs. On a busy machine the installation takes minutes. */
const DEADLINE_MS = 900_000;
const PROGRAM = `
import { accountFromSeed, createClient, createRpc, generateSeed, testnetAccount } from "sealstone";
import { startTestnet } from "sealstone/testnet";
const missing = await import("sealstone/ccxt").catch((error) => error);
if (!String(missing.message).includes("npm install ccxt")) process.exit(1);
const testnet = await startTestnet({ validators: 1 });
const status = await createRpc({ baseUrl: testnet.urls[0], deadlineMs: 10000 }).status();
const client = createClient({ url: testnet.url, account: testnetAccount(0) });
const payment = await client.pay({ to: testnetAccount(1).id, amount: "12.50 USD" }).finally(() => testnet.stop());
if (payment.proven !== "result") process.exit(1);
if (!status.ok || status.value.finalHeight < 1 || accountFromSeed(generateSeed()) === undefined) process.exit(1);
`;

/** `nodeVersion` is the version of Node to install and run it on. Throws CommandFailure "crash" with the cause. */
export async function checkPackage(nodeVersion: string): Promise<void> {
  const npm = findNpm();
  const node = findRuntime("node");
  assert(npm !== undefined && node !== undefined, "npm makes and installs the package, and brings Node along");
  const folder = mkdtempSync(join(tmpdir(), "sealstone-package-"));
  const run = (command: string, args: readonly string[], cwd = folder): void => {
    const isScript = command.endsWith(".js") || command.endsWith(".mjs");
    const [program, all] = isScript ? [node.executable, [command, ...args]] : [command, args];
    try {
      execFileSync(program, all, { cwd, stdio: ["ignore", 2, 2], timeout: DEADLINE_MS, env: environment(folder) });
    } catch (error) {
      if (Object(error).code !== "ETIMEDOUT") throw error;
      throw new Error(`${[command, ...args].join(" ")} was not done after ${DEADLINE_MS / 1_000} s`, { cause: error });
    }
  };
  try {
    requireSmallPage(join(TARGET, "client", "dashboard", "built"));
    run(npm, ["pack", "--silent", "--ignore-scripts", "--pack-destination", folder], PROJECT_ROOT);
    const [packed] = readdirSync(folder).filter((name) => name.endsWith(".tgz"));
    assert(packed !== undefined, "npm names the package");
    writeFileSync(join(folder, "package.json"), JSON.stringify({ type: "module", allowScripts: { node: true } }));
    run(npm, ["install", "--no-audit", "--no-fund", "--prefer-offline", `./${packed}`, `node@${nodeVersion}`]);
    const runtime = join(folder, "node_modules", "node", "bin", "node");
    requireManual(join(folder, "node_modules", "sealstone"));
    const installed = join(folder, "node_modules", "sealstone", "dist", "scripts", "sealstone.js");
    run(runtime, [installed, "testnet", "--duration", "3", "--load", "20"]);
    // This loads all that a running signer imports.
    run(runtime, [installed, "signer", "--help"]);
    assert(existsSync(join(installed, "..", "..", "client", "dashboard", "built_site", "index.html")), "the package has the built site");
    writeFileSync(join(folder, "program.mjs"), PROGRAM);
    run(runtime, [join(folder, "program.mjs")]);
    requirePeersFolder(
      folder,
      execFileSync(runtime, [installed, "install", "--json"], { cwd: tmpdir(), encoding: "utf8", env: environment(folder) }),
    );
    await runInstallingPages({ packed: join(folder, packed), node: runtime });
  } catch (error) {
    throw new CommandFailure("crash", `the package does not work by itself: ${messageOf(error)}`);
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

function requireManual(root: string): void {
  for (const file of [...manualPages(), "docs/operate/alerts.yaml", "docs/operate/board.json"])
    assert(existsSync(join(root, file)), `the package has ${file}`);
  const dead = deadLinksOf(root);
  if (dead.length > 0) throw new Error(dead.join("\n"));
}

/** `listing` is the JSON of `sealstone install`, which ran in another working directory. */
function requirePeersFolder(project: string, listing: string): void {
  const { folder } = JSON.parse(listing) as { readonly folder: string };
  assert(folder === join(realpathSync(project), ".sealstone", "peers"), `optional peers go into the project, not ${folder}`);
}

/** Runs the pages of the manual that install the package themselves. */
async function runInstallingPages(given: { readonly packed: string; readonly node: string }): Promise<void> {
  const pages = manualPages()
    .map(readPage)
    .filter((page) => page.installsPackage);
  assert(pages.length > 0, "a page of the manual installs the package");
  const failed = await runManual(pages, { ...given, print: (line) => void process.stderr.write(`${line}\n`) });
  if (failed > 0) throw new Error("a page of the manual fails with it");
}

/** Leaves out the settings that npm passes to its scripts, which would affect the npm that is started here, and optional peers. */
function environment(folder: string): NodeJS.ProcessEnv {
  const own = Object.entries(process.env).filter(([name]) => !/^npm_(config_(prefix|local_prefix|global)|package_|lifecycle_)/i.test(name));
  return { ...Object.fromEntries(own), INIT_CWD: folder, [PEERS_VARIABLE]: "", NODE_PATH: "" };
}
