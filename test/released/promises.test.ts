/** What programs, scripts and configurations of release 35ac78c rely on: each command with all its flags, each route, each function of the client and each
 *  option of a configuration. The lists are that release's own and only grow by those of later ones. */

import process from "node:process";
import t from "tap";
import { runRegistration } from "../../modules/builders/commands/registration.ts";
import { runBuilderCommandLine } from "../../node/builder/command_line.ts";
import { readConfig } from "../../node/config/config.ts";
import { runCommandLine } from "../../node/operator/command_line.ts";
import { createRpcApp } from "../../node/rpc/app.ts";
import type { NodeCore } from "../../node/rpc/core.ts";
import { parseSimulateOptions } from "../../simulator/options.ts";
import { parseTwinsOptions } from "../../simulator/twins/options.ts";
import { hostedWith, MODULES } from "../support/modules.ts";
import { parseOptions } from "../support/testnet.ts";

const ROUTES = [
  ...["POST /v1/transactions", "POST /v1/transactions/batch", "GET /v1/transactions/:hash", "GET /v1/status", "GET /v1/sealing"],
  ...["GET /v1/genesis", "GET /v1/blocks", "GET /v1/blocks/:heightOrHash", "GET /v1/certificates/:height", "GET /v1/accounts/:id"],
  ...["POST /v1/bundles", "GET /v1/bundles/:id", "GET /v1/builder"],
];

/** With the number of arguments that must be given. How they are used, `client_35ac78c.ts` shows the compiler. */
const CLIENT: Readonly<Record<string, Readonly<Record<string, number>>>> = {
  answers: { acceptedOf: 1, accountStatusOf: 1, nodeStatusOf: 1, outcomesOf: 1, sealingOf: 1, transactionStatusOf: 1 },
  bundle_answers: { acceptedBundleOf: 1, builderOf: 1, bundleStatusOf: 2 },
  bundles: { encodeBundleRequest: 1, prepareBundle: 1, tipTransfer: 1 },
  follow: { followBundle: 3, followTransaction: 3, submitAndFollow: 3, submitAndFollowBundle: 3 },
  genesis: { genesisAnswerOf: 1, genesisOf: 1, validatorsOf: 1 },
  http: { canRetry: 1, malformed: 1, refusalOf: 1, request: 2 },
  key_proof: { verifyKeyProof: 2 },
  keys: { accountFromSeed: 1, generateSeed: 0 },
  open: { signOpen: 1 },
  operations: {
    builderRegister: 1,
    builderUnbond: 0,
    builderWithdraw: 0,
    findOperationsError: 2,
    isUnsigned: 2,
    linked: 1,
    openAccount: 1,
    pend: 1,
    post: 1,
    registerAsset: 1,
    transfer: 1,
    voidPending: 1,
  },
  rpc: { createRpc: 1 },
  seal: { feeFor: 2, nobleSealing: 0, sealTransaction: 1 },
};

const CONFIGURATION = {
  genesis: "../genesis.json",
  keyFile: "keys.json",
  passphraseEnv: "MY_PASSPHRASE",
  dataDirectory: "data",
  counterFile: "/var/lib/counter",
  listen: ["/ip4/0.0.0.0/tcp/4001", "/ip6/::/tcp/4002/ws"],
  announce: ["/dns4/v0.example/tcp/4001", "/dns/v0.example/tcp/443/wss"],
  peers: [{ validator: 1, addresses: ["/dns4/v1.example/tcp/4001"] }],
  rpc: { host: "0.0.0.0", port: 8080 },
  log: { level: "debug" },
  proposeDelayMs: 40,
  observer: true,
  bids: false,
  builder: { strategy: "aggressive", endpoint: { address: "203.0.113.7", port: 8080 } },
  signatureWorkers: 2,
} as const;

t.test("release 35ac78c: its RPC routes answer", async (t) => {
  // Only registered here, never asked.
  const app = createRpcApp({
    modules: hostedWith(),
    core: { builder: {}, identity: { version: "0" }, proofs: { checkEachWhile: () => undefined } } as unknown as NodeCore,
    requestsMax: 1,
    onError: () => undefined,
  });
  const routes = new Set(app.routes.map(({ method, path }) => `${method} ${path}`));
  for (const route of ROUTES) t.ok(routes.has(route), route);
});

t.test("release 35ac78c: its client functions are there and ask for no more arguments", async (t) => {
  for (const [file, functions] of Object.entries(CLIENT)) {
    const module = (await import(`../../client/${file}.ts`)) as Readonly<Record<string, unknown>>;
    for (const [name, count] of Object.entries(functions)) {
      const found = module[name];
      t.ok(typeof found === "function" && found.length <= count, `${file}.${name}`);
    }
  }
});

t.test("release 35ac78c: a configuration with every option, each is understood", async (t) => {
  const directory = t.testdir({ "config.json": JSON.stringify(CONFIGURATION) });
  const { genesis, keyFile, dataDirectory, ...rest } = CONFIGURATION;
  t.match(await readConfig(`${directory}/config.json`), {
    ...rest,
    genesis: `${directory}/${genesis}`.replace(/\/[^/]+\/\.\./, ""),
    keyFile: `${directory}/${keyFile}`,
    dataDirectory: `${directory}/${dataDirectory}`,
  });
});

t.test("release 35ac78c: its commands take their flags", async (t) => {
  const none = `${t.testdir()}/none`;
  const secret = ["--passphrase-file", none];
  const register = ["--config", none, "--bond", "5", "--recipient", "x", "--rpc", "http://127.0.0.1:1", ...secret];
  const after = ["--config", none, "--rpc", "http://127.0.0.1:1", ...secret];
  // Each comes as far as a file that is missing, which a flag that is not known would not let it.
  const cases: readonly (readonly [string, () => Promise<number>, RegExp])[] = [
    [
      "validator",
      () => runCommandLine(["--config", none, ...secret, "--check", "--accept-missing-counter"], { modules: MODULES }),
      /configuration .* does not exist/,
    ],
    [
      "validator keygen",
      () => runCommandLine(["keygen", "--out", none, ...secret, "--weight", "2", "--cost", "10"], { modules: MODULES }),
      /passphrase file .* does not exist/,
    ],
    [
      "validator genesis",
      () => runCommandLine(["genesis", "--out", none, "--name", "n", "--template", none, none], { modules: MODULES }),
      /template .* does not exist/,
    ],
    ["builder", () => runBuilderCommandLine(["--config", none, ...secret, "--check"], MODULES), /configuration .* does not exist/],
    [
      "builder keygen",
      () => runBuilderCommandLine(["keygen", "--out", none, ...secret, "--cost", "10"], MODULES),
      /passphrase file .* does not exist/,
    ],
    ["builder register", () => runRegistration("register", register), /configuration .* does not exist/],
    ["builder unbond", () => runRegistration("unbond", after), /configuration .* does not exist/],
    ["builder withdraw", () => runRegistration("withdraw", after), /configuration .* does not exist/],
  ];
  for (const [name, run, expected] of cases) {
    const errors = t.capture(process.stderr, "write", () => true);
    t.equal(await run(), 1, name);
    t.match(
      errors()
        .map(({ args }) => String(args[0]))
        .join(""),
      expected,
      name,
    );
    errors.restore();
  }
});

t.test("release 35ac78c: the tools' flags", async (t) => {
  const chaosRun =
    "--validators 5 --load 9 --sealed 2 --operations-per-transaction 3 --duration 9 --runtime mixed --kill-one --json --keep --data none";
  const built = "--builders 2 --bundles 3 --no-bids --kill-builders --duration 9 --application ledger";
  for (const line of [chaosRun, built, "--application null --payload-bytes 64"])
    t.match(parseOptions(line.split(" "), "node"), { type: "run" }, line);
  for (const line of [
    "--seed 3 --bls --shrink --keep-going --report r --junit j --json",
    "--seeds 3..5 --minutes 1",
    "--scenario s.yaml",
  ]) {
    t.match(parseSimulateOptions(line.split(" ")), { type: "run" }, line);
  }
  const twins = [
    "--validators 4 --twins 1 --rounds 4 --phases 2 --scenarios 9 --seed 3 --json",
    "--index 5",
    "--exhaustive",
    "--scenario s.json",
  ];
  for (const line of twins) t.match(parseTwinsOptions(line.split(" ")), { type: "run" }, line);
});
