/** SC12: gives some validators of a seed a remote signer and a second node, after the seed's scenario is drawn. */

import { createStream, type Stream } from "../trace/streams.ts";
import type { Fault, FaultAction, Scenario } from "./manifest.ts";
import { nodesOfValidator, SIGNER_FAULTS, type SignerFault } from "./signer_plan.ts";

const SIGNERS_MAX = 4;
const FAULTS_MAX = 6;
/** `lose` and `stuckLedger` have seeds of their own. */
const PASSING_FAULTS = SIGNER_FAULTS.filter((type) => type !== "lose" && type !== "stuckLedger");
/** Long enough for a lease to run out and for peers to replace the links. */
const FAULT_MS_MAX = 5_000;

/** Byzantine validators keep local keys, which their strategies need. */
export function seedWithSigners(scenario: Scenario): Scenario {
  const { seed, weights, byzantine, phases } = scenario;
  const stream = createStream(seed, "expand/signers");
  const honest = [...weights.keys()].filter((index) => !byzantine.some(({ validator }) => validator === index));
  const validators = stream.shuffled(honest).slice(0, stream.between(1, SIGNERS_MAX));
  const faults = Array.from({ length: stream.between(1, FAULTS_MAX) }, (): SignerFault => {
    const [type, validator] = [stream.pick(PASSING_FAULTS), stream.pick(validators)];
    return { type, validator, atMs: stream.below(phases.faultsMs), forMs: stream.between(20, FAULT_MS_MAX) };
  });
  const signed = { ...scenario, signers: { validators, faults } };
  return {
    ...signed,
    faults: scenario.faults.map((fault): Fault => ({ ...fault, action: withSecondNodes(fault.action, signed, stream) })),
  };
}

/** A second node mostly shares the network faults of the first. */
function withSecondNodes(action: FaultAction, scenario: Scenario, stream: Stream): FaultAction {
  const both = (nodes: readonly number[]): readonly number[] => nodes.flatMap((node) => nodesOfValidator(scenario, node));
  if (action.type === "partition") return { ...action, groups: action.groups.map(both) };
  return "from" in action && stream.chance(0.7) ? { ...action, from: both(action.from), to: both(action.to) } : action;
}
