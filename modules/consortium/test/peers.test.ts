/** Whose nodes the closed network of a consortium admits, beside those of its validators. */

import t from "tap";
import { isOfMember } from "../../../node/network/closed.ts";

const FOUNDERS = ["a", "b", "c", "d"];
const genesis = { validators: FOUNDERS.map((id) => ({ ed25519PublicKey: id })) };
const peers = FOUNDERS.map((id, validator) => ({ validator, addresses: [`/dns/${id}/tcp/1/p2p/peer-${id}`] }));
const votes = (...voters) => voters.map((member) => ({ member, timeMs: 0 }));
const rowOf = (id) => ({ id, keys: { ed25519PublicKey: id }, address: "", isSeated: true, isAdmitted: true, admitting: [], expelling: [] });

function admits(peer, row) {
  const members = [...FOUNDERS.filter((id) => id !== row.id).map(rowOf), { ...rowOf(row.id), ...row }];
  return isOfMember({ id: peer, key: undefined }, { members, genesis, peers });
}

t.test("OG9: a candidate gets in while the ledger lists it as admitted, whatever votes it has", async (t) => {
  const candidate = { id: "e", address: "/dns/e/tcp/1/p2p/peer-e", isSeated: false, isAdmitted: true, admitting: votes("a", "b", "c") };
  t.equal(admits("peer-e", candidate), true);
  t.equal(admits("peer-f", candidate), false);
  t.equal(admits("peer-e", { ...candidate, isAdmitted: false }), false);
});

t.test("OG9: a founder's first machine gets in until the founder is removed, or has other keys or another address", async (t) => {
  const moved = { id: "d", address: "/dns/new/tcp/1/p2p/peer-new" };
  t.equal(admits("peer-d", { id: "d", isSeated: false }), true);
  t.equal(admits("peer-d", { id: "d", isSeated: false, isAdmitted: false }), false);
  t.equal(admits("peer-d", { id: "d", keys: { ed25519PublicKey: "new" } }), false);
  t.same([admits("peer-d", moved), admits("peer-new", moved)], [false, true]);
});
