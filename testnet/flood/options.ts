/** The workload `flood` of `testnet` and `testnet up`. It is planned like the workload of a module. */

import { CommandFailure } from "../../command/failure.ts";

export const FLOOD_NAME = "flood";
const FLOOD_ACCOUNTS = 256;

export const FLOOD_WORKLOAD = {
  name: FLOOD_NAME,
  about: "Spam of paid transfers arrives at 10 times the rate that the validators accept.",
  options: { flood: { type: "boolean", about: "run this workload" } },
} as const;

/** No plan without the option. Throws CommandFailure "usage". */
export function planFlood(values: Readonly<Record<string, unknown>>, application: "ledger" | "null") {
  if (values.flood !== true) return [];
  if (application === "null")
    throw new CommandFailure("usage", "--flood needs --application ledger: the null application has no urgent transactions; use --load");
  const needs = {
    settings: null,
    accounts: FLOOD_ACCOUNTS,
    extraAssets: 0,
    offOption: "leaving out --flood",
    traffic: "a flood of transfers",
  };
  return [{ name: FLOOD_NAME, ...needs }];
}
