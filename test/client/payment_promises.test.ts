/** What the manual promises about a payment's secrecy and its failures, against a real validator. */

import t from "tap";
import { envelopeOf } from "../../client/follow.ts";
import { accountFromSeed, createClient, generateSeed } from "../../client/index.ts";
import { releaseNonce } from "../../client/nonces.ts";
import { toHex } from "../../types/bytes.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(240_000);

const { chainId, accounts, node } = await startShopChain(t);
const [alice, bob] = accounts;
const PATIENT = { url: node.rpcUrl, chainId, account: alice, deadlineMs: 120_000, requestDeadlineMs: 60_000 };
const client = createClient(PATIENT);
const newId = (): string => accountFromSeed(generateSeed()).id;

t.test("CL52: pay: no node learns the payee of an encrypted payment before it is final", async (t) => {
  const url = ["/first", "/second"].map((name) => node.rpcUrl + name);
  async function nodesThatSeePayee(payment) {
    const names = new Set();
    const recording = (address, init) => {
      const [, name, path] = /\/(first|second)(.*)/.exec(address);
      const body = init.body instanceof Uint8Array ? toHex(init.body) : init.body;
      if (`${path} ${body}`.includes(bob.id)) names.add(name);
      return fetch(node.rpcUrl + path, init);
    };
    await createClient({ ...PATIENT, url, fetch: recording }).pay({ to: bob.id, amount: 1n, prove: false, ...payment });
    return names.size;
  }
  t.equal(await nodesThatSeePayee({}), 0);
  t.equal(await nodesThatSeePayee({ open: true }), 0);
  t.equal(await nodesThatSeePayee({ sealed: false }), 1, "the recording sees an unencrypted payee");
});

t.test("CL17: a payment that a node has got and rejected is unfinished, never notSent, and its bytes still pay", async (t) => {
  const to = newId();
  const rejections = [
    [400, "badRequest"],
    [413, "tooLarge"],
    [422, "badSignature"],
  ];
  for (const [status, code] of rejections) {
    let kept: Uint8Array;
    const rejecting = async (address, init) => {
      if (!address.endsWith("/v1/transactions")) return fetch(address, init);
      kept = Uint8Array.from(init.body);
      return Response.json({ error: { code, canRetry: false } }, { status });
    };
    await t.rejects(createClient({ ...PATIENT, fetch: rejecting }).pay({ to, open: true, amount: 1n }), {
      type: "unfinished",
      reason: code,
    });
    await client.resume(kept, { prove: false });
  }
  t.equal((await client.balance({ account: to })).units, 3n);
});

t.test(
  "pay: with `open`, a failed payment opens the payee's account, costs as much as one that succeeds, and is in the payee's events",
  async (t) => {
    const [paid, unpaid] = [newId(), newId()];
    const unitsLeft = async () => (await client.balance()).units;
    const before = await unitsLeft();
    await client.pay({ to: paid, open: true, amount: 1n });
    const between = await unitsLeft();
    const { receipt } = await client.pay({ to: unpaid, open: true, amount: 2n ** 100n }).catch((error) => error);
    t.equal(between - (await unitsLeft()), before - between - 1n);
    t.hasStrict(await client.balance({ account: unpaid }), { isOpen: true, units: 0n });
    const events = client.watch({ account: unpaid, types: ["receipt"], from: receipt.height });
    const { value } = await events.next();
    await events.return();
    t.equal(value.hash, receipt.hash);
    t.not(value.code, 0);
  },
);

t.test("CL20: equal open payments differ, also if a node repeats its responses to a program that has just started", async (t) => {
  const responses = new Map<string, Response>();
  async function repeating(address, init) {
    if (!responses.has(address)) responses.set(address, await fetch(address, init));
    return responses.get(address).clone();
  }
  /** What 16 runs of a program sign. They have the same nonce and expiry. */
  async function signedBy(account, terms) {
    const signed = [];
    function onSigned({ hash, bytes }): never {
      signed.push({ hash, bytes, ...envelopeOf(bytes) });
      releaseNonce(alice.id, envelopeOf(bytes).nonce);
      throw new Error("the program ends");
    }
    const program = createClient({ ...PATIENT, fetch: repeating, account });
    const payment = { to: bob.id, amount: 1n, sealed: false, expiresAfter: 1_000, onSigned, ...terms };
    for (let run = 0; run < 16; run++) await t.rejects(program.pay(payment), /program ends/);
    return signed;
  }
  const countOf = (signed, field) => new Set(signed.map((each) => each[field])).size;
  const own = await signedBy(alice, {});
  t.same(
    ["hash", "nonce", "expiryHeight", "feeMax"].map((field) => countOf(own, field)),
    [16, 1, 1, 1],
    "by the signature alone",
  );
  const wallet = { id: alice.id, sign: async (message) => alice.sign(message) };
  const offered = await signedBy(wallet, { feeCap: 5_000n });
  t.ok(countOf(offered, "feeMax") > 8 && offered.every(({ feeMax }) => feeMax >= own[0].feeMax && feeMax <= 5_000n));
  t.equal(countOf(await signedBy(wallet, { fee: 50n }), "feeMax"), 1, "a fixed fee stays");
  t.equal((await client.resume(own[0].bytes)).hash, own[0].hash);
  t.match(await node.rpc.submit(own[1].bytes), { ok: false, failure: { code: /^nonce/ } }, "the equal payment is another transaction");
});
