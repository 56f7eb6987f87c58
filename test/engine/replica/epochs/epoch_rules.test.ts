/** E41 to E43 on hand-made final blocks, one for each second, with the default figures. */

import t from "tap";
import { createEpochMachine, type EpochMachine } from "../../../../engine/replica/epochs/epoch_machine.ts";
import { toHex } from "../../../../types/bytes.ts";
import { type AccountId, type ChainId, Epoch, Height, TimestampMs } from "../../../../types/ids.ts";
import type { SignedReadinessProof } from "../../../../types/members/member_request.ts";
import {
  ANY_STORE,
  DEFAULT_MEMBERS_PARAMETERS,
  FIRST_STANDING,
  type Member,
  type MembersParameters,
} from "../../../../types/members/members.ts";
import { runAll } from "../../../../types/pieces.ts";
import * as samples from "../../../conformance/samples.ts";

const restore = (machine: EpochMachine, bytes: Uint8Array, height = 0): boolean =>
  runAll(machine.restore(bytes, { height: Height.of(height), source: "untrusted" }));

const NEVER = TimestampMs.of(0);
const idOf = (number: number): AccountId => number.toString(16).padStart(2, "0").repeat(32) as AccountId;
const range = (from: number, count: number): readonly number[] => Array.from({ length: count }, (_, index) => from + index);

/** Numbers below 100 are validators, and the others candidates that have asked in the order of their numbers. */
function memberOf(number: number, more: Partial<Member> = {}): Member {
  const filled = (length: number): Uint8Array => new Uint8Array(length).fill(number);
  const keys = { blsPublicKey: filled(48), blsPossession: filled(96), sealingPublicKey: filled(32), ed25519PublicKey: idOf(number) };
  const standing = { ...FIRST_STANDING, requestedMs: TimestampMs.of(number), leavingMs: NEVER, admitting: [], expelling: [] };
  return { ...standing, id: idOf(number), owner: idOf(number), keys, store: ANY_STORE, address: "", isSeated: number < 100, ...more };
}

function createChain(members: readonly Member[], more: Partial<MembersParameters> = {}) {
  const validators = members.filter(({ isSeated }) => isSeated).map(({ keys, weight }) => ({ ...keys, weight }));
  const parameters = { ...DEFAULT_MEMBERS_PARAMETERS, epochMsMin: 1, bondMin: 1n, ...more };
  const machine = createEpochMachine({ genesis: { epoch: Epoch.ZERO, validators }, timeMs: NEVER, parameters: () => parameters });
  let second = 0;

  /** `up`: these prove readiness as soon as they are asked. */
  function step(up: readonly number[], table = members): void {
    second++;
    const { end: _, ...header } = samples.header;
    const answers = up.flatMap((number) => proofOf(machine, number) ?? []);
    machine.apply({ header: { ...header, height: Height.of(second), timeMs: TimestampMs.of(1_000 * second) }, answers, members: table });
  }

  /** The second at which a next set is ready, and its members; undefined: none within an hour. */
  function awaitReady(up: readonly number[]): readonly [number, readonly number[]] | undefined {
    for (const end = second + 3_600; second < end && machine.state.selection?.readyHeight === undefined;) step(up);
    const { selection } = machine.state;
    return selection?.readyHeight === undefined
      ? undefined
      : [second, selection.nextSet.validators.map(({ blsPublicKey }) => blsPublicKey[0] ?? 0)];
  }

  return { machine, step, awaitReady };
}

function proofOf({ next, state: { selection } }: EpochMachine, number: number): SignedReadinessProof | undefined {
  if (next === undefined || selection === undefined) return undefined;
  const answer = { chainId: idOf(0) as string as ChainId, epoch: next.set.epoch, nextSetHash: next.hash, cutMs: selection.timeMs };
  return { answer: { ...answer, key: idOf(number) }, signature: new Uint8Array(64) };
}

const RULES_1 = { epochRules2FromHeight: undefined } as const;
const CONVICTED = { convictedMs: 500 } as const;
const LEAVING = { leavingMs: TimestampMs.of(500) } as const;
const SILENT = range(100, 22).map((number) => memberOf(number));
const plain = (numbers: readonly number[]): readonly Member[] => numbers.map((number) => memberOf(number));

t.test(
  "E43: 22 silent candidates delay the removal of a slashed validator by one selection, and under epoch rules 1 for ever",
  async (t) => {
    const members = [...plain(range(1, 4)), memberOf(5, CONVICTED), ...SILENT];
    t.same(createChain(members).awaitReady(range(1, 4)), [32, [1, 2, 3, 4]]);
    t.equal(createChain(members, RULES_1).awaitReady(range(1, 4)), undefined);
  },
);

t.test("E43: each silent candidate gets one turn before a candidate that has asked later", async (t) => {
  const members = [...plain(range(1, 3)), memberOf(4, CONVICTED), ...SILENT, memberOf(200)];
  t.same(createChain(members).awaitReady([1, 2, 3, 200]), [22 * 30 + 2, [1, 2, 3, 200]]);
  t.equal(createChain(members, RULES_1).awaitReady([1, 2, 3, 200]), undefined);
});

t.test("E43: a newcomer that has proven readiness is selected again without the silent one", async (t) => {
  t.same(createChain([...plain(range(1, 7)), ...SILENT]).awaitReady([...range(1, 7), 101]), [32, [...range(1, 7), 101]]);
});

t.test("E43: leaves that would cost the quorum do not shield a slashed validator", async (t) => {
  const members = [memberOf(1, CONVICTED), ...[2, 3, 4].map((number) => memberOf(number, LEAVING)), ...plain(range(5, 9))];
  t.same(createChain(members).awaitReady(range(2, 9)), [32, range(4, 10)], "three of thirteen are down, so ten have to stay");
});

t.test("E43: a newcomer is not passed over for a selection that had no quorum without its fault", async (t) => {
  const { machine, step } = createChain([...plain([...range(1, 5), 100]), ...[6, 7].map((number) => memberOf(number, LEAVING))]);
  for (let second = 1; second <= 31; second++) step([1, 2, 3]);
  const selected = machine.next?.set.validators.map(({ blsPublicKey }) => blsPublicKey[0]);
  t.same(selected, [...range(1, 5), 7, 100], "two are down, so only one leaves");
});

t.test("E43: withheld proofs do not shield a slashed validator, unless the others would be no quorum by their turns", async (t) => {
  const membersWith = (lostTurns: number): readonly Member[] => [
    ...[memberOf(1, CONVICTED), memberOf(2, LEAVING), ...plain([3, 4, 5])],
    ...[6, 7].map((number) => memberOf(number, { lostTurns })),
    ...SILENT,
  ];
  t.same(createChain(membersWith(0)).awaitReady([]), [31, range(2, 6)], "and the leave still needs proofs");
  t.equal(createChain(membersWith(1)).awaitReady([2, 3, 4, 5]), undefined);
});

t.test("E43: the state remembers only candidates that are still registered", async (t) => {
  const { machine, step } = createChain([...plain(range(1, 4)), ...SILENT]);
  const remembered = () => machine.state.absent.map(({ member }) => member);
  for (let second = 1; second <= 31; second++) step([1, 2, 3, 4]);
  t.same(remembered(), [idOf(100)]);
  for (let second = 1; second <= 30; second++) step([1, 2, 3, 4], [...plain(range(1, 4)), ...SILENT.slice(1)]);
  t.same(remembered(), [idOf(101)]);
});

t.test("E42: a leave waits until a quorum of the next set has proven readiness; the one that leaves does not count", async (t) => {
  const members = [...plain(range(1, 6)), memberOf(7, LEAVING)];
  const chain = createChain(members);
  t.equal(chain.awaitReady([1, 2, 3, 4, 7]), undefined);
  t.same(chain.machine.state.absent, [], "validators that are down are not passed over");
  t.same(chain.awaitReady([1, 2, 3, 4, 5])?.[1], range(1, 6));
  t.same(createChain(members, RULES_1).awaitReady([]), [1, range(1, 6)]);
});

t.test("E42: the quorum counts by weight", async (t) => {
  const members = [...[1, 2].map((number) => memberOf(number, { weight: 2 })), ...plain(range(3, 5)), memberOf(8, LEAVING)];
  t.equal(createChain(members).awaitReady(range(2, 5)), undefined, "6 of 9");
  t.same(createChain(members).awaitReady(range(1, 5)), [2, range(1, 7)], "7 of 9, with as many validators");
});

t.test("E41: below its height the state is that of epoch rules 1, and another height differs at the lower one", async (t) => {
  const members = [...plain(range(1, 4)), ...SILENT];
  const digestsOf = (epochRules2FromHeight: number | undefined): readonly string[] => {
    const { machine, step } = createChain(members, { epochRules2FromHeight });
    return range(1, 45).map(() => {
      step([]);
      return toHex(machine.digest);
    });
  };
  const differsAt = (left: readonly string[], right: readonly string[]): number => 1 + left.findIndex((each, at) => each !== right[at]);
  t.equal(differsAt(digestsOf(undefined), digestsOf(40)), 40);
  t.equal(differsAt(digestsOf(41), digestsOf(40)), 40);
  t.not(digestsOf(41).at(-1), digestsOf(40).at(-1), "and stays different");
});

t.test("E41: a selection that is under way at the switch needs a quorum from then on", async (t) => {
  const { machine, step, awaitReady } = createChain(plain([1, 2, 3, 4, 100]), { epochRules2FromHeight: 2 });
  step([]);
  step([100]);
  t.equal(machine.state.selection?.readyHeight, undefined);
  t.same(awaitReady([1, 2, 3]), [3, [1, 2, 3, 4, 100]]);
});

t.test("E41: restore: a state of epoch rules 2 is taken only by a node with the same height", async (t) => {
  const members = plain([1, 2, 3, 4, 100]);
  const { machine, step } = createChain(members);
  step([]);
  step([1]);
  const twin = createChain(members).machine;
  t.ok(restore(twin, machine.encode()));
  t.strictSame(twin.state, machine.state);
  for (const other of [RULES_1, { epochRules2FromHeight: 2 }]) t.notOk(restore(createChain(members, other).machine, machine.encode()));
  t.notOk(restore(twin, machine.encode().slice(0, -1)));
});

t.test("E43: validators that were silent in one void selection count as down in all that follow it", async (t) => {
  const leaving = (number: number, atMs: number): Member => memberOf(number, { leavingMs: TimestampMs.of(atMs) });
  // 10 to 13 are down, and only four may go at a time. Whichever of 12 and 13 is left out of a selection cannot be seen to be silent in it.
  const members = [
    ...plain(range(1, 6)),
    ...[7, 8, 9].map((number) => leaving(number, 100)),
    ...plain([10, 11]),
    leaving(12, 200),
    leaving(13, 201),
  ];
  const { machine, step, awaitReady } = createChain(members);
  for (let second = 0; second < 40; second++) step(range(1, 9));
  const twin = createChain(members).machine;
  t.ok(restore(twin, machine.encode()));
  t.strictSame(twin.state, machine.state, "a snapshot knows them too");
  t.ok(machine.state.selection?.down?.length > 0);
  t.ok(awaitReady(range(1, 9))?.[0] <= 125, "each void selection finds another one");
});

t.test("E43: new weights that would leave the set without a quorum wait, and hold up no other change", async (t) => {
  const members = range(1, 7).map((number) => memberOf(number, { weight: number === 3 ? 12 : 16 }));
  const changed = members.with(0, { ...members[0], keys: memberOf(50).keys }).with(4, { ...members[4], weight: 0 });
  const { machine, step } = createChain(members);
  for (let second = 0; second < 35; second++) step([2, 3, 4, 5, 50], changed);
  const { readyHeight, nextSet } = machine.state.selection;
  t.equal(readyHeight, 32);
  t.same(
    nextSet.validators.map(({ blsPublicKey, weight }) => `${blsPublicKey[0]}:${weight}`),
    ["50:16", "2:16", "3:12", "4:16", "5:16", "6:16", "7:16"],
  );
});

t.test("E41: restore: a state of epoch rules 1 is refused from the configured height on, which then lay in the past", async (t) => {
  const members = plain([1, 2, 3, 4]);
  const bytes = createChain(members, RULES_1).machine.encode();
  const isTakenAt = (height: number) => restore(createChain(members, { epochRules2FromHeight: 20 }).machine, bytes, height);
  t.same([19, 20].map(isTakenAt), [true, false]);
});
