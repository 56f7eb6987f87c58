/** A holder has seeded requests signed and is shut out, while the chain needs its validator. Blocks must become final again before the
 *  fault phase ends, since its end would bring the other validators back. */

import t from "tap";
import { parseScenario } from "../../../chaos/scenario/schema.ts";
import { runScenario } from "../../support/simulator.ts";

const FAULTS_MS = 14_000;

const CASES = [
  { name: "one of four is down, and no fast vote is invented", validators: 4, revision: 0, down: [3] },
  { name: "three validators", validators: 3, down: [] },
  { name: "one of five is down, with fast finality", validators: 5, finality: "fast", down: [4] },
];

for (const { name, down, ...chain } of CASES) {
  t.test(`RS10, RS16, FF18: ${name}: the standby works once the hostile node is shut out`, async (t) => {
    const invented = new Set<string>();
    for (const seed of [1, 2, 3, 4, 5]) {
      const { scenario } = parseScenario({
        version: 1,
        seed,
        ...chain,
        protocol: { heartbeatMs: 500, deltaMsMin: 30, deltaMsMax: 250 },
        signers: { validators: [0], faults: [{ type: "hostile", validator: 0, at: 2_000 + 37 * seed }] },
        workload: { clients: 1, perSecond: 2, mix: { transfer: 1 } },
        faults: down.map((validator) => ({ type: "kill", validator, at: 1_000 })),
        phases: { faultsMs: FAULTS_MS },
      });
      let lastFinalMs = 0;
      const observe = ({ type, what, atUs }) => {
        if (type === "signer" && what.isHostile) invented.add(what.payload.kind);
        if (type === "finalized" && atUs < FAULTS_MS * 1_000) lastFinalMs = atUs / 1_000;
      };
      t.equal(runScenario(scenario, { observers: [observe] }).violation, undefined, `seed ${seed}`);
      t.ok(lastFinalMs > FAULTS_MS - 3_000, `seed ${seed}: the last final block is at ${lastFinalMs} ms`);
    }
    t.ok(invented.size >= 3, `signed for the hostile node: ${[...invented]}`);
    t.equal(invented.has("fastVote"), chain.revision !== 0);
  });
}
