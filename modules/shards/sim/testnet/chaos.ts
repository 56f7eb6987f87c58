/** SH25: validators and their shard workers die while a market moves and its makers cancel. */

import { createRpc } from "../../../../client/rpc.ts";
import { CommandFailure } from "../../../../node/command/failure.ts";
import type { ProcessScenario, Stage } from "../../../../testnet/chaos/process_scenarios/scenario.ts";
import { until, WAIT_MS_MAX } from "../../../../testnet/chaos/process_scenarios/until.ts";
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
      // With two validators down, the chain stands until they are back.
      for (const validator of [WITH_WORKER, WITH_TWO_WORKERS]) {
        await stage.killWorkerInMove(validator);
        await until(`validator ${validator} has stopped with its worker`, async () => {
          return (await stage.status()).validators[validator]?.state === "ended";
        });
        const [reason = ""] = await stage.exits();
        if (!/shard worker \d+ has died/.test(reason)) throw new CommandFailure("crash", reason);
        stage.count("a shard worker dies in a move", { count: 1, unit: "dead workers" });
        await stage.act(`validator ${KILLED} is killed behind the move`, [KILLED], { type: "process", act: "kill", validator: KILLED });
        await restart(stage, [validator, KILLED]);
      }
      await until("a move is announced", async () => Boolean((await look())?.move));
      const kills = [WITH_WORKER, KILLED].map((validator) => ({ type: "process", act: "kill", validator }));
      await stage.act("two validators are killed between the announcement and the move", [WITH_WORKER, KILLED], ...kills);
      await restart(stage, [WITH_WORKER, KILLED]);
      await until("the market has moved three times", async () => ((await look())?.moves ?? 0) >= 3);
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
