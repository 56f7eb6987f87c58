/** CU3, CU7: witnesses die with their validators while customers deposit and withdraw. CU112: the quorum then needs both independent ones. */

import { createClient } from "../../../../../client/modules/client.ts";
import type { ProcessScenario } from "../../../../../testnet/scenarios/process_scenarios/scenario.ts";
import { until } from "../../../../../testnet/scenarios/process_scenarios/until.ts";
import { custody } from "../../client/index.ts";

const custodyWitnesses: ProcessScenario = {
  name: "custody_witnesses",
  purpose:
    "One validator and then a second die with their witnesses: money moves with five of six, waits with four, and all of it arrives.",
  validators: 4,
  takesCheckout: false,
  traffic: { custody: true, customers: "3" },
  load: 0,
  prepare: () => ({
    async tell(stage) {
      const client = createClient({ url: (await stage.status()).validators[0]?.rpc ?? "" }).use(custody).custody;
      const act = (label: string, name: "kill" | "restart", validator: number) =>
        stage.act(label, [validator], { type: "process", act: name, validator });
      async function moneyMoves(): Promise<void> {
        const before = await client.status();
        await until("a deposit is credited and a withdrawal is paid", async () => {
          const { deposited, paid } = await client.status();
          return deposited.units > before.deposited.units && paid.units > before.paid.units;
        });
      }
      await act("validator 3 and its witness are killed", "kill", 3);
      await moneyMoves();
      await act("validator 2 and its witness are killed too, which leaves no quorum", "kill", 2);
      await act("validator 3 and its witness come back, and must make the quorum", "restart", 3);
      await moneyMoves();
      await act("validator 2 and its witness come back", "restart", 2);
      await stage.goOn();
      // Its checks say whether the books agree, and every withdrawal is paid or refunded.
      await stage.concludeWorkload();
    },
  }),
};

export const chaos: readonly ProcessScenario[] = [custodyWitnesses];
