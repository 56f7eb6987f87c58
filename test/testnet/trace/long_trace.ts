/** A simulated run as a trace of real processes, which the checkers of such processes then read with a small window. */

import process from "node:process";
import { setFlagsFromString } from "node:v8";
import { runInNewContext } from "node:vm";
import { createAuditor } from "../../../chaos/workload/auditor.ts";
import { followsKeygen } from "../../../chaos/workload/auditor_options.ts";
import { runScenario } from "../../../simulator/run.ts";
import { createTraceChecker } from "../../../testnet/trace/trace_checker.ts";
import { eventFromText, eventToText } from "../../../testnet/trace/trace_text.ts";
import { createFixture, modules } from "../../support/simulator.ts";

const UNRECORDED = ["sizes", "snapshot", "evidence", "inputDropped"];
const MESSAGES = { sent: ["list", "shares", "proofs", "seeds"], delivered: ["vote", "proposal", "signatures"] };

export function recordTrace(scenario) {
  const { timeMs } = createFixture(scenario, "fast").genesis;
  const trace = { scenario, lines: [] as string[], truths: undefined, result: undefined };
  const spy = { name: "spy", startWorkload: ({ sealed }) => void Object.assign(trace, { truths: sealed?.truths }) };
  const observe = (event) => {
    if (UNRECORDED.includes(event.type) || MESSAGES[event.type]?.includes(event.message.type) === false) return;
    trace.lines.push(eventToText({ ...event, atUs: event.atUs + timeMs * 1_000 }));
  };
  trace.result = runScenario(scenario, { modules: [...modules, spy], observers: [observe] });
  return trace;
}

/** Returns the checker, and the bytes in use when the chain reached each of `heights`. `change` may replace any trace event. */
export function checkTrace({ scenario, lines, truths: all }, { windowHeights, heights = [], change = (event) => event }) {
  const fixture = createFixture(scenario, "fast");
  const { checked, genesis, chainId } = fixture;
  const forgotten = new Set();
  const truths = { of: (hash) => (forgotten.has(hash) ? undefined : all.of(hash)), forget: (hash) => forgotten.add(hash) };
  const keygen = followsKeygen(scenario, modules) ? fixture.createKeygen(undefined) : undefined;
  const auditor = (cluster) => createAuditor({ cluster, scenario, genesis, chainId, modules, truths, keygen, answersAreLate: true });
  const checker = createTraceChecker({ cluster: checked, scenario, genesisTimeMs: genesis.timeMs, auditor, windowHeights });
  // A client submits the same object each time, and holds it until then.
  const sent = new Map(lines.flatMap((line, at) => (line.startsWith('{"type":"submitted"') ? [[eventFromText(line).hash, { at }]] : [])));
  const bytesInUse: number[] = [];
  let endUs = 0;
  for (const [at, line] of lines.entries()) {
    const event = eventFromText(line);
    const held = event.type === "submitted" && event.hash !== undefined ? sent.get(event.hash) : undefined;
    if (held !== undefined) event.bytes = held.bytes ?? event.bytes;
    if (held !== undefined) held.bytes = held.at === at ? undefined : event.bytes;
    checker.observe(change(event));
    endUs = event.atUs;
    if (event.type === "finalized" && event.blocks.at(-1)?.header.height >= heights[bytesInUse.length]) bytesInUse.push(measure());
  }
  checker.finish(endUs);
  return { checker, bytesInUse };
}

function measure(): number {
  setFlagsFromString("--expose-gc");
  const collect = runInNewContext("gc");
  // The second collection frees the buffers that the first has found.
  collect();
  collect();
  const { heapUsed, arrayBuffers } = process.memoryUsage();
  return heapUsed + arrayBuffers;
}
