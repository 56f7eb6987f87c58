/** The project that `sealstone init --venue` writes. */

import type { Project } from "../../cli/init_projects.ts";
import { manualPath } from "../../command/paths.ts";
import { MODULES } from "../../modules/index.ts";
import { exampleVenue, SCHEMA_FILE } from "../venue_file/example.ts";
import { venueJsonSchema } from "../venue_file/json_schema.ts";

export async function venueProject(name: string): Promise<Project> {
  return {
    examples: {},
    texts: { "venue.yaml": await exampleVenue(name, MODULES), [SCHEMA_FILE]: await venueJsonSchema(MODULES) },
    ignored: ["net/", "keys/", ".sealstone/", "*.seed", "*.key", "*.url", "keys.json", "passphrase"],
    scripts: { testnet: "sealstone testnet up --venue venue.yaml" },
    first: ["testnet"],
    advice: `That tries venue.yaml on a testnet. For the real network, each operator begins with:
  npx sealstone network keys keys --operator N --host HOST --out N.json
If you run all validators yourself:
  npx sealstone network init net --venue venue.yaml
The guide is ${manualPath("exchange/docs/venue/launch.md")}.`,
    readme: `# A venue on Sealstone

\`venue.yaml\` describes the whole venue. It needs Node 26 or later.

| Command | What it does |
|---|---|
| \`npm run testnet\` | runs the venue with mock prices and some traders, until \`npx sealstone testnet down\` |
| \`npx sealstone network init net --venue venue.yaml\` | writes the keys and files of the real network into \`net/\` |
| \`npx sealstone network keys keys --operator N --host HOST --out N.json\` | makes only your own keys, for a network of separate operators |
| \`npx sealstone upgrade plan --venue venue.yaml\` | compares the file with the running chain |

\`net/\` and \`keys/\` hold secret keys, so never commit them. The guide is
\`node_modules/sealstone/exchange/docs/venue/launch.md\`.
`,
  };
}
