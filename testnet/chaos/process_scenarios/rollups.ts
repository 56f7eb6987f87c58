/** OR29: false claims, a sequencer that is gone, and a chain that stands during a dispute. Each ends with the exit of all users. */

import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "../../../client/modules/client.ts";
import { CommandFailure } from "../../../node/command/failure.ts";
import { rollups } from "../../../types/rollups/rollups.ts";
import type { InferShape } from "../../../types/schema/index.ts";
import type { ProcessScenario, Stage } from "./scenario.ts";
import { until } from "./until.ts";

type State = InferShape<typeof rollups.queries.stateOf.output>;

const SHARED = { validators: 4, takesCheckout: false } as const;

export const falseClaim: ProcessScenario = {
  ...SHARED,
  name: "false_claim",
  purpose: "Claims of a rollup are wrong in a random, the first or the last step, and their claimant disputes itself: all are refuted.",
  traffic: { rollup: "50", "false-claims": true },
  prepare: () => ({
    async tell(stage) {
      await stateWhen(stage, "a false claim is refuted", ({ refuted }) => refuted >= 1);
      await stage.act("kill and restart V1", [1], command("kill", 1), command("restart", 1));
      await stateWhen(
        stage,
        "three false claims are refuted, and a true one is final",
        (state) => state.refuted >= 3 && state.finalSteps > 0,
      );
      await conclude(stage);
    },
  }),
};

export const sequencerGone: ProcessScenario = {
  ...SHARED,
  name: "sequencer_gone",
  purpose: "A rollup's sequencer is killed twice and then stays away: its receipts hold, and every user exits without it.",
  traffic: { rollup: "50", "kill-sequencer": true },
  prepare: () => ({
    async tell(stage) {
      await stateWhen(stage, "a claim of the sequencer is final", ({ finalSteps }) => finalSteps > 0);
      const { restarts = 0 } = await conclude(stage);
      if (restarts === 0) throw new CommandFailure("liveness", "the sequencer was never restarted");
    },
  }),
};

export const haltInDispute: ProcessScenario = {
  ...SHARED,
  name: "halt_in_dispute",
  purpose: "The chain stands for three periods in the middle of a rollup's dispute: no clock runs out, and the false claim is refuted.",
  traffic: { rollup: "50", "false-claims": true, "false-steps": "200" },
  prepare: () => ({
    async tell(stage) {
      const isChallenged = ({ claims, disputes }: State): boolean =>
        disputes.some(({ claim, challenger }) => claims.some((open) => open.claim === claim && open.claimant !== challenger));
      await stateWhen(stage, "a false claim is disputed", isChallenged);
      await stage.act("kill V2 and V3 during a dispute", [2, 3], command("kill", 2), command("kill", 3));
      const { refuted, periodMs } = await stateWhen(stage, "the chain stands in a dispute", isChallenged);
      await sleep(3 * periodMs);
      await stage.act("restart V2 and V3 after three periods", [2, 3], command("restart", 2), command("restart", 3));
      await stage.goOn();
      await stateWhen(stage, "the false claim is refuted", (state) => state.refuted > refuted);
      const read = await (await moduleOf(stage)).events.resolved({ count: 100 });
      const events = read.ok ? read.value.events : [];
      if (events.length === 0 || events.some(({ fields }) => fields.isTimeout))
        throw new CommandFailure("safety", "MK36: a dispute was decided by its clock, although both sides kept moving");
      await conclude(stage);
    },
  }),
};

const command = (act: "kill" | "restart", validator: number) => ({ type: "process", act, validator });

/** Validator 0 is never stopped. */
const moduleOf = async (stage: Stage) => createClient({ url: (await stage.status()).validators[0]?.rpc ?? "" }).use(rollups).rollups;

async function stateWhen(stage: Stage, what: string, isSo: (state: State) => boolean): Promise<State> {
  const module = await moduleOf(stage);
  let state: State | undefined;
  await until(what, async () => {
    const read = await module.stateOf({ rollup: 1 });
    state = read.ok ? read.value : undefined;
    return state !== undefined && isSo(state);
  });
  return state as State;
}

async function conclude(stage: Stage): Promise<{ readonly restarts?: number }> {
  await stage.act("the sequencer is killed for good, and all users exit", []);
  const { summary, text = "" } = (await stage.concludeTraffic()).rollups ?? {};
  const found = (summary ?? {}) as { readonly conserved?: boolean; readonly forcedExits?: number; readonly restarts?: number };
  if (found.conserved !== true || found.forcedExits === 0) throw new CommandFailure("crash", `the rollup has lost calls or money: ${text}`);
  await stage.act(text, []);
  return found;
}
