/** The section `guards` of a venue file. */

import { formatDuration } from "../../../../command/duration.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { SEALING_SUITES } from "../../../../types/sealing/sealing.ts";
import * as field from "../../../venue_file/fields.ts";
import { at, refuse } from "../../../venue_file/mistakes.ts";
import { defineSection } from "../../../venue_file/venue.ts";
import { wholeUnitsOf } from "../../markets/commands/venue_section.ts";
import { guards } from "../api.ts";
import { DEFAULT_GUARD_PARAMETERS as DEFAULTS, MEASURE_SECONDS_MAX } from "../wire/limits.ts";

const seconds = field.duration("s", 1, MEASURE_SECONDS_MAX);

const schema = field
  .keys({
    pause: seconds
      .prefault(formatDuration(1_000 * DEFAULTS.pauseSeconds))
      .describe("How long a subaccount is paused that has reached its loss limit."),
    lossLimitMin: field.amount
      .prefault(DEFAULTS.lossUnitsMin)
      .describe("The default loss limit is a tenth of a subaccount's worth, but at least this."),
    changeDelay: seconds
      .prefault(formatDuration(1_000 * DEFAULTS.changeSeconds))
      .describe("How long a change of a trader's second key or daily limit waits."),
    washVolume: field.amount
      .prefault(DEFAULTS.washUnits)
      .describe("Two accounts that trade this much back and forth in a day earn no rebates; 0 turns that off."),
    frontRunnerSealing: field
      .duration("s", 0, MEASURE_SECONDS_MAX)
      .optional()
      .describe("How long a front-runner must seal its orders; 0 turns that off. By default 1d, or 0 on a chain without sealing."),
  })
  .describe("Limits on what a runaway bot or a stolen key can lose.");

export const section = defineSection({
  key: "guards",
  schema,
  example: `# Guards limit what a runaway bot or a stolen key can lose. Delete this section to go without them.
# A venue that has them can never use shards.
guards:
  lossLimitMin: 1000 USD # a subaccount's limit is a tenth of its worth, but at least this
  pause: 15m # for a subaccount whose own orders have lost that much
`,
  resolve(given, { feeAsset, parameters }) {
    const canSeal = parameters.sealingSuite !== SEALING_SUITES.none;
    const details = {
      pauseSeconds: given.pause,
      lossUnitsMin: at(["lossLimitMin"], () => wholeUnitsOf(given.lossLimitMin, feeAsset, 32)),
      changeSeconds: given.changeDelay,
      washUnits: at(["washVolume"], () => wholeUnitsOf(given.washVolume, feeAsset, 32)),
      sealedSeconds: given.frontRunnerSealing ?? (canSeal ? DEFAULTS.sealedSeconds : 0),
    };
    if (details.lossUnitsMin === 0) refuse(["lossLimitMin"], "must be above 0");
    return { details, parameters: plannedModuleOf(guards, details).parameters };
  },
});
