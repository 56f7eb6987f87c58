/** FF6, FF7, FF10, FF13: one of four is down and only the leader has voted. There can be no TC, so both others must keep its block. */

import { on } from "../../chaos/scenario/build.ts";
import type { Fault } from "../../chaos/scenario/manifest.ts";
import { GENESIS_TIME_MS } from "../../chaos/workload/fixture.ts";
import { NO_BID } from "../../types/blocks/bid.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { delayOf, type Expectations, type FastScenario, keptThenFinal } from "./scenario.ts";
import type { Stage } from "./stage.ts";

const LEADER = 0;
const OTHERS = [1, 2];
const RUNNING = [LEADER, ...OTHERS];
const DOWN = 3;
const DAY_MS = 86_400_000;

export const LONE_VOTES: readonly FastScenario[] = [
  {
    name: "lone-vote",
    about: "One of four is down, and the leader's proposal is lost after its own fast vote.",
    beginsAt: ({ proposer }) => proposer === LEADER,
    play(stage, { header }) {
      stage.after(0, () => stage.crash(DOWN));
      stage.drop(({ kind, view }) => kind === "proposal" && view === header.view);
      return () => keptAlone(stage, header);
    },
  },
  {
    name: "lone-vote-and-restart",
    about: "Only the leader has voted for a block with a bid. Three of four restart just after a snapshot above its executed height.",
    options: { sealing: {}, builders: [{ bundlesPerSecond: 20 }], protocol: { snapshotBlocks: 1 }, phases: { faultsMs: 4_000 } },
    // The leader opens sealed lanes late, so it proposes before it has executed the parent.
    faults: [{ when: on.time(0), action: delayOf({ from: [...OTHERS, DOWN], to: [LEADER], kinds: ["shares", "seeds"], byMs: 30 }) }],
    beginsAt: ({ proposer, bidHash, executedHeight }, parent) =>
      proposer === LEADER && bidHash !== NO_BID && executedHeight < parent.height,
    play(stage, { header }) {
      stage.drop(({ kind, view }) => kind === "proposal" && view === header.view);
      stage.after(50, () => {
        for (const validator of [...RUNNING, DOWN]) stage.crash(validator);
        for (const validator of RUNNING) stage.cluster.startValidator(validator);
      });
      return () => {
        const restarts = stage.events("started").filter(({ life }) => life > 1);
        const snapshots = stage.events("snapshot").filter(({ height }) => height > header.executedHeight);
        return {
          "all three restart after a snapshot above the block's executed height":
            restarts.filter(({ validator, atUs }) => snapshots.some((event) => event.validator === validator && event.atUs < atUs))
              .length === RUNNING.length,
          "no keep is signed before that": stage.ballots("keep", header).every(({ atUs }) => restarts.every((event) => event.atUs < atUs)),
          ...keptAlone(stage, header),
        };
      };
    },
  },
  {
    name: "lone-vote-a-day-ahead",
    about: "All clocks were a day ahead and the leader's still is, so R14 lets only the leader vote, while one of four is down.",
    options: { phases: { faultsMs: 4_000 } },
    faults: [
      ...[...OTHERS, DOWN].map(
        (validator): Fault => ({ when: on.time(0), forMs: 500, action: { type: "clockSkew", validator, offsetMs: DAY_MS } }),
      ),
      { when: on.time(0), action: { type: "clockSkew", validator: LEADER, offsetMs: DAY_MS } },
      { when: on.time(500), action: { type: "clockSkew", validator: LEADER, offsetMs: DAY_MS + 1_000 } },
    ],
    beginsAt: ({ proposer, timeMs }, parent) => proposer === LEADER && timeMs - parent.timeMs >= 1_000,
    play(stage, { header }, parent) {
      const waivedAtUs = stage.cluster.scheduler.nowUs + (header.timeMs - parent.timeMs) * 1_000;
      stage.after(0, () => stage.crash(DOWN));
      return () => ({
        "the parent is a day ahead": parent.timeMs >= GENESIS_TIME_MS + DAY_MS,
        "the others keep the block when they have held it for as long as it is after its parent": stage
          .ballots("keep", header)
          .every(({ validator, atUs }) => validator === LEADER || (atUs >= waivedAtUs && atUs < waivedAtUs + 100_000)),
        ...keptAlone(stage, header),
      });
    },
  },
];

const keptAlone = (stage: Stage, header: BlockHeader): Expectations => ({
  "only the leader signs a fast vote": stage.isSignedBy([LEADER], "fastVote", header),
  "only the other two time out": stage.isSignedBy(OTHERS, "timeout", header),
  "all three keep the block": stage.isSignedBy(RUNNING, "keep", header),
  ...keptThenFinal(stage, RUNNING, header),
});
