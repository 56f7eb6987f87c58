/** The reader of venue files: values, defaults, mistakes, and the schema for editors. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { Ajv } from "ajv";
import t from "tap";
import { Document, parse, Scalar, visit } from "yaml";
import { MODULES } from "../../../modules/index.ts";
import { createFolder } from "../../../test/applications/folder.ts";
import { section as perpetuals } from "../../modules/margin/commands/venue_section.ts";
import { section as spot } from "../../modules/markets/commands/venue_section.ts";
import { readReporterFiles } from "../../modules/oracles/commands/reporter_files.ts";
import { section as keys } from "../../modules/venue/commands/venue_section.ts";
import { exampleVenue } from "../../venue_file/example.ts";
import { venueGenesisOf } from "../../venue_file/genesis.ts";
import { venueJsonSchema } from "../../venue_file/json_schema.ts";
import { readVenue } from "../../venue_file/read.ts";
import { detailsOf } from "../../venue_file/venue.ts";
import { idOf, ledgerOf, OPTIONS, venueOf } from "./support.ts";

const EXAMPLE = await exampleVenue("my-venue", MODULES);
const namesOf = (venue) => venue.modules.map(({ api }) => api.name);
const valuesOf = (venue, name) => {
  const { api, planned } = venue.modules.find((module) => module.api.name === name);
  return api.parameters.decode(planned.parameters, 0);
};

t.test("the example gives its contract, keys and reporters' file", async (t) => {
  const venue = await venueOf(EXAMPLE);
  t.same(namesOf(venue), ["markets", "members", "symbols", "venue", "oracles", "margin", "guards", "fees", "rekey"]);
  const fees = { takerPpm: 450, makerPpm: 100, rebatePpm: 0 };
  t.same(valuesOf(venue, "margin"), { contracts: "BTC/USD:1:0.001:0.5:10%:10000000", ...fees, margin: "segregated" });
  t.same(detailsOf(venue, keys), {
    keys: [1, 2, 3].map((n) => idOf(`signer-${n}`)),
    threshold: 2,
    guardian: idOf("guardian"),
    delayMs: 172_800_000,
  });
  const takerOf = ({ accounts }) => accounts.find(({ name }) => name === "taker").balances.map(({ amount }) => amount);
  t.same([takerOf(venue), takerOf(await venueOf(EXAMPLE, { isTestnet: true }))], [[100_000_000n], [100_000_000_000n]], "VF5");
  const programs = venue.modules.flatMap((module) => module.programs ?? []);
  t.same(
    programs.map(({ account }) => account),
    ["reporter-1", "reporter-2", "reporter-3", "reporter-4"],
  );
  t.match(JSON.parse(programs[0].files["sources.json"].text).feeds["BTC/USD"], { "binance:BTC/USDT": {}, "kraken:BTC/USD": {} });
  t.match(EXAMPLE, /^([ -~]{0,100}\n)+$/, "short lines of ASCII, which every editor keeps");
});

t.test("VF1: encodings, line ends and quotes do not change the venue", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-venue-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const quoted = new Document(parse(EXAMPLE, { schema: "failsafe" }));
  visit(quoted, { Scalar: (_, node) => void Object.assign(node, { type: Scalar.QUOTE_SINGLE }) });
  const wanted = venueGenesisOf(await venueOf(EXAMPLE), []);
  for (const [name, bytes] of Object.entries({
    "a byte order mark and CRLF": Buffer.from(`\ufeff${EXAMPLE.replaceAll("\n", "\r\n")}`),
    CR: Buffer.from(EXAMPLE.replaceAll("\n", "\r")),
    "UTF-16LE": Buffer.from(`\ufeff${EXAMPLE}`, "utf16le"),
    "UTF-16BE": Buffer.from(`\ufeff${EXAMPLE}`, "utf16le").swap16(),
    "all in quotes": Buffer.from(quoted.toString()),
    JSON: Buffer.from(JSON.stringify(parse(EXAMPLE))),
  })) {
    writeFileSync(join(folder, "venue.yaml"), bytes);
    t.strictSame(venueGenesisOf(await readVenue(join(folder, "venue.yaml"), OPTIONS), []), wanted, name);
  }
  writeFileSync(join(folder, "venue.yaml"), Buffer.from("hosts: [zürich]", "latin1"));
  await t.rejects(readVenue(join(folder, "venue.yaml"), OPTIONS), /is not in UTF-8; save it as UTF-8/);
});

t.test("VF1: YAML's traps do no harm, and no digit is lost", async (t) => {
  const venue = await venueOf(`name: 1e3
validators: 010
chain: { sealing: no }
assets: { USD: {}, NO: { decimals: 18 }, 1E3: {}, "NULL": {} }
accounts: { on: { balances: [123456789.123456789123456789 NO, 1_000 1E3] } }
spot: { markets: { NO/USD: { tick: 0.10, lot: .5 } } }`);
  t.match(venue, { name: "1e3", validators: 10, parameters: { sealingSuite: 0 } });
  t.same(
    venue.assets.map(({ symbol }) => symbol),
    ["USD", "NO", "1E3", "NULL"],
  );
  t.strictSame(venue.accounts[0].balances, [
    { asset: 2, amount: 123456789123456789123456789n },
    { asset: 3, amount: 1_000_000_000n },
  ]);
  t.match(detailsOf(venue, spot).markets[0], { tick: "0.1", lot: "0.5" });
});

t.test("VF3: an account keeps a given id, and gets money for fees unless it issues them", async (t) => {
  const venue = await venueOf(`accounts: { guardian: { id: ${"AB".repeat(32)} }, poor: { balances: [] } }`);
  const funds = [{ asset: 1, amount: 100_000_000n }];
  t.strictSame(
    venue.accounts.map(({ name, id, balances }) => [name, id, balances]),
    [
      ["guardian", "ab".repeat(32), funds],
      ["poor", idOf("poor"), []],
      ["issuer", idOf("issuer"), []],
      ["venue", idOf("venue"), funds],
    ],
  );
});

t.test("VF4: a module brings those that it needs, and its parameters take names and units", async (t) => {
  t.same(namesOf(await venueOf("modules: { options: }")), ["markets", "symbols", "venue", "oracles", "margin", "options"]);
  const venue = await venueOf(`${EXAMPLE.replace(/^guards:\n( .*\n)+/m, "")}
  programs: { deposit: 1_000 USD, isOpen: yes, deployers: [maker] }
  shards: { count: 03, gap: 2m }
  lending: { collateral: [{ feed: BTC/USD, market: ETH/USD, haircut: 25%, capUnits: 500 }] }`);
  t.match(valuesOf(venue, "programs"), { deposit: 1_000_000_000n, isOpen: true });
  t.equal(Buffer.from(valuesOf(venue, "programs").deployers).toString("hex"), idOf("maker"));
  t.match(valuesOf(venue, "shards"), { count: 3, gapMs: 120_000, planner: idOf("planner") });
  t.equal(valuesOf(venue, "lending").collateral, "BTC/USD:1:25%:500");
});

t.test("a cap in another asset counts in that asset's units, and a chain's numbers of assets are kept", async (t) => {
  const text = `assets: { USD: {}, BTC: { decimals: 8 } }
spot: { minimumOrders: [10 USD, 0.0001 BTC] }
feeds: { prices: { ETH/BTC: { decimals: 5 } } }
perpetuals: { contracts: { ETH/BTC: { openInterestCap: 50 BTC } } }`;
  const venue = await venueOf(text, { assetNumbers: new Map([["USD", 7]]) });
  t.same(detailsOf(venue, perpetuals).contracts, [
    { feed: "ETH/BTC", asset: 8, lot: "1", tick: "0.00001", initialPpm: 100_000, capUnits: 5_000_000 },
  ]);
});

t.test("X239: the fee tiers of perpetuals hold from genesis on, and must lower the fees", async (t) => {
  const withTiers = (tiers) => venueOf(`feeds: { prices: { BTC/USD: } }\nperpetuals: { contracts: { BTC/USD: }, feeTiers: [${tiers}] }`);
  const { ledger } = await ledgerOf(await withTiers("{ from: 5000 USD, taker: 0.04%, maker: -0.001% }"));
  const margin = ledger.modules.active.find(({ api }) => api.name === "margin");
  const { output } = margin.query("feeTiers", { owner: idOf("nobody"), subaccount: 0 });
  t.same([output.tiers, margin.tables.marks.count], [[{ fromUnits: 5_000, takerPpm: 400, makerPpm: -10 }], 1]);
  await t.rejects(withTiers("{ from: 0, taker: 0.04%, maker: 0% }"), /feeTiers.*from: must be above 0/);
  await t.rejects(withTiers("{ from: 9, taker: 0.05%, maker: 0% }"), /must be at most 0.045%/);
  await t.rejects(withTiers("{ from: 9, taker: 0.01%, maker: -0.02% }"), /must cover the rebate/);
});

t.test("the reporter takes the file of a venue's own WebSocket, whose messages stay as they are written", async (t) => {
  const venue = await venueOf(`feeds:
  sourcesMin: 1
  prices:
    BTC/USD:
      sources:
        desk:
          webSocket: ws://127.0.0.1:\${PORT}/quotes
          headers: { X-Key: "\${KEY}" }
          subscribe: ['{"op":"subscribe","id":1}']
          heartbeat: "[type=heartbeat]"
          ping: ping
          path: "[s=BTC].last"`);
  const { text } = venue.modules.flatMap((module) => module.programs ?? [])[0].files["sources.json"];
  t.hasStrict(JSON.parse(text).sources.desk, { subscribe: ['{"op":"subscribe","id":1}'], heartbeat: "[type=heartbeat]", ping: "ping" });
  const { sources } = await readReporterFiles({ file: createFolder(t).write("sources.json", text) }, { PORT: "1", KEY: "key" });
  t.strictSame([...sources.keys()], ["desk"]);
});

t.test("VF2: a mistake has its line, its key and a remedy", async (t) => {
  const perp = (terms) => `feeds: { prices: { BTC/USD: } }\nperpetuals:\n  contracts:\n    BTC/USD: { ${terms} }`;
  const sources = (list) => `feeds:\n  prices:\n    BTC/USD:\n      sources: { ${list} }`;
  const own = (keys) => sources(`okx: BTC/USD, htx: BTC/USD, own: { ${keys} }`);
  for (const [text, message] of [
    ["", 'must have keys such as "assets"'],
    ["name: a\nname: b", 'line 2: the key "name" already stands in line 1'],
    ["assets:\n  &key USD: { decimals: 6 }\n  *key : { decimals: 8 }", 'line 3: the key "USD" already stands in line 2'],
    ["assets: &all\n  USD: *all", "line 2: the alias *all stands inside its own anchor"],
    ["name: a\nperpetual:", 'line 2, perpetual: unknown key (did you mean "perpetuals"?)'],
    ["assets: { __proto__: {} }", "line 1, assets.__proto__: unknown key"],
    ["assets: { usd: {} }", "assets.usd: must be 1 to 12 capital letters"],
    ["assets: { USD: {}, U5D: {} }", "USD and U5D both look like USD"],
    ["assets: { USD: { decimals: 2 } }", "chain.transactionFee: USD has 2 decimals, and 0.00001 is not a multiple of 0.01"],
    [
      "accounts:\n  a:\n    balances:\n      - 5 USD\n      - 5 UDS",
      'line 5, accounts.a.balances[1]: there is no asset "UDS" (did you mean "USD"?)',
    ],
    ["accounts: { a: { balances: [1,000 USD] } }", "balances[0]: must be a decimal and a symbol"],
    ["accounts: { issuer: { balances: [1 USD] } }", "issuer issues USD"],
    [`accounts: { a: { id: ${idOf("venue")} } }`, "venue and a are the same account"],
    ["accounts: { alice: }\nkeys: { signers: [alcie] }", 'line 2, keys.signers[0]: there is no account "alcie" (did you mean "alice"?)'],
    ["keys: { threshold: 2 }", "keys.threshold: must be at most 1"],
    ["keys: { delay: 48 }", "keys.delay: must be a duration"],
    ["keys:\n  delay:", "line 2, keys.delay: must be a duration"],
    ["spot: { fees: [{ taker: 0.05, maker: 0% }] }", "spot.fees[0].taker: must be a percentage"],
    ["spot: { fees: [{ taker: 0.01%, maker: -0.02% }] }", "the lowest taker fee must cover the highest rebate"],
    ["assets: { USD: , BTC: }\nspot: { markets: { USD/BTC: } }", 'add the least value of an order in BTC to "spot.minimumOrders"'],
    [
      "assets: { BTC: , USD: }\nspot: { minimumOrders: [10 USD] }",
      "line 2, spot.minimumOrders: fees are paid in BTC, so list its least order too",
    ],
    ["perpetuals: { contracts: { BTC/USD: } }", 'there is no feed BTC/USD; list it under "feeds.prices"'],
    [perp("tick: 1e3"), 'line 4, perpetuals.contracts.BTC/USD.tick: the value must be a decimal number such as "12.5", not "1e3"'],
    [perp("tick: 0.001"), "the feed has 2 decimals"],
    [perp("lot: 0.00001"), "tick times lot must be a multiple of 0.000001 USD"],
    [perp("initialMargin: 2%"), "must be at least 5%, the jump limit of the feed"],
    [perp("openInterestCap: 5 ETH"), "must be in USD, not in ETH"],
    [sources("kraken: BTC/USD"), "line 4, feeds.prices.BTC/USD.sources: name at least 3 sources"],
    [sources("krakn: BTC/USD, okx: BTC/USD, htx: BTC/USD"), 'there is no preset "krakn" (did you mean "kraken"?)'],
    [sources("kraken: ETH/USD, okx: BTC/USD, htx: BTC/USD"), "line 4, feeds.prices.BTC/USD.sources: ETH/USD is no price of BTC"],
    [sources("binance: BTC/USDT, okx: BTC/USDT, htx: BTC/USDT"), "add a feed USDT/USD, or sources among bitstamp, coinbase, kraken"],
    [own("http: 'http://', path: a"), "sources.own.http: must be an address that begins with http:// or https://"],
    [own("http: 'http://me:secret@127.0.0.1', path: a"), 'sources.own.http: put the user and password into an "Authorization" header'],
    [own("http: 'http://127.0.0.1', path: 'a[['"), "sources.own.path: must be a path such as"],
    [own("http: 'http://127.0.0.1', path: a, headers: { X-Key: schlüssel }"), "sources.own.headers.X-Key: has a character"],
    [own("http: 'http://127.0.0.1', path: a, ping: a"), 'sources.own.ping: goes with "webSocket" only'],
    [own("webSocket: 'http://127.0.0.1', path: a"), "sources.own.webSocket: must be an address that begins with ws:// or wss://"],
    [own("webSocket: 'ws://127.0.0.1', path: a, heartbeat: 'a[['"), "sources.own.heartbeat: must be a path such as"],
    [own("webSocket: 'ws://127.0.0.1', path: a, subscribe: [{ id: 1 }]"), "sources.own.subscribe[0]: must be a message in single quotes"],
    ["fees: { weights: { markets.plac: 2 } }", "no module of this venue has that operation"],
    ["modules: { lendin: }", 'did you mean "lending"?'],
    ["modules: { margin: }", 'described by the top-level key "perpetuals"'],
    ["modules:\n  statements:\n    watchDeposit: 5", "line 3, modules.statements.watchDeposit: must be a decimal and a symbol"],
    ["modules:\n  options:\n    window: 5", "line 3, modules.options.window: must be a duration"],
  ]) {
    const error = await venueOf(text).then(
      () => ({}),
      (thrown) => thrown,
    );
    t.match(error, { code: "usage", message }, text);
  }
});

t.test("VF2: a wrong indentation or spelling of a number gives one message, which names the cause", async (t) => {
  for (const [text, message] of [
    [EXAMPLE.replace("  reporters: 4", "\treporters: 4"), "this line is indented with a tab"],
    ["assets:\n\tUSD:\n\t\tdecimals: 6", "line 2: this line and 1 more are indented with a tab"],
    [EXAMPLE.replace(/^ +/gm, (spaces) => "\u00a0".repeat(spaces.length)), "indented with a no-break space"],
    ["assets:\n\u00a0 USD: {}", "line 2: this line is indented with a no-break space"],
    ["name: a\nperpetuals: { feeTiers: [{ from: 5,000,000,000 USD, taker: 0% }] }", "line 2: a comma ends a value in braces"],
    ["chain: { gasFee: 0,5 }", "line 1: a comma ends a value in braces"],
    ["accounts: { a: { balances: [1,000 USD] } }", "a comma ends an item"],
    ["accounts: { a: { balances: [1e7 USD] } }", /write the number as 10_000_000$/],
    ["chain: { gasFee: 2.5E-5 }", /write the number as 0\.000025$/],
  ]) {
    const [, ...lines] = (await venueOf(text).catch((error) => error)).message.split("\n");
    t.match(lines[0], message);
    t.equal(lines.length, 1, `${message}`);
  }
});

t.test("venue.schema.json is what the reader declares, takes the example, and refuses a typo", async (t) => {
  const text = await venueJsonSchema(MODULES);
  const stored = readFileSync(new URL("../../venue_file/venue.schema.json", import.meta.url), "utf8");
  t.equal(stored.replaceAll("\r\n", "\n"), text, "if not: npm run docs -- generate");
  const isValid = new Ajv({ strict: false }).compile(JSON.parse(text));
  t.ok(isValid(parse(EXAMPLE)), JSON.stringify(isValid.errors));
  for (const wrong of ["perpetuals: { takerFe: 1% }", "keys: { delay: 48 }", "perpetuals: { takerFee: 0.05 }", "modules: { margin: {} }"])
    t.notOk(isValid(parse(wrong)), wrong);
});

t.test("VF2: what was pasted from a web page is named, without the parser's errors that follow from it", async (t) => {
  await t.rejects(venueOf(EXAMPLE.replace("name: ", "name:\u00a0")), /mistakes:\n {2}line \d+: a no-break space follows the colon.*$/);
  await t.rejects(venueOf(`\`\`\`yaml\n${EXAMPLE}\`\`\`\n`), /mistakes:(\n {2}line \d+: ``` belongs to the page.*){2}$/);
});
