/** The section `indexer` of a venue file, which makes `sealstone index` one of the network's programs. */

import type * as z from "zod";
import * as field from "../../../venue_file/fields.ts";
import type { ServiceSection } from "../../../venue_file/venue.ts";

const NAME = "indexer";
const URL_FILE = "postgres.url";
const METRICS_PORT = 9_461;

const schema = field
  .keys({
    host: field.text.optional().describe("A host for it and a full node of its own. By default it runs beside the first validator."),
  })
  .describe("The back office, which writes the chain's history into your PostgreSQL.");

export const indexerSection: ServiceSection<z.output<typeof schema>> = {
  key: NAME,
  schema,
  example: `# The back office: trades, revenue and statements in your PostgreSQL.
# indexer: {}
`,
  resolve: ({ host }) => ({
    details: undefined,
    programs: [
      {
        account: NAME,
        isKeyless: true,
        replaysChain: true,
        host,
        files: {},
        secrets: [URL_FILE],
        peers: ["pg"],
        metricsPort: METRICS_PORT,
        argumentsIn: (folder, chainId) => ["index", "run", "--postgres-file", `${folder}/${URL_FILE}`, "--chain", chainId],
      },
    ],
    steps: [
      `Write the URL of an empty PostgreSQL database into ${NAME}/${URL_FILE}. "The back office" in the manual has its Grafana dashboard.`,
    ],
  }),
};
