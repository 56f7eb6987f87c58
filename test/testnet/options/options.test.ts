/** The command line: what is accepted, and that every mistake is named. */

import t from "tap";
import { CommandFailure } from "../../../command/failure.ts";
import type { TestnetOptions } from "../../../testnet/options/options.ts";
import { parseOptions } from "../../support/testnet.ts";

function optionsOf(...args: readonly string[]): TestnetOptions {
  const parsed = parseOptions(args, "node");
  if (parsed.type !== "run") throw new Error("these arguments ask for help");
  return parsed.options;
}

t.test("parseOptions: no arguments, a light load on four validators of the own runtime until Ctrl-C", async (t) => {
  t.match(optionsOf(), {
    validators: 4,
    load: 20,
    receipts: true,
    sealed: 0,
    builders: 0,
    bundles: 0,
    killBuilders: false,
    noBids: false,
    runtime: "node",
    application: "ledger",
    killOne: false,
    json: false,
    keep: false,
  });
  t.equal(optionsOf().durationMs, undefined);
  t.equal(optionsOf("--duration", "1.5m").durationMs, 90_000);
  t.strictSame([optionsOf().warmUpMsMax, optionsOf("--warm-up", "1m").warmUpMsMax], [undefined, 60_000]);
  t.match(parseOptions([], "deno"), { options: { runtime: "deno" } });
});

t.test("parseOptions: --data with a network that was kept, goes on with what it has; what contradicts it is named", async (t) => {
  const files = () => ({ "config.json": "{}", "keys.json": "{}" });
  const chain = () => ({ "accounts.json": "{}", v0: files(), v1: files(), b0: files() });
  const directory = t.testdir({
    a: { ...chain(), "genesis.json": '{ "application": "ledger" }' },
    r: { ...chain(), "genesis.json": '{ "application": "ledger", "markets": {} }' },
    m: {
      ...chain(),
      "genesis.json": JSON.stringify({ markets: {}, assets: [1, 2], balances: [1, 1, 2, 2, 2].map((asset) => ({ asset })) }),
    },
    n: { ...chain(), b0: {}, "genesis.json": '{ "application": "null" }' },
  });
  const at = (name: string, ...args: readonly string[]) => optionsOf("--data", `${directory}/${name}`, ...args);
  t.match(at("a"), { validators: 2, builders: 1, application: "ledger", receipts: false });
  t.match(at("r"), { receipts: true, modulePlans: { length: 0 } });
  t.throws(() => at("r", "--no-receipts"), { code: "usage", message: /^--no-receipts \(its genesis has that root\) contradicts/ });
  t.match(at("m"), { modulePlans: [{ settings: { markets: 1, makers: 2, takers: 1 } }] }, "as many traders as own the traded asset");
  t.match(at("n"), { validators: 2, builders: 0, application: "null" });
  t.match(at("a", "--validators", "2", "--builders", "0", "--load", "5"), { builders: 0, load: 5 });
  const refusals: readonly (readonly [readonly string[], RegExp])[] = [
    [["--validators", "4"], /^--validators 4 \(it has 2\) contradicts the network that .*a keeps; leave that out to go on with it/],
    [["--receipts"], /^--receipts \(its genesis has no root over results\) contradicts/],
    [["--workload", "markets:count=1"], /^--workload markets:count=1 \(it has none\) contradicts/],
    [["--builders", "2"], /^--builders 2 \(it has 1\) contradicts/],
    [
      ["--builders", "0", "--application", "null", "--validators", "3"],
      /^--validators 3 \(it has 2\) and --application null \(it runs ledger\) contradict /,
    ],
  ];
  for (const [args, message] of refusals) t.throws(() => at("a", ...args), { code: "usage", message });
});

t.test("parseOptions: every option given, each is taken", async (t) => {
  const text =
    "--validators 7 --load 500 --sealed 30 --builders 3 --workload markets:count=3,takers=9,quotes=700 --operations-per-transaction 64 --duration 60 --runtime mixed --kill-one --json --keep --data d";
  t.same(optionsOf(...text.split(" ")), {
    validators: 7,
    load: 500,
    sealed: 30,
    builders: 3,
    bundles: 50,
    modulePlans: [
      {
        name: "markets",
        settings: { markets: 3, makers: 4, takers: 9, quotes: 700 },
        accounts: 13,
        extraAssets: 3,
        offOption: "--workload markets:count=0",
        traffic: "4 makers and 9 takers on 3 markets",
      },
    ],
    receipts: true,
    operationsPerTransaction: 64,
    application: "ledger",
    payloadBytes: 512,
    durationMs: 60_000,
    runtime: "mixed",
    killOne: true,
    killBuilders: false,
    noBids: false,
    json: true,
    keep: true,
    dataDirectory: "d",
  });
  t.match(optionsOf(..."--builders 1 --no-bids --kill-builders --duration 5".split(" ")), {
    builders: 1,
    bundles: 2,
    noBids: true,
    killBuilders: true,
  });
  t.match(optionsOf(..."--builders 2 --load 0".split(" ")), { bundles: 0 }, "no load, no bundles");
  t.match(optionsOf(..."--builders 2 --load 5".split(" ")), { bundles: 0.5 });
  t.match(optionsOf(..."--builders 2 --load 0 --bundles 7".split(" ")), { bundles: 7 }, "but where they are asked for");
  t.match(optionsOf("--receipts"), { receipts: true, modulePlans: { length: 0 }, load: 20 });
  t.match(optionsOf("--no-receipts"), { receipts: false });
  t.match(optionsOf("--no-receipts", "--receipts"), { receipts: true }, "the later one counts");
  t.match(
    optionsOf("--workload", "markets:count=1"),
    { modulePlans: [{ settings: { markets: 1, makers: 4, takers: 20 } }], load: 0 },
    "traders are the load",
  );
  t.match(optionsOf("--application", "null", "--payload-bytes", "2048", "--load=3"), {
    application: "null",
    receipts: false,
    payloadBytes: 2048,
    load: 3,
  });
});

t.test("parseOptions: --help wins over senseless values", async (t) => {
  t.same(parseOptions(["--help"], "node"), { type: "help" });
});

const REFUSED: readonly (readonly [string, RegExp])[] = [
  ["--validators 0", /--validators must be a whole number from 1 to 64, not "0"/],
  ["--validators four", /--validators must be a whole number/],
  ["--validators 1e1", /--validators must be a whole number/],
  ["--load -5", /--load/],
  ["--load=-5", /--load must be a whole number from 0/],
  ["--load 1.5", /--load must be a whole number/],
  ["--duration 0", /--duration must be a duration from 1s/],
  ["--duration soon", /--duration must be a duration/],
  ["--runtime bun", /--runtime must be one of node, deno, mixed, not "bun"/],
  ["--application evm", /--application must be one of ledger, null/],
  ["--operations-per-transaction 1025", /from 1 to 1024/],
  ["--application null --payload-bytes 31", /--payload-bytes must be a whole number from 32 to 131072/],
  ["--no-receipts --module programs", /--no-receipts goes without --module/],
  ["--no-receipts --application names.ts", /--no-receipts goes without --module and --application/],
  ["--workload markets:count=1 --operations-per-transaction 2", /--operations-per-transaction needs a load/],
  ["--application null --load 0 --payload-bytes 64", /--payload-bytes needs a load/],
  ["--payload-bytes 512", /--payload-bytes needs --application null/],
  ["--application null --operations-per-transaction 2", /--operations-per-transaction needs --application ledger/],
  ["--sealed 1001", /--sealed must be a whole number from 0 to 1000/],
  ["--application null --sealed 5", /--sealed needs --application ledger/],
  ["--sealed 5 --operations-per-transaction 1024", /--sealed takes at most 1023 operations/],
  ["--bundles 5", /--bundles needs --builders/],
  ["--builders 1 --bundles 401", /--bundles must be a whole number from 0 to 400/],
  ["--warm-up soon", /--warm-up/],
  ["--no-bids", /--no-bids needs --builders/],
  ["--builders 17", /--builders must be a whole number from 0 to 16/],
  ["--application null --builders 1", /--builders needs --application ledger/],
  ["--application null --receipts", /--receipts needs --application ledger/],
  ["--no-receipts --workload markets:count=1", /--no-receipts goes without markets:count/],
  ["--workload markets:count=0,makers=2", /markets:makers/],
  ["--markets 2", /unknown option .--markets/],
  ["--workload markets:count=17", /markets:count must be a whole number from 0 to 16/],
  ["--application null --workload markets:count=1", /markets:count needs --application ledger/],
  ["--kill-builders --duration 9", /--kill-builders needs --builders and --duration/],
  ["--kill-builders --kill-one --builders 2 --duration 9", /one of them at a time/],
  ["--kill-builders --builders 2", /--kill-builders needs --builders and --duration/],
  ["--kill-one", /--kill-one needs --duration/],
  ["--kill-one --duration 9 --validators 3", /--kill-one needs --validators 4 or more/],
  ["--nodes 4", /--nodes/],
  ["four", /four/],
  ["--data=", /--data needs the name of a directory/],
];

for (const [text, message] of REFUSED) {
  t.test(`parseOptions: ${text}, usage error that names it`, async (t) => {
    try {
      parseOptions(text.split(" "), "node");
      t.fail("the arguments were accepted");
    } catch (error) {
      t.ok(error instanceof CommandFailure && error.code === "usage" && error.exitCode === 1, "exit code 1");
      t.match(String(error), message);
    }
  });
}

t.test("BF7: parseOptions: --builder brings one builder, and names a file that is missing", async (t) => {
  t.match(optionsOf("--builder", import.meta.filename), { builders: 1, builderFile: import.meta.filename });
  t.throws(() => optionsOf("--builder", "missing.ts"), { code: "usage", message: /^--builder missing\.ts: there is no such file/ });
  t.throws(() => optionsOf("--builder", import.meta.filename, "--builders", "0"), { code: "usage", message: /^--builders/ });
});
