/** CH7, CH10: a channel is closed with an old state while its victim is down and the tower restarts, and the chain halts in that period. */

import { setTimeout as sleep } from "node:timers/promises";
import { createClient } from "../../../../../client/modules/client.ts";
import type { ProcessScenario } from "../../../../../testnet/scenarios/process_scenarios/scenario.ts";
import { until } from "../../../../../testnet/scenarios/process_scenarios/until.ts";
import { channels } from "../../api.ts";

/** More than a testnet's challenge period. */
const HALT_MS = 12_000;
const KILLED = [2, 3];

const staleClose: ProcessScenario = {
  name: "stale_close",
  purpose: "A channel closes at an old state while its victim is down, the tower restarts and the chain halts: the newest state wins.",
  validators: 4,
  takesCheckout: false,
  traffic: { channels: "20", "stale-close": true },
  prepare: () => ({
    async tell(stage) {
      const reader = createClient({ url: (await stage.status()).validators[0]?.rpc ?? "" }).use(channels).channels;
      const isClosing = async (): Promise<boolean> => {
        const page = await reader.channelsFrom({ from: 1 });
        return page.ok && page.value?.channels.some(({ phase }) => phase === "closing") === true;
      };
      await until("a channel is closing", isClosing);
      const commandsOf = (act: string) => KILLED.map((validator) => ({ type: "process", act, validator }));
      await stage.act("a channel is closing, and the chain stands for longer than its period", KILLED, ...commandsOf("kill"));
      await sleep(HALT_MS);
      await stage.act(`validators ${KILLED.join(" and ")} start again`, KILLED, ...commandsOf("restart"));
      await stage.goOn();
      const { summary, text = "" } = (await stage.concludeWorkload()).channels ?? {};
      const { overruled = 0 } = (summary ?? {}) as { readonly overruled?: number };
      stage.count("a channel is closed at an old state", { count: overruled, unit: "overruled states" });
      await stage.act(text, []);
    },
  }),
};

export const chaos: readonly ProcessScenario[] = [staleClose];
