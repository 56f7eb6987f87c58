/** `createClient` and the commands `pay` and `balance`, against a real validator. Other nodes are that one behind a `fetch` that fails or lies. */

import { writeFileSync } from "node:fs";
import { join } from "node:path";
import process from "node:process";
import t from "tap";
import {
  accountFromSeed,
  ClientError,
  type ClientOptions,
  createClient,
  createLightClient,
  type Fetch,
  generateSeed,
  registerAsset,
  transfer,
} from "../../client/index.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { FEE_ASSET, TESTNET_PASSPHRASE } from "../../testnet/network/parameters.ts";
import { symbols } from "../../types/assets/symbols.ts";
import { toHex } from "../../types/bytes.ts";
import { jsonOf, until } from "../support/local_nodes.ts";
import { runSealstone } from "../support/run_sealstone.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const registrar = accountFromSeed(generateSeed());
const named = plannedModuleOf(symbols, { registrar: registrar.id, assets: "1=USD,2=ETH" });
const plan = { name: "genesis", sequence: 0, height: 0, modules: [named] };
const { chainId, accounts, seeds, node, directory } = await startShopChain(t, { plan, extraAssets: { count: 1, owners: 2 } });
const [alice, bob] = accounts;
const PATIENT = { url: node.rpcUrl, chainId, account: alice, deadlineMs: 120_000, requestDeadlineMs: 60_000 };
const client = createClient(PATIENT);
const newId = (): string => accountFromSeed(generateSeed()).id;
const errorOf = (call: Promise<unknown>): Promise<ClientError> =>
  call.then(
    () => Promise.reject(new Error("it succeeded")),
    (error) => error,
  );
/** The node's own record, without the client. */
const unitsOf = async (account: string, asset = FEE_ASSET): Promise<bigint> =>
  BigInt((await jsonOf(node, `accounts/${account}?asset=${asset}`)).record?.available ?? 0);

type Behave = (path: string, ask: () => Promise<Response>) => Promise<Response>;
const FRONT = `${node.rpcUrl}/front`;
/** A client of a node that answers as `behave` says. */
function behind(behave: Behave, more: ClientOptions = {}) {
  const through: Fetch = (url, init) =>
    url.startsWith(FRONT) ? behave(url.slice(FRONT.length), () => fetch(url.replace("/front", ""), init)) : fetch(url, init);
  return createClient({ ...PATIENT, url: FRONT, fetch: through, ...more });
}
const changing =
  (route: RegExp, change: (json) => object): Behave =>
  async (path, ask) => {
    const response = await ask();
    return route.test(path) && response.ok ? Response.json(change(await response.json())) : response;
  };
const refusing =
  (route: RegExp): Behave =>
  (path, ask) =>
    route.test(path) ? Promise.resolve(Response.json({ error: { code: "notFound" } }, { status: 404 })) : ask();
const down = () => Promise.reject(new Error("connection refused"));
const STATUS = /^\/v1\/transactions\/\w+(\?waitMs=\d+)?$/;

t.test("CL15 CL16 CL18: pay: it seals, opens the payee only on request, proves the result, and the next read shows it", async (t) => {
  const plain = createClient({ url: node.rpcUrl, account: `0x${toHex(seeds[0])}`, deadlineMs: 120_000, requestDeadlineMs: 60_000 });
  const to = newId();
  await t.rejects(plain.pay({ to, amount: "12.50" }), { reason: "payeeNotFound", advice: /`open: true`/ });
  const receipt = await plain.pay({ to: `0x${to.toUpperCase()}`, amount: "12.50", open: true });
  t.hasStrict(receipt, { proven: "result", results: ["ok", "ok"], status: { lane: "sealed" } });
  t.hasStrict(await plain.balance({ account: to }), { amount: "12.5", units: 12_500_000n, text: "12.5 USD", isOpen: true });
  t.hasStrict(await plain.balance({ account: to, asset: "eth" }), { asset: 2, amount: "0", isOpen: false });
  t.equal((await plain.chain()).chainId, chainId);
});

t.test("CL15: a balance shows a payment that is not proven yet: to its sender, to another client, and with minHeight", async (t) => {
  const to = newId();
  const light = createLightClient({ rpc: node.rpc, chainId });
  const reads = [
    async () => (await client.balance({ account: to })).units,
    async () => (await createClient({ ...PATIENT, account: undefined }).balance({ account: to })).units,
    async (minHeight: number) => (await light.balance({ account: to, asset: FEE_ASSET, minHeight, waitMs: 120_000 })).value,
  ];
  for (const [index, read] of reads.entries()) {
    const { height, proven } = await client.pay({ to, amount: 1n, sealed: false, open: true, prove: false });
    t.strictSame([await read(height), proven], [BigInt(index + 1), "none"]);
  }
  t.match(await light.balance({ account: to, asset: FEE_ASSET, minHeight: 10 ** 9, waitMs: 1 }), { ok: false, reason: "behind" });
});

t.test("pay: bad input is named, and nothing is submitted", async (t) => {
  const careful = behind((path, ask) => (path === "/v1/transactions" ? Promise.reject(t.fail("it was submitted")) : ask()));
  const cases = [
    [{ to: "bob" }, /`to` must be 64 hex digits, not "bob"/],
    [{ to: alice.id }, /is the paying account/],
    [{ amount: 5 }, /must be a string such as "12.50", or a bigint/],
    [{ amount: "1,5" }, /write a point before the decimals/],
    [{ amount: "-1" }, /must be a decimal number/],
    [{ amount: "0" }, /must be above 0/],
    [{ amount: 2n ** 128n }, /below 2\^128/],
    [{ amount: "0.0000001" }, /is not a multiple of 0.000001/],
    [{ amount: "1 ETH", asset: "USD" }, /The amount is in ETH, but the asset is "USD"/],
    [{ asset: "USDT" }, /no asset "USDT".*it has USD, ETH/],
    [{ asset: "U5D" }, /no asset "U5D". Did you mean USD\?/],
    [{ asset: "uſd" }, /named by its number or by its symbol/],
    [{ open: "false" }, /`open` must be true or false/],
    [{ aset: "ETH" }, /no option "aset" \(did you mean "asset"\?\)/],
    [{ expiresAfter: 2_000 }, /from 1 to 1024/],
  ] as const;
  for (const [change, message] of cases) {
    const error = await errorOf(careful.pay({ to: bob.id, amount: "1", ...change }));
    t.match({ ...error, message: error.message }, { name: "ClientError", type: "notSent", reason: "badInput", message });
  }
  for (const [options, message] of [
    [{ chainID: chainId }, /no option "chainID"/],
    [{ chainId: "main" }, /`chainId` must be 64 hex digits/],
    [{ url: [] }, /at least one/],
    [{ account: "secret words" }, /^(?!.*secret)`account` must be a signer/],
    [{ deadlineMs: Number.NaN }, /`deadlineMs` must be/],
  ] as const)
    t.throws(() => createClient(options), message);
});

t.test("pay: a failure is a ClientError that says what failed, why, and what to do", async (t) => {
  const poor = await errorOf(client.pay({ to: bob.id, amount: `1${"0".repeat(20)} ETH` }));
  t.ok(poor instanceof ClientError);
  t.match(poor.message, /^The payment of 10+ ETH to \w{8}… failed in block \d+ \(insufficientFunds\)\. The payer's .* Fund the payer/);
  t.strictSame([poor.type, poor.mayHappenUntil, poor.receipt.proven], ["executed", "never", "result"]);
  t.equal(await errorOf(poor.retry()), poor);
  t.equal((await errorOf(client.pay({ to: newId(), amount: 1n, prove: false }))).reason, "payeeNotFound");
  const cases = [
    [{ account: generateSeed() }, /not sent \(unknownSender\).*use the faucet/],
    [{ account: undefined }, /not sent \(noAccount\)/],
    [{ chainId: "11".repeat(32) }, /not sent \(otherChain\).* runs chain/],
    [{ url: "http://u:secret@node.test", fetch: down }, /not sent \(unanswered\).*connection refused.*Tried http:\/\/node.test\.$/],
  ] as const;
  for (const [options, message] of cases)
    await t.rejects(createClient({ ...PATIENT, ...options }).pay({ to: bob.id, amount: "1" }), message);
  await t.rejects(client.faucet(), /noFaucet/);
});

t.test("pay: more equal payments at once than there are nonces to reserve, to a new account, are all paid", async (t) => {
  const to = newId();
  const receipts = await Promise.all(
    Array.from({ length: 300 }, () => client.pay({ to, amount: 1n, sealed: false, open: true, join: false, prove: false })),
  );
  t.equal(new Set(receipts.map(({ nonce }) => nonce)).size, 300);
  t.equal(await unitsOf(to), 300n);
});

t.test("X60: the results of sealed transactions that share a block are proven, in whatever order the lane ran", async (t) => {
  // They are submitted together, once all are signed. The chance that LN8 keeps the block order of ten is negligible.
  const allSigned = Promise.withResolvers<void>();
  let unsigned = 10;
  const onSigned = () => (--unsigned === 0 ? allSigned.resolve() : allSigned.promise);
  const receipts = await Promise.all(Array.from({ length: unsigned }, () => client.pay({ to: bob.id, amount: 1n, onSigned })));
  t.ok(new Set(receipts.map(({ height }) => height)).size < receipts.length, "some share a block");
  t.strictSame(new Set(receipts.map(({ proven }) => proven)), new Set(["result"]));
});

t.test("X60: a message of the key generation has no proof of a result, and its inclusion is proven", async (t) => {
  const [hash] = (await jsonOf(node, "blocks/1")).transactions;
  t.match(await createLightClient({ rpc: node.rpc, chainId }).receipt(hash), { ok: true, value: { height: 1, codes: undefined } });
});

t.test("CL17: after a time-out the error says until when it may happen, and retry and resume pay once", async (t) => {
  let isHiding = true;
  const hiding = changing(STATUS, (json) => (isHiding ? { hash: json.hash, status: "pending", expiryHeight: 1 } : json));
  const [to, stored] = [newId(), []];
  const hasty = behind(hiding, { deadlineMs: 200 });
  const error = await errorOf(
    hasty.pay({ to, open: true, amount: 7n, sealed: false, prove: false, onSigned: ({ bytes }) => stored.push(bytes) }),
  );
  t.match(error.message, /has no result yet \(deadline\).* until block \d+\. Do not send a new one: call retry\(\)/);
  t.ok(error.mayHappenUntil > 300, "from the signed bytes, not from the node");
  await until("it is executed", async () => (await unitsOf(to)) > 0n);
  isHiding = false;
  const receipts = [await error.retry(), await error.retry(), await createClient({ ...PATIENT, account: undefined }).resume(stored[0])];
  t.strictSame(new Set(receipts.map(({ hash }) => hash)), new Set([error.transaction.hash]));
  t.equal(await unitsOf(to), 7n);
});

t.test("CL17: a transaction that no node got ends as never once it has expired, unless the node has pruned its blocks", async (t) => {
  const lossy = behind((path, ask) => (path === "/v1/transactions" ? down() : ask()), { deadlineMs: 1 });
  const { transaction, mayHappenUntil } = await errorOf(lossy.pay({ to: bob.id, amount: 1n, sealed: false, expiresAfter: 1 }));
  await until("it has expired", async () => (await jsonOf(node, "status")).executedHeight > mayHappenUntil);
  t.match({ ...(await errorOf(client.resume(transaction))) }, { reason: "expired", mayHappenUntil: "never" });
  const pruned = behind(
    changing(STATUS, (json) => ({ ...json, oldestHeight: mayHappenUntil })),
    { deadlineMs: 1 },
  );
  t.equal((await errorOf(pruned.resume(transaction))).mayHappenUntil, mayHappenUntil);
  for (const code of ["expired", "nonceReplayed"]) {
    const status = { status: "unknown", dropped: { code, canRetry: false, advice: "." }, oldestHeight: mayHappenUntil + 1 };
    const synced = behind(
      changing(STATUS, ({ hash }) => ({ hash, ...status })),
      { deadlineMs: 1 },
    );
    t.equal((await errorOf(synced.resume(transaction))).mayHappenUntil, mayHappenUntil, `${code} in the mempool after a state sync`);
  }
});

t.test("CL17: a gateway that says it is busy may have passed the transaction on", async (t) => {
  const busy = () => Response.json({ error: { code: "busy", canRetry: true } }, { status: 503 });
  const gateway = behind((path, ask) => (path === "/v1/transactions" ? ask().then(busy) : ask()), { deadlineMs: 1 });
  const to = newId();
  const error = await errorOf(gateway.pay({ to, open: true, amount: 5n, sealed: false }));
  await until("it is executed", async () => (await unitsOf(to)) === 5n);
  t.type(error.mayHappenUntil, "number");
});

t.test("CL18: a node cannot pass off a failure as a success, invent a result, or talk the client out of sealing", async (t) => {
  const tooMuch = { to: bob.id, amount: 2n ** 100n, sealed: false };
  const succeeds = changing(STATUS, (json) => (json.status === "final" ? { ...json, code: 0, operationCodes: [0] } : json));
  const deniesProof: Behave = (path, ask) => refusing(/\/proof\?(waitMs=\d+&)?fast=1$/)(path, () => succeeds(path, ask));
  for (const lie of [succeeds, deniesProof]) {
    t.equal((await errorOf(behind(lie).pay(tooMuch))).reason, "unproven");
    t.equal((await errorOf(behind(lie, { url: [FRONT, node.rpcUrl] }).pay(tooMuch))).reason, "insufficientFunds");
  }
  const final = await jsonOf(node, `transactions/${(await client.pay({ to: bob.id, amount: 1n, prove: false })).hash}`);
  const invents: Behave = async (path, ask) =>
    path === "/v1/transactions" || STATUS.test(path)
      ? Response.json({ ...final, status: STATUS.test(path) ? "final" : "accepted" })
      : ask();
  const to = newId();
  await behind((path, ask) => refusing(/\/proof\?(waitMs=\d+&)?fast=1$/)(path, () => invents(path, ask)), {
    url: [FRONT, node.rpcUrl],
  }).pay({
    to,
    open: true,
    amount: 3n,
  });
  t.equal(await unitsOf(to), 3n, "the honest node was given the transaction");
  t.equal((await errorOf(behind(refusing(/^\/v1\/sealing/)).pay({ to, amount: 1n }))).type, "notSent");
});

t.test("CL19: a node cannot make a client with a chain id pay another asset or another amount", async (t) => {
  const ofEth = await jsonOf(node, "modules/symbols/tables/taken/proof?skeleton=ETH");
  const wrongList = changing(/^\/v1\/assets/, (json) => ({ ...json, assets: json.assets.map((each) => ({ ...each, decimals: 9 })) }));
  const wrongValue = changing(/\/tables\//, (json) => ({ ...json, value: { asset: 2, symbol: "USD", decimals: 9 } }));
  const to = newId();
  for (const lie of [wrongList, wrongValue]) await behind(lie).pay({ to, amount: "1 USD", open: true, prove: false });
  t.strictSame([await unitsOf(to), await unitsOf(to, 2)], [2_000_000n, 0n]);
  for (const [lie, reason] of [
    [changing(/\/taken\/proof/, () => ofEth), /wrongKey|notAdjacent/],
    [changing(/^\/v1\/modules$/, (json) => ({ ...json, modules: [] })), /moduleInactive/],
  ] as const)
    await t.rejects(behind(lie).pay({ to, amount: "1 USD" }), reason);

  await client.send([registerAsset({ asset: 77, decimals: 2 })]);
  await t.rejects(behind(wrongList).pay({ to, amount: "1.5", asset: 77 }), /Nothing proves the decimals of asset 77/);
  await createClient({ ...PATIENT, chainId: undefined }).pay({ to, open: true, amount: "1.5", asset: 77 });
  t.hasStrict(await client.balance({ account: to, asset: 77 }), { amount: undefined, text: "150 smallest units of asset 77" });
});

t.test("CL19: a symbol that is executed but not yet certified is waited for, by symbol and by number", async (t) => {
  const absent = {
    "/v1/modules/symbols/tables/taken/proof": await jsonOf(node, "modules/symbols/tables/taken/proof?skeleton=NEW"),
    "/v1/modules/symbols/tables/assets/proof": await jsonOf(node, "modules/symbols/tables/assets/proof?asset=78"),
  };
  await client.send([registerAsset({ asset: 78, decimals: 3 })]);
  await client.pay({ to: registrar.id, open: true, amount: "1", prove: false });
  await createClient({ ...PATIENT, account: registrar })
    .use(symbols)
    .symbols.nameAsset({ asset: 78, symbol: "NEW" });
  for (const asset of ["NEW", 78]) {
    const stale = new Map(Object.entries(absent));
    const late = behind(async (path, ask) => {
      const [route = ""] = path.split("?");
      const old = stale.get(route);
      return stale.delete(route) ? Response.json(old) : ask();
    });
    t.hasStrict(await late.balance({ account: bob.id, asset }), { asset: 78, symbol: "NEW", decimals: 3 });
  }
});

t.test("Signer: a WebCrypto key signs open and sealed transactions, and one that fails is asked once", async (t) => {
  const keys = await crypto.subtle.generateKey("Ed25519", false, ["sign", "verify"]);
  const id = toHex(new Uint8Array(await crypto.subtle.exportKey("raw", keys.publicKey)));
  await client.pay({ to: id, open: true, amount: "1", prove: false });
  const wallet = createClient({ ...PATIENT, account: { id, sign: (message) => crypto.subtle.sign("Ed25519", keys.privateKey, message) } });
  const operations = [transfer({ to: bob.id.toUpperCase(), asset: FEE_ASSET, amount: 1n })];
  const sent = await Promise.all([true, false].map((sealed) => wallet.send(operations, { sealed, prove: false })));
  t.strictSame(
    sent.map(({ status }) => status.lane),
    ["sealed", "open"],
  );
  const ending = new AbortController();
  for (const [respond, message] of [
    [() => Promise.reject(new Error("declined")), /signerFailed.*declined/],
    [async () => new Uint8Array(3), /signerFailed.*64 bytes/],
    [() => new Promise(() => ending.abort()), /signal ended the call/],
  ] as const) {
    const sign = t.captureFn(respond);
    const failing = createClient({ ...PATIENT, url: [node.rpcUrl, node.rpcUrl], account: { id, sign } });
    await t.rejects(failing.send(operations, { signal: ending.signal }), message);
    t.equal(sign.calls.length, 1);
  }
});

t.test("CL13: one broken connection to the only node does not fail a call", async (t) => {
  let count = 0;
  t.equal((await behind((_, ask) => (count++ === 0 ? down() : ask())).chain()).chainId, chainId);
});

t.test("CL13: watch: skips nodes that are down or refuse, and throws if none is left", async (t) => {
  const { hash, height } = await client.pay({ to: bob.id, amount: 1n, prove: false });
  const filter = { account: bob.id, from: height, types: ["receipt"] } as const;
  for (const behave of [down, refusing(/^\/v1\/events/)]) {
    let first: unknown;
    for await (first of behind(behave, { url: [FRONT, node.rpcUrl] }).watch(filter)) break;
    t.match(first, { type: "receipt", hash });
  }
  await t.rejects(behind(down).watch(filter).next(), /could not connect/);
  await t.rejects(
    behind(refusing(/^\/v1\/events/))
      .watch(filter)
      .next(),
    /event stream ended/,
  );
});

t.test("use: an extension gets the client, and its members appear under its name", async (t) => {
  const extended = client.use({ name: "chainInfo", extend: (own) => ({ status: () => own.read((rpc) => rpc.status()) }) });
  const { height } = await extended.pay({ to: bob.id, amount: 1n, prove: false });
  t.ok((await extended.chainInfo.status()).executedHeight >= height);
});

t.test("CL18: on a chain without sealing, symbols or a root over results, a payment is open and its inclusion is proven", async (t) => {
  const parameters = { ...DEFAULT_PARAMETERS, feeAsset: FEE_ASSET, heartbeatMs: 100, sealingSuite: 0 };
  const bare = await startShopChain(t, { plan: undefined, parameters });
  const own = createClient({ ...PATIENT, url: bare.node.rpcUrl, chainId: bare.chainId, account: bare.accounts[0] });
  const to = newId();
  t.hasStrict(await own.pay({ to, open: true, amount: "2" }), { proven: "inclusion", status: { lane: "open" } });
  t.equal((await own.balance({ account: to })).text, "2 asset 1");
  await t.rejects(own.pay({ to, amount: "2", sealed: true }), /noSealing/);
  await t.rejects(own.pay({ to, amount: "2 USD" }), /This chain has no symbols/);
});

t.test("sealstone pay, balance: decimals and symbols, smallest units with --amount, and a validator's key file", async (t) => {
  const seedFile = join(directory, "alice.seed");
  writeFileSync(seedFile, `${toHex(seeds[0])}\n`);
  const run = (...words: string[]) => runSealstone(...words, "--node", node.rpcUrl, "--chain", chainId, "--json");
  const keyFile = join(directory, "v0", "keys.json");
  const validator = (await client.chain()).genesis.validators[0].ed25519PublicKey;
  const pay = (...words: string[]) => run("pay", "--seed-file", seedFile, "--to", validator, ...words);
  t.match(await pay("2", "--open", "--sealed", "--prove"), { code: 0, json: { lane: "sealed", proven: "result", hash: /^\w{64}$/ } });
  t.match(await pay("--amount", "2"), { code: 0, json: { lane: "open", code: 0 } });
  t.match(await pay("0.5", "eth"), { code: 1, json: { code: 110 }, stderr: /The payee has no account.*--open/s });
  t.equal((await pay("0.5", "eth", "--open")).code, 0);
  const balances = [
    { symbol: "USD", amount: "2.000002" },
    { symbol: "ETH", amount: "0.5" },
  ];
  t.hasStrict((await run("account", "balance", validator)).json, { account: validator, balances });
  t.match(await pay("1", "--amount", "1"), { code: 1, stderr: /give the amount once/ });
  t.match(await pay("1", "XYZ"), { code: 1, stderr: /no asset "XYZ"/ });

  const spend = (file: string) => run("pay", "1", "--seed-file", file, "--to", bob.id);
  t.match(await spend(join(directory, "genesis.json")), {
    code: 1,
    stderr: /must hold a seed as 64 hex digits.*or be the encrypted key file/,
  });
  delete process.env.SEALSTONE_PASSPHRASE;
  t.match(await spend(keyFile), { code: 1, stderr: /set SEALSTONE_PASSPHRASE/ });
  process.env.SEALSTONE_PASSPHRASE = TESTNET_PASSPHRASE;
  t.equal((await spend(keyFile)).code, 0);
  t.ok((await unitsOf(validator)) < 1_000_002n);
});
