/** What a node says that has a validator's keys and does not sign. */

import t from "tap";
import type { EpochsCore } from "../../../node/machine/epochs.ts";
import { inactiveMessage } from "../../../node/rpc/diagnostics/inactive_message.ts";
import type { StoreId } from "../../../types/ids.ts";
import { ANY_STORE, FIRST_STANDING, type Member } from "../../../types/members/members.ts";
import { members } from "../../conformance/epoch_samples.ts";

const [OURS, LOST] = ["91c0".repeat(8) as StoreId, "7f3a".repeat(8) as StoreId];

/** `store`: that its seat names; undefined: it has none. */
function message(store: StoreId | undefined, asked: Partial<Member> = {}, status: Partial<Parameters<typeof inactiveMessage>[1]> = {}) {
  const member = { ...(members[0] as Member), ...FIRST_STANDING, ...asked };
  const validators = store === undefined ? [] : [{ ...member.keys, weight: 1, seat: { member: member.id, store } }];
  const machine = { state: { set: { validators } } } as unknown as EpochsCore["machine"];
  const own = { ...member.keys, store: OURS };
  return inactiveMessage(
    { machine, members: [member], own },
    { hasStoppedSigning: false, isResuming: false, isCatchingUp: false, ...status },
  );
}

t.test("E22, E23, E24: inactiveMessage: says why, and the way back", async (t) => {
  t.equal(
    message(LOST),
    "Validator v0 may not sign with this store (91c0…): the chain names store 7f3a…. If that one runs, stop this node. " +
      "If it is lost: `sealstone validator rotate`, with the owner's key. This node then signs from the next epoch.",
  );
  t.match(message(LOST, { store: OURS }), /its owner has named it/);
  t.match(message(ANY_STORE, {}, { hasStoppedSigning: true }), /has signed with another one.*rotate/);
  t.match(message(OURS, { convictedMs: 9 }), /slashed.*new keys/);
  t.match(message(undefined, { absentMs: 9, store: OURS }), /absence. It reports back/);
  t.match(message(undefined, { absentMs: 9, store: LOST }), /absence.*rotate/);
  for (const store of [OURS, ANY_STORE, undefined]) t.equal(message(store), undefined);
  t.equal(message(LOST, {}, { isCatchingUp: true }), undefined);
});

t.test("E38: inactiveMessage: before a chain has its members, nobody is told to rotate", async (t) => {
  const { keys } = members[0] as Member;
  const machine = { state: { set: { validators: [{ ...keys, weight: 1 }] } } } as unknown as EpochsCore["machine"];
  const status = { hasStoppedSigning: true, isResuming: false, isCatchingUp: false };
  t.equal(inactiveMessage({ machine, members: [], own: { ...keys, store: OURS } }, status), undefined);
});

t.test("E24: inactiveMessage: a validator with our Ed25519 key and another BLS key is not ours", async (t) => {
  const member = { ...(members[0] as Member), ...FIRST_STANDING };
  const keys = { ...member.keys, blsPublicKey: new Uint8Array(48) };
  const machine = { state: { set: { validators: [{ ...keys, weight: 1 }] } } } as unknown as EpochsCore["machine"];
  const status = { hasStoppedSigning: false, isResuming: false, isCatchingUp: false };
  const said = (asked: Member) => inactiveMessage({ machine, members: [asked], own: { ...member.keys, store: OURS } }, status);
  t.match(said({ ...member, keys }), /another BLS key. Run `sealstone validator rotate`/);
  t.match(said(member), /another BLS key. Its owner has named this one/);
});
