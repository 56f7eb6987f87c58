/** Which nodes of a chaos scenario are the validators now, by the boundary proofs that they have saved. Quorums are counted in this set. */

import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { TraceEvent } from "../../chaos/trace/events.ts";

export interface PresentSet {
  observe(event: TraceEvent): void;
  /** By node; 0 for a node outside the set. */
  readonly weights: readonly number[];
  /** Whether one of these nodes knows this set. Nodes that do not cannot be expected to make progress in it (E10). */
  isKnownAmong(nodes: readonly number[]): boolean;
  /** The set has made a block final, or is the first. */
  readonly hasFinalized: boolean;
}

export interface SetChange {
  readonly epoch: number;
  /** The height of the closing block. */
  readonly height: number;
  /** Nodes, by validator index. */
  readonly validators: readonly number[];
}

/** By node. */
export const firstWeightsOf = ({ weights, members }: Pick<Scenario, "weights" | "members">): readonly number[] =>
  weights.map((weight, node) => (node < (members?.seats ?? weights.length) ? weight : 0));

/** `keys`: Ed25519 public keys, by node. `onChange` is called once for each epoch after the first. */
export function createPresentSet(
  scenario: Pick<Scenario, "weights" | "members">,
  { keys, onChange }: { readonly keys: readonly string[]; readonly onChange: (change: SetChange) => void },
): PresentSet {
  let weights = firstWeightsOf(scenario);
  let epoch = 0;
  let finalEpoch = 0;
  const knowing = new Set<number>();
  return {
    observe(event) {
      if (event.type !== "saved") return;
      for (const { closing, nextSet } of event.durable.boundaries ?? []) {
        if (nextSet.epoch > epoch) {
          epoch = nextSet.epoch;
          knowing.clear();
          const validators = nextSet.validators.map(({ ed25519PublicKey }) => keys.indexOf(ed25519PublicKey));
          weights = keys.map((_, node) => nextSet.validators[validators.indexOf(node)]?.weight ?? 0);
          onChange({ epoch, height: closing.height, validators });
        }
        if (nextSet.epoch === epoch) knowing.add(event.validator);
      }
      finalEpoch = Math.max(finalEpoch, event.durable.finality.at(-1)?.certificate.ballot.epoch ?? 0);
    },
    get weights() {
      return weights;
    },
    isKnownAmong: (nodes) => epoch === 0 || nodes.some((node) => knowing.has(node)),
    get hasFinalized() {
      return finalEpoch >= epoch;
    },
  };
}
