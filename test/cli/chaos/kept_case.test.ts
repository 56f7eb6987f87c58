/** Which runs of `chaos` keep the directories of their networks. No validator runs: the directories are written here. */

import assert from "node:assert/strict";
import { existsSync, mkdirSync, readdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import { scenario } from "../../../chaos/scenario/build.ts";
import { withKeptFiles } from "../../../cli/chaos/kept_case.ts";
import { CommandFailure } from "../../../command/failure.ts";
import { registryPath } from "../../../command/testnet_registry.ts";
import { useOwnRegistry } from "../../testnet/own_registry.ts";

const folder = useOwnRegistry(t);
const before = process.env.SEALSTONE_KEPT ?? "";
process.env.SEALSTONE_KEPT = join(folder, "kept");
t.teardown(() => void Object.assign(process.env, { SEALSTONE_KEPT: before }));
mkdirSync(registryPath());

const each = { type: "scenario", name: "two", replayCommand: "chaos", scenario: scenario("two").build() };
const ended = (outcome: string) => () => ({ result: { ok: outcome === "held", verdict: { outcome }, violations: [] } });
const failing = (code: "usage" | "liveness") => () => {
  throw new CommandFailure(code, "no final block");
};

/** The names in the kept directory, after two clusters have ended. */
async function keptAfter(end: () => unknown, { keep = false, signal = new AbortController().signal } = {}) {
  let kept: { directory: string; leftOut: string[] } | undefined;
  const output = { say: () => undefined, event: (event) => (kept = event) };
  await withKeptFiles({ each, options: { driver: "process", keep }, output, signal }, async (onEnded) => {
    for (const cluster of [0, 1]) {
      const network = join(registryPath(), "network");
      mkdirSync(join(network, "v0", "facts"), { recursive: true });
      writeFileSync(join(network, "v0", cluster === 0 ? "log" : "facts/cut"), "");
      onEnded(network, cluster);
    }
    return end();
  }).catch((error) => assert.equal(error.message, "no final block"));
  assert.deepEqual(readdirSync(registryPath()), [], "nothing stays among the running testnets");
  return kept && [...readdirSync(kept.directory).sort(), existsSync(join(kept.directory, "network/v0/log")), ...kept.leftOut];
}

t.test("DB5: all clusters are kept if the run is violated, is inconclusive or fails at its start, and with --keep", async (t) => {
  const all = ["network", "network.1", "run.json", "scenario.yaml", true, "the beginning of the trace in network.1/v0/facts"];
  for (const end of [ended("violated"), ended("inconclusive"), failing("liveness")]) t.same(await keptAfter(end), all);
  t.same(await keptAfter(ended("held"), { keep: true }), all);
});

t.test("DB5: nothing is kept of a run that passes, or that the user has ended", async (t) => {
  t.equal(await keptAfter(ended("held")), undefined);
  t.equal(await keptAfter(failing("usage")), undefined);
  t.equal(await keptAfter(failing("liveness"), { signal: AbortSignal.abort() }), undefined);
});
