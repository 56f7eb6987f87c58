/** E15, E16: who is active next, from hand-made tables of members. */

import t from "tap";
import { type Choice, chooseValidators, chooseValidatorsEarly, memberBindingOf } from "../../../../engine/replica/epochs/choose_set.ts";
import { type AccountId, type StoreId, TimestampMs } from "../../../../types/ids.ts";
import { ANY_STORE, DEFAULT_MEMBERS_PARAMETERS, FIRST_STANDING, type Member } from "../../../../types/members/members.ts";
import type { Validator } from "../../../../types/votes/validator_set.ts";

const PARAMETERS = { ...DEFAULT_MEMBERS_PARAMETERS, epochMsMin: 0, answerMs: 1_000, absentMs: 1_000, voiceMs: 1_000, seatsMax: 9 };
const NOW_MS = 10_000;
const idOf = (number: number): AccountId => number.toString(16).padStart(2, "0").repeat(32) as AccountId;

function keysOf(number: number): Member["keys"] {
  const filled = (length: number): Uint8Array => new Uint8Array(length).fill(number);
  return { blsPublicKey: filled(48), blsPossession: filled(96), sealingPublicKey: filled(32), ed25519PublicKey: idOf(number) };
}

const activeBy = (count: number): readonly Validator[] =>
  Array.from({ length: count }, (_, index) => ({ ...keysOf(index + 1), weight: 1 }));

function memberOf(number: number, more: Partial<Member> = {}): Member {
  const id = idOf(number);
  return {
    ...FIRST_STANDING,
    id,
    owner: id,
    keys: keysOf(number),
    store: ANY_STORE,
    address: "",
    isSeated: false,
    requestedMs: TimestampMs.of(number),
    leavingMs: TimestampMs.of(0),
    admitting: [],
    expelling: [],
    ...more,
  };
}

const admissionVotesOf = (numbers: readonly number[], atMs = NOW_MS - 1) =>
  numbers.map((number) => ({ member: idOf(number), timeMs: TimestampMs.of(atMs) }));
const leaving = { leavingMs: TimestampMs.of(5) };

/** `present` seats of members 1, 2, 3 …; returns the members of the next set, or undefined. */
function choose(present: number, changed: readonly Member[], more: Partial<Choice> = {}): readonly number[] | undefined {
  const members = [
    ...changed,
    ...activeBy(present).flatMap((_, index) => (changed.some(({ id }) => id === idOf(index + 1)) ? [] : memberOf(index + 1))),
  ];
  const chosen = chooseValidators({
    present: activeBy(present),
    members,
    nowMs: NOW_MS,
    absent: new Map(),
    parameters: PARAMETERS,
    ...more,
  });
  return chosen?.map((validator) => Number.parseInt(memberBindingOf(validator).member.slice(0, 2), 16));
}

const all = (count: number): readonly number[] => Array.from({ length: count }, (_, index) => index + 1);
const admitted = (number: number, by = all(4)): Member => memberOf(number, { admitting: admissionVotesOf(by) });

const convicted = { convictedMs: 100, isAdmitted: true };
const absent = { absentMs: 100, isAdmitted: true };
const expelled = memberOf(2, { isSeated: true, isAdmitted: false, expelling: admissionVotesOf([1, 3, 4], NOW_MS - 1_000) });
const IN_CONSORTIUM = { isExpulsionLasting: true, areVotesRecorded: true, canExpelToThree: true };
const byBonds = { parameters: { ...PARAMETERS, bondMin: 10n } };

const CASES: readonly (readonly [string, readonly number[] | undefined, readonly number[] | undefined])[] = [
  ["E15: nothing is asked for: the set stays", choose(4, []), undefined],
  ["E15: who is let in by more than two thirds comes", choose(4, [admitted(9, [1, 2, 3])]), [1, 2, 3, 4, 9]],
  ["E14: two of four are too few voices", choose(4, [admitted(9, [1, 2])]), undefined],
  ["E14: voices of members without a seat do not count", choose(4, [admitted(9, [1, 2, 8])]), undefined],
  ["E14: old voices do not count", choose(4, [memberOf(9, { admitting: admissionVotesOf(all(4), NOW_MS - 1_000) })]), undefined],
  ["E15: of two that come to four, the one that asked first", choose(4, [admitted(9), admitted(8)]), [1, 2, 3, 4, 8]],
  [
    "E15: to seven two may come, and a third waits",
    choose(
      7,
      [8, 9, 10].map((number) => admitted(number, all(7))),
    ),
    [...all(7), 8, 9],
  ],
  ["E16: four do not become three", choose(4, [memberOf(1, leaving)]), undefined],
  ["E16: who wants to go does so when a successor comes", choose(4, [memberOf(1, leaving), admitted(9)]), [2, 3, 4, 9]],
  ["E16: a set below four never shrinks", choose(3, [memberOf(1, leaving)]), undefined],
  ["E15: of five one may go", choose(5, [memberOf(1, leaving), memberOf(2, leaving)]), [2, 3, 4, 5]],
  ["E14: the others may take a seat away", choose(5, [memberOf(2, { expelling: admissionVotesOf([1, 3, 4, 5]) })]), [1, 3, 4, 5]],
  ["E15: no more than seatsMax", choose(9, [admitted(10, all(9))]), undefined],
  ["E2: who was silent is passed over for a while", choose(4, [admitted(9)], { absent: new Map([[idOf(9), NOW_MS + 1]]) }), undefined],
  ["E2: and then no longer", choose(4, [admitted(9)], { absent: new Map([[idOf(9), NOW_MS]]) }), [1, 2, 3, 4, 9]],
  [
    "E16: a full set of four takes a successor",
    choose(4, [memberOf(1, leaving), admitted(9)], { parameters: { ...PARAMETERS, seatsMax: 4 } }),
    [2, 3, 4, 9],
  ],
  ["E22: the convicted go first", choose(5, [memberOf(1, leaving), memberOf(2, convicted)]), [1, 3, 4, 5]],
  ["E22: other keys from before the conviction do not help", choose(5, [memberOf(2, { ...convicted, keys: keysOf(7) })]), [1, 3, 4, 5]],
  ["E22: they stay away", choose(4, [memberOf(9, convicted)]), undefined],
  ["E22: until they ask again", choose(4, [memberOf(9, { ...convicted, requestedMs: TimestampMs.of(200) })]), [1, 2, 3, 4, 9]],
  ["E23: the absent go", choose(5, [memberOf(2, absent)]), [1, 3, 4, 5]],
  ["E16: unless fewer could fail then", choose(7, [memberOf(2, absent)]), undefined],
  ["E23: an absent member may move to another machine", choose(4, [memberOf(2, { ...absent, keys: keysOf(7) })]), all(4)],
  ["E23: who is back needs no voices", choose(4, [memberOf(8, absent), memberOf(9, { isAdmitted: true })]), [1, 2, 3, 4, 9]],
  ["E14: where the ledger records decisions, votes alone admit nobody", choose(4, [admitted(9)], { areVotesRecorded: true }), undefined],
  ["E16: a consortium of four expels without a successor", choose(4, [expelled], IN_CONSORTIUM), [1, 3, 4]],
  ["E16: any other set of four waits for one", choose(4, [expelled], { isExpulsionLasting: true }), undefined],
  ["E16: a successor comes in the same step", choose(4, [expelled, memberOf(9, { isAdmitted: true })], IN_CONSORTIUM), [1, 3, 4, 9]],
  ["E16: a consortium of four keeps a member that leaves", choose(4, [memberOf(1, leaving)], IN_CONSORTIUM), undefined],
  ["E16: a consortium of four keeps a slashed member", choose(4, [memberOf(1, convicted)], IN_CONSORTIUM), undefined],
  ["E16: a consortium of three never shrinks", choose(3, [expelled], IN_CONSORTIUM), undefined],
  ["E15: five lose one expelled member at a time", choose(5, [expelled, memberOf(3, { isSeated: true })], IN_CONSORTIUM), [1, 3, 4, 5]],
  ["E14: an expulsion outlasts its votes", choose(4, [expelled, admitted(9)], { isExpulsionLasting: true }), [1, 3, 4, 9]],
  ["E14: before revision 4 it does not", choose(4, [expelled, admitted(9)]), [1, 2, 3, 4, 9]],
  ["E14: with bonds, who has one comes", choose(4, [memberOf(8, { weight: 0 }), memberOf(9)], byBonds), [1, 2, 3, 4, 9]],
  ["E14: and who has none goes", choose(5, [memberOf(2, { weight: 0 })], byBonds), [1, 3, 4, 5]],
  ["E15: newcomers are counted by weight", choose(7, [memberOf(8, { weight: 3 }), memberOf(9, { weight: 3 })], byBonds), all(8)],
];

t.test("E15, E16: chooseValidators: who is active next", async (t) => {
  for (const [title, chosen, expected] of CASES) t.same(chosen, expected, title);
});

t.test("E15: a member that changes its keys or its store keeps its place, and is a newcomer", async (t) => {
  const store = "cd".repeat(16) as StoreId;
  const members = all(4).map((number) => (number === 2 ? memberOf(2, { keys: keysOf(7), store }) : memberOf(number)));
  const chosen = chooseValidators({ present: activeBy(4), members, nowMs: NOW_MS, absent: new Map(), parameters: PARAMETERS });
  t.match(chosen?.[1], { ed25519PublicKey: idOf(7), seat: { member: idOf(2), store } });
  t.same(chosen?.length, 4);
});

t.test("E14: chooseValidators: weights follow the bonds, and nobody gets a third", async (t) => {
  const weightsOf = (worth: readonly number[]) => {
    const members = worth.map((weight, index) => memberOf(index + 1, { weight }));
    return chooseValidators({ present: activeBy(worth.length), members, nowMs: NOW_MS, absent: new Map(), ...byBonds })?.map(
      ({ weight }) => weight,
    );
  };
  t.same(weightsOf([16, 1, 1, 1]), undefined);
  t.same(weightsOf([16, 2, 2, 2]), [2, 2, 2, 2]);
  t.same(weightsOf([16, 4, 3, 2, 1]), [4, 4, 3, 2, 1]);
  t.same(weightsOf([16, 16, 16, 0]), [16, 16, 16, 1]);
  t.same(weightsOf([5, 5, 5]), undefined);
});

t.test("E1, E22: chooseValidatorsEarly: only for a slashed member that can go", async (t) => {
  const early = (count: number, members: readonly Member[]) =>
    chooseValidatorsEarly({ present: activeBy(count), members, nowMs: NOW_MS, absent: new Map(), parameters: PARAMETERS })?.length;
  const convict = memberOf(2, { ...convicted, isSeated: true });
  t.same(
    [early(5, [convict]), early(5, [memberOf(2, leaving)]), early(4, [convict, memberOf(3, { keys: keysOf(7) })])],
    [4, undefined, undefined],
  );
});

t.test("E23: an absent member has both time and blocks to report back, so a halt does not use its wait up", async (t) => {
  const absent = [memberOf(5, { lostTurns: 8, lostHeight: 100, absentMs: 5_000 })];
  const chosenAt = (height: number, nowMs: number) => choose(5, absent, { answerWait: { height }, nowMs });
  t.same([chosenAt(11_349, 3_600_000), chosenAt(11_350, 5_999), chosenAt(11_350, 6_000)], [undefined, undefined, all(4)]);
});
