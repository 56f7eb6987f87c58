/** Whose nodes the closed network of a consortium admits, beside those of its validators. */

import t from "tap";
import { isOfMember } from "../../../node/network/closed.ts";

const VOICE_MS = 1_000;
const FOUNDERS = ["a", "b", "c", "d"];
const genesis = { members: { voiceMs: VOICE_MS }, validators: FOUNDERS.map((id) => ({ ed25519PublicKey: id })) };
const peers = FOUNDERS.map((id, validator) => ({ validator, addresses: [`/dns/${id}/tcp/1/p2p/peer-${id}`] }));
const votes = (...voters) => voters.map((member) => ({ member, timeMs: 0 }));
const rowOf = (id) => ({ id, keys: { ed25519PublicKey: id }, address: "", isSeated: true, isAdmitted: true, admitting: [], expelling: [] });

function admits(peer, row, nowMs = 0) {
  const members = [...FOUNDERS.filter((id) => id !== row.id).map(rowOf), { ...rowOf(row.id), ...row }];
  return isOfMember({ id: peer, key: undefined }, { members, nowMs, genesis, peers });
}

t.test("OG9: a candidate gets in while the votes of a quorum count, and no quorum is against it", async (t) => {
  const candidate = { id: "e", address: "/dns/e/tcp/1/p2p/peer-e", isSeated: false, isAdmitted: false, admitting: votes("a", "b", "c") };
  t.equal(admits("peer-e", candidate, VOICE_MS - 1), true);
  t.equal(admits("peer-e", candidate, VOICE_MS), false);
  t.equal(admits("peer-f", candidate), false);
  t.equal(admits("peer-e", { ...candidate, admitting: votes("a", "b", "gone") }), false);
  t.equal(admits("peer-e", { ...candidate, expelling: votes("a", "b", "d") }), false);
});

t.test("OG9: a founder's first machine gets in until the founder is removed, or has other keys or another address", async (t) => {
  const moved = { id: "d", address: "/dns/new/tcp/1/p2p/peer-new" };
  t.equal(admits("peer-d", { id: "d", isSeated: false }), true);
  t.equal(admits("peer-d", { id: "d", isSeated: false, isAdmitted: false }), false);
  t.equal(admits("peer-d", { id: "d", keys: { ed25519PublicKey: "new" } }), false);
  t.same([admits("peer-d", moved), admits("peer-new", moved)], [false, true]);
});
