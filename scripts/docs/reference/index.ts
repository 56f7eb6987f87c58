/** The pages of docs/reference/, the tables of faults and the schema of venue files, which are generated from the code. */

import { MODULES } from "../../../modules/index.ts";
import { venueJsonSchema } from "../../../node/venue_file/json_schema.ts";
import type { HelpText } from "../help_texts.ts";
import { commandsPage } from "./commands.ts";
import { costsPage } from "./costs.ts";
import { FAULTS_PAGE, faultsPage } from "./faults.ts";
import { configurationPage, genesisPage } from "./files.ts";
import { indexTablesPage } from "./index_tables.ts";
import { metricsPage } from "./metrics.ts";
import { resultCodesPage } from "./result_codes.ts";
import { rpcPage } from "./rpc.ts";
import { sdkPage } from "./sdk.ts";
import type { Reference } from "./stored.ts";
import { venueChangesPage } from "./venue_changes.ts";
import { venuePage } from "./venue_file.ts";

/** Throws CommandFailure if something has no description. */
export async function generateReference(helpTexts: readonly HelpText[]): Promise<Reference> {
  const venueSchema = await venueJsonSchema(MODULES);
  const pages = {
    commands: commandsPage(helpTexts),
    configuration: configurationPage(),
    genesis: genesisPage(),
    venue: venuePage(venueSchema),
    "venue-changes": venueChangesPage(venueSchema),
    rpc: await rpcPage(),
    "result-codes": resultCodesPage(),
    costs: await costsPage(),
    metrics: await metricsPage(),
    "index-tables": indexTablesPage(),
    sdk: sdkPage(),
  };
  return new Map(Object.entries(pages).map(([name, text]) => [`docs/reference/${name}.md`, text]))
    .set("node/venue_file/venue.schema.json", venueSchema)
    .set(FAULTS_PAGE, faultsPage());
}
