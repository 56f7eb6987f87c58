/** OR29: false claims, a sequencer that is gone, and a chain that stands during a dispute. Each ends with the exit of all users.
 *  The testnet's random load also claims, and then lets its clock run out. So the scripts look only at the rollup's own parties. */

import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "../../../../../client/modules/client.ts";
import { orThrow } from "../../../../../client/modules/errors.ts";
import type { EventMethod } from "../../../../../client/modules/interface.ts";
import type { ProcessScenario, Stage } from "../../../../../testnet/scenarios/process_scenarios/scenario.ts";
import { until } from "../../../../../testnet/scenarios/process_scenarios/until.ts";
import { CheckFailure } from "../../../../../testnet/verdict/failures.ts";
import type { Fields, Values } from "../../../../../types/modules/declaration.ts";
import type { InferShape } from "../../../../../types/schema/index.ts";
import { rollups } from "../../api.ts";

type State = InferShape<typeof rollups.queries.stateOf.output>;

const CLOCK_CHECK = "rollups.clocksStandInHalt";
const SHARED = { validators: 4, takesCheckout: false } as const;

const falseClaim: ProcessScenario = {
  ...SHARED,
  name: "false_claim",
  purpose: "Claims of a rollup are wrong in a random, the first or the last step, and their claimant disputes itself: all are refuted.",
  traffic: { rollup: "50", "false-claims": true },
  prepare: () => ({
    async tell(stage) {
      await until("a false claim is refuted", async () => (await countRefuted(stage)) >= 1);
      await stage.act("kill and restart V1", [1], command("kill", 1), command("restart", 1));
      await until("three false claims are refuted", async () => (await countRefuted(stage)) >= 3);
      stage.count("false claims", { count: await countRefuted(stage), unit: "refuted claims" });
      await stateWhen(stage, "a true claim is final", ({ finalSteps }) => finalSteps > 0);
      await conclude(stage);
    },
  }),
};

const sequencerGone: ProcessScenario = {
  ...SHARED,
  name: "sequencer_gone",
  purpose: "A rollup's sequencer is killed twice and then stays away: its receipts hold, and every user exits without it.",
  traffic: { rollup: "50", "kill-sequencer": true },
  prepare: () => ({
    async tell(stage) {
      await stateWhen(stage, "a claim of the sequencer is final", ({ finalSteps }) => finalSteps > 0);
      const { restarts = 0 } = await conclude(stage);
      stage.count("the sequencer is killed and started again", { count: restarts, unit: "restarts" });
    },
  }),
};

const haltInDispute: ProcessScenario = {
  ...SHARED,
  name: "halt_in_dispute",
  purpose: "The chain stands for three periods in the middle of a rollup's dispute: its clocks stand too, and the false claim is refuted.",
  traffic: { rollup: "50", "false-claims": true, "false-steps": "200" },
  prepare: () => ({
    async tell(stage) {
      const parties = await partiesOf(stage);
      const isChallenged = ({ claims, disputes }: State): boolean =>
        claims.some(
          ({ claim, claimant }) =>
            parties.has(claimant) &&
            disputes.some((each) => each.claim === claim && each.challenger !== claimant && parties.has(each.challenger)),
        );
      await stateWhen(stage, "a false claim is disputed", isChallenged);
      await stage.act("kill V2 and V3 during a dispute", [2, 3], command("kill", 2), command("kill", 3));
      const state = await stateWhen(stage, "the rollup is read", () => true);
      // On a slow machine the dispute may end before the kills.
      stage.count("the chain stands in a dispute", { count: Number(isChallenged(state)), unit: "open disputes" });
      await sleep(3 * state.periodMs);
      const refuted = await countRefuted(stage);
      await stage.act("restart V2 and V3 after three periods", [2, 3], command("restart", 2), command("restart", 3));
      await stage.goOn();
      // The clocks are read directly. A timeout would not show it, since the moves themselves may use up a clock on a slow machine.
      const after = await stateWhen(stage, "the rollup is read", () => true);
      const leftOutMs = Number(after.blockTimeMs - state.blockTimeMs - (after.disputeMs - state.disputeMs));
      if (leftOutMs < 2 * state.periodMs)
        throw new CheckFailure(CLOCK_CHECK, "safety", `MK36: the clocks left out only ${leftOutMs} ms of a halt of three periods`);
      stage.check({ name: CLOCK_CHECK, count: 1, unit: "halts" });
      await until("the false claim is refuted", async () => (await countRefuted(stage)) > refuted);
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

/** The module's workload has the last accounts, and the first of them is the sequencer. */
async function partiesOf(stage: Stage): Promise<ReadonlySet<string>> {
  const { sequencer } = await stateWhen(stage, "the rollup exists", () => true);
  const accounts = stage.files.accounts.map(({ account }) => account);
  return new Set(accounts.slice(accounts.indexOf(sequencer)));
}

/** The ends of all disputes in which both sides are parties. */
async function resolvedAmongParties(stage: Stage) {
  const [{ events }, parties] = [await moduleOf(stage), await partiesOf(stage)];
  const [resolved, claimed] = [await readAll(events.resolved), await readAll(events.claimed)];
  const own = new Set(claimed.filter(({ claimant }) => parties.has(claimant)).map(({ claim }) => claim));
  return resolved.filter(({ claim, challenger }) => own.has(claim) && parties.has(challenger));
}

const countRefuted = async (stage: Stage): Promise<number> =>
  (await resolvedAmongParties(stage)).filter(({ outcome }) => outcome === "refuted").length;

async function readAll<F extends Fields>(read: EventMethod<F>): Promise<readonly Values<F>[]> {
  const found: Values<F>[] = [];
  for (let before: string | undefined, hasMore = true; hasMore; hasMore = before !== undefined) {
    const { events, next } = orThrow(await read({ before, count: 100 }), { what: "The rollup's events cannot be read" }).value;
    found.push(...events.map(({ fields }) => fields));
    before = next;
  }
  return found;
}

async function conclude(stage: Stage): Promise<{ readonly restarts?: number }> {
  await stage.act("the sequencer is killed for good, and all users exit", []);
  const { summary, text = "" } = (await stage.concludeWorkload()).rollups ?? {};
  const found = (summary ?? {}) as { readonly forcedExits?: number; readonly restarts?: number };
  stage.count("the sequencer stays away", { count: found.forcedExits ?? 0, unit: "forced exits" });
  await stage.act(text, []);
  return found;
}

export const chaos: readonly ProcessScenario[] = [falseClaim, sequencerGone, haltInDispute];
