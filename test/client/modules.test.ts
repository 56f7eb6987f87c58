/** The client and the routes of a declared module, against a real validator. Other nodes are that one behind a `fetch` that fails or lies. */

import t from "tap";
import { type ChainId, createClient, createGateway, type Fetch, transfer } from "../../client/index.ts";
import { application as names } from "../../examples/names.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { jsonOf, until } from "../support/local_nodes.ts";
import { shop as api, application as secondVersion } from "../support/shop_application.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const chain = await startShopChain(t);
const { chainId, accounts } = chain;
const [alice, bob] = accounts;
let { node } = chain;
const PATIENT = { chainId, deadlineMs: 120_000, requestDeadlineMs: 60_000 };
const client = createClient({ ...PATIENT, urls: [node.rpcUrl], account: alice }).use(api);
const { shop } = client;
const NOTE = ' <b>"é"</b> & 100%+\n';
const offerOf = (item: string, price = 7n) => ({ item, price, note: NOTE, count: 2 });

/** A first node that answers as `behave` says, in front of the real one. */
function behind(behave: (path: string, ask: () => Promise<Response>) => Promise<Response>, more = {}) {
  const first = `${node.rpcUrl}/first`;
  const through: Fetch = (url, init) =>
    url.startsWith(first) ? behave(url.slice(first.length), () => fetch(url.replace("/first", ""), init)) : fetch(url, init);
  return createClient({ ...PATIENT, urls: [first, node.rpcUrl], account: bob, fetch: through, ...more }).use(api).shop;
}

t.test("CL15: an operation is final when it returns, and the next read and proof show it", async (t) => {
  t.match(await shop.offer(offerOf("a/b c", 2n ** 100n), { sealed: true }), { ok: true, results: ["ok"], status: { lane: "sealed" } });
  const value = { seller: alice.id, price: 2n ** 100n, note: NOTE, count: 2 };
  t.strictSame((await shop.offers.prove({ item: "a/b c" })).value, value);
  t.strictSame((await shop.offers.get({ item: "a/b c" })).value, value);
  t.strictSame((await shop.total({ item: "a/b c", times: 2 })).value, { total: 2n ** 101n });
  for (const absent of [shop.offers.get({ item: "" }), shop.offers.prove({ item: "zz" }), shop.total({ item: "zz", times: 1 })])
    t.hasStrict(await absent, { ok: true, value: undefined });
});

t.test("CL15: a read refuses a misspelt option that it would be weaker without, and ignores those of a transaction", async (t) => {
  const key = { item: "a/b c" };
  const reads = [
    (options) => shop.offers.get(key, options),
    (options) => shop.offers.prove(key, options),
    (options) => shop.offers.list({}, options),
    (options) => shop.total({ ...key, times: 1 }, options),
    (options) => client.read((rpc) => rpc.status(), options).catch((error) => error),
  ];
  for (const read of reads) {
    t.match(await read({ linearisable: true }), { reason: "badInput", advice: /did you mean "linearizable"/ });
    t.match(await read({ minheight: 1 }), { reason: "badInput", advice: /did you mean "minHeight"/ });
    t.equal((await read({ sealed: false, prove: false, minHeight: 1 })).reason, undefined);
  }
  t.match(await shop.total({ ...key, times: 1 }, { proven: true }), { reason: "badInput", advice: /did you mean "prove"/ });
});

t.test("a declared error comes with its name and advice, in the result and in the node's responses", async (t) => {
  for (const sealed of [false, true]) {
    const result = await shop.offer(offerOf("a/b c"), { sealed });
    const error = { codeName: "taken", advice: "Offer another item." };
    t.hasStrict(result, { ok: false, type: "executed", reason: "taken", advice: error.advice });
    const operationCodeNames = Array(5).fill("taken");
    t.hasStrict(await jsonOf(node, `transactions/${result.hash}`), { operationCodeNames, advice: error.advice });
    t.hasStrict(await jsonOf(node, `blocks/${result.height}`), { receipts: [{ operationCodeNames }] });
    const { operations } = await jsonOf(node, `transactions/${result.hash}/details`);
    t.equal(operations.length, 1);
    t.hasStrict(operations[0], { kind: "shop.offer", slots: 5, terms: { item: "a/b c", price: "7", note: NOTE, count: 2 }, ...error });
  }
});

t.test("send: several operations succeed together or not at all, unless atomic is false", async (t) => {
  const tooMuch = transfer({ to: bob.id, asset: FEE_ASSET, amount: 2n ** 120n });
  const operations = [shop.operations.offer(offerOf("b")), tooMuch, shop.operations.offer(offerOf("c"))];
  const failed = await client.send(operations).catch((error) => error);
  t.equal(failed.reason, "insufficientFunds");
  t.strictSame(failed.receipt.results, ["linkedOperationFailed", "insufficientFunds", "linkedOperationFailed"]);
  t.match(failed.advice, /^Fund the payer/);
  t.equal((await shop.offers.get({ item: "b" })).value, undefined);
  await t.rejects(client.send(operations, { atomic: false }), { message: /Its operations: ok, insufficientFunds, ok\.$/ });
  const overlapping = await Promise.all(["d", "e"].map((item) => shop.offer(offerOf(item))));
  t.match(overlapping, [{ ok: true }, { ok: true }], "calls that overlap take different nonces");
});

t.test("list: the pages hold every entry once, and a wrong cursor is refused", async (t) => {
  const items: string[] = [];
  let after: string | undefined;
  do {
    const { value } = await shop.offers.list({ after, count: 2 });
    t.ok(value.entries.length <= 2);
    items.push(...value.entries.map(({ key }) => key.item));
    after = value.next;
  } while (after !== undefined);
  t.strictSame(items.sort(), ["a/b c", "b", "c", "d", "e"]);
  for (const page of [{ after: "nonsense" }, { count: 101 }]) t.match(await shop.offers.list(page), { failure: { code: "badRequest" } });
});

t.test("MK11: a list takes a key prefix, and the SDK and the routes refuse a filter that they do not know", async (t) => {
  const itemsOf = ({ value }) => value.entries.map(({ key }) => key.item);
  t.strictSame(itemsOf(await shop.offers.list({ prefix: { item: "c" } })), ["c"]);
  for (const page of [{ where: { item: "c" } }, { from: { item: "c" } }, { prefix: { seller: bob.id } }, { prefix: { item: undefined } }])
    t.match(await shop.offers.list(page), { reason: "badInput" });
  t.match(await shop.gifts.list({ prefix: { to: bob.id } }), { reason: "badInput", advice: /not ordered/ });
  t.match(await shop.events.offered({ seller: bob.id }), { reason: "badInput", advice: /no option "seller"/ });
  for (const path of ["tables/offers?item=c", `tables/gifts?prefix.to=${bob.id}`, "events/offered?item=c", "events/offered?where.price=7"])
    t.match(await jsonOf(node, `modules/shop/${path}`), { error: { code: "badRequest", message: /no parameter/ } }, path);
  const ignoring = behind((path, ask) => (path.includes("prefix.") ? fetch(node.rpcUrl + path.split("?")[0]) : ask()));
  t.strictSame(itemsOf(await ignoring.offers.list({ prefix: { item: "c" } })), ["c"], "a node that ignores the prefix is passed over");
});

t.test("a table that is not ordered proves an entry, but no absence; the history of a named account has the operation", async (t) => {
  const tag = Uint8Array.of(1, 2);
  const { hash, height } = await shop.give({ to: bob.id, tag, noWrap: true });
  t.strictSame((await shop.gifts.prove({ to: bob.id })).value, { tag });
  t.hasStrict(await shop.gifts.prove({ to: alice.id }), { ok: false, reason: "absenceUnprovable" });
  const historyOfBob = () => jsonOf(node, `accounts/${bob.id}/history`);
  await until("the history has it", async () => (await historyOfBob()).toHeight >= height);
  t.hasStrict((await historyOfBob()).transactions[0], { hash, operations: [{ kind: "shop.give", terms: { tag: "0102", noWrap: true } }] });
});

t.test("bad input is named, and nothing is sent", async (t) => {
  const offline = createClient({ chainId, urls: [node.rpcUrl], account: alice, fetch: () => t.fail("no request") }).use(api).shop;
  const cases = [
    [offline.offer(offerOf("é".repeat(9))), /^offer: item: expected well-formed text of at most 16 bytes/],
    [offline.offer({ ...offerOf("x"), price: 7 }), /^offer: price: /],
    [offline.offers.get({ iten: "x" }), /there is no field "iten" \(did you mean "item"\?\)/],
    [offline.offers.prove(undefined), /expected an object \{ item \}/],
    [offline.total({ item: "x", times: -1 }), /^total: times: /],
    [offline.events.offered({ where: { price: 7n } }), /one of the indexed fields \(item, seller\)/],
    [offline.events.offered({ where: { seller: "bob" } }), /seller: expected 64/],
  ] as const;
  for (const [result, advice] of cases) t.match(await result, { ok: false, reason: "badInput", advice });
  const reader = createClient({ chainId, urls: [node.rpcUrl] }).use(api).shop;
  t.match(await reader.offer(offerOf("x")), { type: "notSent", reason: "noAccount" });
});

t.test("CL14: a module that is not active, another declaration and another chain are refused before anything is signed", async (t) => {
  const options = { ...PATIENT, urls: [node.rpcUrl], account: alice };
  const inactive = { reason: "moduleInactive", advice: /"names" is not active on this chain \(active: revision, shop\)/ };
  const elsewhere = createClient(options).use({ ...names, id: 9 });
  t.match(await elsewhere.names.release({ name: "ada" }), { type: "notSent", ...inactive });
  t.match(await elsewhere.names.entries.get({ name: "ada" }), inactive);
  const newer = createClient(options).use(secondVersion).shop;
  t.match(await newer.retract({ item: "b" }), { type: "notSent", reason: "otherDeclaration", advice: /runs "shop" version 1/ });
  const other = createClient({ ...options, chainId: "ab".repeat(32) as ChainId }).use(api).shop;
  t.match(await other.offers.get({ item: "b" }), { reason: "otherChain" });
});

t.test("CL13: a node that is down, loses the response or swallows the transaction: the operation runs once", async (t) => {
  const down = () => Promise.reject(new Error("connection refused"));
  const swallow = (path: string, ask: () => Promise<Response>) => {
    if (path === "/v1/transactions") return Promise.resolve(Response.json({ hash: "00".repeat(32), status: "accepted" }, { status: 202 }));
    return path.startsWith("/v1/transactions/") ? Promise.resolve(Response.json({ hash: path.slice(-64), status: "pending" })) : ask();
  };
  t.match(await behind(down).offer(offerOf("f")), { ok: true });
  t.match(await behind((path, ask) => (path === "/v1/transactions" ? ask().then(down) : ask())).offer(offerOf("g")), { ok: true });
  const last = await behind(swallow, { requestDeadlineMs: 2_000 }).offer(offerOf("h"));
  t.match(last, { ok: true });
  const { value } = await shop.events.offered({ where: { seller: bob.id } }, { minHeight: last.height });
  t.strictSame(value.events.map(({ fields }) => fields.item).join(), "h,g,f");
  t.strictSame(
    (await node.rpc.account({ account: bob.id, asset: FEE_ASSET }, { nonces: 0 })).value.nonces.used,
    [0, 1, 2],
    "one nonce each",
  );
  t.match(await behind(down, { urls: [`${node.rpcUrl}/first`] }).offer(offerOf("i")), { type: "notSent", reason: "unanswered" });
});

t.test("CL13: prove believes no node: a false proof is refused, and the next node is asked", async (t) => {
  const ofOtherKey = await jsonOf(node, "modules/shop/tables/offers/proof?item=c");
  const flipLast = (hex: string) => `${hex.slice(0, -1)}${hex.endsWith("0") ? "1" : "0"}`;
  const lies = [
    ["wrongKey", () => ofOtherKey],
    ["wrongRoot", (json) => ({ ...json, proof: flipLast(json.proof) })],
    ["otherBlock", (json) => ({ ...json, header: earlier })],
    ["malformedProof", (json) => ({ ...json, proof: null, value: null })],
    [undefined, (json) => ({ ...json, value: { ...json.value, price: "1" } })],
  ] as const;
  const earlier = (await jsonOf(node, "certificates/1")).encodedHeader;
  for (const [reason, lie] of lies) {
    const behave = async (path: string, ask: () => Promise<Response>) =>
      path.includes("/proof") ? Response.json(lie(await (await ask()).json())) : ask();
    const alone = await behind(behave, { urls: [`${node.rpcUrl}/first`] }).offers.prove({ item: "b" });
    t.equal(alone.reason, reason);
    t.equal((await behind(behave).offers.prove({ item: "b" })).value.price, 7n);
  }
});

t.test("queries: at their own path and in OpenAPI; a handler's exception stays in the node", async (t) => {
  t.hasStrict(await jsonOf(node, "shop/a%2Fb%20c?times=1"), { output: { total: String(2n ** 100n) } });
  t.match(await jsonOf(node, "shop/b?times=x"), { error: { code: "badRequest", message: /^times must be/ } });
  const failed = await shop.total({ item: "b", times: 13 });
  t.match(failed, { failure: { code: "queryFailed" } });
  t.notMatch(JSON.stringify(failed), "secret");
  t.match(await jsonOf(node, "modules/shop/tables/nothing"), { error: { code: "notFound" } });
  const { paths } = await jsonOf(node, "openapi.json");
  const below = ["tables/offers", "tables/offers/entry", "tables/offers/proof", "queries/total", "events", "events/offered"];
  for (const path of ["modules", "upgrades/check", "shop/{item}", ...below.map((each) => `modules/shop/${each}`)])
    t.ok(paths[`/v1/${path}`], path);
});

t.test("gateway: passes the routes of modules, and verifies the table proofs of those that it was given", async (t) => {
  const lying: Fetch = async (url, init) => {
    const response = await fetch(url.replace("/liar", ""), init);
    return url.includes("/liar/v1/modules/shop") ? Response.json({ ...(await response.json()), value: null }) : response;
  };
  const nodes = [`${node.rpcUrl}/liar`, node.rpcUrl];
  const gateway = createGateway({ nodes, chainId, modules: [api], fetch: lying, deadlineMs: 60_000 });
  const ask = async (path: string) => (await gateway.fetch(new Request(`http://gateway/v1/${path}`))).json();
  t.hasStrict(await ask("modules/shop/tables/offers/proof?item=b"), { value: { price: "7" }, proven: { value: { price: "7" } } });
  t.hasStrict(await ask("shop/b?times=3"), { output: { total: "21" }, proven: {} });
  t.match(await ask("shop/b/more"), { error: { code: "notServed" } });
  const both = createGateway({ nodes: [node.rpcUrl], chainId, modules: [secondVersion, api], deadlineMs: 60_000 });
  const ofActive = await both.fetch(new Request("http://gateway/v1/modules/shop/tables/offers/proof?item=b"));
  t.hasStrict(await ofActive.json(), { proven: { value: { price: "7" } } }, "verified with the version that is active");
  const through: Fetch = (url, init) => gateway.fetch(new Request(url, init));
  const { shop: far } = createClient({ ...PATIENT, urls: ["http://gateway"], account: bob, fetch: through }).use(api);
  t.match(await far.offer(offerOf("j"), { sealed: true }), { ok: true, proven: "result" });
  t.equal((await far.offers.prove({ item: "j" })).value.seller, bob.id);
});

t.test("CL15: a node that still serves the state before the client's operation is passed over", async (t) => {
  const firstResponses = new Map<string, string>();
  const lagging = behind(async (path, ask) => {
    if (!path.includes("/offers")) return ask();
    if (!firstResponses.has(path)) firstResponses.set(path, await (await ask()).text());
    return new Response(firstResponses.get(path), { headers: { "content-type": "application/json" } });
  });
  const prices = async () =>
    [await lagging.offers.get({ item: "n" }), await lagging.offers.prove({ item: "n" })].map(({ value }) => value?.price);
  t.strictSame(await prices(), [undefined, undefined]);
  t.equal(firstResponses.size, 2);
  await lagging.offer(offerOf("n"));
  t.strictSame(await prices(), [7n, 7n]);
});

t.test("events: by indexed field, by height and by pages, also after a restart", async (t) => {
  const sent = await client.send(["k", "l", "m"].map((item) => shop.operations.offer(offerOf(item))));
  await node.stop();
  node = await chain.start();
  const { events } = createClient({ ...PATIENT, urls: [node.rpcUrl] }).use(api).shop;
  const itemsOf = ({ value }) => value.events.map(({ fields }) => fields.item).join();
  const first = await events.offered({ height: sent.height, count: 2 }, { minHeight: sent.height });
  t.equal(itemsOf(first), "m,l");
  t.hasStrict(first.value.events[0], { height: sent.height, index: 2, transaction: sent.hash, fields: { seller: alice.id, price: 7n } });
  t.equal(itemsOf(await events.offered({ height: sent.height, before: first.value.next })), "k");
  t.equal(itemsOf(await events.offered({ where: { item: "a/b c" } })), "a/b c", "the failed ones emitted nothing");
  t.equal(itemsOf(await events.offered({ where: { item: "nothing" } })), "");
  t.strictSame(new Set((await jsonOf(node, "modules/shop/events")).events.map(({ name }) => name)), new Set(["offered", "given"]));
  const twoFilters = `modules/shop/events/offered?where.item=b&where.seller=${bob.id}`;
  t.match(await jsonOf(node, twoFilters), { error: { code: "badRequest" } });
});
