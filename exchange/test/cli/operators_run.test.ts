/** `network run`, with shell commands in place of a node and its programs. */

import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import t from "tap";
import { supervise } from "../../cli/operators/run.ts";

const IDLE = "trap 'echo stopped; exit' TERM; echo up; touch up; while :; do sleep 0.05; done";

async function run(t, { node, program, stopAt }) {
  const directory = mkdtempSync(join(tmpdir(), "sealstone-run-"));
  t.teardown(() => rmSync(directory, { recursive: true, force: true }));
  const stopping = new AbortController();
  const lines = [];
  function log(line) {
    lines.push(line);
    if (line === stopAt) stopping.abort();
  }
  const services = { node: { name: "v0", arguments: [node] }, programs: [{ name: "p", arguments: [program] }] };
  const commandOf = (words) => ({ command: "sh", args: ["-c", ...words], env: {} });
  return { code: await supervise(services, { directory, signal: stopping.signal, restartMs: 1, graceMs: 600_000, commandOf, log }), lines };
}

t.test("VF10: a program is restarted, the node is not, and its end stops the programs", async (t) => {
  const node = "echo ready; until [ -e up ]; do sleep 0.05; done; exit 129";
  t.same(await run(t, { node, program: `[ -e again ] || { touch again; exit 2; }; ${IDLE}` }), {
    code: 129,
    lines: ["v0 | ready", "p has ended with exit code 2, and will restart", "p | up", "p | stopped"],
  });
});

t.test("VF10: no program starts if the node does not", async (t) => {
  t.same(await run(t, { node: "echo wrong >&2; exit 1", program: IDLE }), { code: 1, lines: ["v0 | wrong"] });
});

t.test("VF10: a signal stops the programs, and then the node", async (t) => {
  const { code, lines } = await run(t, { node: IDLE, program: IDLE.replace("echo stopped", "sleep 0.2; echo stopped"), stopAt: "p | up" });
  t.same([code, lines.slice(2)], [0, ["p | stopped", "v0 | stopped"]]);
});
