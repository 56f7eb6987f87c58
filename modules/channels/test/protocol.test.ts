/** What each side of a channel does when the other one cheats, is silent, or is cut off from the chain. */

import t from "tap";
import { toHex } from "../../../types/bytes.ts";
import { chainOf } from "../client/adapters.ts";
import { ClientSide } from "../client/client_side.ts";
import { otherAmountOf } from "../commands/prices.ts";
import { encodeNet, stateHashOf, ZEROS } from "../crypto/channel_state.ts";
import { move, TERMS } from "../sim/ledger_chain.ts";
import { World } from "./world.ts";

t.setTimeout(60_000);

const BUY = { asset: 0, amount: -3n };
const close = (world, name) => move(world.ledger, name, { name: "channelClose", input: { channel: 1 } });

/** The provider's response to a state that a cheating client has signed. */
async function propose(world, { version = 2, amounts, quote = null, isFinal = false, salt = "1".repeat(64), signer = "client" }) {
  const state = { net: encodeNet(amounts), salt };
  const signature = toHex(world.sign(signer, { version, hash: stateHashOf(state), isFinal }));
  const { type, reason } = await world.up.provider.handle({ type: "propose", channel: 1, version, ...state, isFinal, signature, quote });
  return reason ?? type;
}

t.test("CH3: the provider signs only the next version, covered, by the client, and in its own favour", async (t) => {
  const world = await World.opened();
  t.equal(await propose(world, { amounts: [-1n, 5n] }), "declined");
  t.equal(await propose(world, { amounts: [0n, 1_001n] }), "overdrawn");
  t.equal(await propose(world, { amounts: [0n, 5n], signer: "provider" }), "badSignature");
  for (const version of [0, 1, 4]) t.equal(await propose(world, { amounts: [0n, 5n], version }), "wrongVersion");
  t.equal(await propose(world, { amounts: [0n, 5n] }), "signed");
  t.equal(await propose(world, { amounts: [0n, 5n] }), "signed", "a repetition");
  t.equal(await propose(world, { amounts: [0n, 6n] }), "wrongVersion", "another state of that version");
  t.equal(await propose(world, { amounts: [0n, 5n], version: 4, isFinal: true }), "signed");
  t.equal(await propose(world, { amounts: [0n, 6n], version: 6 }), "closing");
  t.same(
    world.events.filter(({ type }) => type === "payment"),
    [{ type: "payment", channel: 1, version: 2, amounts: [0n, 5n], isWatched: true }],
  );
  await world.run(["provider"], 4_000);
  t.same([world.record, world.gainOf("provider")], [undefined, [0n, 5n]], "it sends a final state that the client keeps back");
});

t.test("CH1, CH3: a deposit counts once it is proven, and nobody signs for a closing channel", async (t) => {
  const world = await World.opened();
  const { client } = world.up;
  await t.rejects(client.pay([0n, 1_500n]), { reason: "overdrawn" });
  await t.rejects(client.quote({ asset: 0, amount: -101n }), { reason: "overdrawn" });
  move(world.ledger, "client", { name: "channelDeposit", input: { channel: 1, amount0: 0n, amount1: 500n } });
  t.same(await client.pay([0n, 1_500n]), { version: 2, isOnChain: false, isWatched: true });
  close(world, "provider");
  await world.run(["provider"], 6_000);
  await t.rejects(client.pay([0n, 0n]), { reason: "channelClosing" });
  t.equal(await propose(world, { amounts: [0n, 1_500n], version: 4 }), "closing");
});

t.test("CH3: two processes on one store never sign two states of one version", async (t) => {
  const world = await World.opened();
  const links = { provider: world.linkTo("provider"), towers: [] };
  const second = new ClientSide({ ...world.portsOf("client"), ...links, channel: 1, held: world.held("client") });
  await second.view.look();
  const results = await Promise.allSettled([world.up.client.pay([0n, 1n]), second.pay([0n, 2n])]);
  t.same(
    results.map(({ reason }) => reason?.reason),
    [undefined, "storeChanged"],
  );
  t.equal(world.proposals.length, 1);
  t.has(await second.pay([0n, 2n]), { version: 4, isWatched: false });
});

t.test("CH3: a payment that another process has confirmed meanwhile is not reported as unsent", async (t) => {
  const world = await World.opened();
  const links = { provider: world.linkTo("provider"), towers: [] };
  const second = new ClientSide({ ...world.portsOf("client"), ...links, channel: 1, held: world.held("client") });
  world.intercept = async (_, respond) => {
    world.intercept = (_again, next) => next();
    await second.resume();
    return respond();
  };
  t.has(await world.up.client.pay([0n, 5n]), { version: 2, isWatched: true });
});

t.test("CH3: a payment whose response is lost is resumed, and not made twice", async (t) => {
  const world = await World.opened();
  const { client } = world.up;
  world.intercept = (_, respond) => respond().then(() => undefined);
  await t.rejects(client.pay([0n, 5n]), { reason: "unconfirmed", type: "unfinished" });
  await t.rejects(client.pay([0n, 5n]), { reason: "proposalPending" });
  world.intercept = async (_, respond) => ({ ...(await respond()), signature: "00".repeat(64) });
  await t.rejects(client.resume(), { reason: "unconfirmed", message: /invalid/ });
  world.intercept = (_, respond) => respond();
  t.has(await client.resume(), { version: 2 });
  await client.beginClose();
  t.same([world.record, world.gainOf("client")], [undefined, [0n, -5n]]);
});

for (const closes of [false, true]) {
  t.test(`CH4: a provider that ${closes ? "closes" : "falls silent"} after its quote has no last look`, async (t) => {
    const world = await World.opened();
    const { client } = world.up;
    await client.pay([0n, 5n]);
    const quote = await client.quote(BUY);
    t.same(quote.amounts, [-3n, 30n]);
    if (closes) close(world, "provider");
    world.intercept = async () => undefined;
    t.same(await client.accept(quote), { version: 3, isOnChain: true, isWatched: false });
    await world.run(["tower"], 2_000);
    t.equal(await client.follow({}), true);
    t.same(world.gainOf("client"), [3n, -35n]);
  });
}

t.test("CH4, CH8: late, short, forged and changed quotes are refused, and so is a stranger's request", async (t) => {
  const world = await World.opened();
  const { client, provider } = world.up;
  const [old, other] = [await client.quote(BUY), await client.quote({ asset: 0, amount: -4n })];
  const quote = { expiryMs: old.expiryMs, signature: toHex(old.signature) };
  t.equal(await propose(world, { amounts: [-4n, 30n], quote }), "badSignature");
  t.equal(await propose(world, { amounts: [-3n, 30n], quote: { ...quote, expiryMs: quote.expiryMs + 1 } }), "badSignature");
  const newest = { expiryMs: other.expiryMs, signature: toHex(other.signature) };
  t.equal(await propose(world, { amounts: [-4n, 30n], quote: newest }), "badSignature");
  t.equal(await propose(world, { amounts: [-4n, 40n], quote: { ...newest, signature: quote.signature } }), "badSignature");
  await t.rejects(client.accept({ ...other, expiryMs: world.clock.nowMs() + 2_999 }), { reason: "quoteLapsed" });
  await world.pass(1_001);
  await t.rejects(client.accept(old), { reason: "quoteLapsed" });
  await world.pass(3_999);
  t.equal(await propose(world, { amounts: [-3n, 30n], quote }), "quoteExpired");
  const overtaken = await client.quote(BUY);
  await client.pay([0n, 1n]);
  await t.rejects(client.accept(overtaken), { reason: "quoteLapsed" });
  await t.rejects(client.quote({ asset: 1, amount: 3n }), { reason: "providerFailed", message: /declines/ });
  const asked = world.wire.findLast(({ request }) => request.type === "quote").request;
  t.has(await provider.handle({ ...asked, access: "00".repeat(64) }), { reason: "badSignature" });
  for (const bad of [null, {}, { ...asked, asset: 2 }, { ...asked, type: "watch" }])
    t.has(await provider.handle(bad), { reason: "malformed" });
  t.has(await provider.handle({ type: "join", channel: 9 }), { reason: "notSeen" });
  world.intercept = async (_, respond) => ({ ...(await respond()), other: "1" });
  await t.rejects(client.quote(BUY), { reason: "providerFailed", message: /invalid/ });
});

t.test("CH9: nobody signs while its newest header is older than half the period", async (t) => {
  const world = await World.opened();
  world.frozenAtMs = { client: world.clock.nowMs(), provider: world.clock.nowMs() };
  await world.pass(TERMS.periodMs / 2 + 1);
  await t.rejects(world.up.client.pay([0n, 1n]), { reason: "chainUnseen" });
  t.equal(await propose(world, { amounts: [0n, 5n] }), "busy");
  world.frozenAtMs = {};
  t.has(await world.up.client.pay([0n, 1n]), { version: 2 });
});

t.test("CH7: a tower keeps only the newest valid hash, sees no amounts, and catches up after an outage", async (t) => {
  const world = await World.opened();
  const { client, tower } = world.up;
  for (const amount of [5n, 6n]) await client.pay([0n, amount]);
  const [first] = world.wire.filter(({ request }) => request.type === "watch").map(({ request }) => request);
  t.same(Object.keys(first).sort(), ["channel", "clientSignature", "hash", "isFinal", "providerSignature", "type", "version"]);
  t.has(await tower.handle({ ...first, version: 100 }), { reason: "badSignature" });
  t.has(await tower.handle({ ...first, channel: 2 }), { reason: "notSeen" });
  t.same([await tower.handle(first), world.held("tower").signed.version], [{ type: "watching" }, 4]);
  delete world.up.tower;
  t.has(await client.pay([0n, 7n]), { version: 6, isWatched: false });
  await world.run(["tower", "provider"], 2_000);
  t.equal(world.submit("client", world.proposals[0]), "ok");
  await world.run(["tower"], 2_000);
  t.same(world.events.at(-1), { type: "overruled", channel: 1, version: 6, replaced: 2 });
});

t.test("CH9: a client's requests do not put off the round that overrules its old state", async (t) => {
  const world = await World.opened();
  await world.up.client.pay([0n, 5n]);
  close(world, "client");
  for (let round = 0; round < 3; round++) {
    await world.pass(2_000);
    await propose(world, { amounts: [0n, 1_001n], version: 4 });
    await world.up.provider.tick();
  }
  t.equal(world.record.version, 2);
});

t.test("CH9: dispute time is proven, so no node can say that the period is over", async (t) => {
  const clock = { prove: async () => ({ ok: true, value: { disputeMs: 5 } }) };
  const status = async () => ({ ok: true, value: { disputeMs: 2 ** 50 } });
  const chain = await chainOf({ account: "a", use: () => ({ channels: { clock, status } }), chain: async () => ({}) });
  t.equal(await chain.disputeMs(), 5);
});

t.test("CH8: few requests of one channel wait at a provider, since its rounds wait behind them", async (t) => {
  const world = await World.opened();
  const responses = await Promise.all(Array.from({ length: 10 }, () => propose(world, { amounts: [0n, 5n] })));
  t.same(responses, [...Array(4).fill("signed"), ...Array(6).fill("busy")]);
  t.equal(await propose(world, { amounts: [0n, 5n] }), "signed");
});

t.test("CH4: a client cannot take back a quote that it has sent to the chain, and the provider reports that trade", async (t) => {
  const world = await World.opened({ periodMs: 60_000 });
  const { version, net, expiryMs, signature: providerSignature } = await world.up.client.quote(BUY);
  const clientSignature = world.sign("client", { version, hash: stateHashOf({ net, salt: ZEROS }), expiryMs, isFinal: false });
  const input = { channel: 1, version, net, expiryMs, clientSignature, providerSignature };
  t.equal(move(world.ledger, "client", { name: "channelSubmitQuote", input }), "ok");
  await world.pass(5_000);
  t.equal(await propose(world, { amounts: [0n, 0n] }), "closing");
  await world.run(["provider"], 14_000);
  t.same(
    world.events.filter(({ type }) => type === "trade"),
    [{ type: "trade", channel: 1, version: 1, amounts: [-3n, 30n], isWatched: false }],
  );
});

t.test("CH7: a stranger cannot fill a provider's tower with channels that the provider has not joined", async (t) => {
  const world = new World();
  await world.offer();
  const fields = { channel: 1, version: 2, hash: ZEROS, isFinal: false };
  const [clientSignature, providerSignature] = ["client", "provider"].map((role) => toHex(world.sign(role, fields)));
  const watch = () => world.up.tower.handle({ type: "watch", ...fields, clientSignature, providerSignature });
  t.has(await watch(), { reason: "notSeen" });
  close(world, "client");
  t.same([(await watch()).reason, world.disks.tower.size], ["notSeen", 0]);
});

t.test("CH2, E16: on a successor chain all three find their states, go on, and overrule version 0", async (t) => {
  const world = await World.opened();
  await world.up.client.pay([0n, 5n]);
  world.succeed();
  for (const role of ["tower", "provider", "client"]) await world.start(role);
  t.has(await world.up.client.accept(await world.up.client.quote(BUY)), { version: 4, isOnChain: false, isWatched: true });
  world.up = {};
  close(world, "client");
  await world.run(["tower"], 2_000);
  t.equal(world.record.version, 4);
  await world.run(["provider"], 14_000);
  t.same([world.gainOf("provider"), world.disks.provider.size], [[-3n, 35n], 1]);
});

t.test("otherAmountOf: a quote follows from bid and ask across decimals, rounded for the provider", async (t) => {
  const quote = (asset, amount, prices = { bid: "64990.5", ask: "65010.5" }) => otherAmountOf({ asset, amount }, prices, [8, 2]);
  t.same([quote(0, -1_000_000n), quote(0, 1_000_000n)], [65_011n, -64_990n]);
  t.same([quote(1, 65_010n), quote(1, -64_991n)], [-999_992n, 1_000_008n]);
  t.same([quote(0, 1n), quote(0, -1n, { bid: "1" })], [undefined, undefined]);
  for (const bad of [{ bid: "2", ask: "1" }, { ask: "0" }, { ask: "1,5x" }]) t.throws(() => quote(0, -1n, bad), { reason: "badInput" });
});

t.test("CH3: a countersignature that comes after the channel was settled without it is not reported as a payment", async (t) => {
  const world = await World.opened();
  const { client } = world.up;
  let withheld: unknown;
  world.intercept = async (_, respond) => {
    withheld ??= await respond();
  };
  await t.rejects(client.pay([0n, 5n]), { reason: "unconfirmed" });
  close(world, "provider");
  await world.pass(TERMS.periodMs + 2_000);
  t.equal(move(world.ledger, "provider", { name: "channelSettle", input: { channel: 1, net: ZEROS, salt: ZEROS } }), "ok");
  world.intercept = async () => withheld;
  await t.rejects(client.resume(), { reason: "channelClosing" });
  t.same([await client.follow({}), world.gainOf("client")], [true, [0n, 0n]]);
});
