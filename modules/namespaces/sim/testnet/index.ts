/** The part of namespaces in a testnet: writers who send bundles, and a verifying follower for each namespace. */

import { usageFailure } from "../../../../command/failure.ts";
import { integerOf } from "../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../testnet/modules/module_testnet.ts";
import type { NamespaceSettings } from "./run.ts";

const [NAMESPACES_MAX, ENTRIES_MAX, ENTRIES_DEFAULT, WRITERS] = [32, 20_000, 1_000, 4];

export const testnet: ModuleTestnet<NamespaceSettings> = {
  options: {
    namespaces: {
      type: "string",
      key: "count",
      value: "N",
      default: "4",
      about: `namespaces, each with a follower, up to ${NAMESPACES_MAX}`,
    },
    entries: {
      type: "string",
      value: "N",
      default: `${ENTRIES_DEFAULT}`,
      about: `entries of 100 bytes per second in all namespaces, up to ${ENTRIES_MAX}`,
    },
  },
  about: "Writers use the chain as a shared sequencer, and followers verify the entries.",
  parameters: { deposit: 1_000_000n },
  plan(values, { application }) {
    const count = integerOf(values.namespaces as string | undefined, { name: "--namespaces", min: 0, max: NAMESPACES_MAX, fallback: 0 });
    const entries = integerOf(values.entries as string | undefined, {
      name: "--entries",
      min: 1,
      max: ENTRIES_MAX,
      fallback: ENTRIES_DEFAULT,
    });
    if (count === 0 && values.entries !== undefined) throw usageFailure("--entries needs --namespaces N");
    if (count === 0) return undefined;
    if (application === "null") throw usageFailure("--namespaces needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --namespaces: a chain with modules always certifies results");
    const traffic = `${entries} entries a second in ${count} namespaces`;
    return { settings: { count, entries }, accounts: WRITERS, extraAssets: 0, activates: true, offOption: "--namespaces 0", traffic };
  },
  workload: () => ({ options: { namespaces: "1", entries: "2" } }),
  isIndependent: true,
  start: async (settings, context) => (await import("./run.ts")).startNamespaces(settings, context),
};
