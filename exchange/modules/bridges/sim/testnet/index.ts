/** The bridges' part of a testnet: a bridge from cluster 0 to each other one, relayers, payments and pledges (BR60). */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import { REPORTERS_MIN } from "../../../oracles/wire/feeds.ts";
import { NO_THAW } from "../../api.ts";
import { HOLD_MS_DEFAULT } from "../../wire/terms.ts";

interface BridgeSettings {
  /** In each second, over each bridge. */
  readonly packets: number;
  readonly pledges: number;
}

const PACKETS_MAX = 2_000;
const PLEDGES_MAX = 64;

export const testnet: Omit<ModuleTestnet<BridgeSettings>, "start"> = {
  options: {
    packets: { type: "string", value: "N", default: "20", about: `payments per second over each bridge, up to ${PACKETS_MAX}` },
    pledges: {
      type: "string",
      value: "N",
      default: "0",
      about: `margin accounts on cluster 1 with collateral on cluster 0, up to ${PLEDGES_MAX}`,
    },
  },
  about: "Payments and collateral cross a bridge between clusters; this needs --clusters 2.",
  isStarted: ({ pledges }) => Number(pledges) > 0,
  parameters: { packetFee: 1, gasFee: 1, holdMs: HOLD_MS_DEFAULT, ...NO_THAW },
  plan(values, { application, clusters, staysUp, kept }) {
    const numberOf = (name: string, max: number): number =>
      integerOf(values[name] as string | undefined, { name: `--${name}`, min: 0, max, fallback: 0 });
    const settings = { packets: numberOf("packets", PACKETS_MAX), pledges: numberOf("pledges", PLEDGES_MAX) };
    const flag = settings.pledges > 0 ? "--pledges" : "--packets";
    const mistakes: readonly (readonly [isMade: boolean, message: string])[] = [
      [clusters === undefined, `${flag} needs --clusters 2 or more: a bridge connects two chains`],
      [application === "null", `${flag} needs --application ledger: the null application has no modules`],
      [values["no-receipts"] === true, `--no-receipts goes without ${flag}: a chain with modules always certifies results`],
      [kept !== undefined && settings.pledges > 0, "--pledges needs a new network: it lists collateral and lets its price fall"],
    ];
    const [, mistake] = mistakes.find(([isMade]) => isMade) ?? [];
    if (settings.packets + settings.pledges === 0 && (staysUp !== true || mistake !== undefined)) return undefined;
    if (mistake !== undefined) throw usageFailure(mistake);
    // A relayer and a payer for each bridge, then a pledger and the reporters of its price.
    const accounts = 2 * ((clusters ?? 1) - 1) + (settings.pledges > 0 ? 1 + REPORTERS_MIN : 0);
    return {
      settings,
      accounts,
      extraAssets: 2,
      activates: true,
      ...(settings.pledges > 0 && { alsoActivates: ["lending"] }),
      offOption: `${flag} 0`,
      traffic: settings.packets === 0 ? "a relayer" : `a relayer, and ${settings.packets} bridged payments a second`,
    };
  },
  workload: (_, { clusters }) =>
    clusters === undefined ? { leftOut: "a bridge needs a second chain; add --clusters 2" } : { options: { packets: "1" } },
  startAcross: async (settings, contexts) => (await import("./run.ts")).startBridges(settings, contexts),
  service: {
    name: "relayer",
    argumentsOf: ({ nodes, seedFile }) => ["bridge", "relay", ...nodes.flatMap((url) => ["--node", url]), "--seed-file", seedFile],
  },
  prepareChaos: async (context) => context.clusters[0]?.scenario.bridge && (await import("./chaos.ts")).prepareBridge(context),
};
