/** TH12: a sync that does not return stops the main thread, while the ledger's thread still serves the RPC. */

import { CommandFailure } from "../../../command/failure.ts";
import { ENGINE_SILENT_MS_MAX } from "../../../node/rpc/routes/health.ts";
import { endOf, liveCommandOf } from "../../faults/live_command.ts";
import type { ProcessScenario } from "./scenario.ts";
import { until } from "./until.ts";

const HANG_MS = 3 * ENGINE_SILENT_MS_MAX;
/** Long enough for a busy machine's response, so that only a node without threads misses it. */
const PROBE_MS = ENGINE_SILENT_MS_MAX;

export const hungDisk: ProcessScenario = {
  name: "hung_disk",
  purpose: "A validator's disk hangs for 30 s. Its /health fails meanwhile, so that a probe would restart it, and passes afterwards.",
  validators: 4,
  takesCheckout: false,
  prepare: () => ({
    async tell(stage) {
      const rpc = (await stage.status()).validators[0]?.rpc;
      if (typeof rpc !== "string") throw new CommandFailure("liveness", "V0 serves no RPC");
      const isHealthy = (): Promise<boolean> =>
        fetch(`${rpc}/health`, { signal: AbortSignal.timeout(PROBE_MS) }).then(
          ({ ok }) => ok,
          () => false,
        );
      await until("V0 is healthy", isHealthy);
      const hang = liveCommandOf({ type: "slowDisk", validator: 0, by: HANG_MS }, 4);
      await stage.act("the disk of V0 hangs", [0], hang);
      await until("/health of V0 fails", async () => !(await isHealthy()), HANG_MS);
      await stage.act("the disk of V0 works again", [0], endOf(hang) ?? {});
      await until("V0 is healthy again", isHealthy);
      await stage.goOn();
    },
  }),
};
