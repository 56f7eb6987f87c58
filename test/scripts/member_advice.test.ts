/** Requests about seats that the chain would take, and that would stop it or come to nothing. */

import t from "tap";
import { whoGoes, whyNeeded, whyRotationIsVain } from "../../scripts/sealstone/member_advice.ts";
import type { AccountId } from "../../types/ids.ts";

/** One letter for each seat: up, down or leaving. The first one asks. */
function membersOf(standings: string, store = "named"): Parameters<typeof whyNeeded>[1] {
  const members = [...standings].map((standing, place) => ({
    ...{ member: `m${place}`, key: `k${place}`, store: "named", weight: 1, bond: "50" },
    ...{ lostTurns: standing === "d" ? 1 : 0, leavingMs: standing === "l" ? 1 : null },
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
