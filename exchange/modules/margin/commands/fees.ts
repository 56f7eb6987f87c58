/** `sealstone perp fees`, and the venue's commands for fee tiers (X239). */

import { ACCOUNT, required } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { governedText } from "../../venue/commands/governed.ts";
import type { FeesView } from "../client/fees.ts";
import { OWN, read, send } from "./options.ts";

const ASSET = { "--asset <asset>": "of the volume; default: the one in which the contracts are quoted" } as const;
const TIER = { "<volume>": "the volume in 30 days from which the tier applies", ...ASSET } as const;

export const FEE_COMMANDS: CommandTable = {
  "perp fees": read({
    about: "show an account's volume and fees, and the fee tiers",
    input: { ...ACCOUNT, ...OWN, ...ASSET },
    examples: ["perp fees --from 1"],
    run: (client, { account: owner, subaccount, asset }) => client.fees({ owner, subaccount, asset }),
    text: describeFees,
  }),
  "perp contract set-tier": send({
    about: "add or change a fee tier of all derivatives, or announce that",
    input: { ...TIER, "--taker-fee <percent>": required("at most 1%"), "--maker-fee <percent>": required("negative for a rebate") },
    examples: ["perp contract set-tier 5000000 --taker-fee 0.04% --maker-fee 0.005% --from 0"],
    run: (client, { volume, asset, takerFee, makerFee }) => client.setFeeTier({ volume, asset, takerFee, makerFee, prove: false }),
    text: (result, { volume }) => governedText(result, ["set", "a change of"], `the fee tier from ${volume}`),
  }),
  "perp contract remove-tier": send({
    about: "remove a fee tier, or announce that",
    input: TIER,
    examples: ["perp contract remove-tier 5000000 --from 0"],
    run: (client, { volume, asset }) => client.removeFeeTier({ volume, asset, prove: false }),
    text: (result, { volume }) => governedText(result, ["removed", "the removal of"], `the fee tier from ${volume}`),
  }),
};

function describeFees({ asset, volume, tiers, contracts }: FeesView): string {
  const ratesOf = ({ takerFee, makerFee }: FeesView["contracts" | "tiers"][number]): string => `taker ${takerFee}, maker ${makerFee}`;
  return [
    tiers.length === 0 ? "The venue has no fee tiers." : `Volume: ${volume} ${asset}`,
    ...contracts.map((each) => `${each.symbol}: ${ratesOf(each)}`),
    ...tiers.map((each) => `From a volume of ${each.volume} ${asset}: at most ${ratesOf(each)}`),
  ].join("\n");
}
