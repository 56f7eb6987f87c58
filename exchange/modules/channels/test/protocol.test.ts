/** What each side of a channel does when the other one cheats, is silent, or is cut off from the chain. */

import t from "tap";
import { toHex } from "../../../../types/bytes.ts";
import { chainOf } from "../client/adapters.ts";
import { ClientSide } from "../client/client_side.ts";
import { otherAmountOf } from "../commands/prices.ts";
import { encodeNet, stateHashOf, ZEROS } from "../crypto/channel_state.ts";
import { move, TERMS } from "../sim/ledger_chain.ts";
import { Fixture } from "./fixture.ts";

t.setTimeout(60_000);

const BUY = { asset: 0, amount: -3n };
const close = (fixture, name) => move(fixture.ledger, name, { name: "channelClose", input: { channel: 1 } });

/** The provider's response to a state that a cheating client has signed. */
async function propose(fixture, { version = 2, amounts, quote = null, isFinal = false, salt = "1".repeat(64), signer = "client" }) {
  const state = { net: encodeNet(amounts), salt };
  const signature = toHex(fixture.sign(signer, { version, hash: stateHashOf(state), isFinal }));
  const { type, reason } = await fixture.up.provider.handle({ type: "propose", channel: 1, version, ...state, isFinal, signature, quote });
  return reason ?? type;
}

t.test("CH3: the provider signs only the next version, covered, by the client, and in its own favour", async (t) => {
  const fixture = await Fixture.opened();
  t.equal(await propose(fixture, { amounts: [-1n, 5n] }), "declined");
  t.equal(await propose(fixture, { amounts: [0n, 1_001n] }), "overdrawn");
  t.equal(await propose(fixture, { amounts: [0n, 5n], signer: "provider" }), "badSignature");
  for (const version of [0, 1, 4]) t.equal(await propose(fixture, { amounts: [0n, 5n], version }), "wrongVersion");
  t.equal(await propose(fixture, { amounts: [0n, 5n] }), "signed");
  t.equal(await propose(fixture, { amounts: [0n, 5n] }), "signed", "a repetition");
  t.equal(await propose(fixture, { amounts: [0n, 6n] }), "wrongVersion", "another state of that version");
  t.equal(await propose(fixture, { amounts: [0n, 5n], version: 4, isFinal: true }), "signed");
  t.equal(await propose(fixture, { amounts: [0n, 6n], version: 6 }), "closing");
  t.same(
    fixture.events.filter(({ type }) => type === "payment"),
    [{ type: "payment", channel: 1, version: 2, amounts: [0n, 5n], isWatched: true }],
  );
  await fixture.run(["provider"], 4_000);
  t.same([fixture.record, fixture.gainOf("provider")], [undefined, [0n, 5n]], "it sends a final state that the client keeps back");
});

t.test("CH1, CH3: a deposit counts once it is proven, and nobody signs for a closing channel", async (t) => {
  const fixture = await Fixture.opened();
  const { client } = fixture.up;
  await t.rejects(client.pay([0n, 1_500n]), { reason: "overdrawn" });
  await t.rejects(client.quote({ asset: 0, amount: -101n }), { reason: "overdrawn" });
  move(fixture.ledger, "client", { name: "channelDeposit", input: { channel: 1, amount0: 0n, amount1: 500n } });
  t.same(await client.pay([0n, 1_500n]), { version: 2, isOnChain: false, isWatched: true });
  close(fixture, "provider");
  await fixture.run(["provider"], 6_000);
  await t.rejects(client.pay([0n, 0n]), { reason: "channelClosing" });
  t.equal(await propose(fixture, { amounts: [0n, 1_500n], version: 4 }), "closing");
});

t.test("CH3: two processes on one store never sign two states of one version", async (t) => {
  const fixture = await Fixture.opened();
  const links = { provider: fixture.linkTo("provider"), towers: [] };
  const second = new ClientSide({ ...fixture.portsOf("client"), ...links, channel: 1, held: fixture.held("client") });
  await second.view.look();
  const results = await Promise.allSettled([fixture.up.client.pay([0n, 1n]), second.pay([0n, 2n])]);
  t.same(
    results.map(({ reason }) => reason?.reason),
    [undefined, "storeChanged"],
  );
  t.equal(fixture.proposals.length, 1);
  t.has(await second.pay([0n, 2n]), { version: 4, isWatched: false });
});

t.test("CH3: a payment that another process has confirmed meanwhile is not reported as unsent", async (t) => {
  const fixture = await Fixture.opened();
  const links = { provider: fixture.linkTo("provider"), towers: [] };
  const second = new ClientSide({ ...fixture.portsOf("client"), ...links, channel: 1, held: fixture.held("client") });
  fixture.intercept = async (_, respond) => {
    fixture.intercept = (_again, next) => next();
    await second.resume();
    return respond();
  };
  t.has(await fixture.up.client.pay([0n, 5n]), { version: 2, isWatched: true });
});

t.test("CH3: a payment whose response is lost is resumed, and not made twice", async (t) => {
  const fixture = await Fixture.opened();
  const { client } = fixture.up;
  fixture.intercept = (_, respond) => respond().then(() => undefined);
  await t.rejects(client.pay([0n, 5n]), { reason: "unconfirmed", type: "unfinished" });
  await t.rejects(client.pay([0n, 5n]), { reason: "proposalPending" });
  fixture.intercept = async (_, respond) => ({ ...(await respond()), signature: "00".repeat(64) });
  await t.rejects(client.resume(), { reason: "unconfirmed", message: /invalid/ });
  fixture.intercept = (_, respond) => respond();
  t.has(await client.resume(), { version: 2 });
  await client.beginClose();
  t.same([fixture.record, fixture.gainOf("client")], [undefined, [0n, -5n]]);
});

for (const closes of [false, true]) {
  t.test(`CH4: a provider that ${closes ? "closes" : "falls silent"} after its quote has no last look`, async (t) => {
    const fixture = await Fixture.opened();
    const { client } = fixture.up;
    await client.pay([0n, 5n]);
    const quote = await client.quote(BUY);
    t.same(quote.amounts, [-3n, 30n]);
    if (closes) close(fixture, "provider");
    fixture.intercept = async () => undefined;
    t.same(await client.accept(quote), { version: 3, isOnChain: true, isWatched: false });
    await fixture.run(["tower"], 2_000);
    t.equal(await client.follow({}), true);
    t.same(fixture.gainOf("client"), [3n, -35n]);
  });
}

t.test("CH4, CH8: late, short, forged and changed quotes are refused, and so is a stranger's request", async (t) => {
  const fixture = await Fixture.opened();
  const { client, provider } = fixture.up;
  const [old, other] = [await client.quote(BUY), await client.quote({ asset: 0, amount: -4n })];
  const quote = { expiryMs: old.expiryMs, signature: toHex(old.signature) };
  t.equal(await propose(fixture, { amounts: [-4n, 30n], quote }), "badSignature");
  t.equal(await propose(fixture, { amounts: [-3n, 30n], quote: { ...quote, expiryMs: quote.expiryMs + 1 } }), "badSignature");
  const newest = { expiryMs: other.expiryMs, signature: toHex(other.signature) };
  t.equal(await propose(fixture, { amounts: [-4n, 30n], quote: newest }), "badSignature");
  t.equal(await propose(fixture, { amounts: [-4n, 40n], quote: { ...newest, signature: quote.signature } }), "badSignature");
  await t.rejects(client.accept({ ...other, expiryMs: fixture.clock.nowMs() + 2_999 }), { reason: "quoteLapsed" });
  await fixture.pass(1_001);
  await t.rejects(client.accept(old), { reason: "quoteLapsed" });
  await fixture.pass(3_999);
  t.equal(await propose(fixture, { amounts: [-3n, 30n], quote }), "quoteExpired");
  const overtaken = await client.quote(BUY);
  await client.pay([0n, 1n]);
  await t.rejects(client.accept(overtaken), { reason: "quoteLapsed" });
  await t.rejects(client.quote({ asset: 1, amount: 3n }), { reason: "providerFailed", message: /declines/ });
  const asked = fixture.wire.findLast(({ request }) => request.type === "quote").request;
  t.has(await provider.handle({ ...asked, access: "00".repeat(64) }), { reason: "badSignature" });
  for (const bad of [null, {}, { ...asked, asset: 2 }, { ...asked, type: "watch" }])
    t.has(await provider.handle(bad), { reason: "malformed" });
  t.has(await provider.handle({ type: "join", channel: 9 }), { reason: "notSeen" });
  fixture.intercept = async (_, respond) => ({ ...(await respond()), other: "1" });
  await t.rejects(client.quote(BUY), { reason: "providerFailed", message: /invalid/ });
});

t.test("CH9: nobody signs while its newest header is older than half the period", async (t) => {
  const fixture = await Fixture.opened();
  fixture.frozenAtMs = { client: fixture.clock.nowMs(), provider: fixture.clock.nowMs() };
  await fixture.pass(TERMS.periodMs / 2 + 1);
  await t.rejects(fixture.up.client.pay([0n, 1n]), { reason: "chainUnseen" });
  t.equal(await propose(fixture, { amounts: [0n, 5n] }), "busy");
  fixture.frozenAtMs = {};
  t.has(await fixture.up.client.pay([0n, 1n]), { version: 2 });
});

t.test("CH7: a tower keeps only the newest valid hash, sees no amounts, and catches up after an outage", async (t) => {
  const fixture = await Fixture.opened();
  const { client, tower } = fixture.up;
  for (const amount of [5n, 6n]) await client.pay([0n, amount]);
  const [first] = fixture.wire.filter(({ request }) => request.type === "watch").map(({ request }) => request);
  t.same(Object.keys(first).sort(), ["channel", "clientSignature", "content", "hash", "isFinal", "providerSignature", "type", "version"]);
  t.has(await tower.handle({ ...first, version: 100 }), { reason: "badSignature" });
  t.has(await tower.handle({ ...first, channel: 2 }), { reason: "notSeen" });
  t.same([await tower.handle(first), fixture.held("tower").signed.version], [{ type: "watching" }, 4]);
  delete fixture.up.tower;
  t.has(await client.pay([0n, 7n]), { version: 6, isWatched: false });
  await fixture.run(["tower", "provider"], 2_000);
  t.equal(fixture.submit("client", fixture.proposals[0]), "ok");
  await fixture.run(["tower"], 2_000);
  t.same(fixture.events.at(-1), { type: "overruled", channel: 1, version: 6, replaced: 2 });
});

t.test("CH9: a client's requests do not put off the round that overrules its old state", async (t) => {
  const fixture = await Fixture.opened();
  await fixture.up.client.pay([0n, 5n]);
  close(fixture, "client");
  for (let round = 0; round < 3; round++) {
    await fixture.pass(2_000);
    await propose(fixture, { amounts: [0n, 1_001n], version: 4 });
    await fixture.up.provider.tick();
  }
  t.equal(fixture.record.version, 2);
});

t.test("CH9: dispute time is proven, so no node can say that the period is over", async (t) => {
  const clock = { prove: async () => ({ ok: true, value: { disputeMs: 5 } }) };
  const status = async () => ({ ok: true, value: { disputeMs: 2 ** 50 } });
  const chain = await chainOf({ account: "a", use: () => ({ channels: { clock, status } }), chain: async () => ({}) });
  t.equal(await chain.disputeMs(), 5);
});

t.test("CH8: few requests of one channel wait at a provider, since its rounds wait behind them", async (t) => {
  const fixture = await Fixture.opened();
  const responses = await Promise.all(Array.from({ length: 10 }, () => propose(fixture, { amounts: [0n, 5n] })));
  t.same(responses, [...Array(4).fill("signed"), ...Array(6).fill("busy")]);
  t.equal(await propose(fixture, { amounts: [0n, 5n] }), "signed");
});

t.test("CH4: a client cannot take back a quote that it has sent to the chain, and the provider reports that trade", async (t) => {
  const fixture = await Fixture.opened({ periodMs: 60_000 });
  const { version, net, expiryMs, signature: providerSignature } = await fixture.up.client.quote(BUY);
  const clientSignature = fixture.sign("client", { version, hash: stateHashOf({ net, salt: ZEROS }), expiryMs, isFinal: false });
  const input = { channel: 1, version, net, expiryMs, clientSignature, providerSignature };
  t.equal(move(fixture.ledger, "client", { name: "channelSubmitQuote", input }), "ok");
  await fixture.pass(5_000);
  t.equal(await propose(fixture, { amounts: [0n, 0n] }), "closing");
  await fixture.run(["provider"], 14_000);
  t.same(
    fixture.events.filter(({ type }) => type === "trade"),
    [{ type: "trade", channel: 1, version: 1, amounts: [-3n, 30n], isWatched: false }],
  );
});

t.test("CH7: a stranger cannot fill a provider's tower with channels that the provider has not joined", async (t) => {
  const fixture = new Fixture();
  await fixture.offer();
  const fields = { channel: 1, version: 2, hash: ZEROS, isFinal: false };
  const [clientSignature, providerSignature] = ["client", "provider"].map((role) => toHex(fixture.sign(role, fields)));
  const watch = () => fixture.up.tower.handle({ type: "watch", ...fields, clientSignature, providerSignature });
  t.has(await watch(), { reason: "notSeen" });
  close(fixture, "client");
  t.same([(await watch()).reason, fixture.disks.tower.size], ["notSeen", 0]);
});

t.test("CH2, E16: on a successor chain all three find their states, go on, and overrule version 0", async (t) => {
  const fixture = await Fixture.opened();
  await fixture.up.client.pay([0n, 5n]);
  fixture.succeed();
  for (const role of ["tower", "provider", "client"]) await fixture.start(role);
  t.has(await fixture.up.client.accept(await fixture.up.client.quote(BUY)), { version: 4, isOnChain: false, isWatched: true });
  fixture.up = {};
  close(fixture, "client");
  await fixture.run(["tower"], 2_000);
  t.equal(fixture.record.version, 4);
  await fixture.run(["provider"], 14_000);
  t.same([fixture.gainOf("provider"), fixture.disks.provider.size], [[-3n, 35n], 1]);
});

t.test("otherAmountOf: a quote follows from bid and ask across decimals, rounded for the provider", async (t) => {
  const quote = (asset, amount, prices = { bid: "64990.5", ask: "65010.5" }) => otherAmountOf({ asset, amount }, prices, [8, 2]);
  t.same([quote(0, -1_000_000n), quote(0, 1_000_000n)], [65_011n, -64_990n]);
  t.same([quote(1, 65_010n), quote(1, -64_991n)], [-999_992n, 1_000_008n]);
  t.same([quote(0, 1n), quote(0, -1n, { bid: "1" })], [undefined, undefined]);
  for (const bad of [{ bid: "2", ask: "1" }, { ask: "0" }, { ask: "1,5x" }]) t.throws(() => quote(0, -1n, bad), { reason: "badInput" });
});

t.test("CH3: a countersignature that comes after the channel was settled without it is not reported as a payment", async (t) => {
  const fixture = await Fixture.opened();
  const { client } = fixture.up;
  let withheld: unknown;
  fixture.intercept = async (_, respond) => {
    withheld ??= await respond();
  };
  await t.rejects(client.pay([0n, 5n]), { reason: "unconfirmed" });
  close(fixture, "provider");
  await fixture.pass(TERMS.periodMs + 2_000);
  t.equal(move(fixture.ledger, "provider", { name: "channelSettle", input: { channel: 1, net: ZEROS, salt: ZEROS } }), "ok");
  fixture.intercept = async () => withheld;
  await t.rejects(client.resume(), { reason: "channelClosing" });
  t.same([await client.follow({}), fixture.gainOf("client")], [true, [0n, 0n]]);
});
