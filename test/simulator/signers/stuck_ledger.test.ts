/** One node of validator 0 gets no more replies from its ledger, while its consensus goes on. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { runScenario } from "../../../simulator/run.ts";

t.setTimeout(600_000);

const HOLDER = 0;
const STANDBY = 4;

/** The time from the fault until the standby is active, and until its first vote. Undefined if that is not during the fault. */
function takeoverWith({ node, atMs, forMs }, given) {
  const { scenario } = parseScenario({ version: 1, phases: { faultsMs: atMs + forMs + 100, settleMsMax: 90_000 }, ...given });
  const times = { activeMs: undefined, votedMs: undefined };
  function observe(event) {
    const ms = event.atUs / 1_000 - atMs;
    if (ms > forMs) return;
    if (event.type === "signer" && event.node === STANDBY && event.what.isActive) times.activeMs ??= ms;
    if (event.type === "sent" && event.from === STANDBY && event.message.type === "vote") times.votedMs ??= ms;
  }
  function script({ nodes, scheduler }) {
    scheduler.after(atMs * 1_000, () => nodes[node].ledgerStall.begin());
    scheduler.after((atMs + forMs) * 1_000, () => nodes[node].ledgerStall.end());
    return () => undefined;
  }
  const { violation } = runScenario(scenario, { modules: [], observers: [observe], script });
  if (violation !== undefined) throw new Error(violation.detail);
  return times;
}

t.test("RS12, RS13: a holder whose ledger hangs is replaced within 15 s, at round trips of 300 ms", async (t) => {
  for (const isNeeded of [false, true]) {
    const { votedMs } = takeoverWith(
      { node: HOLDER, atMs: 9_000, forMs: 16_000 },
      {
        topology: { type: "uniform", delayMs: [148, 150] },
        protocol: { roundTripMs: 300, deltaMsMax: 10_000, heartbeatMs: 1_000, resendMs: 1_500, ledgerMs: [0, 2] },
        workload: { perSecond: 4, mix: { transfer: 1 } },
        signers: { validators: [0] },
        faults: isNeeded ? [{ type: "kill", validator: 3, at: 6_000 }] : [],
      },
    );
    t.ok(votedMs <= 15_000, `${isNeeded ? "three" : "four"} validators up: ${votedMs} ms`);
  }
});

t.test("RS12, RS14: a handover goes to a standby only if it has executed all but 64 blocks", async (t) => {
  const handOverAt = (at: number) =>
    takeoverWith(
      { node: STANDBY, atMs: 1_000, forMs: at + 500 },
      {
        topology: { type: "uniform", delayMs: [4, 5] },
        protocol: { ledgerMs: [0, 2], heartbeatMs: 50 },
        workload: { perSecond: 2, mix: { transfer: 1 } },
        signers: { validators: [0], faults: [{ type: "handover", validator: 0, at }] },
      },
    );
  t.type(handOverAt(1_100).activeMs, "number", "a few blocks behind");
  t.equal(handOverAt(7_000).activeMs, undefined, "six seconds of blocks behind");
});
