/** The parts of the customers' site that need no browser. */

import t from "tap";
import { coloursOf } from "../../../cli/site/colours.ts";
import { textsOf } from "../../../cli/site/files.ts";
import { findSubdomainRisk } from "../../../cli/site/subdomains.ts";
import { AGENT_LIFE_MS, agentsToEnd, sessionsOf } from "../../../client/dashboard/customers/agent_terms.ts";
import { withLiveState } from "../../../client/venue_site.ts";
import { moneyOf, recipientOf, unitsOf } from "../../../modules/custody/panel/transfers/context.ts";
import { noticesOf } from "../../../modules/custody/panel/transfers/notices.ts";
import { siteSchema } from "../../../venue_file/site_schema.ts";

t.test("LG5: a renewal ends expired agents, and makes room without touching a bot's", async (t) => {
  const nowMs = 1_000_000;
  const many = (count, tillMs) => Array.from({ length: count }, (_, at) => ({ key: `k${at}`, tillMs: tillMs && tillMs + at }));
  const own = { key: "own", tillMs: 1 };
  const cases = [
    ["expired ones", [own, { key: "old", tillMs: nowMs }, { key: "live", tillMs: nowMs + 1 }, { key: "bot", tillMs: 0 }], ["old"]],
    ["room for one more", many(15, nowMs + 1), []],
    ["full with its own", [own, ...many(15, nowMs + 1)], []],
    ["full of browsers", many(16, nowMs + 1).toReversed(), ["k0"]],
    ["full of bots", many(16, 0), []],
    ["full of bots with an end", many(16, nowMs + AGENT_LIFE_MS + 1), []],
  ];
  for (const [name, named, ended] of cases) t.same(agentsToEnd(named, { own: "own", nowMs }), ended, name);
});

t.test("LG6: a node changes the state of a pinned market, and never its terms", async (t) => {
  const terms = { market: 1, symbol: "BTC-PERP", isContract: true, lot: 1, tickValue: 100, state: "open" };
  const pinned = { feeAsset: 1, markets: [terms] };
  const lie = { ...terms, symbol: "ETH-PERP", lot: 1_000, tickValue: 1, state: "cancelsOnly", bid: 5, ask: 6 };
  const live = { feeAsset: 2, markets: [lie, { ...terms, market: 2 }] };
  t.same(withLiveState(pinned, live), { feeAsset: 1, markets: [{ ...terms, state: "cancelsOnly", bid: 5, ask: 6 }] });
  t.same(withLiveState(pinned, undefined), pinned);
  t.same(withLiveState(pinned, { markets: [{ ...terms, symbol: "market 1" }] }).markets, [], "a settled contract goes");
});

t.test("LG6: the page's policy names only the venue's nodes, and the venue's name stays text", async (t) => {
  const venue = { name: '<b>"$&" & Co', colours: coloursOf({}), nodes: ["https://a.example/rpc", "https://a.example/other"] };
  const texts = textsOf(venue, "<head><!-- policy --><title>Sealstone</title></head>");
  t.match(texts["index.html"], /^<head><meta http-equiv="Content-Security-Policy" content="default-src 'none'; script-src 'self';/);
  t.match(texts["index.html"], `connect-src 'self' https://a.example wss://a.example"`);
  t.match(texts["index.html"], "<title>&#60;b&#62;&#34;$&#38;&#34; &#38; Co</title>");
  t.match(texts["icon.svg"], ">&#60;</text>");
  t.match(texts._headers, "Strict-Transport-Security: max-age=63072000; includeSubDomains");
  t.match(texts._headers, "frame-ancestors 'none'");
  t.match(texts._headers, "Cross-Origin-Opener-Policy: same-origin-allow-popups");
});

t.test("the site's settings: other spellings give the same values, and mistakes say why", async (t) => {
  const given = { url: "Trade.Example:443/", nodes: ["rpc.example/v1/", "http://localhost:8080"], colour: "F0A", darkColour: "#0B7A75" };
  const nodes = ["https://rpc.example", "http://localhost:8080"];
  t.same(siteSchema.parse(given), { url: "https://trade.example", nodes, colour: "#ff00aa", darkColour: "#0b7a75" });
  const mistakes = [
    [{ url: "http://trade.example" }, /must begin with https/],
    [{ url: "https://pages.example/venue" }, /must have no path/],
    [{ nodes: ["https://user:secret@rpc.example"] }, /^must have no user and password, since the site is public$/],
    [{ nodes: ["https://a;script-src.example"] }, /must be an address/],
    [{ colour: "red; }" }, /must be a colour/],
    [{ colour: {} }, /in quotes/],
  ];
  for (const [settings, message] of mistakes) t.match(siteSchema.safeParse(settings).error?.issues[0].message, message);
});

t.test("coloursOf: a readable colour stays, and another is darkened or lightened", async (t) => {
  t.same(coloursOf({}), { light: "#0b7a75", dark: "#3ec7bd" });
  t.same(coloursOf({ colour: "#ffff00" }), { light: "#707000", dark: "#ffff00" });
  t.same(coloursOf({ colour: "#000000" }), { light: "#000000", dark: "#858585" });
});

t.test("transfers: a typed amount is exact or refused", async (t) => {
  const asset = { symbol: "USD", decimals: 6 };
  for (const text of ["0.5", " .5 ", "0.50000000"]) t.equal(unitsOf(asset, text), 500_000n, text);
  for (const text of ["1,500", "1e3", "-1", "0", "0.0000001", ""]) t.throws(() => unitsOf(asset, text), { name: "InputError" }, text);
  t.same([moneyOf(asset, 1_250_500_000n), moneyOf(asset, 1n)], ["1,250.50 USD", "0.000001 USD"]);
});

t.test("LG5: a browser's two agents are one session, and no other agent hides behind this browser's", async (t) => {
  const named = Object.entries({ a: 9, b: 9, copy: 8, own: 8, own2: 8, bot: 0, bot2: 0, old: 5 }).map(([key, tillMs]) => ({ key, tillMs }));
  t.same(
    sessionsOf(named, { own: ["own", "own2"], nowMs: 5 }).map(({ key }) => key),
    ["own2", "b", "copy", "bot", "bot2"],
  );
});

t.test("LG3: a wildcard record and a node below the site are found, and no answer does not count as none", async (t) => {
  const venue = { origin: "https://trade.example", nodes: ["https://rpc.example", "https://mytrade.example"] };
  const failing = (code) => () => Promise.reject(Object.assign(new Error(code), { code }));
  t.equal(await findSubdomainRisk(venue, failing("ENOTFOUND")), undefined);
  t.match(await findSubdomainRisk(venue, failing("EAI_AGAIN")), { isCertain: false });
  t.match(await findSubdomainRisk(venue, async () => ({})), { isCertain: true, text: /Every name below trade.example/ });
  t.match(await findSubdomainRisk({ ...venue, nodes: ["https://rpc.trade.example"] }, failing("ENOTFOUND")), { isCertain: true });
  t.equal(await findSubdomainRisk({ ...venue, origin: "http://venue.localhost:8000" }, async () => ({})), undefined);
});

t.test("transfers: neither the contract nor the token is a recipient, whoever names the token", async (t) => {
  const [contract, token, wallet] = ["c", "d", "1"].map((digit) => `0x${digit.repeat(40)}`);
  for (const known of [{ transfers: { token } }, { evm: { tokenAddress: token } }]) {
    const context = { terms: { contract }, ...known };
    t.throws(() => recipientOf(context, `0x${"D".repeat(40)}`), /address of the token/);
    t.throws(() => recipientOf(context, contract), /venue's contract/);
    t.equal(recipientOf(context, wallet), wallet);
  }
});

t.test("transfers: each state that delays money has one notice, and an ordinary day none", async (t) => {
  const cases = [
    [{ transfers: { isUnderRepair: false }, evm: { phase: "open" } }, /^$/],
    [{ transfers: { isUnderRepair: true } }, /^The venue is repairing/],
    [{ transfers: { hasDeficit: true } }, /^The venue has a deficit/],
    [{ evm: { phase: "open", heldUntilMs: 1 } }, /^The venue has replaced its witnesses/],
    [{ evm: { phase: "moving", exitAtMs: 1 } }, /may move all funds/],
    [{ evm: { phase: "windingDown", exitAtMs: 1 } }, /^The venue is closing/],
  ];
  for (const [context, text] of cases) t.match(noticesOf(context).join(), text);
});
