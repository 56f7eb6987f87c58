/** `sealstone validator status` on a terminal. */

import t from "tap";
import { describeMembers } from "../commands/status_text.ts";

const [A, B, C] = ["aa", "bb", "cc"].map((byte) => byte.repeat(32));
const PLAIN = { address: "", bond: "0", leavingMs: null, convictedMs: null, absentMs: null, admitting: [], expelling: [] };

t.test("describeMembers: a row for each member, with its state and votes", async (t) => {
  const response = {
    epoch: 3,
    seats: [{ member: A }],
    next: { seats: [{ member: A }, { member: B }] },
    own: { key: B, seat: null, mayStop: false },
    members: [
      { ...PLAIN, member: A, isAdmitted: true, leavingMs: 5, bond: "5000" },
      { ...PLAIN, member: B, address: "/dns/b.example/tcp/4001", admitting: [A] },
      { ...PLAIN, member: C, convictedMs: 7 },
    ],
  };
  t.same(describeMembers(response)?.split("\n"), [
    "Epoch 3 has 1 validators, and the next one has 2. This node is no validator, but must keep running.",
    "",
    "Member        State                 Votes to admit  Votes to expel  Bond  Address",
    "aaaaaaaaaaaa  validator 0, leaving               0               0  5000  -",
    "bbbbbbbbbbbb  joining                            1               0     0  /dns/b.example/tcp/4001",
    "cccccccccccc  candidate, slashed                 0               0     0  -",
  ]);
  const decided = [false, true].map((isAdmitted) => ({ ...PLAIN, member: isAdmitted ? C : A, isAdmitted }));
  t.match(describeMembers({ ...response, members: decided }), /validator 0, expelled .*\n.* candidate, admitted /);
  const seenBy = (key: string) => describeMembers({ ...response, members: decided, own: { key, seat: null, mayStop: true } });
  t.match(seenBy(C), /no validator, but must keep running/, "an admitted newcomer");
  t.match(seenBy(B), /no validator, and may be stopped/);
  t.equal(describeMembers({ epoch: "three" }), undefined, "another shape is printed as it is");
});

t.test("describeMembers: a consortium has the words of its commands, and its founders' addresses", async (t) => {
  const [D, E, F] = ["dd", "ee", "ff"].map((byte) => byte.repeat(32));
  const response = {
    epoch: 3,
    seats: [{ member: A }, { member: B }],
    next: null,
    own: { key: A, seat: 0, mayStop: false },
    members: [
      { ...PLAIN, member: A, isAdmitted: true },
      { ...PLAIN, member: B, isAdmitted: false },
      { ...PLAIN, member: C, isAdmitted: true, absentMs: 7, address: "/dns/moved/tcp/1" },
      { ...PLAIN, member: D, isAdmitted: false },
      { ...PLAIN, member: E, isAdmitted: false, admitting: [A] },
      { ...PLAIN, member: F, isAdmitted: true, admitting: [A, C] },
    ],
  };
  const addresses = new Map([B, C].map((member) => [member, "/dns/first/tcp/1/p2p/peer"]));
  t.same(describeMembers(response, { addresses })?.split("\n").slice(2), [
    "Member        State                 Votes to admit  Votes to remove  Address",
    "aaaaaaaaaaaa  validator 0                        0                0  (this node)",
    "bbbbbbbbbbbb  validator 1, removed               0                0  /dns/first/tcp/1",
    "cccccccccccc  member, absent                     0                0  /dns/moved/tcp/1",
    "dddddddddddd  not a member                       0                0  -",
    "eeeeeeeeeeee  candidate                          1                0  -",
    "ffffffffffff  candidate, admitted                2                0  -",
  ]);
});
