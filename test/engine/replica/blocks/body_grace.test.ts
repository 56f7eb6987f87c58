/** When a validator asks for the transactions that a proposal names and it lacks. */

import t from "tap";
import { parseScenario } from "../../../../chaos/scenario/schema.ts";
import { runScenario } from "../../../../simulator/run.ts";

const GRACE_US = 10_000;
/** The effects of a step wait for its write. */
const WRITE_US = 4_000;

/** How long validator 0 waited after each proposal before it asked, while validator 3 treats its transactions by `rule`. */
function waitsUnder(t, rule, more = {}): number[] {
  const { scenario } = parseScenario({
    version: 1,
    application: "null",
    workload: { perSecond: 100, mix: { transfer: 1 } },
    // Without its votes, every view waits for validator 0.
    byzantine: [
      {
        validator: 3,
        strategy: "scheduled",
        schedule: [
          { ...rule, kinds: "transactions", peers: 0 },
          { action: "withhold", kinds: "vote" },
        ],
      },
    ],
    phases: { faultsMs: 500 },
    ...more,
  });
  let proposedUs = 0;
  const waitsUs: number[] = [];
  const observe = ({ type, kind, from, to, atUs, message }) => {
    if (type === "delivered" && kind === "proposal" && to === 0) proposedUs = atUs;
    if (type === "sent" && from === 0 && message.request?.type === "transactions") waitsUs.push(atUs - proposedUs);
  };
  t.equal(runScenario(scenario, { modules: [], observers: [observe] }).violation, undefined);
  t.ok(waitsUs.length >= 5, `${waitsUs.length} requests`);
  t.same(
    waitsUs.filter((waitUs) => waitUs > GRACE_US + WRITE_US),
    [],
  );
  return waitsUs;
}

t.test("R2: a validator that is denied transactions asks after the grace period, and from then on at once", async (t) => {
  const waitsUs = waitsUnder(t, { action: "withhold" });
  t.ok(waitsUs[0] >= GRACE_US, "the first request waits for gossip");
  t.ok(waitsUs.at(-1) <= WRITE_US, "later ones do not, since gossip brought nothing");
});

t.test("R2: where gossip is late but beats the responses, each request waits for the grace period and for no earlier retry", async (t) => {
  const slowResponses = { type: "delay", from: "all", to: 0, by: "200ms..200ms", kinds: ["response"] };
  const waitsUs = waitsUnder(t, { action: "delay", ms: 50 }, { phases: { faultsMs: 2_000 }, faults: [slowResponses] });
  t.ok(waitsUs.filter((waitUs) => waitUs >= GRACE_US).length > waitsUs.length / 2, "the grace period stays");
});
