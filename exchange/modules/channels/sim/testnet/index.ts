/** The part of channels in a testnet: clients who pay and trade with a provider, and one who closes with an old state. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import type { ChannelSettings } from "./run.ts";

const [UPDATES_MAX, CLIENT_UPDATES, CLIENTS_MAX] = [10_000, 50, 32];
/** The provider, and the cheater with its victim and the victim's tower. */
const OTHER_ACCOUNTS = 4;

export const testnet: ModuleTestnet<ChannelSettings> = {
  options: {
    channels: { type: "string", key: "rate", value: "N", default: "200", about: `payments and trades per second, up to ${UPDATES_MAX}` },
    "stale-close": { type: "boolean", about: "a client closes with an old state while the provider is down and its watchtower restarts" },
  },
  about: "Clients pay and trade with a provider in state channels.",
  parameters: { deposit: 1_000_000n, periodMsMin: 10_000 },
  plan(values, { application }) {
    const updates = integerOf(values.channels as string | undefined, { name: "--channels", min: 0, max: UPDATES_MAX, fallback: 0 });
    const staleClose = values["stale-close"] === true;
    if (updates === 0 && staleClose) throw usageFailure("--stale-close needs --channels N");
    if (updates === 0) return undefined;
    if (application === "null") throw usageFailure("--channels needs --application ledger: the null application has no modules");
    if (values["no-receipts"] === true)
      throw usageFailure("--no-receipts goes without --channels: a chain with modules always certifies results");
    const clients = Math.min(CLIENTS_MAX, Math.ceil(updates / CLIENT_UPDATES));
    const traffic = `${updates} updates a second in ${clients} channels`;
    const needs = { accounts: OTHER_ACCOUNTS + clients, extraAssets: 2, activates: true, offOption: "--channels 0" };
    return { settings: { updates, staleClose }, ...needs, traffic };
  },
  workload: () => ({ options: { channels: "1" } }),
  isIndependent: true,
  start: async (settings, context) => (await import("./run.ts")).startChannels(settings, context),
};
