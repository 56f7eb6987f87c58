/** The part of blobs in the simulator: a sender, the validators' holders, readers, a model, scenarios and planted bugs. */

import type { ModuleSim } from "../../../../chaos/module_sim.ts";
import { namesModule } from "../../../../chaos/modules/named.ts";
import { blobs } from "../api.ts";
import { model } from "./model.ts";
import { BlobWorkload, PARAMETERS, senderOf } from "./workload.ts";

export const sim: ModuleSim = {
  directory: import.meta.dirname,
  parameters: PARAMETERS,
  readsValidators: true,
  genesis: (keys) => (namesModule(keys.scenario, blobs.name) ? { spenders: [senderOf(keys)] } : undefined),
  startWorkload: (context) =>
    context.nodes && namesModule(context.scenario, blobs.name) ? new BlobWorkload(context, context.nodes) : undefined,
  createTestOracle({ openLedger }) {
    const twin = openLedger(model);
    return {
      follow(block, { stateRoot, receipts }) {
        const modelled = twin.execute(block);
        const codesOf = (all: typeof receipts): string => all.map(({ operationCodes }) => operationCodes[0]).join();
        if (codesOf(modelled.receipts) !== codesOf(receipts)) return "DA11: a result differs from that of the model of blobs";
        return modelled.stateRoot === stateRoot ? undefined : "DA11: the state differs from that of the model of blobs";
      },
    };
  },
};
