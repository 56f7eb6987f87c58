/** The part of validity in a testnet: an operator process with real proofs, and owners who pay each other. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { findLibrary, INSTALL_O1JS, requireLibrary } from "../../node/kimchi/library.ts";
import { SHAPES, type ShapeName } from "../../wire/shapes.ts";
import type { PrivateSettings } from "./run.ts";

const capacityOf = (shape: ShapeName): number => SHAPES[shape].places * SHAPES[shape].transfers;
const OWNERS_MIN = 4;

export const testnet: ModuleTestnet<PrivateSettings> = {
  options: {
    "private-transfers": {
      type: "string",
      key: "transfers",
      value: "N",
      default: "4",
      about: `transfers in each proof, up to ${capacityOf("full")}; ${capacityOf("small")} or fewer prove fast; needs o1js`,
    },
    "kill-operator": { type: "boolean", about: "kill the operator during its second proof; then every owner exits" },
  },
  about: "Owners make private transfers in a validity rollup with zero-knowledge proofs.",
  parameters: { accountFee: 1_000n, proofEveryMs: 1_000, exitMs: 3_000 },
  plan(values, { application }) {
    const text = values["private-transfers"] as string | undefined;
    const transfers = integerOf(text, { name: "--private-transfers", min: 0, max: capacityOf("full"), fallback: 0 });
    const killsOperator = values["kill-operator"] === true;
    if (transfers === 0 && killsOperator) throw usageFailure("--kill-operator needs --private-transfers");
    if (transfers === 0) return undefined;
    if (application === "null") throw usageFailure("--private-transfers needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --private-transfers: a chain with modules always certifies results");
    requireLibrary();
    const shape = transfers > capacityOf("small") ? "full" : "small";
    const accounts = 1 + Math.max(OWNERS_MIN, Math.ceil(transfers / SHAPES[shape].transfers));
    const traffic = `${transfers} private transfers in each proof`;
    return {
      settings: { transfers, shape, killsOperator },
      accounts,
      extraAssets: 1,
      activates: true,
      offOption: "--private-transfers 0",
      traffic,
    };
  },
  workload: () => (findLibrary() === undefined ? { leftOut: `needs ${INSTALL_O1JS}` } : { options: { "private-transfers": "4" } }),
  isIndependent: true,
  start: async (settings, context) => (await import("./run.ts")).startPrivateTransfers(settings, context),
};
