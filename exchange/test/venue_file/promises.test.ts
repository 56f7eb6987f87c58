/** What the manual promises of venue keys, programs and the venue file, tried on the venue of `sealstone init --venue`. */

import { spawnSync } from "node:child_process";
import process from "node:process";
import t from "tap";
import { accountFromSeed } from "../../../client/keys.ts";
import { pend, transfer } from "../../../client/operations.ts";
import { keyChangeSigningBytes, rekey } from "../../../modules/rekey/api.ts";
import { symbols } from "../../../types/assets/symbols.ts";
import { concatBytes, fromHex } from "../../../types/bytes.ts";
import { encodeMarketOperation } from "../../../types/markets/market_operation.ts";
import { FEE_ACCOUNT, operationToSsz, operationType } from "../../../types/transactions/transaction.ts";
import { variablesIn } from "../../cli/network_venue.ts";
import { margin } from "../../modules/margin/api.ts";
import { oracles } from "../../modules/oracles/api.ts";
import { encodePrices } from "../../modules/oracles/wire/feeds.ts";
import { prepareCall } from "../../modules/programs/client/calls.ts";
import { programIdOf } from "../../modules/programs/crypto/program_ids.ts";
import { callOf, creationOf, installOf, uploadsOf } from "../../modules/programs/sim/operations.ts";
import { scriptCode, steps } from "../../modules/programs/sim/script.ts";
import { shards } from "../../modules/shards/api.ts";
import { venue as keys } from "../../modules/venue/api.ts";
import { ALL_MARKETS } from "../../types/markets/markets.ts";
import { announcementOf, encodeKeys, venueAnnouncementOf } from "../../types/venue/announcement.ts";
import { DAY_MS, DOLLAR, idOf, openExampleVenue, slotsOf } from "../support/example_venue.ts";
import { venueOf } from "./support.ts";

const BTC = { subaccount: 1, market: 2 };
const TERMS = { initialPpm: 100_000, capUnits: 10_000_000, takerPpm: 450, makerPpm: 100, rebatePpm: 0 };
const HALT = slotsOf(keys, "halt", BTC);
const grainsOf = (dollars) => dollars * Number(DOLLAR);

async function open(options) {
  const venue = await openExampleVenue({ people: ["ann", "bob"], ...options });
  venue.second();
  venue.second();
  return venue;
}

/** Two signers approve the operation. Returns the number of its announcement. */
function approve(venue, announced, [first, second] = ["signer-1", "signer-2"]) {
  venue.must(first, slotsOf(keys, "announce", announced));
  const announcement = venue.query("venue", "status").announced;
  venue.must(second, slotsOf(keys, "approve", { announcement }));
  return announcement;
}

/** Skips the delay, and then makes blocks until no announcement waits. */
function enactAll(venue) {
  venue.run([], 2 * DAY_MS);
  while (venue.query("venue", "status").announcements.length > 0) venue.run([], 2_000);
}

function fund(venue, name, dollars) {
  venue.must(name, { type: "subaccountOpen", ...BTC }, slotsOf(margin, "deposit", { ...BTC, asset: venue.usd, grains: grainsOf(dollars) }));
}

let orderId = 0;
const order = (side, mode, size, price = 120_000) => ({ type: "place", ...BTC, side, mode, price, size, tillMs: 0, id: ++orderId });
const equityOf = (venue, name) => venue.query("margin", "health", { owner: idOf(name), ...BTC }).equity;
const contractOf = (venue) => venue.query("margin", "contracts").contracts.at(-1);
const isIssuer = (venue, name, asset) => venue.ledger.query("account", { account: idOf(name), asset }).record.isIssuer;

/** Returns the account's new key. */
function changeKey(venue, name) {
  const [account, { id: key, sign }] = [idOf(name), accountFromSeed(fromHex(idOf(`new key of ${name}`)))];
  const consent = sign(keyChangeSigningBytes({ chainId: venue.ledger.chainId, account, key }));
  venue.must(name, slotsOf(rekey, "change", { account, key, consent, approval: new Uint8Array(0) }));
  return key;
}

t.test("X64: a new tick and new terms undo neither a later halt nor a lowered cap", async (t) => {
  const outcomes = [];
  for (const options of [{ revision: 3 }, {}]) {
    // Without reports, an announcement waits for another delay or an hour.
    const venue = await open({ ...options, edit: (text) => text.replace("delay: 48h", "delay: 10s") });
    const successor = BTC.market + 1;
    approve(venue, announcementOf(margin, "setTick", { ...BTC, tick: 1, priceDecimals: 0, lot: 1, sizeDecimals: 3 }));
    approve(venue, announcementOf(margin, "setTerms", { market: successor, ...TERMS }));
    approve(venue, venueAnnouncementOf({ type: "marketSet", market: successor, state: "open" }));
    venue.must("guardian", slotsOf(margin, "lowerCap", { ...BTC, capUnits: 5 }), HALT);
    enactAll(venue);
    const { market, isHalted, capUnits } = contractOf(venue);
    outcomes.push([market, isHalted, capUnits]);
  }
  t.same(outcomes[0], [3, true, TERMS.capUnits], "before revision 4, terms for the successor raise the cap");
  t.same(outcomes[1], [3, true, 5]);
});

t.test("X64: the guardian lists nothing and raises nothing, and one signer changes nothing", async (t) => {
  const venue = await open();
  const before = contractOf(venue);
  const listing = { feed: 1, asset: venue.usd, lot: 1, sizeDecimals: 3, tick: 50, ...TERMS };
  const attempts = [
    slotsOf(margin, "openContract", listing),
    slotsOf(margin, "openIsolatedContract", listing),
    slotsOf(margin, "setTerms", { ...BTC, ...TERMS, initialPpm: 500_000 }),
    slotsOf(margin, "lowerCap", { ...BTC, capUnits: TERMS.capUnits + 1 }),
    slotsOf(keys, "setFeeAccount", { account: idOf("guardian") }),
    slotsOf(keys, "setIssuer", { asset: venue.usd, issuer: idOf("guardian") }),
    { type: "marketSet", ...BTC, state: "noTakers" },
  ];
  for (const name of ["guardian", "signer-1"]) t.notOk(attempts.some((attempt) => venue.send(name, attempt) === "ok"));
  const announce = slotsOf(keys, "announce", announcementOf(margin, "openContract", listing));
  t.same([venue.send("guardian", announce), venue.send("signer-1", announce)], ["notKey", "ok"]);
  venue.run([], 5 * DAY_MS);
  enactAll(venue);
  t.has(contractOf(venue), { market: before.market, capUnits: before.capUnits, initialPpm: before.initialPpm });
});

t.test("X64: in a halt traders cancel and withdraw, but cannot close, and a gap beyond the margin costs the fund", async (t) => {
  const venue = await open();
  for (const name of ["ann", "bob"]) fund(venue, name, 7_000);
  venue.must("maker", slotsOf(margin, "giveToFund", { ...BTC, grains: grainsOf(50_000) }));
  venue.must("ann", order("sell", "postOnly", 1_010));
  venue.must("bob", order("buy", "limit", 1_000));
  venue.must("guardian", HALT);
  const exits = [{ type: "cancelAll", ...BTC, sides: "both" }, slotsOf(margin, "withdraw", { ...BTC, grains: grainsOf(100) })];
  t.same(
    [...exits, order("buy", "limit", 1_000)].map((operation) => venue.send("ann", operation)),
    ["ok", "ok", "marketClosed"],
  );
  for (let step = 0; step < 20; step++) {
    venue.prices[1] -= 60_000;
    for (let second = 0; second < 10; second++) venue.second();
  }
  t.ok(equityOf(venue, "ann") + equityOf(venue, "bob") > grainsOf(14_000 + 4_000));
  t.ok(contractOf(venue).fund.equity < grainsOf(50_000 - 4_000));
});

t.test("X42: without an index, a holder can only reduce and cannot withdraw", async (t) => {
  const venue = await open();
  for (const name of ["ann", "bob"]) fund(venue, name, 7_000);
  venue.must("ann", order("sell", "postOnly", 100));
  venue.must("bob", order("buy", "limit", 100));
  const withdrawal = slotsOf(margin, "withdraw", { ...BTC, grains: grainsOf(1) });
  venue.must("bob", withdrawal);
  for (let second = 0; second < 10; second++) venue.run([], 1_000);
  const attempts = [order("buy", "limit", 10), order("sell", "limit", 101), withdrawal, order("sell", "limit", 100)];
  t.same([contractOf(venue).status, ...attempts.map((each) => venue.send("bob", each) === "ok")], ["stale", false, false, false, true]);
});

t.test("X64: honest signers replace stolen keys, unless the thief has changed those", async (t) => {
  const [venue, lockedOut] = [await open(), await open()];
  const signers = (name) => announcementOf(keys, "setSigners", { keys: encodeKeys([idOf(name)]), threshold: 1, guardian: idOf(name) });
  venue.must("guardian", slotsOf(keys, "strike", { announcement: approve(venue, signers("bob")) }));
  approve(venue, signers("ann"), ["signer-3", "signer-1"]);
  approve(venue, signers("bob"));
  enactAll(venue);
  t.equal(venue.query("venue", "status").guardian, idOf("ann"));
  changeKey(lockedOut, "signer-1");
  t.equal(lockedOut.send("signer-1", slotsOf(keys, "announce", signers("ann"))), "unknownSender");
});

t.test("AK1: every role stays with its account after a change of keys, and the old key has none", async (t) => {
  const venue = await open();
  const prices = encodePrices([{ feed: 1, price: 6_000_000 }]);
  const duties = {
    "signer-1": () => slotsOf(keys, "announce", announcementOf(margin, "setTerms", { ...BTC, ...TERMS })),
    guardian: () => HALT,
    "reporter-4": () => slotsOf(oracles, "report", { timeMs: venue.timeMs + 1, prices }),
    venue: () => slotsOf(symbols, "nameAsset", { asset: venue.eth, symbol: "ETH" }),
    issuer: () => [transfer({ to: idOf("ann"), asset: venue.eth, amount: 1n })],
  };
  for (const [name, duty] of Object.entries(duties)) {
    const key = changeKey(venue, name);
    const withOldKey = venue.send(name, duty());
    venue.changedKeys.set(name, key);
    t.same([withOldKey, venue.send(name, duty())], ["unknownSender", "ok"], name);
  }
});

t.test("X331: a stolen issuer is replaced without its key, whatever the totals, and the successor issues what is left", async (t) => {
  const HALF = 2n ** 127n;
  const pay = (to, asset, amount) => [transfer({ to: idOf(to), asset, amount })];
  const hold = (to, asset, amount) => [pend({ to: idOf(to), asset, amount, timeToLiveMs: 30 * DAY_MS })];
  // Ann is the successor. Each theft returns its transactions.
  const thefts = {
    modest: (asset) => [["issuer", pay("bob", asset, 10n ** 30n), hold("bob", asset, 7n)]],
    pendingReturn: (asset) => [
      ["issuer", pay("bob", asset, HALF + 1n), hold("bob", asset, 7n)],
      ["bob", hold("issuer", asset, HALF + 1n)],
    ],
    // The successor has paid before, so its debits overflow.
    wholeRange: (asset, room) => [
      ["ann", pay("bob", asset, 5n)],
      ["issuer", pay("bob", asset, room - 7n), hold("bob", asset, 7n)],
    ],
  };
  for (const [name, theft] of Object.entries(thefts)) {
    for (const options of name === "modest" ? [{}] : [{ revision: 3 }, {}]) {
      const venue = await open(options);
      const asset = venue.eth;
      const recordOf = (owner) => venue.ledger.query("account", { account: idOf(owner), asset }).record;
      for (const transaction of theft(asset, 2n * HALF - 1n - recordOf("issuer").debitsPosted)) venue.must(...transaction);
      const together = () => venue.available("issuer", asset) + venue.available("ann", asset);
      const before = together();
      changeKey(venue, "issuer");
      approve(venue, announcementOf(keys, "setIssuer", { asset, issuer: idOf("ann") }));
      enactAll(venue);
      const isReplaced = options.revision === undefined;
      const outcome = [
        isIssuer(venue, "ann", asset),
        isIssuer(venue, "issuer", asset),
        venue.available("issuer", asset) === 0n,
        together(),
      ];
      t.same(outcome, [isReplaced, !isReplaced, isReplaced, before], name);
      if (isReplaced) t.equal(venue.send("ann", pay("maker", asset, 10n ** 30n)), name === "wholeRange" ? "debitsOverflow" : "ok", name);
    }
  }
});

t.test("X331: a stolen issuer of the fee asset that burns all it can issue keeps nobody from paying fees", async (t) => {
  const venue = await open();
  const asset = venue.usd;
  const { debitsPosted } = venue.ledger.query("account", { account: idOf("issuer"), asset }).record;
  venue.must("issuer", [transfer({ to: FEE_ACCOUNT, asset, amount: 2n ** 128n - debitsPosted - DOLLAR })]);
  approve(venue, announcementOf(keys, "setIssuer", { asset, issuer: idOf("ann") }));
  enactAll(venue);
  t.same([isIssuer(venue, "ann", asset), venue.send("guardian", HALT)], [true, "ok"]);
});

t.test("SY2: the registrar can rename an asset, but cannot give its symbol to another", async (t) => {
  const venue = await open();
  const name = (asset, symbol) => venue.send("venue", slotsOf(symbols, "nameAsset", { asset, symbol }));
  t.same([name(venue.usd, "OLD"), name(venue.eth, "USD"), name(venue.usd, "USD")], ["ok", "symbolTaken", "ok"]);
});

t.test("X49: one reporter of four neither stops nor moves the index", async (t) => {
  const venue = await open();
  for (const price of [1, 2 ** 32 - 1]) {
    for (let second = 0; second < 10; second++) {
      venue.must("reporter-4", slotsOf(oracles, "report", { timeMs: venue.timeMs + 1, prices: encodePrices([{ feed: 1, price }]) }));
      venue.second();
    }
    t.has(contractOf(venue), { status: "live", mark: 120_000 });
  }
});

t.test("VF3: a reporter of 16 feeds spends less than 4 USD a day, so its funds last eight months", async (t) => {
  const feedOf = (pair) => `    ${pair}: { mockPrice: 100, sources: { bitstamp: ${pair}, coinbase: ${pair}, kraken: ${pair} } }\n`;
  const feeds = Array.from("ABCDEFGHJKMNPQR", (letter) => feedOf(`C${letter}X/USD`));
  const venue = await open({ edit: (text) => text.replace("        kraken: BTC/USD\n", `$&${feeds.join("")}`) });
  for (let feed = 2; feed <= 16; feed++) venue.prices[feed] = 10_000;
  const before = venue.available("reporter-1");
  venue.second();
  const daily = 86_400n * (before - venue.available("reporter-1"));
  t.ok(daily > 0n && daily < 4n * DOLLAR && 244n * daily < before, `${daily} units`);
});

t.test("VF9: a variable is named in every part of a request, also if the venue file hides it with escapes", async (t) => {
  const { modules } = await venueOf(String.raw`
feeds:
  sourcesMin: 1
  prices:
    BTC/USD:
      sources:
        desk: { http: "https://prices.example/\x24{ADDRESS}", path: p, headers: { X-Key: "\x24\x7bHEADER}" } }
        stream: { webSocket: wss://prices.example, path: p, subscribe: ["\x24{SUB\x53CRIBE}"], ping: "\x24{PING}" }
`);
  t.same(variablesIn(modules.flatMap(({ programs = [] }) => programs)).toSorted(), ["ADDRESS", "HEADER", "PING", "SUBSCRIBE"]);
});

t.test("VM11: a program that trades as an agent is paused at its owner's loss limit", async (t) => {
  const venue = await open({ edit: (text) => text.replace("\nmodules:\n", "$&  programs: { deployers: [bob] }\n") });
  const code = scriptCode();
  for (const slots of [...uploadsOf(code), installOf(code), creationOf("agent", code)]) venue.must("bob", slots);
  const call = (operation) => {
    const input = steps.operate(0, operationType.serialize(operationToSsz(encodeMarketOperation(operation))));
    venue.must("bob", callOf("agent", { input, asset: venue.usd, amount: DOLLAR }));
  };
  fund(venue, "ann", 20_000);
  fund(venue, "bob", 1_000_000);
  call({ type: "agentServe", ...BTC, owner: idOf("ann") });
  venue.must("ann", { type: "agentSet", ...BTC, market: ALL_MARKETS, key: programIdOf("agent"), rights: "trade", tillMs: 0 });
  venue.must("bob", order("sell", "postOnly", 20_000, 121_200), order("buy", "postOnly", 20_000, 118_800));
  for (let round = 0; round < 30; round++) {
    call(order("buy", "limit", 250, 121_200));
    call(order("sell", "limit", 250, 118_800));
    venue.second();
  }
  const lost = 20_000 - equityOf(venue, "ann") / Number(DOLLAR);
  t.ok(lost > 1_500 && lost < 2_500, `${lost} USD, where 30 rounds would take 9,400`);
});

t.test("VM6, MK39: nobody takes a program's name, and a bundle cannot call it", async (t) => {
  const venue = await open({ edit: (text) => text.replace("\nmodules:\n", "$&  programs: { deployers: [ann, bob] }\n") });
  const [code, other] = [scriptCode(), scriptCode(1)];
  for (const slots of [code, other].flatMap((each) => [...uploadsOf(each), installOf(each)])) venue.run([["bob", slots]], 1_000);
  const creations = [
    ["bob", code],
    ["bob", other],
    ["ann", other],
  ].map(([name, each]) => venue.send(name, creationOf("jar", each)));
  t.same(creations, ["ok", "nameTaken", "nameTaken"]);
  const { transactions, ...block } = venue.block([["ann", callOf("jar")]]);
  const [bundled] = venue.ledger.query("dryRun", { ...block, payee: idOf("venue"), groups: [{ transactions, isAllOrNone: true }] });
  t.same([venue.ledger.describeCode(bundled.result.failed.operationCodes[0]), venue.send("ann", callOf("jar"))], ["vetoed", "ok"]);
});

t.test("VM7, MK37: nobody calls init or onTimer, and a failed call keeps none of its payments", async (t) => {
  const venue = await open({ edit: (text) => text.replace("\nmodules:\n", "$&  programs: { deployers: [bob] }\n") });
  const code = scriptCode();
  for (const slots of [...uploadsOf(code), installOf(code), creationOf("jar", code)]) venue.must("bob", slots);
  for (const method of ["init", "onTimer"]) t.equal(venue.send("bob", callOf("jar", { method })), "noMethod");
  const before = venue.available("bob", venue.eth);
  const outcomes = [[steps.abort()], [steps.spin()], []].map((end) => {
    const input = concatBytes([steps.transfer(idOf("ann"), venue.eth, 4n), ...end]);
    const result = venue.send("bob", callOf("jar", { input, asset: venue.eth, amount: 10n }));
    return `${result} ${venue.available("bob", venue.eth) - before} ${venue.available("ann", venue.eth) - before}`;
  });
  t.same(outcomes, ["trapped 0 0", "trapped 0 0", "ok -10 4"]);
});

t.test("SH5: the planner's key moves markets, and has no other power", async (t) => {
  const edit = (text) => text.replace(/^guards:.*\n( .*\n)*/m, "").replace("\nmodules:\n", "$&  shards: { count: 2, planner: bob }\n");
  const venue = await open({ edit });
  const attempts = [
    HALT,
    { type: "marketSet", market: 1, state: "cancelsOnly" },
    slotsOf(keys, "announce", announcementOf(margin, "setTerms", { ...BTC, ...TERMS })),
    slotsOf(keys, "setIssuer", { asset: venue.usd, issuer: idOf("bob") }),
    slotsOf(margin, "lowerCap", { ...BTC, capUnits: 5 }),
  ];
  t.same(
    attempts.map((attempt) => venue.send("bob", attempt)),
    ["notGuardian", "notVenue", "notKey", "notApproved", "notGuardian"],
  );
  const move = (name, market) => venue.send(name, slotsOf(shards, "move", { market, to: 1 }));
  t.same([move("ann", 1), move("bob", BTC.market), move("bob", 1), move("bob", 1)], ["notPlanner", "staysOnHub", "ok", "moveTooSoon"]);
});

t.test("VM7: a call that is encrypted or names its fuel is not simulated", async (t) => {
  const simulated = [];
  const status = async () => ({ ok: true, value: { gasPrice: 1, cellDeposit: 1n } });
  async function view({ input }) {
    simulated.push(...input);
    return { ok: true, value: { result: "ok", fuelUsed: 1, deposit: 0n } };
  }
  const raw = { status, view, operations: { call: (fields) => fields } };
  const reader = { raw, methods: async () => new Map([["run", undefined]]), encode: async (_, { input }) => input };
  const chain = async () => ({ genesis: { parameters: { sealingSuite: 1 } } });
  const client = { account: idOf("bob"), chain, asset: async () => ({ asset: 1, symbol: "USD", decimals: 6 }) };
  await prepareCall({ client, reader }, "script", "run", { input: Uint8Array.of(1) }, { sealed: false });
  await prepareCall({ client, reader }, "script", "run", { input: Uint8Array.of(2), fuel: 50_000 }, { sealed: false });
  const { operation } = await prepareCall({ client, reader }, "script", "run", { input: Uint8Array.of(3) });
  t.same([simulated, operation.fuel], [[1], 1_000_000]);
});

t.test("VM4: a runtime with too little stack stops before any program runs", { skip: "Deno" in globalThis && "Node's flag" }, async (t) => {
  const support = new URL("../support/example_venue.ts", import.meta.url);
  const script = `await (await import("${support}")).openExampleVenue({ people: [], modules: ["programs"] })`;
  const { status, stderr } = spawnSync(process.execPath, ["--stack-size=150", "--input-type=module", "-e", script], { encoding: "utf8" });
  t.match([status, stderr], [1, /the stack has room for programs/]);
});
