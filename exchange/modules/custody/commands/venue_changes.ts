/** UP15: compares the section `custody` of a venue file with a chain. A file names no repair, so its plan repeats the last one (CU13). */

import { formatUnits } from "../../../../types/assets/units.ts";
import * as changes from "../../../command/sdk/venue_changes.ts";
import { type CustodyParameters, custody } from "../api.ts";
import { lacksControls } from "../versions.ts";
import { addressOf, decodeWitnesses } from "../wire/terms.ts";

const IN_CONTRACT = "The contract's owner must make the same change there.";
const AFTER_MOVE = "The plan is dropped unless the funds have moved to this contract, and the witnesses have reported that.";

export const compare: changes.Compare = async ({ venue, module, chain, parameters, version }) => {
  const present = changes.presentParametersOf(chain, custody) as CustodyParameters | undefined;
  const wanted = custody.parameters.decode(module.planned.parameters, 0);
  if (present === undefined || wanted === undefined) return { differences: [], planned: parameters };
  const pairOf = (textOf: (values: CustodyParameters) => string) => [textOf(present), textOf(wanted)] as const;
  const symbolOf = ({ asset }: CustodyParameters): string => venue.assets.find((each) => each.asset === asset)?.symbol ?? `asset ${asset}`;
  const amountOf = (key: "withdrawalFee" | "withdrawalFeeMax" | "withdrawalMax") =>
    pairOf((each) => `${formatUnits(each[key], each.decimals)} ${symbolOf(each)}`);
  const witnessesOf = ({ witnesses }: CustodyParameters): string =>
    `[${(decodeWitnesses(witnesses) ?? []).map(({ account, address }) => `${changes.accountText(venue, account)} ${address}`).join(", ")}]`;
  const lasting = {
    asset: pairOf(symbolOf),
    evmChainId: pairOf(({ evmChainId }) => `${evmChainId}`),
  };
  const shared = { witnesses: pairOf(witnessesOf), dailyLimit: amountOf("withdrawalMax") };
  const own = { withdrawalFee: amountOf("withdrawalFee"), feeAccount: pairOf(({ feeAccount }) => changes.accountText(venue, feeAccount)) };
  const fixed = changes.changedOf("custody", lasting, changes.fixed("that contract holds the money"));
  const remedy = fixed.length === 0 ? changes.BY_PLAN : changes.later("the file must name the chain's asset and EVM chain");
  const move = { contract: pairOf(({ contract }) => addressOf(contract)) };
  const added = {
    token: pairOf(({ token }) => (token.length === 0 ? "none" : addressOf(token))),
    withdrawalFeeMax: amountOf("withdrawalFeeMax"),
  };
  const newer = lacksControls(version) ? changes.later("it needs version 2 of custody: sealstone upgrade plan custody --latest") : remedy;
  const changed = [
    ...changes.changedOf("custody", move, newer).map((each) => ({ ...each, caution: AFTER_MOVE })),
    ...changes.changedOf("custody", added, newer),
    ...changes.changedOf("custody", shared, remedy).map((each) => ({ ...each, caution: IN_CONTRACT })),
    ...changes.changedOf("custody", own, remedy),
  ];
  const isPlanned = changed.length > 0 && changed.every((each) => each.remedy === changes.BY_PLAN);
  const { repair, repairCount, repairHash } = present;
  const planned = repair === 0 ? parameters : { ...parameters, repair, repairCount, repairHash };
  return { differences: [...fixed, ...changed], planned: isPlanned ? planned : undefined };
};
