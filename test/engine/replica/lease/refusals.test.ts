/** Every validator has a remote signer, which refuses each node's first request of each kind. No message may be lost for that. */

import t from "tap";
import { parseScenario } from "../../../../chaos/scenario/schema.ts";
import { readCorpusScenario, runScenario } from "../../../support/simulator.ts";

t.setTimeout(600_000);

/** Returns the violation, and the kinds that were signed after a refusal. */
function runRefusing(scenario, observe = () => undefined) {
  const [kinds, refused, signed] = [new Map(), new Set(), new Set()];
  function script({ hooks }) {
    hooks.intercept = (node, { type, id, request }) => {
      if (type === "signMessage") kinds.set(`${node} ${id}`, request.kind);
      return false;
    };
    hooks.receive = (node, input) => {
      if (input.type !== "messageSigned" || input.signature === undefined) return input;
      const kind = kinds.get(`${node} ${input.id}`);
      const isFirst = !refused.has(`${node} ${kind}`);
      refused.add(`${node} ${kind}`);
      if (!isFirst) signed.add(kind);
      return isFirst ? { ...input, signature: undefined } : input;
    };
    return observe;
  }
  return [runScenario(scenario, { script }).violation, [...signed].sort()];
}

t.test("RS8: after refusals the key is generated, the equivocator is reported, and a newcomer replaces it", async (t) => {
  const { scenario } = parseScenario({
    version: 1,
    validators: 5,
    protocol: { proposeDelayMs: 40 },
    sealing: { keygenWindowMs: 500, perSecond: 4, mix: { valid: 1 } },
    workload: { clients: 2, perSecond: 4 },
    members: { seats: 4, parameters: { answerMs: "5s" }, changes: [{ type: "join", validator: 4, at: "1.5s" }] },
    byzantine: [{ validator: 3, strategy: "doubleVote" }],
    signers: { validators: [0, 1, 2, 4] },
    phases: { faultsMs: "2s" },
  });
  let seats: number[] = [];
  const outcome = runRefusing(scenario, (event) => {
    if (event.type === "epochBegan" && event.validator === 0) seats = event.seats.toSorted();
  });
  t.same(outcome, [undefined, ["keygen", "list", "readiness", "report"]]);
  t.same(seats, [0, 1, 2, 4]);
});

t.test("RS1, RS8, MK42: after refusals the free transactions are signed and pooled", async (t) => {
  const scenario = { ...readCorpusScenario("hidden_plain_blocks").scenario, signers: { validators: [0, 1, 2, 3], faults: [] } };
  const [violation, signed] = runRefusing(scenario);
  t.equal(violation, undefined, "the module's workload settles only once the hidden sums are decrypted");
  t.ok(signed.includes("free"));
});
