/** `sealstone perp accounts`, `perp kind` and `perp contract segregate`: who holds what where, and the switch to segregated margin. */

import { usageFailure } from "../../../../command/failure.ts";
import { ACCOUNT, NODE, type Parse, SIGNER } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import { parseUtcTime } from "../../../../command/utc_time.ts";
import { governedText } from "../../venue/commands/governed.ts";
import { read, send } from "./options.ts";
import { describeOwned, describeSegregation, describeSwitch } from "./segregation_text.ts";

const day: Parse<number> = (text, { name }) => {
  const ms = parseUtcTime(text.trim());
  if (ms === undefined) throw usageFailure(`${name} must be a day such as 2027-06-30, or a time such as 2027-06-30T08:00Z`);
  return ms;
};

export const SEGREGATION_COMMANDS: CommandTable = {
  "perp accounts": read({
    about: "list all margin accounts of an account, and what each is for",
    input: { ...ACCOUNT, ...SIGNER, ...NODE },
    examples: ["perp accounts --from 1"],
    run: (client, { account: owner }) => client.accounts({ owner }),
    text: describeOwned,
  }),
  "perp kind": read({
    about: "show whether the venue has segregated or portfolio margin, and what is left of a switch",
    examples: ["perp kind"],
    run: (client) => client.segregation(),
    text: describeSegregation,
  }),
  "perp contract segregate": send({
    about: "switch to segregated margin for good, or announce that; again: move the last day",
    input: { "<last-day>": { about: "from its start in UTC, old series are settled and debtors' positions closed", parse: day } },
    examples: ["perp contract segregate 2027-06-30 --from 0"],
    run: (client, { lastDay }) => client.segregate({ lastDayMs: lastDay, prove: false }),
    text: (result, { lastDay }) =>
      [governedText(result, ["switched", "the switch"], "to segregated margin"), ...describeSwitch(lastDay)].join("\n"),
  }),
};
