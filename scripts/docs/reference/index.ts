/** The pages of both manuals' references and the schema of venue files, which are generated from the code. */

import { indexTablesPage } from "../../../exchange/scripts/docs/reference/index_tables.ts";
import { venueChangesPage } from "../../../exchange/scripts/docs/reference/venue_changes.ts";
import { venuePage } from "../../../exchange/scripts/docs/reference/venue_file.ts";
import { venueJsonSchema } from "../../../exchange/venue_file/json_schema.ts";
import { venueTemplateSchema } from "../../../exchange/venue_file/template_markets.ts";
import { MODULES } from "../../../modules/index.ts";
import type { HelpText } from "../help_texts.ts";
import { commandsPage } from "./commands.ts";
import { costsPage } from "./costs.ts";
import { FAULTS_PAGE, faultsPage } from "./faults.ts";
import { configurationPage, genesisPage } from "./files.ts";
import { metricsPage } from "./metrics.ts";
import { resultCodesPage } from "./result_codes.ts";
import { rpcPage } from "./rpc.ts";
import { sdkPage } from "./sdk.ts";
import type { Reference } from "./stored.ts";

/** Throws CommandFailure if something has no description. */
export async function generateReference(helpTexts: readonly HelpText[]): Promise<Reference> {
  const venueSchema = await venueJsonSchema(MODULES);
  const pages = {
    commands: commandsPage(helpTexts),
    configuration: configurationPage(),
    genesis: genesisPage(venueTemplateSchema),
    rpc: await rpcPage(),
    "result-codes": resultCodesPage(),
    costs: await costsPage(),
    metrics: await metricsPage(),
    sdk: sdkPage(),
  };
  return new Map(Object.entries(pages).map(([name, text]) => [`docs/reference/${name}.md`, text]))
    .set("exchange/docs/reference/venue.md", venuePage(venueSchema))
    .set("exchange/docs/reference/venue-changes.md", venueChangesPage(venueSchema))
    .set("exchange/docs/reference/index-tables.md", indexTablesPage())
    .set("exchange/venue_file/venue.schema.json", venueSchema)
    .set(FAULTS_PAGE, faultsPage());
}
