/** ZK13 on real processes: the operator of a private rollup dies while it proves, and every owner exits. It needs o1js. */

import { createClient } from "../../../../../client/modules/client.ts";
import { CommandFailure } from "../../../../../command/failure.ts";
import type { ProcessScenario } from "../../../../../testnet/scenarios/process_scenarios/scenario.ts";
import { isSoon, until } from "../../../../../testnet/scenarios/process_scenarios/until.ts";
import { type RollupRecord, validity } from "../../api.ts";

const [OWNERS, RESTARTED] = [4, 3];

const operatorGone: ProcessScenario = {
  name: "operator_gone",
  purpose: "The operator of a private rollup dies while it proves: every owner exits with what the settled transfers left.",
  validators: 4,
  takesCheckout: false,
  traffic: { "private-transfers": "20", "kill-operator": true },
  load: 2,
  // A random deposit would keep the escrow from emptying.
  hasOnlyTransfers: true,
  prepare: () => ({
    async tell(stage) {
      const { rollups } = createClient({ url: (await stage.status()).validators[0]?.rpc ?? "" }).use(validity).validity;
      const isRollup = (isSo: (record: RollupRecord) => boolean) => async () => {
        const read = await rollups.get({ rollup: 1 });
        return read.ok && read.value !== undefined && isSo(read.value);
      };
      await until(
        "a batch is settled",
        isRollup(({ batches }) => batches > 0),
      );
      const commands = ["kill", "restart"].map((act) => ({ type: "process", act, validator: RESTARTED }));
      await stage.act(`kill and restart V${RESTARTED}, which verifies the proof again`, [RESTARTED], ...commands);
      const isEmpty = await isSoon(isRollup(({ escrow }) => escrow === 0n));
      // This throws if an owner's call has failed, and so says why the escrow is not empty.
      const { summary, text = "" } = (await stage.concludeWorkload()).validity ?? {};
      if (!isEmpty) throw new CommandFailure("liveness", `ZK8: the escrow is not empty: ${text}`);
      const { exits = 0, keysShown = 0 } = (summary ?? {}) as Partial<Readonly<Record<"exits" | "keysShown", number>>>;
      stage.count("the operator dies while it proves", { count: exits, unit: "forced exits" });
      if (summary !== undefined && exits !== OWNERS) throw new CommandFailure("crash", `ZK8: the exits have failed: ${text}`);
      if (keysShown !== 0) throw new CommandFailure("crash", `ZK16: ${keysShown} exits have published a view key`);
      await stage.act(text, []);
    },
  }),
};

export const chaos: readonly ProcessScenario[] = [operatorGone];
