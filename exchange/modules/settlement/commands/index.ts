/** The commands of settlement. */

import { KEY } from "../../../../command/sdk/command_input.ts";
import type { ModuleCommands } from "../../../../command/sdk/commands.ts";
import { requireRange } from "../../../../node/config/plan_values.ts";
import { NOTICE_SECONDS_MIN } from "../api.ts";
import { DIVIDEND_COMMANDS } from "./dividends.ts";
import { OFFER_COMMANDS } from "./offers.ts";
import { send } from "./sending.ts";

export const commands: ModuleCommands = {
  planForm: {
    check({ noticeSeconds, allowsShortNotice }: { readonly noticeSeconds: number; readonly allowsShortNotice: boolean }) {
      if (!allowsShortNotice) requireRange(noticeSeconds, { name: "noticeSeconds", min: NOTICE_SECONDS_MIN, max: 2 ** 32 - 1 });
    },
  },
  planDefaults: ({ amountOf }) => ({ offerDeposit: amountOf(0), noticeSeconds: 86_400, allowsShortNotice: false }),
  table: {
    settlement: { about: "settle trades by delivery versus payment, and pay dividends" },
    ...OFFER_COMMANDS,
    ...DIVIDEND_COMMANDS,
    "settlement collect": send({
      about: "take proceeds and dividends that wait because you had no account in their asset",
      input: { "<asset>": "a symbol or a number", ...KEY },
      examples: ["settlement collect USD --seed-file holder.seed"],
      run: (client, { asset }) => client.collect(asset),
      text: (_, { asset }) => `collected what was owed in ${asset}`,
    }),
  },
};
