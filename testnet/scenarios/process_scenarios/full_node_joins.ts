/** A full node joins a running testnet, as with `add`. */

import type { ProcessScenario } from "./scenario.ts";
import { until } from "./until.ts";

export const fullNodeJoins: ProcessScenario = {
  name: "full_node_joins",
  purpose: "A full node joins a running network and follows it, while a validator is down: whoever is there serves it.",
  validators: 4,
  takesCheckout: false,
  prepare: () => ({
    async tell(stage) {
      await stage.act("kill V3", [3], { type: "process", act: "kill", validator: 3 });
      await stage.act("a full node joins", [], { type: "add" });
      await stage.act("restart V3", [3], { type: "process", act: "restart", validator: 3 });
      await stage.goOn();
      const { finalHeight } = await stage.status();
      await until(
        `the full node has height ${finalHeight}`,
        async () => ((await stage.status()).guests?.[0]?.finalHeight ?? 0) >= finalHeight,
      );
    },
  }),
};
