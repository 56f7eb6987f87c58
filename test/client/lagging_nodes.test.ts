/** CL35: one address in front of several nodes. A real validator answers, and the test replaces single responses by those of a node that
 *  lags. */

import t from "tap";
import { envelopeOf } from "../../client/follow.ts";
import { createClient, createRpc, createTrader, type Fetch, placeOrder, transfer } from "../../client/index.ts";
import { jsonOf, until } from "../support/local_nodes.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const { chainId, accounts, node } = await startShopChain(t);
const [alice, bob] = accounts;
const PATIENT = { url: node.rpcUrl, chainId, account: alice, deadlineMs: 120_000, requestDeadlineMs: 60_000 };
const PAYMENT = { to: bob.id, amount: 1n, sealed: false };
const PROOF = /\/transactions\/\w+\/proof/;

type Lagging = [route: RegExp, count: number, respond: (url: string) => Response | Promise<Response>];

/** Each entry answers the first `count` requests of its route. */
function balancer(...entries: Lagging[]): { fetch: Fetch; left: () => number } {
  return {
    left: () => entries.reduce((sum, [, count]) => sum + count, 0),
    async fetch(url, init) {
      const entry = entries.find(([route, count]) => count > 0 && route.test(url));
      if (entry === undefined) return fetch(url, init);
      entry[1] -= 1;
      return entry[2](url);
    },
  };
}
const ofAnotherHash = (url: string) => fetch(url.replace(/[0-9a-f]{64}/, "ab".repeat(32)));
const ofALaterHeight = (url: string) => fetch(url.replace(/\/(certificates|blocks)\/\d+/, "/$1/999999999"));

t.test("CL35: a node that lacks the transaction or its block does not end the wait for a proof", async (t) => {
  const cases: Lagging[][] = [
    [[PROOF, 3, ofAnotherHash]],
    [
      [PROOF, 3, ofAnotherHash],
      [/\/v1\/(certificates|blocks)\/\d+/, 3, ofALaterHeight],
    ],
  ];
  for (const entries of cases) {
    const { fetch, left } = balancer(...entries);
    t.match([await createClient({ ...PATIENT, fetch }).pay(PAYMENT), left()], [{ proven: "result" }, 0]);
  }
});

t.test("CL35: a node that keeps no history ends it at once", async (t) => {
  const error = { code: "notFound", message: "this node keeps no history of the markets", canRetry: false };
  const { fetch, left } = balancer([PROOF, 9, () => Response.json({ error }, { status: 404 })]);
  await t.rejects(createClient({ ...PATIENT, fetch }).pay(PAYMENT), { reason: "unproven", message: /keeps no history/ });
  t.equal(left(), 7);
});

t.test("CL35: an old certified state, or an account that one node does not know yet, fails no call", async (t) => {
  const path = `accounts/${alice.id}?asset=${(await node.rpc.genesis()).value.genesis.parameters.feeAsset}`;
  const old = await jsonOf(node, path);
  const then = Date.now();
  const { fetch, left } = balancer([/\/accounts\//, 2, () => Response.json(old)]);
  // By this clock the first state is too old, and those that are certified from now on are not.
  await until("time has passed", async () => Date.now() > then + 1_000);
  const reader = createClient({ ...PATIENT, fetch, nowMs: () => then + 60_000, ageMsMax: 59_990 });
  t.match([await reader.balance(), left()], [{ isOpen: true }, 0]);

  const unaware = balancer([new RegExp(alice.id), 2, () => Response.json({ ...old, record: null, nonces: null })]);
  t.match([await createClient({ ...PATIENT, fetch: unaware.fetch }).pay(PAYMENT), unaware.left()], [{ ok: true }, 0]);
});

t.test("CL35: a sender does not go back behind the nonce and the height of its last result", async (t) => {
  const rpc = createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 });
  let [isLagging, expiryHeight] = [false, 0];
  const [status, own] = [await rpc.status(), await rpc.account({ account: bob.id, asset: 1 }, { nonces: 0 })];
  const lagging = {
    ...rpc,
    status: async () => (isLagging ? status : rpc.status()),
    account: async (...given) => (isLagging ? own : rpc.account(...given)),
    submit(bytes: Uint8Array) {
      ({ expiryHeight } = envelopeOf(bytes));
      return rpc.submit(bytes);
    },
  };
  const trader = createTrader({ rpc: lagging, chainId, account: bob, deadlineMs: 120_000 });
  const RAN = { type: "executed", status: { codeName: /^(ok|operationsFailed)$/ } };
  const order = (id: number) => trader.send([placeOrder({ market: 1, side: "buy", price: 1, size: 1, id })], { isSealed: false });
  const results = await Promise.all(Array.from({ length: 300 }, (_, id) => order(id)));
  isLagging = true;
  // Any transaction but an order asks the node.
  t.match(await trader.send([transfer({ to: alice.id, asset: 1, amount: 1n })]), RAN);
  t.ok(expiryHeight >= results[150].status.height + 300);
});

t.test("CL15: a proven balance does not go back after a failover", async (t) => {
  const { asset } = await createClient(PATIENT).balance({ account: bob.id });
  const old = await jsonOf(node, `accounts/${bob.id}?asset=${asset}`);
  const { height } = await createClient(PATIENT).pay(PAYMENT);
  const SECOND = "http://second.invalid";
  const second = balancer([/\/accounts\//, 2, () => Response.json(old)]);
  let isDown = false;
  const either: Fetch = (url, init) => {
    if (url.startsWith(SECOND)) return second.fetch(url.replace(SECOND, node.rpcUrl), init);
    return isDown ? Promise.reject(new Error("down")) : fetch(url, init);
  };
  const reader = createClient({ ...PATIENT, url: [node.rpcUrl, SECOND], fetch: either, ageMsMax: 600_000 });
  const before = await reader.balance({ account: bob.id, minHeight: height });
  isDown = true;
  t.strictSame([(await reader.balance({ account: bob.id })).units, second.left()], [before.units, 0]);
});

t.test("CL43: every response of a node has its height, and a working node is not late", async (t) => {
  const { height } = await createClient(PATIENT).pay({ ...PAYMENT, prove: false });
  const headerOf = async (path: string, name: string) => (await fetch(`${node.rpcUrl}${path}`, { method: "HEAD" })).headers.get(name);
  for (const path of ["/v1/status", "/v1/nothing", "/v1/accounts/x"])
    t.ok(Number(await headerOf(path, "sealstone-height")) >= height, path);
  await until("the node is current", async () => (await headerOf("/health", "sealstone-late")) === null);
});
