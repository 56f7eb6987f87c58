/** Checks that both packages work without a checkout: packs them, installs each into an empty folder, and runs them there. */

import { existsSync, mkdtempSync, readdirSync, realpathSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import process from "node:process";
import { CommandFailure, messageOf } from "../../command/failure.ts";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { assert } from "../../types/assert.ts";
import { manualPages, readPage } from "../docs/blocks.ts";
import { runManual } from "../docs/run_manual.ts";
import { TARGET } from "./build.ts";
import { installClient, tradeInChromium, tradeOnNode, tradeWithFullPackage } from "./client_check.ts";
import { checkClusterAlone } from "./cluster_alone.ts";
import { checkEmbeddedNode } from "./embedded_node.ts";
import { deadLinksOf } from "./links.ts";
import { requireSmallPage } from "./page_size.ts";
import { createProject, type Project } from "./project.ts";
import { checkReplicas } from "./replica_check.ts";
import { checkTypes } from "./types_check.ts";
import { withVenue } from "./venue.ts";

/** Installed by the check, so that `npm ci` does not have to. */
const PUBLINT = "publint@0.3.25";
/** An install pays for each file three times: when npm lists it, packs it and unpacks it. */
const FILES_MAX = 1_860;

/** `nodeVersion` is the version of Node to install and run it on. Throws CommandFailure "crash" with the cause. */
export async function checkPackage(nodeVersion: string): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-package-"));
  try {
    requireSmallPage(join(TARGET, "client", "dashboard", "built"));
    // Side by side, so that the client cannot resolve the other's packages.
    const full = createProject(join(folder, "full"));
    const client = createProject(join(folder, "client"));
    const [packed, packedClient] = await both(full.install(PROJECT_ROOT, [`node@${nodeVersion}`, PUBLINT]), installClient(client));
    const node = join(full.folder, "node_modules", "node", "bin", "node");
    const publint = join(full.folder, "node_modules", ".bin", "publint");
    await both(checkCommand(full, node), full.run(node, [publint, "run", packedClient, "--strict"]));
    await withVenue(full, node, async (venue) => {
      await both(tradeOnNode(client, venue, node), tradeInChromium(client, venue.buyers.inChromium));
      await tradeWithFullPackage({ full, client }, venue);
    });
    await both(checkEmbeddedNode(full, node), checkTypes(full, node));
    await runInstallingPages({ packed, node });
  } catch (error) {
    throw new CommandFailure("crash", `the package does not work by itself: ${messageOf(error)}`);
  } finally {
    rmSync(folder, { recursive: true, force: true, maxRetries: 5 });
  }
}

/** Waits for both even if one fails, so that no process outlives the folder. */
async function both<First, Second>(first: Promise<First>, second: Promise<Second>): Promise<readonly [First, Second]> {
  await Promise.allSettled([first, second]);
  return [await first, await second];
}

async function checkCommand(project: Project, node: string): Promise<void> {
  const root = join(project.folder, "node_modules", "sealstone");
  requireManual(root);
  const files = readdirSync(root, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile());
  assert(files.length <= FILES_MAX, `the package has at most ${FILES_MAX} files, not ${files.length}`);
  assert(existsSync(join(root, "dist", "client", "dashboard", "built_site", "index.html")), "the package has the built site");
  const command = join(root, "dist", "scripts", "sealstone.js");
  await project.run(node, [command, "testnet", "--duration", "3", "--load", "20"]);
  // The ticket is bundled only for this, and each file that has a stand-in must have kept its own path.
  await project.run(node, [command, "simulate", "--clients", "--seed", "2"]);
  // This loads all that a running signer imports.
  await project.run(node, [command, "signer", "--help"]);
  requirePeersFolder(project.folder, await project.run(node, [command, "install", "--json"], tmpdir()));
  await checkReplicas(project, { node, command });
  await checkClusterAlone(project, { node, command });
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
