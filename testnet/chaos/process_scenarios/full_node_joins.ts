/** A full node joins a running testnet, as with `add`. */

import { CommandFailure } from "../../../node/command/failure.ts";
import type { ProcessScenario } from "./scenario.ts";

const FOLLOWS_MS_MAX = 30_000;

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
      const untilMs = performance.now() + FOLLOWS_MS_MAX;
      for (;;) {
        const { guests: [guest] = [] } = await stage.status();
        const height = guest?.finalHeight ?? 0;
        if (height >= finalHeight) return;
        const detail = `the full node is still at height ${height} ${FOLLOWS_MS_MAX / 1_000} s after ${finalHeight} was final`;
        if (performance.now() > untilMs) throw new CommandFailure("liveness", detail);
      }
    },
  }),
};
