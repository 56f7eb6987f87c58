/** How each result code of members comes about, for the test of codes and for that of members. */

import { validatorSetContext } from "../../../crypto/hashes.ts";
import { ALICE, BOB, VALIDATOR_ACCOUNT } from "../../../test/ledger/ledger_fixture.ts";
import type { OperationCodeName } from "../../../test/support/codes.ts";
import type { ValidatorSetUpdate } from "../../../types/application.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type AccountId, Epoch, type StoreId, ValidatorIndex, View } from "../../../types/ids.ts";
import type { KeyChange, MemberOperation } from "../../../types/members/member_request.ts";

/** Signatures whose first byte is 1 are right. */
const RIGHT = 1;

/** Keys that are a function of one number. */
export function changeOf(number: number, signature = RIGHT): KeyChange {
  const filled = (length: number): Uint8Array => new Uint8Array(length).fill(number);
  return {
    keys: {
      blsPublicKey: filled(48),
      blsPossession: filled(96),
      sealingPublicKey: filled(32),
      ed25519PublicKey: number.toString(16).padStart(2, "0").repeat(32),
    },
    store: "ab".repeat(16) as StoreId,
    proof: { bls: new Uint8Array(96).fill(signature), ed25519: new Uint8Array(64).fill(signature) },
  };
}

export const register = (number: number, signature = RIGHT): MemberOperation => ({
  type: "register",
  address: "/ip4/10.0.0.5/tcp/4001",
  ...changeOf(number, signature),
});
export const approve = (member: AccountId, isExpulsion = false): MemberOperation => ({ type: "approve", member, isExpulsion });

/** Of a block of the first epoch that has lost no view; with `seated`, of its closing block. */
export function setUpdateOf({ epoch, validators }: Genesis, active?: readonly AccountId[]): ValidatorSetUpdate {
  const before = validatorSetContext({ epoch, validators });
  const { keys, store } = changeOf(3);
  const seats = active?.map((member) => ({ ...keys, weight: 1, seat: { member, store } }));
  const after = seats === undefined ? before : validatorSetContext({ epoch: Epoch.next(epoch), validators: seats });
  return { before, after, next: undefined, view: View.of(1), parentView: View.ZERO, proposer: ValidatorIndex.of(0) };
}

export interface MemberRow {
  readonly code: OperationCodeName;
  readonly when: string;
  /** All but the last succeed. */
  readonly asked: readonly (readonly [AccountId, MemberOperation])[];
}

export const MEMBER_ROWS: readonly MemberRow[] = [
  {
    code: "ok",
    when: "a stranger asks for a seat, and asks again with other keys",
    asked: [
      [ALICE, register(3)],
      [ALICE, register(4)],
    ],
  },
  {
    code: "ok",
    when: "the owner of a seat is for a member",
    asked: [
      [ALICE, register(3)],
      [VALIDATOR_ACCOUNT, approve(ALICE)],
    ],
  },
  { code: "ok", when: "a seat gets other keys", asked: [[VALIDATOR_ACCOUNT, { type: "rotate", ...changeOf(3) }]] },
  { code: "memberExists", when: "a member with a seat registers", asked: [[VALIDATOR_ACCOUNT, register(3)]] },
  {
    code: "memberExists",
    when: "the new owner speaks for another member",
    asked: [
      [ALICE, register(3)],
      [VALIDATOR_ACCOUNT, { type: "owner", owner: ALICE }],
    ],
  },
  { code: "memberNotFound", when: "a stranger wants to leave", asked: [[BOB, { type: "leave" }]] },
  {
    code: "memberNotFound",
    when: "the old owner speaks",
    asked: [
      [VALIDATOR_ACCOUNT, { type: "owner", owner: BOB }],
      [BOB, { type: "address", address: "" }],
      [VALIDATOR_ACCOUNT, { type: "leave" }],
    ],
  },
  { code: "memberNotFound", when: "nobody of that name is to be let in", asked: [[VALIDATOR_ACCOUNT, approve(BOB)]] },
  { code: "badKeyProof", when: "the keys did not sign for the owner", asked: [[ALICE, register(3, 2)]] },
  {
    code: "keyInUse",
    when: "another member has the key",
    asked: [
      [ALICE, register(3)],
      [BOB, register(3)],
    ],
  },
  {
    code: "notSeated",
    when: "a member without a seat lets another one in",
    asked: [
      [ALICE, register(3)],
      [BOB, register(4)],
      [ALICE, approve(BOB)],
    ],
  },
  { code: "otherAdmission", when: "a member bonds where validators vote", asked: [[VALIDATOR_ACCOUNT, { type: "bond", amount: 5n }]] },
  { code: "memberJailed", when: "it was just convicted, as in member_conduct.test.ts", asked: [] },
  { code: "memberTableFull", when: "all have a voice or a seat", asked: [] },
];
