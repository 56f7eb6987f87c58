/** What revision 1 changes for bridges: the price of the outbox and of claims, and the work of a relay. */

import t from "tap";
import { closeAccount, openAccount, transfer } from "../../../../client/operations.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { revisionModuleOf } from "../../../../modules/revision/api.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { activeOf } from "../../margin/sim/fixture.ts";
import { encodeCallOperations } from "../wire/packet.ts";
import { leastProgressOf } from "../wire/relay_plan.ts";
import { CALL_GAS_MAX, HELD_CLAIMS_MAX, OPEN_CLAIMS_MAX, RELAY_PACKETS_MAX } from "../wire/terms.ts";
import { BRIDGE, COIN, idOf, op, openPair, relay, USD, VOUCHER } from "./fixture.ts";

const DOLLAR = 1_000_000n;
const parameters = { recordDeposit: 1_000n, recordsMax: 0 };
const REVISED = { later: [{ state: revisionStateOf(1), parameters }] };
const UNREVISED = { revision: 0, later: [{ state: revisionStateOf(1) }] };
const lockedBy = ({ ledger }, name) => activeOf(ledger, revisionModuleOf(1)).tables.depositors.get({ account: idOf(name) })?.amount ?? 0n;
const operations = encodeCallOperations([transfer({ to: idOf("dave"), asset: USD, amount: 1n })]);
const heavyCall = (validMs) => op("call", { asset: COIN, amount: 0n, validMs, gas: CALL_GAS_MAX, operations });
const payment = op("send", { asset: COIN, amount: 10n, to: idOf("bob") });

t.test("BR36: calls that only declare gas lock over 10,000 USD to fill the outbox, and one relay ends them all", async (t) => {
  const { home, peer, send, settle } = openPair({ home: REVISED, peer: REVISED });
  home.must(["dave", ...new Array(64).fill(heavyCall(1))]);
  t.same([home.record.records, lockedBy(home, "dave")], [2_048, 64n * 34n * 1_000n], "half of it has the base price");
  home.must(["dave", ...new Array(60).fill(heavyCall(1))]);
  const names = ["dave", "bob", "carol", "erin", "venue"];
  home.must(...names.slice(1).map((name) => [name, heavyCall(1)]));
  t.equal(names.reduce((sum, name) => sum + lockedBy(home, name), 0n) / DOLLAR, 17_827n);
  t.equal(send(home, "alice", "bob", 1_000n), "bridgeFull");
  home.run([], 1_000);
  t.same([relay(home, peer), peer.record.received], ["ok", 128]);
  settle();
  t.same([home.record.records, lockedBy(home, "dave"), send(home, "alice", "bob", 1_000n)], [0, 0n, "ok"]);
});

t.test("BR77: one account leaves the last 128 records to others, whatever it sends", async (t) => {
  const { home, send, settle } = openPair({ home: REVISED });
  home.must(["dave", ...new Array(124).fill(heavyCall(1))]);
  t.same([home.record.records, home.send("dave", heavyCall(1)), home.send("dave", payment)], [3_968, "bridgeFull", "bridgeFull"]);
  t.equal(send(home, "alice", "bob", 1_000n), "ok");
  t.same([home.send("dave", payment), send(home, "alice", "bob", 1_000n)], ["bridgeFull", "bridgeFull"]);
  settle();
  t.equal(home.send("dave", payment), "ok");
});

t.test("BR36, BR50: a peer at revision 0 still counts declared gas, and the relayer expects no more", async (t) => {
  const { home, peer, settle } = openPair({ home: UNREVISED, peer: { revision: 0 } });
  home.must(["dave", ...new Array(5).fill(heavyCall(1)), payment]);
  home.run([], 1_000);
  const expected = leastProgressOf(peer.record, home.record, home.relayEvidence(0).proofs);
  t.same([relay(home, peer), peer.record.received, expected.received], ["ok", 2, 2]);
  home.upgrade(plannedModuleOf(revisionModuleOf(1), parameters));
  t.same([relay(peer, home), home.record.records], ["ok", 4], "calls from before the raise give back no record of a waiting packet");
  settle();
  t.equal(home.record.records, 0);
});

t.test("BR37: a refund that becomes a claim keeps its deposit locked, and claims stop no packet", async (t) => {
  const { home, send, settle } = openPair({ home: REVISED });
  send(home, "dave", "bob", 10n, { validMs: 1 });
  home.must(["dave", [closeAccount({ asset: COIN, to: idOf("bob") })]]);
  home.run([], 1_000);
  settle();
  t.same([home.record.openClaims, home.record.records, lockedBy(home, "dave"), home.read("packetsOf").packets], [1, 0, 2_000n, []]);
  home.must(["dave", [openAccount({ account: idOf("dave"), asset: COIN })], op("claim", { claim: 0 })]);
  t.same([lockedBy(home, "dave"), home.module.tables.outbox.has({ bridge: BRIDGE, packet: 0 })], [0n, false]);
  home.forge({ openClaims: OPEN_CLAIMS_MAX });
  t.equal(send(home, "alice", "bob", 1_000n), "ok");
});

t.test("BR37: the fuller the list of held claims, the larger a transfer must be to enter it", async (t) => {
  const size = 2n ** 30n;
  const { home, peer, send, settle } = openPair({ size, peer: REVISED });
  send(home, "alice", "bob", size);
  for (const [heldClaims, amounts] of [
    [HELD_CLAIMS_MAX / 2 - 1, [10n, 127n, 128n]],
    [HELD_CLAIMS_MAX - 2, [size / 256n - 1n, size / 256n]],
  ]) {
    peer.forge({ heldClaims });
    for (const amount of amounts) send(home, "alice", "bob", amount);
    settle();
  }
  t.same(peer.resultsOf("received"), ["delivered", "claim", "tooManyClaims", "claim", "tooManyClaims", "claim"]);
});

t.test("BR38: a relay applies the results that it has work for, and runs no packet before the last", async (t) => {
  const { home, peer, send, settle } = openPair({ home: REVISED, peer: REVISED });
  for (let round = 0; round < 8; round++) home.must(["alice", ...new Array(256).fill(payment)]);
  t.same([relay(home, peer), peer.record.received], ["ok", RELAY_PACKETS_MAX]);
  while (peer.record.received < 2_048) relay(home, peer);
  send(peer, "bob", "alice", 20_480n);
  const expected = leastProgressOf(home.record, peer.record, peer.relayEvidence(0).proofs);
  t.same([relay(peer, home), home.record.received, expected], ["ok", 0, { received: 0, settled: RELAY_PACKETS_MAX }]);
  t.ok(home.record.settled > 2 * RELAY_PACKETS_MAX && home.record.settled < 2_048, `${home.record.settled} are settled`);
  settle();
  t.same(
    [home.resultsOf("received"), new Set(home.resultsOf("settled")), lockedBy(home, "alice")],
    [["delivered"], new Set(["delivered"]), 0n],
  );
});

t.test("BR36, BR50: the relayer expects no more pledges than a block has gas for, so they cannot make it pause", async (t) => {
  const { home, peer } = openPair({ peer: REVISED });
  const pledge = op("pledge", { asset: COIN, amount: 10n, market: 1, subaccount: 0 });
  for (let round = 0; round < 2; round++) home.must(["dave", ...new Array(150).fill(pledge)]);
  const expected = leastProgressOf(peer.record, home.record, home.relayEvidence(0).proofs);
  t.same([relay(home, peer), peer.record.received, expected.received], ["ok", 256, 256]);
});

t.test("BR38, BR50: nor more packets than a relay has work for after the results of calls", async (t) => {
  const { home, peer } = openPair({ home: REVISED, peer: REVISED });
  const call = op("call", { asset: COIN, amount: 10n, gas: 1, operations });
  for (let round = 0; round < 5; round++) home.must(["dave", ...new Array(70).fill(call)]);
  while (peer.record.received < 350) relay(home, peer);
  const empty = op("call", { asset: VOUCHER, amount: 0n, gas: 1, operations });
  for (let round = 0; round < 4; round++) peer.must(["dave", ...new Array(70).fill(empty)]);
  const { proofs } = peer.relayEvidence(0);
  const expected = leastProgressOf(home.record, peer.record, proofs);
  t.same([relay(peer, home), home.record.settled], ["ok", expected.settled]);
  t.ok(expected.received <= home.record.received && home.record.received < proofs.packets.length, `${home.record.received} have run`);
});
