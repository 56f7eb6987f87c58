/** FF1, FF5, FF8: views in which the honest validators sign different vote payloads, because the leader equivocates or the network is
 *  slow. */

import { on } from "../../chaos/scenario/build.ts";
import type { Fault } from "../../chaos/scenario/manifest.ts";
import { TimestampMs } from "../../types/ids.ts";
import { delayOf, type FastScenario, keptThenFinal } from "./scenario.ts";
import type { Stage } from "./stage.ts";

function twoBlocks(name: string, { forA, forB, byzantine }: Record<"forA" | "forB" | "byzantine", readonly number[]>): FastScenario {
  const validators = forA.length + forB.length + byzantine.length;
  const leader = validators - 1;
  return {
    name,
    about: `The leader of ${validators} validators gives block A to ${forA.length} and block B to ${forB.length}, then falls silent.`,
    options: { validators },
    byzantine,
    beginsAt: ({ proposer }) => proposer === leader,
    play(stage, proposal) {
      const a = proposal.header;
      const b = { ...a, timeMs: TimestampMs.plus(a.timeMs, 1) };
      stage.silenceByzantine();
      stage.after(0, () => {
        stage.send(leader, forA, { type: "proposal", proposal });
        stage.send(leader, forB, { type: "proposal", proposal: stage.sign({ ...proposal, header: b }) });
      });
      const hasProof = (each: number): boolean =>
        stage.events("saved").some(({ validator, durable }) => validator === each && durable.beaten?.[0]?.headers.length === 2);
      const hasEvidence = (each: number): boolean => stage.events("evidence").some(({ validator }) => validator === each);
      return () => ({
        "each signs a fast vote for the block that it got": stage.isSignedBy(forA, "fastVote", a) && stage.isSignedBy(forB, "fastVote", b),
        "only the voters of B store a proof, with two headers, that their block is beaten": forB.every(hasProof) && !forA.some(hasProof),
        "all keep A, and only its voters keep B": stage.isSignedBy(stage.honest, "keep", a) && stage.isSignedBy(forB, "keep", b),
        "all hold evidence against the leader": stage.honest.every(hasEvidence),
        ...keptThenFinal(stage, stage.honest, a),
      });
    },
  };
}

const SUBSTITUTE_LEADER: FastScenario = {
  name: "substitute-leader",
  about: "One of seven is down and paused. Others lead its views, and their blocks there are ordinary, since F is above Q.",
  options: { validators: 7 },
  faults: [{ when: on.time(0), action: { type: "crash", validator: 3, unsynced: "kept" } }],
  beginsAt: ({ proposer, view }) => proposer !== view % 7,
  play:
    (stage, { header }) =>
    () => ({
      "the block gets ordinary votes": stage.ballots("vote", header).length > 0 && stage.isSignedBy([], "fastVote", header),
      "it becomes final": stage.finalityOf(0, header) !== undefined,
    }),
};

const SLOW_MS = 400;
const SLOW_FROM_MS = 300;

/** The leader's half votes and the other half times out, so a view has neither a QC nor a TC. */
const slowHalves = (forMs: number): Fault[] => [
  { when: on.time(SLOW_FROM_MS), forMs, action: delayOf({ from: [0, 1], to: [2, 3], byMs: SLOW_MS }) },
  { when: on.time(SLOW_FROM_MS), forMs, action: delayOf({ from: [2, 3], to: [0, 1], byMs: SLOW_MS }) },
];

/** Validator 0's entries into views by a KC. */
const keptEntriesOf = (stage: Stage) => stage.events("enteredView").filter(({ validator, by }) => validator === 0 && by === "KC");

/** Whether each validator has finalized the block of each view that ended in a KC. */
const areKeptBlocksFinal = (stage: Stage): boolean =>
  keptEntriesOf(stage).every(({ view }) =>
    stage
      .events("signedProposal")
      .some(
        ({ proposal: { header } }) =>
          header.view === view - 1 && stage.honest.every((each) => stage.finalityOf(each, header) !== undefined),
      ),
  );

const SLOW_NETWORKS: readonly FastScenario[] = [
  {
    name: "slow-for-ten-views",
    about: "Delays between two halves stay above three times the largest Δ for ten views and more. Then all kept blocks become final.",
    options: { protocol: { deltaMsMax: 80 }, phases: { faultsMs: 11_000 } },
    faults: slowHalves(9_000),
    beginsAt: () => true,
    play: (stage) => () => ({
      "ten views in a row end in a KC": keptEntriesOf(stage).some(({ view }, index, all) => all[index + 9]?.view === view + 9),
      "their blocks become final": areKeptBlocksFinal(stage),
    }),
  },
  {
    name: "slow-for-good",
    about: "Delays between two halves rise above 3Δ and stay there. Views that end in a KC raise Δ until blocks become final again.",
    options: { protocol: { deltaMsMin: 20 }, phases: { faultsMs: 8_000 } },
    faults: slowHalves(8_000),
    beginsAt: () => true,
    play: (stage) => () => ({
      "Δ doubles between views that end in a KC": keptEntriesOf(stage).some(
        ({ deltaMs = 0 }, index, all) => (all[index + 1]?.deltaMs ?? 0) >= 2 * deltaMs,
      ),
      "their blocks become final while the network is slow": areKeptBlocksFinal(stage),
    }),
  },
];

export const SPLIT_VOTES: readonly FastScenario[] = [
  twoBlocks("two-blocks", { forA: [0, 1], forB: [2], byzantine: [3] }),
  twoBlocks("two-blocks-of-seven", { forA: [0, 1, 2], forB: [3, 4], byzantine: [5, 6] }),
  SUBSTITUTE_LEADER,
  ...SLOW_NETWORKS,
];
