/** When a validator asks for the transactions that a proposal names and it lacks. */

import t from "tap";
import { runScenario } from "../../../../simulator/run.ts";
import { parseScenario } from "../../../../simulator/scenario/schema.ts";

const GRACE_US = 10_000;
/** The effects of a step wait for its write. */
const WRITE_US = 4_000;

t.test(
  "R2: a validator that is denied transactions asks for them after the grace period, also soon after an earlier request",
  async (t) => {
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
            { action: "withhold", kinds: "transactions", peers: 0 },
            { action: "withhold", kinds: "vote" },
          ],
        },
      ],
      phases: { faultsMs: 500 },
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
  },
);
