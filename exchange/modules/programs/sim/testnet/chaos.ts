/** VM14: hostile programs run beside a vault on validators of both runtimes, and one validator has to compile them all again. */

import { createClient } from "../../../../../client/modules/client.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import type { ProcessScenario } from "../../../../../testnet/scenarios/process_scenarios/scenario.ts";
import { until } from "../../../../../testnet/scenarios/process_scenarios/until.ts";
import { programs } from "../../api.ts";
import { programIdOf } from "../../crypto/program_ids.ts";
import { HOSTILE_PROGRAMS, hostileNameOf } from "../../wire/hostile.ts";

const KILLED = 1;

interface Summary {
  readonly calls?: number;
  readonly hostile?: { readonly trapped: number; readonly unexpected: number };
}

const hostilePrograms: ProcessScenario = {
  name: "hostile_programs",
  purpose: "Endless loops, deep recursion, compile bombs and mutated code neither stop nor split validators on Node and Deno.",
  validators: 4,
  takesCheckout: false,
  mixesRuntimes: true,
  traffic: { programs: "20", "hostile-programs": true },
  prepare: () => ({
    async tell(stage) {
      const { instances } = createClient({ url: (await stage.status()).validators[0]?.rpc ?? "" }).use(programs).programs;
      const untilDeployed = (number: number): Promise<void> =>
        until(`${hostileNameOf(number)} is deployed`, async () => {
          const read = await instances.get({ program: programIdOf(hostileNameOf(number)) });
          return read.ok && read.value !== undefined;
        });
      await untilDeployed(HOSTILE_PROGRAMS / 2);
      const commands = ["kill", "restart"].map((act) => ({ type: "process", act, validator: KILLED }));
      await stage.act(`validator ${KILLED} is killed, and compiles the bombs again`, [KILLED], ...commands);
      await untilDeployed(HOSTILE_PROGRAMS - 1);
      await stage.goOn();
      const { summary, text = "" } = (await stage.concludeWorkload()).programs ?? {};
      const { calls = 0, hostile } = (summary ?? {}) as Summary;
      if ((hostile?.unexpected ?? 0) > 0) throw new CommandFailure("crash", `VM14: ${text}`);
      stage.count("hostile programs run", { count: hostile?.trapped ?? 0, unit: "trapped calls" });
      stage.check({ name: "programs.vaultServes", count: calls, unit: "calls of the vault", isRequired: true });
      await stage.act(text, []);
    },
  }),
};

export const chaos: readonly ProcessScenario[] = [hostilePrograms];
