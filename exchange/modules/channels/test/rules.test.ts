/** The chain's rules of channels, on the real ledger. */

import t from "tap";
import { postedOf } from "../../../../chaos/modules/posted.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { closeAccount, openAccount } from "../../../../client/operations.ts";
import { openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { NATIVE_ROUTINES } from "../../../../test/support/native_routines.ts";
import { priorityClaimsOf } from "../../../../test/support/priority_claims.ts";
import { toHex } from "../../../../types/bytes.ts";
import { REVISIONS } from "../../../../types/revisions.ts";
import { channels } from "../api.ts";
import { advance } from "../client/dispute.ts";
import { createTower } from "../client/tower.ts";
import { hasTowerFees, keepingFees } from "../commands/fee_reserve.ts";
import { nativeSuite as suite } from "../commands/services.ts";
import { decodeNet, encodeNet, stateHashOf, stateSigningBytes, ZEROS } from "../crypto/channel_state.ts";
import { chainAs, FUNDS, openLedger, RECORD_DEPOSIT, recordOf, TERMS } from "../sim/ledger_chain.ts";
import { state } from "../state/index.ts";
import { towerRequest } from "../wire/messages.ts";

const SEEDS = [1, 2].map((byte) => new Uint8Array(32).fill(byte));
const [clientKey, providerKey] = SEEDS.map((seed) => toHex(suite.publicKeyOf(seed)));
const ONE = { channel: 1 };
const stateOf = (...amounts) => ({ net: encodeNet(amounts), salt: "5".repeat(64) });

/** The client deposits 1,000 of the second asset, and the provider 100 of the first. */
function setUp({ joins = true } = {}) {
  const chain = openLedger();
  const [client, provider, tower] = ["client", "provider", "tower"].map((name) => chain.as(name));
  const opening = { provider: chain.account("provider"), clientKey, providerKey, ...TERMS, amount0: 0n, amount1: 1_000n };
  client.channelOpen(opening);
  if (joins) provider.channelJoin({ ...ONE, amount0: 100n, amount1: 0n });
  const sign = (fields, chainId = chain.ledger.chainId) => {
    const [clientSignature, providerSignature] = SEEDS.map((seed) => suite.signerOf(seed)(stateSigningBytes(chainId, fields)));
    return { clientSignature, providerSignature };
  };
  const firm = (version, state, { isFinal = false, chainId, channel = 1 } = {}) => {
    const fields = { version, hash: stateHashOf(state), isFinal };
    return { ...ONE, ...fields, ...sign({ ...fields, channel, expiryMs: 0 }, chainId) };
  };
  const quote = (version, { net }, expiryMs) => {
    const fields = { ...ONE, version, expiryMs };
    return { ...fields, net, ...sign({ ...fields, hash: stateHashOf({ net, salt: ZEROS }), isFinal: false }) };
  };
  const wait = (ms) => {
    for (let left = ms; left > 0; left -= 2_000) chain.advance(Math.min(left, 2_000));
  };
  const gainOf = (name) => [2, 3].map((asset) => postedOf(chain.ledger, chain.account(name), asset) - FUNDS);
  return { chain, client, provider, tower, opening, firm, quote, wait, gainOf };
}

t.test("CH1: terms are checked, an unjoined channel is refunded at once, and its number is not used again", async (t) => {
  const { chain, client, provider, tower, opening, firm, gainOf } = setUp({ joins: false });
  const more = { ...ONE, amount0: 1n, amount1: 2n };
  for (const [change, result] of [
    [{ provider: chain.account("client") }, "badParties"],
    [{ providerKey: clientKey }, "badParties"],
    [{ periodMs: TERMS.periodMs - 1 }, "badPeriod"],
    [{ periodMs: 30 * 86_400_000 + 1 }, "badPeriod"],
    [{ asset0: 9 }, "assetNotFound"],
    [{ amount1: FUNDS }, "insufficientFunds"],
  ])
    t.equal(client.channelOpen({ ...opening, ...change }), result);
  t.same([tower.channelJoin(more), client.channelJoin(more), provider.channelDeposit(more)], ["notParty", "notParty", "notJoined"]);
  t.equal(client.channelSubmit(firm(2, stateOf(0n, 5n))), "notJoined");
  t.same([client.channelDeposit(more), client.channelClose(ONE), provider.channelJoin(more)], ["ok", "ok", "alreadyClosing"]);
  t.equal(chain.balanceOf("client"), 1_000_000n - RECORD_DEPOSIT);
  t.same([tower.channelCollect(ONE), gainOf("client"), chain.balanceOf("client")], ["ok", [0n, 0n], 1_000_000n]);
  client.channelOpen(opening);
  t.has(chain.queries.channelsOf({ account: chain.account("provider"), from: 0 }), { channels: { length: 1, 0: { channel: 2 } } });
});

t.test("CH2: a signature holds for one chain, channel, version, hash and flag", async (t) => {
  const { client, firm, quote } = setUp();
  const state = stateOf(-1n, 5n);
  const good = firm(2, state);
  const changes = [
    { version: 4 },
    { hash: ZEROS },
    { isFinal: true },
    { providerSignature: good.clientSignature },
    { clientSignature: new Uint8Array(3) },
  ];
  for (const bad of [
    firm(2, state, { chainId: ZEROS }),
    firm(2, state, { channel: 2 }),
    ...changes.map((change) => ({ ...good, ...change })),
  ])
    t.equal(client.channelSubmit(bad), "badStateSignature");
  t.same([client.channelSubmit(firm(3, state)), client.channelSubmitQuote(quote(2, state, 2 ** 50))], ["badVersion", "badVersion"]);
  t.equal(client.channelSubmit(good), "ok");
  t.equal(state.net, `${"ff".repeat(16)}05${"00".repeat(15)}`);
  t.same(decodeNet(encodeNet([-(2n ** 127n), 2n ** 127n - 1n])), [-(2n ** 127n), 2n ** 127n - 1n]);
  t.same([slotsOf(channels, "channelSubmit", good).length, slotsOf(channels, "channelSubmitQuote", quote(1, state, 1)).length], [4, 4]);
});

t.test("CH5, CH6: a higher version overrules without a fine or a longer period, and a halt does not count", async (t) => {
  const { chain, client, provider, tower, firm, wait, gainOf } = setUp();
  const [old, newest] = [stateOf(0n, 5n), stateOf(-30n, 300n)];
  t.same([tower.channelSubmit(firm(2, old)), tower.channelClose(ONE), client.channelSubmit(firm(2, old))], ["notParty", "notParty", "ok"]);
  t.equal(client.channelDeposit({ ...ONE, amount0: 0n, amount1: 1n }), "alreadyClosing");
  const { endsAtMs } = recordOf(chain, 1);
  chain.advance(3 * TERMS.periodMs);
  t.equal(client.channelSettle({ ...ONE, ...old }), "notDue");
  t.same(
    [6, 6, 4].map((version) => tower.channelSubmit(firm(version, newest))),
    ["ok", "staleVersion", "staleVersion"],
  );
  wait(endsAtMs - chain.queries.status({}).disputeMs - 3);
  t.same([provider.channelCollect(ONE), provider.channelSettle({ ...ONE, ...newest })], ["notSettled", "notDue"]);
  t.same([client.channelSettle({ ...ONE, ...old }), tower.channelSettle({ ...ONE, ...newest })], ["wrongState", "ok"]);
  t.same(
    [tower.channelSubmit(firm(8, old)), tower.channelSettle({ ...ONE, ...newest }), tower.channelCollect(ONE)],
    ["periodOver", "notDue", "ok"],
  );
  t.same(
    [gainOf("client"), gainOf("provider")],
    [
      [30n, -300n],
      [-30n, 300n],
    ],
  );
  t.has(chain.queries.status({}), { opened: 1, live: 0, overruled: 1 });
});

t.test("CH5: a quote counts for a closing channel until its expiry, and a final state ends the period", async (t) => {
  const { chain, client, provider, tower, firm, quote } = setUp();
  const state = stateOf(-3n, 30n);
  provider.channelClose(ONE);
  t.equal(client.channelSubmitQuote(quote(1, state, chain.timeMs + 1)), "quoteExpired");
  t.equal(client.channelSubmitQuote(quote(1, state, chain.timeMs + 2)), "ok");
  t.has(recordOf(chain, 1), { version: 1, net: state.net });
  t.same([tower.channelSubmit(firm(2, state, { isFinal: true })), tower.channelSubmit(firm(4, state))], ["ok", "periodOver"]);
  t.equal(tower.channelSettle({ ...ONE, ...state }), "ok");
});

t.test("CH5: after the period, only a hash whose content may be withheld can still be overruled", async (t) => {
  const [withheld, open] = [setUp(), setUp()];
  withheld.client.channelSubmit(withheld.firm(2, stateOf(0n, 1n)));
  open.client.channelClose(ONE);
  for (const { wait } of [withheld, open]) wait(TERMS.periodMs);
  const newest = stateOf(0n, 9n);
  t.equal(open.provider.channelSubmit(open.firm(4, newest)), "periodOver");
  t.equal(withheld.provider.channelSubmitQuote(withheld.quote(3, newest, 2 ** 50)), "periodOver");
  t.same([withheld.provider.channelSubmit(withheld.firm(4, newest)), withheld.provider.channelSettle({ ...ONE, ...newest })], ["ok", "ok"]);
});

t.test("CH6: an overdrawn state pays at most the total, and a closed account holds up only its own money", async (t) => {
  const { chain, client, firm, gainOf } = setUp();
  const state = stateOf(-(2n ** 127n), 2n ** 127n - 1n);
  client.channelSubmit(firm(2, state, { isFinal: true }));
  client.channelSettle({ ...ONE, ...state });
  t.equal(chain.send("provider", [closeAccount({ asset: 3, to: chain.account("issuer") })]), "ok");
  t.same([client.channelCollect(ONE), client.channelCollect(ONE), gainOf("client")], ["ok", "nothingPaid", [100n, -1_000n]]);
  t.has(recordOf(chain, 1), { client0: 0n, provider1: 1_000n });
  chain.send("provider", [openAccount({ account: chain.account("provider"), asset: 3 })]);
  t.same([client.channelCollect(ONE), client.channelCollect(ONE)], ["ok", "channelNotFound"]);
  t.same([gainOf("provider"), chain.balanceOf("client")], [[-100n, 1_000n - FUNDS], 1_000_000n]);
});

t.test("CH11: a false state counts its signatures, so a transaction of many pays for each", async (t) => {
  const chain = openModuleChain([{ state, parameters: { deposit: 1n, periodMsMin: 1 } }], NATIVE_ROUTINES);
  const terms = { provider: chain.account("provider"), clientKey, providerKey, asset0: 1, asset1: 1, periodMs: 1 };
  chain.as("client").channelOpen({ ...terms, amount0: 1n, amount1: 1n });
  chain.as("provider").channelJoin({ ...ONE, amount0: 1n, amount1: 1n });
  const fields = { ...ONE, version: 2, hash: ZEROS, isFinal: false };
  const signature = suite.signerOf(SEEDS[0])(stateSigningBytes(chain.ledger.chainId, { ...fields, expiryMs: 0 }));
  const slots = slotsOf(channels, "channelSubmit", { ...fields, clientSignature: signature, providerSignature: signature });
  t.equal(chain.send("client", new Array(10).fill(slots).flat()), "badStateSignature");
  const work = chain.ledger.query("work").transactions[0];
  t.ok(work > 10 * 2 * 64 && work < 10 * 4 * channels.costs.gas.channelSubmit, `${work} work is under half of the allowance`);
});

t.test("CH12: from revision 1 a state has priority if it would win within the period, and ranks by its version", async (t) => {
  for (const revision of REVISIONS) {
    const chain = openModuleChain([{ state, parameters: { deposit: 1n, periodMsMin: 1 } }], { ...NATIVE_ROUTINES, revision });
    const terms = { provider: chain.account("provider"), clientKey, providerKey, asset0: 1, asset1: 1, periodMs: 1_000 };
    chain.as("client").channelOpen({ ...terms, amount0: 1n, amount1: 1n });
    chain.as("provider").channelJoin({ ...ONE, amount0: 1n, amount1: 1n });
    const signed = (version, expiryMs = 0) => {
      const fields = { ...ONE, version, hash: stateHashOf({ net: ZEROS, salt: ZEROS }), isFinal: false, expiryMs, net: ZEROS };
      const [clientSignature, providerSignature] = SEEDS.map((seed) =>
        suite.signerOf(seed)(stateSigningBytes(chain.ledger.chainId, fields)),
      );
      return { ...fields, clientSignature, providerSignature };
    };
    const rankOf = (name, input) => {
      const slots = slotsOf(channels, input.version % 2 === 0 ? "channelSubmit" : "channelSubmitQuote", input);
      return priorityClaimsOf(chain.ledger, chain.account(name), slots)?.[0].rank;
    };
    const ranks = [rankOf("client", signed(2)), rankOf("client", signed(1, 2 ** 50)), rankOf("tower", signed(1, 2 ** 50))];
    chain.send("client", slotsOf(channels, "channelSubmit", signed(2)));
    ranks.push(...[signed(2), signed(6), { ...signed(6), version: 8 }, signed(3, 1)].map((input) => rankOf("tower", input)));
    chain.advance(1_000);
    ranks.push(rankOf("tower", signed(6)));
    t.same(
      ranks.map((rank) => rank ?? 0),
      revision > 0 ? [0, 1, 0, 0, 6, 0, 0, 0] : new Array(8).fill(0),
    );
  }
});

t.test("CH12, MK20: many states in one transaction are ordinary, and only the first has its signatures checked", async (t) => {
  const chain = openModuleChain([{ state, parameters: { deposit: 1n, periodMsMin: 1 } }], NATIVE_ROUTINES);
  const terms = { provider: chain.account("provider"), clientKey, providerKey, asset0: 1, asset1: 1, periodMs: 1_000 };
  const quotes = [1, 2, 3].map((channel) => {
    chain.as("client").channelOpen({ ...terms, amount0: 1n, amount1: 1n });
    chain.as("provider").channelJoin({ channel, amount0: 1n, amount1: 1n });
    const fields = { channel, version: 1, hash: stateHashOf({ net: ZEROS, salt: ZEROS }), isFinal: false, expiryMs: 2 ** 50, net: ZEROS };
    const [clientSignature, providerSignature] = SEEDS.map((seed) => suite.signerOf(seed)(stateSigningBytes(chain.ledger.chainId, fields)));
    return slotsOf(channels, "channelSubmitQuote", { ...fields, clientSignature, providerSignature });
  });
  const ask = (slots) => [priorityClaimsOf(chain.ledger, chain.account("client"), slots)?.length, chain.ledger.plain.hookSignatureCount()];
  t.same(ask(quotes[0]), [1, 2]);
  t.same(ask(quotes.flat()), [undefined, 4]);
});

t.test("CH14: a provider and a tower keep the fees of 20 moves for each channel, at the highest prices", async (t) => {
  const dimensions = (value) => ({ transaction: value, gas: value, sealed: 0, blob: 0 });
  const quote = { floors: dimensions(1), prices: dimensions(1), targets: dimensions(9), weights: [] };
  const genesis = { parameters: { feeAsset: 1, feePerTransaction: 1, feePerOperation: 1 } };
  const ports = { store: { keys: async (prefix) => [`${prefix}1`] }, chain: { chainId: ZEROS, account: ZEROS, send: async () => ["ok"] } };
  const clientWith = (units) => ({ chain: async () => ({ genesis }), read: async () => quote, balance: async () => ({ units }) });
  const each = 20n * 1_024n * 65n;
  const join = (units) =>
    keepingFees(clientWith(units), ports, [1, 2]).send([{ name: "channelJoin", input: { amount0: 5n, amount1: 9n } }]);
  t.same([await join(each + 5n), await join(each + 4n)], [["ok"], ["too little would be left for fees"]]);
  t.same([await hasTowerFees(clientWith(2n * each), ports), await hasTowerFees(clientWith(2n * each - 1n), ports)], [true, false]);
});

t.test("CH13, CH14: an answer goes alone and with priority, and a tower without fees takes no channel", async (t) => {
  const { chain, client, firm } = setUp();
  const [content, sent, port] = [stateOf(0n, 9n), [], chainAs(chain, "provider")];
  const newest = { ...firm(4, content, { isFinal: true }), ...content };
  const send = (moves, options) => {
    sent.push([moves.map(({ name }) => name).join(), options?.isUrgent]);
    return port.send(moves);
  };
  const ports = { chain: { ...port, send }, suite, clock: { nowMs: () => chain.timeMs }, store: { keys: async () => [] } };
  const tower = await createTower({ ...ports, hasFees: async () => false });
  t.same(await tower.handle(towerRequest.write({ type: "watch", ...newest })), { type: "refused", reason: "declined" });
  client.channelSubmit(firm(2, stateOf(0n, 1n)));
  const view = { channel: 1, look: async () => recordOf(chain, 1) };
  for (let round = 0; round < 2; round++) await advance(ports, view, async () => ({ firm: newest }));
  t.same(sent, [
    ["channelSubmit", true],
    ["channelSettle,channelCollect", undefined],
  ]);
});
