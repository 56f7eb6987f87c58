/** SP19: a temporary copy of a checkout, patched for measuring. Both sides of a comparison get the same patches. */

import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { usageFailure } from "../../../../command/failure.ts";
import { PREBUILT_FOLDERS } from "../../../../command/prebuild.ts";
import { type Checkout, pathIn } from "../../../../scripts/bench/checkout.ts";

const PROBE_FILE = "node/bench_probe.ts";
const FILES = ["package.json", "package-lock.json", "tsconfig.json", "deno.json", "deno.lock"];

export const PATCHES: readonly (readonly [file: string, found: RegExp, replacement: string])[] = [
  // The closed loop bounds the load, so admission control admits any backlog.
  ["node/limits.ts", /(const ADMISSION_LIMITS\b.*\s+waitMsMax:) \d+/, "$1 Number.POSITIVE_INFINITY"],
  // An overloaded machine must not close the markets.
  ["exchange/modules/oracles/wire/feeds.ts", /(const REPORT_AGE_MS_MAX =) \w+/, "$1 60_000"],
  // M7 is alert for the first 256 blocks after a start, which would be the whole run.
  ["engine/replica/backlog.ts", /^ {2}#calmCount = 0;/m, "#calmCount = ALERT_EXECUTIONS;"],
  [
    "node/ingress/signature_worker.ts",
    /function createVerifier\(.*\{$/m,
    "$& const free = probe.acceptingVerifier(); if (free) return free;",
  ],
  ["crypto/ed25519_sodium.ts", /const verifyEd25519\b.*\{$/m, "$& probe.noteCheck();"],
  ["node/driver/effects.ts", /broadcast\(\{ type: "vote", vote \}\);/, "probe.noteVote(effect.ballot); $&"],
  ["node/driver/effects.ts", /broadcast\(\{ type: "proposal", proposal \}\);/, "probe.noteProposal(effect.header); $&"],
  ["node/machine/application.ts", /const result = ledger\.execute\(block\);/, "$& probe.noteExecution(block);"],
  // Bundling the commands would take longer than a short run.
  ["scripts/package/prebuild.ts", /await bundle\((others|TESTNET_PROGRAMS),/g, 'await bundle(["node/ingress/signature_worker.ts"],'],
  // Every thread imports this file, and so the probe.
  ["node/machine/native_bytes.ts", /$/, "void probe.PROBE;"],
];

/** Fills `root`, and makes its prebuild. Throws CommandFailure "usage" if a patch does not fit. */
export async function makePatchedCopy(source: Checkout, root: string): Promise<Checkout> {
  for (const name of [...PREBUILT_FOLDERS, "integrations", ...FILES]) {
    if (existsSync(join(source.root, name))) cpSync(join(source.root, name), join(root, name), { recursive: true });
  }
  mkdirSync(join(root, "node_modules"));
  for (const name of readdirSync(join(source.root, "node_modules"))) {
    if (name !== ".cache") symlinkSync(join(source.root, "node_modules", name), join(root, "node_modules", name));
  }
  cpSync(join(import.meta.dirname, "probe.ts"), join(root, PROBE_FILE));
  for (const [file, patches] of Map.groupBy(PATCHES, ([path]) => pathIn(root, path))) {
    let text = existsSync(join(root, file)) ? readFileSync(join(root, file), "utf8") : "";
    for (const [, found, replacement] of patches) {
      if (text.search(found) < 0)
        throw usageFailure(`cpu-orders cannot measure ${source.name}: ${file} has no ${found}; it needs 0.4.0 or later`);
      text = text.replace(found, replacement);
    }
    writeFileSync(
      join(root, file),
      `import * as probe from "${"../../../../scripts/bench/".repeat(file.split("/").length - 1)}${PROBE_FILE}";\n${text}`,
    );
  }
  const bundler = (await import(
    pathToFileURL(join(root, "scripts/package/prebuild.ts")).href
  )) as typeof import("../../../../scripts/package/prebuild.ts");
  await bundler.providePrebuild();
  return { name: source.name, root };
}
