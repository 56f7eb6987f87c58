/** The faucet and its route, in front of a chain that is faked. */

import { request } from "node:http";
import t, { type Test } from "tap";
import { openAccount, transfer } from "../../../client/operations.ts";
import { requestFunds } from "../../../client/testnet.ts";
import { createFaucet, FAUCET_REQUESTS_MAX, type Faucet } from "../../../testnet/dashboard/faucet.ts";
import { openDashboard } from "../../../testnet/dashboard/server.ts";

const [issuer, account, hash] = ["11", "ab", "cd"].map((byte) => byte.repeat(32));
const assets = [
  { asset: 1, symbol: "USD", decimals: 6, issuer },
  { asset: 2, symbol: "ETH", decimals: 9, issuer },
  { asset: 3, symbol: "OWN", decimals: 0, issuer: account },
];
const executed = (...operationCodeNames: string[]) => ({ type: "executed", status: { height: 7, codeName: "ok", operationCodeNames } });

/** The account is open in USD only. By default every operation succeeds. */
function createFixture(follow?: () => unknown) {
  const sent: unknown[][] = [];
  const faucet = createFaucet({
    issuer,
    rpc: {
      call: async () => ({ ok: true, value: { feeAsset: 1, assets, next: null } }),
      account: async ({ asset }) => ({ ok: true, value: { available: asset === 1 ? 0n : undefined } }),
    },
    sender: {
      async prepare(operations) {
        sent.push(operations);
        return { hash, operations };
      },
      follow: follow ?? (async ({ operations }) => executed(...operations.map(() => "ok"))),
    },
  });
  return { faucet, sent };
}

async function serve(t: Test, faucet: Faucet | undefined): Promise<string> {
  const dashboard = await openDashboard({ validators: 1, rpcOf: () => undefined, faucet, ports: [0] });
  t.teardown(() => dashboard.close());
  return new URL(dashboard.address).origin;
}

/** `fetch` does not let a program set these headers. */
function statusOf(url: string, { method = "POST", headers = {}, body = JSON.stringify({ account }) }): Promise<number | undefined> {
  return new Promise((resolve, reject) => {
    request(url, { method, headers, agent: false }, (response) => resolve(response.resume().statusCode))
      .on("error", reject)
      .end(method === "POST" ? body : undefined);
  });
}

t.test("faucet: by default 1000 of each of its assets, opening only what is not open", async (t) => {
  const { faucet, sent } = createFixture();
  const amounts = [
    { asset: 1, symbol: "USD", amount: "1000" },
    { asset: 2, symbol: "ETH", amount: "1000" },
  ];
  t.strictSame(await faucet({ account }), { account, hash, height: 7, sent: amounts });
  const pay = (asset: number, amount: bigint) => transfer({ to: account, asset, amount });
  t.strictSame(sent.pop(), [openAccount({ account, asset: 2 }), pay(1, 10n ** 9n), pay(2, 10n ** 12n)]);
  for (const body of [
    { account, amount: "12.5", asset: "USD" },
    { account: `0x${account.toUpperCase()}`, amount: 12.5, asset: 1 },
    { account, amount: "12.50", asset: "usd" },
  ]) {
    await faucet(body);
    t.strictSame(sent.pop(), [pay(1, 12_500_000n)]);
  }
});

t.test("TN23: requests that wait together share a transaction, and each gets its own result", async (t) => {
  const { faucet, sent } = createFixture(async () => executed("ok", "accountExists", "ok", "ok", "overflow"));
  const results = await Promise.allSettled(["USD", "ETH", "ETH"].map((asset) => faucet({ account, asset })));
  t.equal(sent.length, 1);
  t.match(results, [{ status: "fulfilled" }, { status: "fulfilled" }, { reason: { message: /refused the transfer: overflow/ } }]);
});

t.test("TN23: a bad or excessive request is refused, and nothing is sent", async (t) => {
  const { faucet, sent } = createFixture();
  for (const [body, message] of [
    [undefined, /^send JSON such as/],
    [{ account, amount: {} }, /^send JSON such as/],
    [{ account: "bob" }, /64 hex digits/],
    [{ account: issuer }, /the faucet itself/],
    [{ account, ammount: "5" }, /"ammount" is not one of account, amount, asset/],
    [{ account, amount: "0" }, /more than 0/],
    [{ account, amount: "-1" }, /must be a decimal/],
    [{ account, amount: "1000000.000001" }, /at most 1000000 USD/],
    [{ account, amount: "0.0000001", asset: "USD" }, /not a multiple of 0.000001/],
    [{ account, asset: "DOGE" }, /no asset "DOGE"/],
    [{ account, asset: "OWN" }, /does not issue OWN; it has USD, ETH/],
  ] as const)
    await t.rejects(faucet(body), { code: "badRequest", message }, JSON.stringify(body));
  t.same(sent, []);
  t.match(await faucet({ account, amount: "1000000" }), { height: 7 });
});

t.test("TN23: only so many requests are open at a time", async (t) => {
  const result = Promise.withResolvers<unknown>();
  const { faucet } = createFixture(() => result.promise);
  const body = { account, asset: "USD" };
  const open = Array.from({ length: FAUCET_REQUESTS_MAX }, () => faucet(body));
  await t.rejects(faucet(body), { code: "busy", httpStatus: 503 });
  result.resolve(executed("ok"));
  await Promise.all(open);
  t.match(await faucet(body), { height: 7 });
});

t.test("faucet: a transfer that fails or is not executed is an error, but an opening that lost a race is none", async (t) => {
  const ask = (result: unknown) => createFixture(() => result).faucet({ account, asset: "ETH" });
  t.match(await ask(executed("accountExists", "ok")), { height: 7 });
  await t.rejects(ask(executed("accountTableFull", "payeeNotFound")), { message: /refused the transfer: payeeNotFound/ });
  await t.rejects(ask({ type: "deadline" }), { code: "notExecuted", message: /it still may be/ });
  await t.rejects(ask({ type: "deadline", transaction: { hash: "ab" } }), { code: "notExecuted", pending: "ab" });
  t.equal(await ask({ type: "failed", mayHappenUntil: "never" }).catch(({ pending }) => pending), undefined);
});

t.test("TN14: the faucet serves programs and the dashboard, and no other page or host name", async (t) => {
  const { faucet, sent } = createFixture();
  const origin = await serve(t, faucet);
  const url = `${origin}/v1/faucet`;
  for (const headers of [{ origin: "http://localhost:1" }, { origin: "null" }, { host: "venue.example", origin: "http://venue.example" }])
    t.equal(await statusOf(url, { headers }), 403);
  t.equal(await statusOf(url, { method: "GET" }), 405);
  for (const body of ["{", JSON.stringify({ account, asset: "x".repeat(9_000) })]) t.equal(await statusOf(url, { body }), 400);
  t.same(sent, []);
  t.equal(await statusOf(url, { headers: { origin } }), 200);
  const node = { baseUrl: origin, deadlineMs: 10_000 };
  t.match(await requestFunds(node, { account, amount: "2", asset: 2 }), { ok: true, value: { sent: [{ symbol: "ETH", amount: "2" }] } });
  t.match(await requestFunds(node, { account, amount: "x" }), { ok: false, failure: { code: "badRequest", canRetry: false } });
  const siteOf = async (address: string) => (await (await fetch(`${address}/site.json`)).json()) as { readonly faucet?: boolean };
  t.same([(await siteOf(origin)).faucet, (await siteOf(await serve(t, undefined))).faucet], [true, undefined]);
});
