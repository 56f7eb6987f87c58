/** Command line of `npm run screenshots`: pictures of the dashboard on a real testnet. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import process from "node:process";
import { CommandFailure, EXIT_CODES } from "../command/failure.ts";
import { helpOf, readOptions } from "../command/options.ts";
import { runCommand } from "../command/run.ts";
import { PROJECT_ROOT } from "../command/runtimes.ts";
import { startShowcase } from "../exchange/scripts/docs/showcase.ts";
import { findChromium } from "./bench/chromium.ts";
import { takeScreenshots } from "./docs/screenshots.ts";

const SVG = "docs/images/chaos-console.svg";

const OPTIONS = {
  out: { type: "string", value: "DIR", about: "also write PNGs of every page there: light, dark and at a phone's width" },
  svg: { type: "string", value: "FILE", about: `where to write the chaos console (${SVG}); the others go beside it` },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run screenshots -- [options]",
  about: "Starts testnets, and draws the trading screen, the chaos console and an application's page as SVGs. Needs Chromium on the PATH.",
  examples: ["npm run screenshots -- --out /tmp/screenshots"],
  notes: "Install the Liberation fonts or Arial first: the SVG is laid out with their metrics.",
});

async function main(args: readonly string[]): Promise<number> {
  const { out, svg, help } = readOptions(args, OPTIONS);
  if (help === true) {
    process.stdout.write(`${USAGE}\n`);
    return EXIT_CODES.ok;
  }
  const chromium = findChromium();
  if (chromium === undefined) throw new CommandFailure("environment", "there is no Chromium on the PATH; install it first");
  // npm runs scripts in the project's root, and a relative path is meant from where the user stands.
  const given = (path: string): string => resolve(process.env.INIT_CWD ?? ".", path);
  // With a registry of its own, the testnet can have the default name while the user runs one too.
  const registry = mkdtempSync(join(tmpdir(), "s"));
  process.env.TMPDIR = registry;
  process.on("exit", () => rmSync(registry, { recursive: true, force: true }));
  await takeScreenshots({
    startVenue: startShowcase,
    chromium,
    svgFile: svg === undefined ? resolve(PROJECT_ROOT, SVG) : given(svg),
    pngDirectory: out === undefined ? undefined : given(out),
    print: (line) => void process.stderr.write(`${line}\n`),
  });
  return EXIT_CODES.ok;
}

await runCommand({ name: "screenshots", run: main });
