/** UP15: compares the section `custody` of a venue file with a chain. A file names no repair, so its plan repairs nothing (CU13). */

import * as changes from "../../../node/cli/venue_changes.ts";
import { formatUnits } from "../../../types/assets/units.ts";
import { type CustodyParameters, custody } from "../api.ts";
import { addressOf, decodeWitnesses } from "../wire/terms.ts";

const IN_CONTRACT = "The contract's owner must make the same change there.";

export const compare: changes.Compare = async ({ venue, module, chain, parameters }) => {
  const present = changes.presentParametersOf(chain, custody) as CustodyParameters | undefined;
  const wanted = custody.parameters.decode(module.planned.parameters, 0);
  if (present === undefined || wanted === undefined) return { differences: [], planned: parameters };
  const pairOf = (textOf: (values: CustodyParameters) => string) => [textOf(present), textOf(wanted)] as const;
  const symbolOf = ({ asset }: CustodyParameters): string => venue.assets.find((each) => each.asset === asset)?.symbol ?? `asset ${asset}`;
  const amountOf = (key: "withdrawalFee" | "withdrawalMax") =>
    pairOf((each) => `${formatUnits(each[key], each.decimals)} ${symbolOf(each)}`);
  const witnessesOf = ({ witnesses }: CustodyParameters): string =>
    `[${(decodeWitnesses(witnesses) ?? []).map(({ account, address }) => `${changes.accountText(venue, account)} ${address}`).join(", ")}]`;
  const lasting = {
    asset: pairOf(symbolOf),
    evmChainId: pairOf(({ evmChainId }) => `${evmChainId}`),
    contract: pairOf(({ contract }) => addressOf(contract)),
  };
  const shared = { witnesses: pairOf(witnessesOf), dailyLimit: amountOf("withdrawalMax") };
  const own = { withdrawalFee: amountOf("withdrawalFee"), feeAccount: pairOf(({ feeAccount }) => changes.accountText(venue, feeAccount)) };
  const fixed = changes.changedOf("custody", lasting, changes.fixed("that contract holds the money"));
  const remedy = fixed.length === 0 ? changes.BY_PLAN : changes.later("the file must name the chain's contract and asset");
  const changed = [
    ...changes.changedOf("custody", shared, remedy).map((each) => ({ ...each, caution: IN_CONTRACT })),
    ...changes.changedOf("custody", own, remedy),
  ];
  return { differences: [...fixed, ...changed], planned: fixed.length === 0 && changed.length > 0 ? parameters : undefined };
};
