/** What senders can make a relayer pay. The real relayer runs between two real ledgers, with mock nodes and a simulated clock. */

import t from "tap";
import { openAccount, transfer } from "../../../../client/operations.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { parametersFrom } from "../../../../modules/fees/parameters.ts";
import { state as fees } from "../../../../modules/fees/state/index.ts";
import { blockHeaderCodec } from "../../../../types/blocks/block.ts";
import { gasSlot } from "../../../../types/fees/work.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { certificateCodec } from "../../../../types/votes/vote.ts";
import { createRelayStep } from "../client/relayer/relays.ts";
import { remoteAccountOf } from "../crypto/packets.ts";
import { encodeCallOperations } from "../wire/packet.ts";
import { BRIDGE, COIN, idOf, op, openPair, USD } from "./fixture.ts";

const BLOCK_MS = 100;
const GAS_TARGET = 30_000;
const CALL = op("call", { asset: 0, amount: 0n, gas: 16_384, operations: encodeCallOperations([gasSlot(16_384)]) });
const PLEDGE = op("pledge", { asset: COIN, amount: 10n, market: 1, subaccount: 0 });
const PAYMENT = op("send", { asset: COIN, amount: 10n, to: idOf("bob") });
const ok = (value) => ({ ok: true, value, height: 0 });

const clientOf = ({ ledger, genesis }, ...node) => ({
  chain: async () => ({ chainId: ledger.chainId, genesis }),
  read: async (request) => (await request(...node)).value,
});

function sourceOf(home) {
  const call = async (_, { received }) => {
    const { finalities, proofs } = home.relayEvidence(received);
    const [{ headers, certificate }] = finalities;
    return ok({ ...proofs, header: blockHeaderCodec.encode(headers[0]), certificate: certificateCodec.encode(certificate) });
  };
  const light = { verifyStateRoot: async () => ok(), validatorsAt: async () => ({ ok: true, trust: { validators: home.signers } }) };
  return { bridge: BRIDGE, client: clientOf(home, undefined, call, light) };
}

function targetOf(peer) {
  const rpc = { fees: async () => ok(peer.ledger.query("tariff")), account: async () => ok({ available: peer.has("relayer", USD) }) };
  const send = async ([slots]) => peer.must(["relayer", slots]).result;
  const raw = { bridges: { get: async () => ok(peer.record) }, operations: { relay: (input) => op("relay", input) } };
  return { bridge: BRIDGE, raw, client: { ...clientOf(peer, rpc), send } };
}

/** On the peer a transaction costs 10, and gas at least 1. */
function openRelayer(t, parameters) {
  const { home, peer } = openPair({ peer: { revision: LATEST_REVISION, later: [{ state: fees }] } });
  peer.must(["venue", [openAccount({ account: remoteAccountOf(BRIDGE, idOf("alice")), asset: USD })]]);
  peer.upgrade(plannedModuleOf(fees.api, { ...parametersFrom({ feePerTransaction: 10, feePerOperation: 1 }), ...parameters }));
  peer.feeMax = 10n ** 8n;
  t.capture(Date, "now", () => peer.timeMs);
  const step = createRelayStep({ source: sourceOf(home), target: targetOf(peer), delayMs: 0, knownHeaders: new Map(), report: () => {} });
  return { home, peer, step };
}

for (const { name, packets, parameters, needed, paid } of [
  { name: "calls", packets: [CALL, CALL, CALL], parameters: {}, needed: 2n * 2_058n + 32_768n, paid: 32_768n },
  { name: "a pledge", packets: [PLEDGE], parameters: { weights: "lending.post=500" }, needed: 2n * 2_058n + 500n, paid: 500n },
  {
    name: "a call whose price can rise",
    packets: [CALL],
    parameters: { gasTarget: GAS_TARGET },
    needed: 20n + 1_024n * (2n * 2_048n + 16_384n),
    paid: 16_384n,
  },
])
  t.test(`BR75: the gas of ${name} never comes out of the reserve`, async (t) => {
    const { home, peer, step } = openRelayer(t, parameters);
    const pay = (from, to, amount) => peer.must([from, [transfer({ to: idOf(to), asset: USD, amount })]]);
    home.must(["alice", ...packets]);
    // It keeps one unit too little, after 11 for this transfer and 8,202 for the relay.
    pay("relayer", "bob", peer.has("relayer", USD) - 11n - 8_202n - needed + 1n);
    await t.rejects(step(), { reason: "feesReserved" });
    pay("bob", "relayer", 1n);
    t.equal(await step(), 0, "at the floor it does not pause");
    t.equal(peer.has("relayer", USD), needed - paid);
  });

for (const [name, packets] of Object.entries({ calls: [CALL, CALL], payments: [PAYMENT] }))
  t.test(`BR78: a flood of ${name} is delivered, and neither drives up the price of gas nor drains the relayer`, async (t) => {
    const { home, peer, step } = openRelayer(t, { gasTarget: GAS_TARGET });
    const start = { timeMs: peer.timeMs, funds: peer.has("relayer", USD) };
    let highest = 0;
    for (let round = 0; round < 30; round++) {
      home.must(["alice", ...packets]);
      const pauseMs = await step();
      highest = Math.max(highest, peer.ledger.query("tariff").prices.gas);
      peer.run([], BLOCK_MS + pauseMs);
    }
    t.same(peer.resultsOf("received"), new Array(30 * packets.length).fill("delivered"));
    t.equal(highest, 2, "the first price above the floor");
    const spentPerSecond = (1_000 * Number(start.funds - peer.has("relayer", USD))) / (peer.timeMs - start.timeMs);
    t.ok(spentPerSecond < 2 * GAS_TARGET, `it spends ${spentPerSecond} a second`);
  });
