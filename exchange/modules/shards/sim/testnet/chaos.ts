/** SH25: validators and their shard workers die while a market moves and its makers cancel. */

import { createRpc } from "../../../../../client/rpc.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import type { ProcessScenario, Stage } from "../../../../../testnet/scenarios/process_scenarios/scenario.ts";
import { isSoon, WAIT_MS_MAX } from "../../../../../testnet/scenarios/process_scenarios/until.ts";
import { type ShardsResponse, shardsRoute } from "../../../../types/shards/routes.ts";

/** Validator 0 has no workers and is never stopped, so the others' roots are compared with those of inline shards. */
const [WITNESS, WITH_WORKER, WITH_TWO_WORKERS, KILLED] = [0, 1, 2, 3];

const moveCrash: ProcessScenario = {
  name: "move_crash",
  purpose: "Validators and shard workers die while a market moves and its makers cancel: no order, priority or money is lost.",
  validators: 4,
  takesCheckout: false,
  traffic: { shards: "3", "hot-market": true, "shard-workers": "0,1,2,1" },
  prepare: () => ({
    async tell(stage) {
      const rpc = createRpc({ baseUrl: (await stage.status()).validators[WITNESS]?.rpc ?? "", deadlineMs: WAIT_MS_MAX });
      const look = async (): Promise<ShardsResponse | undefined> => {
        const response = await rpc.call(shardsRoute, {});
        return response.ok ? response.value : undefined;
      };
      // On a slow machine the makers do not reach the load at which the planner moves a market.
      const miss = (label: string): void => stage.count(label, { count: 0, unit: "moves" });
      // With two validators down, the chain stands until they are back.
      for (const validator of [WITH_WORKER, WITH_TWO_WORKERS]) {
        await stage.killWorkerInMove(validator);
        const hasDied = await isSoon(async () => (await stage.status()).validators[validator]?.state === "ended");
        if (!hasDied) return miss(`a shard worker of validator ${validator} dies in a move`);
        const [reason = ""] = await stage.exits();
        // A dead worker ends its node with the exit code of any crash, so only the message tells it from a bug.
        if (!/shard worker \d+ has died/.test(reason)) throw new CommandFailure("crash", reason);
        stage.count("a shard worker dies in a move", { count: 1, unit: "dead workers" });
        await stage.act(`validator ${KILLED} is killed behind the move`, [KILLED], { type: "process", act: "kill", validator: KILLED });
        await restart(stage, [validator, KILLED]);
      }
      if (!(await isSoon(async () => Boolean((await look())?.move)))) return miss("two validators are killed before a move");
      const kills = [WITH_WORKER, KILLED].map((validator) => ({ type: "process", act: "kill", validator }));
      await stage.act("two validators are killed between the announcement and the move", [WITH_WORKER, KILLED], ...kills);
      await restart(stage, [WITH_WORKER, KILLED]);
      if (!(await isSoon(async () => ((await look())?.moves ?? 0) >= 3))) miss("the market moves a third time");
      const { text = "" } = (await stage.concludeWorkload()).shards ?? {};
      await stage.act(text, []);
    },
  }),
};

async function restart(stage: Stage, validators: readonly number[]): Promise<void> {
  const starts = validators.map((validator) => ({ type: "process", act: "restart", validator }));
  await stage.act(`validators ${validators.join(" and ")} start again`, validators, ...starts);
  await stage.goOn();
}

export const chaos: readonly ProcessScenario[] = [moveCrash];
