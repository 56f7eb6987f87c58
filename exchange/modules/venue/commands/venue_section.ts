/** The section `keys` of a venue file: who approves the venue's operations, and how long they then wait (X64). */

import { formatDuration } from "../../../../command/duration.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { encodeKeys } from "../../../types/venue/announcement.ts";
import { VENUE_DELAY_MS_DEFAULT, VENUE_KEYS_MAX } from "../../../types/venue/venue.ts";
import * as field from "../../../venue_file/fields.ts";
import { at, refuse } from "../../../venue_file/mistakes.ts";
import { defineSection } from "../../../venue_file/venue.ts";
import { section as spot } from "../../markets/commands/venue_section.ts";
import { venue } from "../api.ts";

const GUARDIAN = "guardian";

const schema = field
  .keys({
    signers: field
      .list(field.accountName, { min: 1, max: VENUE_KEYS_MAX })
      .optional()
      .describe("The accounts that announce and approve the venue's operations. By default the venue's account alone."),
    threshold: field.whole(1, VENUE_KEYS_MAX).optional().describe("How many signers must approve. By default more than half."),
    delay: field
      .duration("ms", 0, 49 * 86_400_000)
      .prefault(formatDuration(VENUE_DELAY_MS_DEFAULT))
      .describe("How long an approved operation waits, so that traders who disagree can leave."),
    guardian: field.accountName
      .prefault(GUARDIAN)
      .describe("The account that can at once halt a market, lower a cap, freeze profit, or strike out an announcement."),
  })
  .describe("Who may change the venue after its start.");

export const section = defineSection({
  key: "keys",
  isAlways: true,
  schema,
  example: `# Who may change the venue later, such as by listing a market or replacing a reporter. A change
# needs so many of the signers, and then waits, so that traders who disagree can leave.
keys:
  signers: [signer-1, signer-2, signer-3]
  threshold: 2
  delay: 48h
  # Can at once halt a market, lower a cap, freeze profit, or strike out a change that waits.
  guardian: guardian
`,
  resolve(given, scope) {
    const { signers = [scope.detailsOf(spot).account], threshold = Math.floor(signers.length / 2) + 1, delay: delayMs } = given;
    const keys = signers.map((name, index) => {
      if (signers.indexOf(name) < index) refuse(["signers", index], `${name} is listed twice`);
      return at(["signers", index], () => scope.account(name));
    });
    if (threshold > keys.length) refuse(["threshold"], `must be at most ${keys.length}, the number of signers`);
    const guardian = at(["guardian"], () => scope.account(given.guardian, { name: GUARDIAN }));
    const details = { keys, threshold, guardian, delayMs };
    return { details, parameters: plannedModuleOf(venue, { ...details, keys: encodeKeys(keys) }).parameters };
  },
});
