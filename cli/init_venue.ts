/** The project that `sealstone init --venue` writes. */

import { MODULES } from "../modules/index.ts";
import { exampleVenue, SCHEMA_FILE } from "../node/venue_file/example.ts";
import { venueJsonSchema } from "../node/venue_file/json_schema.ts";
import type { Project } from "./init_projects.ts";

export async function venueProject(name: string): Promise<Project> {
  return {
    examples: {},
    texts: { "venue.yaml": await exampleVenue(name, MODULES), [SCHEMA_FILE]: await venueJsonSchema(MODULES) },
    ignored: ["net/", "*.seed"],
    scripts: { testnet: "sealstone testnet up --venue venue.yaml" },
    first: ["testnet"],
    readme: `# A venue on Sealstone

\`venue.yaml\` describes the whole venue. It needs Node 24.15 or later.

| Command | What it does |
|---|---|
| \`npm run testnet\` | runs the venue with mock prices and some traders, until \`npx sealstone testnet down\` |
| \`npx sealstone network init net --venue venue.yaml\` | writes the keys and files of the real network into \`net/\` |
| \`npx sealstone upgrade plan --venue venue.yaml\` | compares the file with the running chain |

\`net/\` holds secret keys, so never commit it. The guide is
\`node_modules/sealstone/docs/venue/launch.md\`.
`,
  };
}
