/** GR1, GR2: votes that were lost on their way around missing links must arrive when they are resent. */

import { setTimeout as sleep } from "node:timers/promises";
import { NETWORK_LIMITS } from "../../../p2p/limits.ts";
import { endOf, liveCommandOf } from "../../faults/live_command.ts";
import type { ProcessScenario, Stage } from "./scenario.ts";
import { until } from "./until.ts";

const ALL = [0, 1, 2, 3, 4];
/** Every validator has timed out by then, and its vote has been lost. */
const OUTAGE_MS = 5_000;
/** Without repetitions the chain stands still until gossip has forgotten the lost votes. */
const RECOVERY_MS_MAX = NETWORK_LIMITS.gossipSeenMs - 2 * OUTAGE_MS;

export const resentVotes: ProcessScenario = {
  name: "resent_votes",
  purpose: "Five validators in a ring, so that each quorum needs gossip, lose their votes in an outage. The resent ones end it.",
  validators: ALL.length,
  takesCheckout: false,
  prepare: () => ({
    chaos: { breaksConnections: true },
    async tell(stage) {
      const ways = ALL.map((from) => ({ from: [from], to: [2, 3].map((step) => (from + step) % ALL.length) }));
      const label = "only neighbours reach each other";
      await stage.act(label, ALL, ...(["reset", "freeze"] as const).map((act) => ({ type: "connections", act, label, ways })));
      await untilFinal(stage, { what: "blocks are final in the ring", blocks: 10 });
      const outage = liveCommandOf({ type: "drop", from: ALL, to: ALL, chance: "100%", kinds: ["proposal", "timeout"] }, ALL.length);
      await stage.act("proposals and timeouts are lost", ALL, outage);
      await sleep(OUTAGE_MS);
      await stage.act("the outage ends", ALL, endOf(outage) ?? {});
      await untilFinal(stage, { what: "blocks are final after the outage", blocks: 2, waitMsMax: RECOVERY_MS_MAX });
      await stage.act("heal", ALL, { type: "heal" });
      await stage.goOn();
    },
  }),
};

async function untilFinal(stage: Stage, goal: { readonly what: string; readonly blocks: number; readonly waitMsMax?: number }) {
  const height = (await stage.status()).finalHeight + goal.blocks;
  await until(goal.what, async () => (await stage.status()).finalHeight >= height, goal.waitMsMax);
}
