/** The part of statements in a testnet: a watched account that pays, and is reconciled with an outside book at the end. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import type { ReconcileSettings } from "./run.ts";

const [ENTRIES_DEFAULT, ENTRIES_MAX] = [10_000, 200_000];

export const testnet: ModuleTestnet<ReconcileSettings> = {
  options: {
    reconcile: { type: "boolean", about: "run this workload" },
    breaks: { type: "string", value: "N", default: "0", about: "differences to plant between the two books" },
    "book-entries": { type: "string", value: "N", default: `${ENTRIES_DEFAULT}`, about: `entries of each book, up to ${ENTRIES_MAX}` },
  },
  about: "An account pays, and its statement is reconciled with an outside book at the end.",
  parameters: { watchDeposit: 1_000_000n },
  plan(values, { application }) {
    const [entries, planted] = [values["book-entries"], values.breaks] as (string | undefined)[];
    const count = integerOf(entries, { name: "--book-entries", min: 1, max: ENTRIES_MAX, fallback: ENTRIES_DEFAULT });
    const breaks = integerOf(planted, { name: "--breaks", min: 0, max: count, fallback: 0 });
    if (values.reconcile !== true && (entries ?? planted) !== undefined) throw usageFailure("--breaks and --book-entries need --reconcile");
    if (values.reconcile !== true) return undefined;
    if (application === "null") throw usageFailure("--reconcile needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --reconcile: a chain with modules always certifies results");
    const traffic = `${count} payments of a watched account`;
    return { settings: { count, breaks }, accounts: 3, extraAssets: 0, activates: true, offOption: "leaving out --reconcile", traffic };
  },
  workload: () => ({ options: { reconcile: true, "book-entries": "2000" } }),
  isIndependent: true,
  start: async (settings, context) => (await import("./run.ts")).startPayments(settings, context),
};
