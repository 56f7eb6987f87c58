/** The threads, time zones and locales that a cluster gives its nodes. */

import { execFile } from "node:child_process";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { CORES_VARIABLE, defaultThreads } from "../../../node/threads/count.ts";
import { chaosEnvironments, describeThreads, inheritedVariables, variablesOf } from "../../../testnet/processes/environments.ts";

const NODES = [0, 1, 2, 3, 4];
const threadsOf = (sharing: Parameters<typeof variablesOf>[1]): readonly number[] =>
  NODES.map((node) => defaultThreads(Number(variablesOf(node, sharing)[CORES_VARIABLE])));

t.beforeEach(() => void delete process.env[CORES_VARIABLE]);

t.test("TN50: chaos mixes threads whatever a node's share of the cores is, and other testnets do not", async (t) => {
  for (const nodes of [1, 5, 10_000]) t.same(threadsOf({ nodes, mixesThreads: true }), [3, 0, 0, 3, 3]);
  t.same(threadsOf({ nodes: 10_000, mixesThreads: false }), [0, 0, 0, 0, 0]);
  t.equal(describeThreads(chaosEnvironments(5)), "threads: 3 on V0, V3, V4; none on V1, V2");
});

t.test("TN50: the variable gives threads to all or none, and a wrong value is refused", async (t) => {
  process.env[CORES_VARIABLE] = "4";
  t.same(threadsOf({ nodes: 5, mixesThreads: true }), [3, 3, 3, 3, 3]);
  process.env[CORES_VARIABLE] = "1";
  t.equal(describeThreads(chaosEnvironments(2)), "threads: none on V0, V1 (set by SEALSTONE_CORES)");
  process.env[CORES_VARIABLE] = "all";
  t.throws(() => chaosEnvironments(4), { code: "usage" });
});

t.test("TN51: the runtime takes the reported time zone and locale, also if the caller has others", async (t) => {
  Object.assign(process.env, { TZ: "Europe/Paris", LC_ALL: "fr_FR.UTF-8" });
  const code = "console.log(new Date(1.8e12).getHours(), new Intl.NumberFormat().resolvedOptions().locale)";
  const seen = chaosEnvironments(4).map(async ({ validator }) => {
    const env = { ...inheritedVariables(), ...variablesOf(validator, { nodes: 4, mixesThreads: true }), NO_COLOR: "1" };
    // Asynchronous, like the supervisor: Deno's synchronous calls also pass on the variables that `env` lacks.
    const { stdout } = await promisify(execFile)(process.execPath, ["deno" in process.versions ? "eval" : "-e", code], { env });
    return stdout.trim();
  });
  t.same(await Promise.all(seen), ["8 en-US", "13 de-DE", "22 tr-TR", "21 ar-EG"]);
});
