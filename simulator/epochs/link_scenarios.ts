/** Scenarios about the links that a newcomer needs before it proves readiness (E2). */

import { signedReadinessProofCodec } from "../../types/members/member_request.ts";
import type { EpochScenario, Stage } from "./scenario.ts";

const NEWCOMER = 4;

/** Cuts the newcomer off from these validators. It still follows the chain through the others. Returns what ends the cut. */
function cutOff({ cluster }: Stage, others: readonly number[], newcomer = NEWCOMER): () => void {
  cluster.network.begin(0, { type: "cut", from: others, to: [newcomer] });
  cluster.network.begin(1, { type: "cut", from: [newcomer], to: others });
  cluster.refreshLinks();
  return () => {
    for (const fault of [0, 1]) cluster.network.end(fault);
    cluster.refreshLinks();
  };
}

/** The chain must stay in its first epoch while the newcomer is cut off, for `forMs`. */
function joinCutOff(stage: Stage, { others, forMs }: { readonly others: readonly number[]; readonly forMs: number }): void {
  const heal = cutOff(stage, others);
  let before: { readonly epoch: number | undefined; readonly lag: number } | undefined;
  const heightOf = (node: number): number => stage.cluster.nodes[node]?.replica?.status.executedHeight ?? 0;
  stage.after(300, () => stage.join(NEWCOMER));
  stage.after(forMs, () => {
    before = { epoch: stage.epochOf(0), lag: heightOf(0) - heightOf(NEWCOMER) };
    heal();
  });
  stage.expect("The newcomer follows the chain while it is cut off.", () => before !== undefined && before.lag < heightOf(0) / 2);
  stage.expect("A newcomer without links with a quorum does not become a validator.", () => before?.epoch === 0);
}

export const LINK_SCENARIOS: readonly EpochScenario[] = [
  {
    name: "unreachable-newcomer",
    about: "A newcomer that two of four validators cannot reach is passed over, and becomes a validator once they can.",
    seats: 4,
    nodes: 5,
    epochs: 1,
    play: (stage) => joinCutOff(stage, { others: [2, 3], forMs: 6_000 }),
  },
  {
    name: "newcomer-without-one-link",
    about: "One validator of four that refuses every link does not keep a newcomer out.",
    seats: 4,
    nodes: 5,
    epochs: 1,
    // The newcomer gets only one attempt.
    parameters: { absentMs: 600_000 },
    play(stage) {
      cutOff(stage, [3]);
      stage.after(300, () => stage.join(NEWCOMER));
    },
  },
  {
    name: "newcomer-without-links-beside-a-silent-one",
    about:
      "Two of seven validators refuse every link, and a silent candidate is selected together with the newcomer. It gets in all the same.",
    seats: 7,
    nodes: 9,
    epochs: 1,
    lost: 1,
    transferMs: 400,
    withinMs: 12_000,
    parameters: { epochMsMin: 2_500, answerMs: 700, absentMs: 600_000 },
    play(stage) {
      const [silent, newcomer] = [7, 8];
      const heal = cutOff(stage, [5, 6], newcomer);
      stage.crash(silent);
      stage.after(300, () => [silent, newcomer].forEach(stage.join));
      stage.onEvent((event) => {
        if (event.type === "epochBegan" && event.domain.epoch === 1) stage.after(0, heal);
      });
    },
  },
  {
    name: "newcomer-linked-late",
    about: "A newcomer proves readiness as soon as its last link comes up, without waiting for another block.",
    seats: 4,
    nodes: 5,
    epochs: 1,
    parameters: { answerMs: 20_000, absentMs: 600_000 },
    play(stage) {
      const heal = cutOff(stage, [2, 3]);
      const { cluster, hooks, after } = stage;
      let isProven = false;
      let isProvenAtOnce = false;
      hooks.intercept = (node, effect) => {
        if (node === NEWCOMER && effect.type === "gossipTransactions")
          isProven ||= effect.transactions.some((bytes) => signedReadinessProofCodec.decode(bytes).ok);
        return false;
      };
      after(300, () => stage.join(NEWCOMER));
      // Drops all messages to the newcomer from shortly before its links come up, so that no block can trigger the proof.
      after(2_900, () => {
        hooks.filter = ({ to }) => to !== NEWCOMER;
      });
      after(3_000, () => {
        const wasProven = isProven;
        heal();
        cluster.scheduler.after(20_000, () => {
          isProvenAtOnce = isProven && !wasProven;
          hooks.filter = undefined;
        });
      });
      stage.expect("The newcomer proves readiness when its links come up, and not before.", () => isProvenAtOnce);
    },
  },
];
