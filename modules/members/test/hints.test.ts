/** Requests about seats that the chain would take, and that would stop it or come to nothing. */

import t from "tap";
import type { AccountId } from "../../../types/ids.ts";
import { whoGoes, whyNeeded, whyNoAddress, whyNoOffer, whyNoSender, whyNoUnbond, whyRotationIsVain } from "../commands/hints.ts";

/** One letter for each seat: up, down or leaving. The first one asks. */
function membersOf(standings: string, store = "named"): Parameters<typeof whyNeeded>[1] {
  const members = [...standings].map((standing, place) => ({
    member: `m${place}`,
    owner: `o${place}`,
    key: `k${place}`,
    store: "named",
    weight: 1,
    bond: 50n,
    lostTurns: standing === "d" ? 1 : 0,
    leavingMs: standing === "l" ? 1 : null,
  }));
  return { members, seats: members, own: { key: "k0", store } } as unknown as Parameters<typeof whyNeeded>[1];
}

t.test("E15: whyNeeded: nobody goes without whom those who are up are no quorum", async (t) => {
  const rows = {
    uuuuuuu: false,
    uuuuuud: false,
    uuuuudd: true,
    duuuuud: false,
    uuuud: false,
    uuud: false,
    uluuuuudd: false,
    ulluuuudd: true,
  };
  for (const [standings, isNeeded] of Object.entries(rows))
    t.equal(whyNeeded("m0" as AccountId, membersOf(standings)) !== undefined, isNeeded, standings);
  t.match(whyNeeded("m0" as AccountId, membersOf("uuuuudd")), /stand still.*m5, m6/);
  t.equal(whyNeeded("nobody" as AccountId, membersOf("uuuudd")), undefined, "who has no seat is not missed");
});

t.test("E24: whyRotationIsVain: the same store once more, or a set that can spare nobody", async (t) => {
  t.equal(whyRotationIsVain(membersOf("uuuu", "new")), undefined);
  t.match(whyRotationIsVain(membersOf("uuuu")), /names this store already.*store restore/);
  t.match(whyRotationIsVain(membersOf("uuu", "new")), /until there are 4/);
});

t.test("E14, E15: whoGoes: by leaving, by expulsion, and with the last of its bond", async (t) => {
  const [own, other] = ["m0", "m1"] as [AccountId, AccountId];
  const rows = [
    [{ type: "leave" }, own],
    [{ type: "unbond", amount: 50n }, own],
    [{ type: "unbond", amount: 20n }, undefined],
    [{ type: "bond", amount: 50n }, undefined],
    [{ type: "approve", member: other, isExpulsion: true }, other],
    [{ type: "approve", member: other, isExpulsion: false }, undefined],
  ] as const;
  for (const [operation, going] of rows) t.equal(whoGoes(operation, own, membersOf("uuuuu")), going, operation.type);
});

t.test("E13: whyNoSender: an account that owns no member, or cannot pay, hears so at once", async (t) => {
  const fit = { owner: "o0" as AccountId, available: 11n, fee: 11n, isIssuer: false, isRegistration: false };
  const why = (change: Partial<Parameters<typeof whyNoSender>[0]>) => whyNoSender({ ...fit, ...change }, membersOf("uuuu"));
  const stranger = "x" as AccountId;
  t.equal(why({}), undefined);
  t.equal(why({ available: -5n, isIssuer: true }), undefined);
  t.equal(why({ owner: stranger, isRegistration: true }), undefined);
  t.match(why({ available: 10n }), /has 10 of the fee asset, and a request costs 11/);
  t.match(why({ owner: stranger, available: undefined, isRegistration: true }), /sealstone pay --open --to x /);
  t.match(why({ owner: stranger, available: undefined }), /owns no member.*--owner/);
  t.match(why({ owner: "m1" as AccountId }), /has given its member to o1/);
});

t.test("E13: the account that a member is offered to may send requests, and only it may accept", async (t) => {
  const listed = membersOf("uuuu");
  listed.members[0].offeredTo = "x";
  t.equal(whyNoSender({ owner: "x", available: 1n, fee: 1n, isIssuer: false, isRegistration: false }, listed), undefined);
  t.equal(whyNoOffer("x", listed), undefined);
  t.match(whyNoOffer("y", listed), /no member is offered/);
  t.match(whyNoOffer("o0", listed), /owns the member m0 already/);
});

t.test("E13: whyNoAddress: only what others can dial, or nothing", async (t) => {
  for (const word of ["", "/ip4/10.0.0.5/tcp/4001", "/dns4/v0.example/tcp/443/wss", "/ip6/::1/tcp/4001"])
    t.equal(whyNoAddress(word), undefined, word);
  for (const word of ["10.0.0.5:4001", "/ip4/10.0.0.5/4001", "/ip4/10.0.0.5", "/dns/é/tcp/1", `/dns/${"a".repeat(128)}/tcp/1`])
    t.match(whyNoAddress(word), /an ADDRESS is like/, word);
  for (const word of ["/ip4/0.0.0.0/tcp/4001", "/ip6/::/tcp/4001", "/ip4/10.0.0.5/tcp/0", "/ip4/10.0.0.5/tcp/0/ws"])
    t.match(whyNoAddress(word), /nobody can dial it/, word);
});

t.test("E14: whyNoUnbond: no more than there is, and nothing or the least bond stays", async (t) => {
  const why = (amount: bigint) => whyNoUnbond({ amount, bond: 50n, bondMin: 20n });
  t.same([30n, 50n].map(why), [undefined, undefined]);
  for (const amount of [31n, 51n]) t.match(why(amount), /bond is 50.*all of it, or at most 30/);
  t.match(whyNoUnbond({ amount: 1n, bond: 19n, bondMin: 20n }), /bond is 19.*all of it$/);
});
