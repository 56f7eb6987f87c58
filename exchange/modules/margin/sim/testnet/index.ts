/** Margin's part of a testnet: perpetuals on the oracles' feeds, with automatic traders, and a check that their money is conserved. */

import { usageFailure } from "../../../../../command/failure.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import type { VenueHooks } from "../../../../testnet/workload.ts";
import { perpsOf } from "../../../oracles/sim/testnet/options.ts";
import { TESTNET_FEEDS_MAX } from "../../../oracles/sim/testnet/price_paths.ts";
import { DEFAULT_CONTRACT_FEES } from "../../wire/contracts.ts";
import { MARGIN_KINDS } from "../../wire/query_outputs.ts";
import { accountsFor, type PerpSettings } from "./parameters.ts";

export const testnet: ModuleTestnet<PerpSettings> & VenueHooks = {
  options: {
    perps: { type: "string", value: "N", default: "2", about: `perpetual markets, each with a price feed, up to ${TESTNET_FEEDS_MAX}` },
    "margin-kind": {
      type: "string",
      key: "kind",
      value: "KIND",
      default: "portfolio",
      about: "the kind of margin: portfolio or segregated",
    },
  },
  about: "Leveraged traders trade perpetuals through price jumps and liquidations.",
  parameters: { contracts: "", ...DEFAULT_CONTRACT_FEES, margin: "portfolio" },
  plan(values) {
    const perps = perpsOf(values);
    if (perps === 0) return undefined;
    const accounts = accountsFor(perps);
    const traffic = `${accounts} traders on ${perps} perpetual${perps === 1 ? "" : "s"}`;
    const margin = MARGIN_KINDS.find((kind) => kind === (values["margin-kind"] ?? "portfolio"));
    if (margin === undefined) throw usageFailure("--margin-kind must be portfolio or segregated");
    const founding = margin === "segregated" && { parameters: { margin } };
    return { settings: { perps }, accounts, extraAssets: 0, activates: true, offOption: "--perps 0", traffic, ...founding };
  },
  workload: () => ({ options: { perps: "1" } }),
  venue: () => import("./venue.ts"),
  start: async (settings, context) => (await import("./run.ts")).startPerps(settings, context),
};
