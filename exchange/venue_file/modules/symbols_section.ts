/** The section `symbols` of a venue file. The symbols themselves are the keys of `assets`. */

import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { symbols } from "../../../modules/symbols/api.ts";
import { symbolListOf } from "../../../node/config/template_symbols.ts";
import { section as spot } from "../../modules/markets/commands/venue_section.ts";
import * as field from "../fields.ts";
import { at } from "../mistakes.ts";
import { defineSection } from "../venue.ts";

export const section = defineSection({
  key: "symbols",
  isAlways: true,
  schema: field
    .keys({
      registrar: field.accountName.optional().describe("The account that may give later assets their symbols. By default the venue's."),
    })
    .describe("Who names assets."),
  example: "",
  resolve(given, scope) {
    const registrar = at(["registrar"], () => scope.account(given.registrar ?? scope.detailsOf(spot).account));
    const { parameters } = plannedModuleOf(symbols, { registrar, assets: symbolListOf(scope.assets, scope) });
    return { details: { registrar }, parameters };
  },
});
