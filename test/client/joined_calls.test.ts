/** Calls that wait together, against a real validator. */

import { join } from "node:path";
import t from "tap";
import {
  accountFromSeed,
  createClient,
  createLightClient,
  createRpc,
  generateSeed,
  reserve,
  transfer,
  verifyReservation,
} from "../../client/index.ts";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { withRevision } from "../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { FEE_ASSET } from "../../testnet/network/parameters.ts";
import { sealedEnvelopeCodec } from "../../types/sealing/envelope.ts";
import { application } from "../support/burner_application.ts";
import { startShopChain } from "../support/shop_chain.ts";

t.setTimeout(300_000);

async function startChain(t, revision, changes = {}) {
  const { plan } = withRevision({ plan: { name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(application)] } }, revision);
  const { chainId, accounts, node } = await startShopChain(
    t,
    { plan, ...changes },
    join(PROJECT_ROOT, "test", "support", "burner_application.ts"),
  );
  const options = { url: node.rpcUrl, chainId, account: accounts[0], deadlineMs: 120_000, requestDeadlineMs: 60_000 };
  return { chainId, node, bob: accounts[1], clientOf: (more = {}) => createClient({ ...options, ...more }).use(application) };
}

const { chainId, node, bob, clientOf } = await startChain(t, 5);
const newAccount = () => accountFromSeed(generateSeed());
const times = (count, call) => Promise.all(Array.from({ length: count }, (_, at) => call(at)));
const hashCountOf = (receipts) => new Set(receipts.map(({ hash }) => hash)).size;
const TO_BOB = { to: bob.id, amount: 1n };

for (const sealed of [true, false])
  t.test(`CL66, CL69: payments share a transaction, and each has its own proven result (sealed: ${sealed})`, async (t) => {
    const client = clientOf();
    const to = newAccount().id;
    await client.pay({ to, amount: 1n, open: true });
    const amounts = [5n, 10n ** 30n, 5n];
    const [first, failed, equal] = await times(3, (at) =>
      client.pay({ to, amount: amounts[at], open: true, sealed }).catch((error) => error),
    );
    t.match([first, failed, equal], [{ proven: "result" }, { type: "executed", reason: "insufficientFunds" }, { proven: "result" }]);
    t.equal(hashCountOf([first, failed.receipt, equal]), 1);
    const receipts = await times(70, () => client.pay({ to, amount: 1n, sealed }));
    t.same([hashCountOf(receipts), (await client.balance({ account: to })).units], [2, 81n]);
  });

t.test("CL69: a third party proves an open payment by its hash and part, and no content of an encrypted one", async (t) => {
  const client = clientOf();
  const light = createLightClient({ rpc: createRpc({ baseUrl: node.rpcUrl, deadlineMs: 60_000 }), chainId });
  const to = newAccount().id;
  const amounts = [10n ** 30n, 7n];
  const receipts = await times(2, (at) =>
    client.pay({ to, amount: amounts[at], open: true, sealed: false }).catch(({ receipt }) => receipt),
  );
  for (const [index, { hash, part }] of receipts.entries()) {
    const [{ value: content }, { value: proven }] = [await light.content(hash), await light.receipt(hash)];
    const at = part.first + part.count - 1;
    t.match([content.sender, content.operations[at]], [client.account, transfer({ to, asset: FEE_ASSET, amount: amounts[index] })]);
    t.equal(proven.codes.operationCodes[at] === 0, index === 1);
  }
  const { hash, results } = await client.pay({ to, amount: 1n, open: true });
  t.same([results, (await light.content(hash)).value], [["accountExists", "ok"], undefined]);
});

t.test("CL69: a payee is shown its own result, in its events and its history", async (t) => {
  const client = clientOf();
  const nobody = newAccount().id;
  const [paid] = await Promise.all([client.pay(TO_BOB), client.pay({ to: nobody, amount: 1n }).catch((error) => error)]);
  async function eventOf(account) {
    for await (const event of client.watch({ account, types: ["receipt"], from: paid.height })) if (event.hash === paid.hash) return event;
  }
  const events = await Promise.all([bob.id, nobody, client.account].map(eventOf));
  t.strictSame(
    events.map(({ codeName, isPaid }) => [codeName, isPaid]),
    [true, false, undefined].map((isPaid) => ["operationsFailed", isPaid]),
  );
  const { transactions } = await client.read((rpc) => rpc.history({ account: bob.id }));
  t.match(transactions[0], { hash: paid.hash, operations: { length: 1, 0: { codeName: "ok", amount: 1n } } });
});

t.test("CL69: `isPaid` is false if one of the payee's transfers has failed, in either order", async (t) => {
  const client = clientOf();
  for (const failing of [0, 1]) {
    const receipts = await times(2, (at) => client.pay({ to: bob.id, amount: at === failing ? 10n ** 30n : 1n }).catch((error) => error));
    const { hash, height } = receipts[1 - failing];
    for await (const event of client.watch({ account: bob.id, types: ["receipt"], from: height })) {
      t.match(event, { hash, isPaid: false });
      break;
    }
  }
});

t.test("CL66: `join: false`, `joinOrders: false`, `onSigned` and a fixed fee give a call its own transaction", async (t) => {
  const cases = [
    [{ join: false }, {}],
    [{ joinOrders: false }, {}],
    [{ fee: 100n }, {}],
    [{}, { join: false }],
    [{}, { onSigned() {} }],
  ];
  for (const [ofClient, ofCall] of cases) {
    const client = clientOf(ofClient);
    const receipts = await times(2, () => client.pay({ ...TO_BOB, prove: false, ...ofCall }));
    t.same([hashCountOf(receipts), receipts[0].part], [2, undefined]);
  }
  await t.rejects(clientOf().pay({ ...TO_BOB, join: "no" }), { reason: "badInput" });
});

t.test("CL66: a reservation among other calls is still the first operation of its transaction", async (t) => {
  const client = clientOf();
  const hold = (amount) => client.send([reserve({ to: bob.id, asset: FEE_ASSET, amount, timeToLiveMs: 600_000 })], { sealed: false });
  const [, , { hash }] = await Promise.all([client.pay({ ...TO_BOB, sealed: false }), hold(7n), hold(8n)]);
  t.match(await verifyReservation(clientOf({ account: bob }), { hash }), { amount: 8n });
});

t.test("CL68: an application's operations share a ciphertext, and one that runs out of work changes no other", async (t) => {
  const { burner } = clientOf();
  const inputs = [
    { id: 1, work: 1_070 },
    { id: 2, work: 5_000 },
    { id: 0, work: 0 },
  ];
  const results = await times(30, (at) => burner.burn(inputs[at % 3]));
  t.same(
    results.map(({ results: [name] }) => name),
    await times(30, (at) => ["ok", "workExceeded", "zero"][at % 3]),
  );
  t.equal(hashCountOf(results), 10, "CL49: and none was sent again");
  t.match(await burner.counts.prove({ id: 1 }), { value: { count: 10 } });
});

t.test("CL68: an application's call is padded to the size class that reserves its work, and pays no more for it", async (t) => {
  const envelopes = [];
  const onSigned = ({ bytes }) => envelopes.push(sealedEnvelopeCodec.decode(bytes).value);
  await clientOf().burner.burn({ id: 5, work: 0 }, { onSigned });
  t.match(envelopes, [{ sizeClass: 3, fee: 138 }]);
});

t.test("X28: with a fixed fee or free gas, a light call is padded like the application's heaviest", async (t) => {
  async function classOf(client) {
    const envelopes = [];
    await client.burner.rest({}, { onSigned: ({ bytes }) => envelopes.push(sealedEnvelopeCodec.decode(bytes).value) });
    return envelopes[0].sizeClass;
  }
  const { parameters } = (await clientOf().chain()).genesis;
  const free = await startChain(t, 5, { parameters: { ...parameters, feePerOperation: 0 } });
  t.strictSame([await classOf(clientOf()), await classOf(clientOf({ fee: 1_000n })), await classOf(free.clientOf())], [1, 3, 3]);
});

t.test("CL68: encrypted payments share no ciphertext with an application's operations", async (t) => {
  const client = clientOf();
  await client.pay(TO_BOB);
  const receipts = await times(6, (at) => (at % 2 === 0 ? client.pay(TO_BOB) : client.burner.burn({ id: 4, work: 0 })));
  t.equal(hashCountOf(receipts), 2);
});

t.test("CL68, GW12: of open calls, only the one that ran out of work is sent again", async (t) => {
  const { burner } = clientOf();
  const results = await times(3, (at) => burner.burn({ id: 3, work: at === 1 ? 5_000 : 0 }, { sealed: false, prove: at === 0 }));
  t.same([results.map(({ ok }) => ok), hashCountOf(results)], [[true, true, true], 2]);
  t.match(await burner.counts.prove({ id: 3 }), { value: { count: 3 } });
});

t.test("CL69: after a lost response, each call's retry gives its own result, and nothing is paid twice", async (t) => {
  const stopping = new AbortController();
  const losing = async (address, init) => {
    const response = await fetch(address, init);
    if (init.method === "POST") stopping.abort();
    return response;
  };
  const client = clientOf({ fetch: losing });
  const to = newAccount().id;
  const errors = await times(3, (at) =>
    client.pay({ to, open: true, amount: at === 1 ? 10n ** 30n : 1n, signal: stopping.signal }).catch((error) => error),
  );
  t.match(errors, [{ type: "unfinished" }, { type: "unfinished" }, { type: "unfinished" }]);
  const retried = await Promise.all(errors.map((error) => error.retry().catch((each) => each)));
  t.match(retried, [{ ok: true }, { reason: "insufficientFunds" }, { ok: true }]);
  t.match(await clientOf().resume(structuredClone(errors[2].transaction)), { ok: true }, "also in another program");
  t.equal((await client.balance({ account: to })).units, 2n);

  const { bytes } = errors[0].transaction;
  const unknown = { type: "unfinished", reason: "resultLost", mayHappenUntil: retried[0].height, advice: /insufficientFunds.*`part`/ };
  const lost = await clientOf()
    .resume(bytes)
    .catch((error) => error);
  t.match(lost, unknown, "the bytes alone never give a neighbour's failure");
  await t.rejects(lost.retry(), unknown);
});

t.test("CL69: a transaction that is known to be one call's own is resumed as failed", async (t) => {
  const client = clientOf();
  const signed = [];
  const failure = { type: "executed", reason: "insufficientFunds" };
  const payment = { to: newAccount().id, open: true, amount: 10n ** 30n, onSigned: (each) => signed.push(each) };
  await t.rejects(client.pay(payment), failure);
  await t.rejects(client.resume(signed[0]), failure, "by the client that sent it");
  const stopped = await clientOf()
    .resume(signed[0].bytes, { join: false, signal: AbortSignal.abort() })
    .catch((error) => error);
  t.equal(stopped.type, "unfinished");
  await t.rejects(stopped.retry(), failure, "by `join: false`, also in a retry");
  await t.rejects(client.pay(payment), failure);
  await t.rejects(clientOf().resume(signed[1].bytes), failure, "or if nothing in it has succeeded");
});

t.test("CL69: a call that is aborted before it is signed is not paid, and its neighbours are", async (t) => {
  const client = clientOf();
  const to = newAccount().id;
  const stopping = new AbortController();
  const pay = (amount, signal) => client.pay({ to, open: true, amount, signal }).catch((error) => error);
  const calls = Promise.all([pay(1n), pay(10n, stopping.signal), pay(100n)]);
  await client.chain();
  setImmediate(() => setImmediate(() => stopping.abort()));
  t.match(await calls, [{ ok: true }, { type: "notSent" }, { ok: true }]);
  t.equal((await client.balance({ account: to })).units, 101n);
});

t.test("CL66: a switch that is no boolean is refused, and its neighbour stays encrypted", async (t) => {
  const client = clientOf();
  const send = (options) => client.send([transfer({ ...TO_BOB, asset: FEE_ASSET })], options).catch((error) => error);
  const given = [{ sealed: 0 }, { sealed: null }, { sealed: "false" }, { prove: 0 }, { atomic: null }, { urgent: 1 }, { padded: "" }];
  const [neighbour, ...refused] = await Promise.all([{}, ...given].map(send));
  t.equal(neighbour.status.lane, "sealed");
  for (const [at, error] of refused.entries()) t.match(error, { reason: "badInput", advice: Object.keys(given[at])[0] });
});

t.test("CL69: an `onReported` that throws fails no other call", async (t) => {
  const client = clientOf();
  const send = (options) => client.send([transfer({ ...TO_BOB, asset: FEE_ASSET })], options).catch((error) => error);
  const onReported = () => {
    throw new Error("mine");
  };
  t.match(await Promise.all([send({ onReported }), send({})]), [{ message: "mine" }, { proven: "result" }]);
});

t.test("CL68: before revision 5 payments share a transaction, and an application's operations do not", async (t) => {
  const earlier = await startChain(t, 4);
  const client = earlier.clientOf();
  for (const round of ["before the client knows the chain", "afterwards"]) {
    const results = await times(3, (at) => client.burner.burn({ id: 1, work: at === 0 ? 5_000 : 1_070 }, { prove: false }));
    t.same([results.map(({ ok }) => ok), hashCountOf(results)], [[false, true, true], 3], round);
  }
  t.equal(hashCountOf(await times(3, () => client.pay({ to: earlier.bob.id, amount: 1n }))), 1);
});
