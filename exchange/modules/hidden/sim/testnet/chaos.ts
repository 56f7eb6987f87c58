/** HO24 on real processes: a holder of the sealing key dies while hidden auctions and deals go on. */

import { createClient } from "../../../../../client/modules/client.ts";
import type { ProcessScenario } from "../../../../../testnet/scenarios/process_scenarios/scenario.ts";
import { until } from "../../../../../testnet/scenarios/process_scenarios/until.ts";
import { hidden } from "../../api.ts";

/** TN50: it has all threads, like validator 0, which stays up. */
const KILLED = 3;

const holderCrash: ProcessScenario = {
  name: "holder_crash",
  purpose: "A holder of the sealing key dies and returns: hidden auctions settle without it and with it, and all money is there.",
  validators: 4,
  takesCheckout: false,
  traffic: { "midpoint-orders": "4", "private-margin": "4" },
  load: 2,
  prepare: () => ({
    async tell(stage) {
      const reader = createClient({ url: (await stage.status()).validators[0]?.rpc ?? "" }).use(hidden).hidden;
      const openedSums = async (): Promise<number> => {
        const read = await reader.status({});
        return (read.ok ? read.value?.opened : undefined) ?? 0;
      };
      let opened = 0;
      const untilMoreOpened = async (what: string): Promise<void> => {
        const before = Math.max(opened, await openedSums());
        await until(what, async () => {
          opened = await openedSums();
          return opened > before;
        });
      };
      await untilMoreOpened("the sums of an auction are decrypted");
      await stage.act(`kill V${KILLED}`, [KILLED], { type: "process", act: "kill", validator: KILLED });
      await untilMoreOpened("three holders decrypt the sums of an auction");
      await stage.act(`restart V${KILLED}, which verifies the proofs that it has missed`, [KILLED], {
        type: "process",
        act: "restart",
        validator: KILLED,
      });
      await stage.goOn();
      await untilMoreOpened("the sums of a further auction are decrypted");
      const { text = "" } = (await stage.concludeWorkload()).hidden ?? {};
      await stage.act(text, []);
    },
  }),
};

export const chaos: readonly ProcessScenario[] = [holderCrash];
