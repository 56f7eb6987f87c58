/** The projects that `sealstone init` can write. */

import { ENGINE_PACKAGE, ENGINE_VERSION } from "../sqlite/build.ts";

export interface Project {
  /** By their names in the project: the paths of the examples that are copied. The gate runs them. */
  readonly examples: Readonly<Record<string, string>>;
  /** Further files by name. Like the examples, they must not exist yet. */
  readonly texts?: Readonly<Record<string, string>>;
  /** Lines of .gitignore beside node_modules. */
  readonly ignored?: readonly string[];
  /** Packages beside this one, with their versions. */
  readonly dependencies?: Readonly<Record<string, string>>;
  readonly scripts: Readonly<Record<string, string>>;
  /** The scripts that the user is told to run first. */
  readonly first: readonly string[];
  /** What it is told after those. */
  readonly advice?: string;
  readonly readme: string;
}

export const APPLICATION: Project = {
  examples: {
    "names.ts": "examples/names.ts",
    "names.test.ts": "examples/names_test.ts",
    "network.ts": "examples/names_network.ts",
    "chaos.ts": "examples/names_chaos.ts",
    "scenario.yaml": "examples/names_scenario.yaml",
  },
  scripts: {
    test: "node --test",
    check: "tsc",
    network: "node network.ts",
    chaos: "node --test chaos.ts",
    simulate: "sealstone simulate --application names.ts --seeds 5",
  },
  first: ["test", "network"],
  readme: `# A Sealstone application

\`names.ts\` is a name service that Sealstone's validators replicate. It needs Node 26 or later.

| Command | What it does |
|---|---|
| \`npm test\` | runs \`names.test.ts\` on the real ledger, without validators |
| \`npm run check\` | checks the types |
| \`npm run network\` | starts four validators, partitions them and proves a value |
| \`npm run simulate\` | runs random operations under faults, and finds handlers that are not deterministic |
| \`npm run chaos\` | runs the clients in \`chaos.ts\` under the faults of \`scenario.yaml\`, and checks that they are linearizable |
| \`npx sealstone testnet up --application names.ts\` | keeps a testnet running, with a dashboard, until \`npx sealstone testnet down\` |

Every validator must compute the same result. A handler may use only its input and its context: no
clock, no random numbers, no network and no variable that outlives the call.

The guides are \`node_modules/sealstone/docs/build/applications.md\` and
\`node_modules/sealstone/docs/chaos/your-application.md\`.
`,
};

export const BOTS: Project = {
  examples: {
    "market_maker.ts": "exchange/examples/market_maker.ts",
    "backstop.ts": "exchange/examples/backstop.ts",
    "bot.ts": "exchange/examples/bot.ts",
  },
  scripts: {
    check: "tsc",
    testnet: "sealstone testnet up --workload margin:perps=1",
    maker: "node market_maker.ts --from 20 --deposit 100000",
    backstop: "node backstop.ts --from 21 --deposit 100000",
  },
  first: ["testnet", "maker"],
  readme: `# Bots for perpetuals on Sealstone

Two examples to start from. They need Node 26 or later.

| Command | What it does |
|---|---|
| \`npm run testnet\` | starts validators with a perpetual, until \`npx sealstone testnet down\` |
| \`npm run maker\` | runs \`market_maker.ts\`, which quotes around the mark |
| \`npm run backstop\` | runs \`backstop.ts\`, which takes over failing accounts and closes their positions |
| \`npm run check\` | checks the types |

On another chain, set \`SEALSTONE_NODE\` and \`SEALSTONE_SEED\`, and leave out \`--from\`. Give each bot an
account of its own. Neither strategy is meant to make money as it is.
`,
};

export const ROLLUP: Project = {
  examples: { "rollup.ts": "exchange/examples/rollup.ts" },
  scripts: {
    check: "tsc",
    testnet: "sealstone testnet up --module namespaces && sealstone namespace open points --from 0",
    rollup: "node rollup.ts points",
  },
  first: ["testnet", "rollup"],
  readme: `# A rollup on a Sealstone namespace

\`rollup.ts\` keeps balances of points. The chain orders its transactions, and each copy of the
program verifies and executes them. It needs Node 26 or later.

| Command | What it does |
|---|---|
| \`npm run testnet\` | starts validators and opens the namespace \`points\`, until \`npx sealstone testnet down\` |
| \`npm run rollup\` | follows the namespace, and resumes from \`points.rollup.json\` |
| \`npx sealstone namespace send points '{"to":"ACCOUNT","points":5}' --from 1\` | pays 5 points |
| \`npm run check\` | checks the types |

Anybody can append anything, so treat an invalid entry as void. Compute only from the entries.
`,
};

export const BUILDER: Project = {
  examples: {
    "builder.ts": "exchange/examples/builder.ts",
    "sandwich_builder.ts": "exchange/examples/sandwich_builder.ts",
    "sandwich.ts": "exchange/examples/sandwich.ts",
  },
  scripts: {
    check: "tsc",
    simulate: "sealstone simulate --builder builder.ts --seeds 3",
    testnet: "sealstone testnet up --builder builder.ts --workload markets:count=1",
    sandwich: "node sandwich.ts",
  },
  first: ["simulate", "sandwich"],
  readme: `# A block builder for Sealstone

\`builder.ts\` builds blocks, and backruns large unencrypted orders. It needs Node 26 or later.

| Command | What it does |
|---|---|
| \`npm run simulate\` | runs the builder in simulated clusters under faults. Use the testnet to show it orders |
| \`npm run testnet\` | starts validators, a market and the builder, until \`npx sealstone testnet down\` |
| \`npm run sandwich\` | runs \`sandwich_builder.ts\` against a trader, with unencrypted and with encrypted orders |
| \`npm run check\` | checks the types |

The guide is \`node_modules/sealstone/docs/build/writing-builders.md\`.
`,
};

export const REPLICA: Project = {
  examples: {
    "store.ts": "examples/kv_store.ts",
    "start.ts": "examples/kv_start.ts",
    "chaos.ts": "examples/kv_chaos.ts",
    "scenario.yaml": "examples/kv_scenario.yaml",
  },
  ignored: ["network/"],
  scripts: { check: "tsc", start: "node start.ts", test: "node --test chaos.ts" },
  first: ["start"],
  readme: `# A replicated key-value store on Sealstone

\`store.ts\` keeps keys in SQLite, and serves them over HTTP. It needs Node 26 or later, or Deno.

| Command | What it does |
|---|---|
| \`npm start\` | runs four replicas on the ports 7000 to 7003, each with its own validator. With Deno: \`deno run -A start.ts\` |
| \`curl -X PUT localhost:7000/lock -d '{"value":"ada","expected":null}'\` | writes the key if it is absent. Without \`expected\` it always writes |
| \`curl localhost:7001/lock\` | reads it at another replica, linearizably |
| \`npm test\` | checks that the store is linearizable under the faults of \`scenario.yaml\` |
| \`npm run check\` | checks the types |

Keys and data are in \`network/\`. \`API_PORT\` moves the API, and \`NODE_PORT\` moves the validators' eight ports before the
first start. The API has no authentication, and listens on loopback.

Validators order the writes, and do not check the state. The guide is
\`node_modules/sealstone/docs/build/replicate.md\`.
`,
};

export const SQL: Project = {
  examples: {
    "permits.ts": "examples/permits.ts",
    "api.ts": "examples/permits_api.ts",
    "start.ts": "examples/permits_start.ts",
    "next.ts": "examples/permits_next.ts",
    "chaos.ts": "examples/permits_chaos.ts",
    "scenario.yaml": "examples/permits_scenario.yaml",
  },
  ignored: ["network/"],
  dependencies: { [ENGINE_PACKAGE]: ENGINE_VERSION },
  scripts: { check: "tsc", start: "node start.ts", test: "node --test chaos.ts" },
  first: ["start"],
  readme: `# A registry of permits on Sealstone

Four organisations keep one SQL database, which none of them can falsify. It needs Node 26 or later, or Deno.

| File | What it is |
|---|---|
| \`permits.ts\` | the schema, the operations and the queries, which every validator runs |
| \`api.ts\`, \`start.ts\` | one organisation's HTTP API, and its process |
| \`next.ts\` | a second version, which changes the schema |
| \`chaos.ts\`, \`scenario.yaml\` | the test |

| Command | What it does |
|---|---|
| \`npm start\` | runs four members, with their APIs on the ports 7000 to 7003. With Deno: \`deno run -A start.ts\` |
| \`curl -X PUT localhost:7000/permits/ada/boat\` | issues a permit, and returns its number. \`DELETE\` revokes it |
| \`curl localhost:7001/permits/ada?after=TITLE\` | lists 50 of an owner's permits, linearizably |
| \`curl -T plan.pdf localhost:7000/permits/ada/boat/plan.pdf\` | attaches a document of up to 40,000 bytes. \`GET\` returns it |
| \`curl -X PUT localhost:7000/roles/ACCOUNT/clerk\` | gives one of the organisation's writers a role: \`clerk\`, \`supervisor\` or \`none\` |
| \`npm test\` | checks that the registry is linearizable under the faults of \`scenario.yaml\` |
| \`npm run check\` | checks the types |

Keys and data are in \`network/\`. \`API_PORT\` moves the APIs, and \`NODE_PORT\` moves the validators' ports before the first
start. \`APPLICATION\` names another file than \`permits.ts\`. The API has no authentication, and listens on loopback.

The guide is \`node_modules/sealstone/docs/build/sql.md\`.
`,
};
