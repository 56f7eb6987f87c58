/** Lending's part of a testnet: lenders, debtors who borrow all that they can, and a maker who buys their collateral. */

import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { FEE_ASSET } from "../../../../../testnet/network/parameters.ts";
import { collateralAssetOf, LENDERS_MAX, lendersOf } from "../../../oracles/sim/testnet/options.ts";
import type { LendingSettings } from "./run.ts";

export const testnet: ModuleTestnet<LendingSettings> = {
  options: {
    lenders: { type: "string", value: "N", default: "4", about: `lenders, and as many borrowers, up to ${LENDERS_MAX}` },
  },
  about: "Borrowers take loans against collateral, which is liquidated when its price falls.",
  parameters: { collateral: "", periodSeconds: 3 },
  plan(values) {
    const lenders = lendersOf(values);
    if (lenders === 0) return undefined;
    const asset = collateralAssetOf(values);
    const extraAssets = asset - FEE_ASSET;
    const traffic = `${lenders} lender${lenders === 1 ? "" : "s"} and as many debtors`;
    const settings = { lenders, asset };
    return { settings, accounts: 2 * lenders + 1, extraAssets, activates: true, offOption: "--lenders 0", traffic };
  },
  workload: () => ({ options: { lenders: "1" } }),
  start: async (settings, context) => (await import("./run.ts")).startLending(settings, context),
};
