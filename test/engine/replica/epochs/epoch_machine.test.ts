/** E1 to E4 on hand-made final blocks, under epoch rules 1: when a set is fixed, who has to answer, and when the epoch may close. */

import t from "tap";
import { applyBlock, type ExecutionParts } from "../../../../engine/replica/blocks/apply_block.ts";
import { createEpochMachine, type EpochMachine } from "../../../../engine/replica/epochs/epoch_machine.ts";
import type { Application, ParsedTransaction } from "../../../../types/application.ts";
import type { Bid } from "../../../../types/blocks/bid.ts";
import { type EpochEnd, PLAIN_BLOCK } from "../../../../types/blocks/block.ts";
import {
  type AccountId,
  type ChainId,
  Epoch,
  Height,
  TimestampMs,
  ValidatorIndex,
  type ValidatorSetHash,
  View,
  ZERO_HASH,
} from "../../../../types/ids.ts";
import type { SignedReadinessProof } from "../../../../types/members/member_request.ts";
import { ANY_STORE, FIRST_STANDING, type Member } from "../../../../types/members/members.ts";
import { runAll } from "../../../../types/pieces.ts";
import { HASHED_MEMBERS_PARAMETERS } from "../../../conformance/epoch_samples.ts";
import * as samples from "../../../conformance/samples.ts";

const restore = (machine: EpochMachine, bytes: Uint8Array, height = 0): boolean =>
  runAll(machine.restore(bytes, { height: Height.of(height), source: "untrusted" }));

const PARAMETERS = { ...HASHED_MEMBERS_PARAMETERS, epochMsMin: 1_000, answerMs: 500, absentMs: 5_000, voiceMs: 60_000, seatsMax: 8 };
const START_MS = 1_000_000;
const idOf = (number: number): AccountId => number.toString(16).padStart(2, "0").repeat(32) as AccountId;

function keysOf(number: number): Member["keys"] {
  const filled = (length: number): Uint8Array => new Uint8Array(length).fill(number);
  return { blsPublicKey: filled(48), blsPossession: filled(96), sealingPublicKey: filled(32), ed25519PublicKey: idOf(number) };
}

const NUMBERS = [1, 2, 3, 4];
const ADMITTED: Member = {
  ...FIRST_STANDING,
  id: idOf(9),
  owner: idOf(9),
  keys: keysOf(9),
  store: ANY_STORE,
  address: "",
  isSeated: false,
  requestedMs: TimestampMs.of(START_MS),
  leavingMs: TimestampMs.of(0),
  expelling: [],
  admitting: NUMBERS.map((number) => ({ member: idOf(number), timeMs: TimestampMs.of(START_MS) })),
};

const createMachine = (): EpochMachine =>
  createEpochMachine({
    genesis: { epoch: Epoch.ZERO, validators: NUMBERS.map((number) => ({ ...keysOf(number), weight: 1 })) },
    timeMs: TimestampMs.of(START_MS),
    parameters: () => PARAMETERS,
  });

/** The block of this height, so many ms after the start. */
function apply(
  machine: EpochMachine,
  height: number,
  atMs: number,
  more: { readonly answers?: readonly SignedReadinessProof[]; readonly isClosing?: boolean } = {},
) {
  const { end: _, ...header } = samples.header;
  const nextSetHash = machine.next?.hash;
  return machine.apply({
    header: {
      ...header,
      height: Height.of(height),
      view: View.of(height),
      timeMs: TimestampMs.of(START_MS + atMs),
      ...(more.isClosing === true && nextSetHash !== undefined ? { end: { nextSetHash, closingHash: ZERO_HASH } } : {}),
    },
    answers: more.answers ?? [],
    members: [ADMITTED],
  });
}

function responseTo(machine: EpochMachine): SignedReadinessProof {
  if (machine.next === undefined) throw new Error("a set waits");
  const cutMs = machine.state.selection?.timeMs ?? 0;
  const answer = { chainId: "aa".repeat(32) as ChainId, epoch: Epoch.of(1), nextSetHash: machine.next.hash, cutMs, key: idOf(9) };
  return { answer, signature: new Uint8Array(64) };
}

t.test("E1: a set is fixed once the epoch is old enough, and stays fixed", async (t) => {
  const machine = createMachine();
  apply(machine, 1, 999);
  t.equal(machine.next, undefined);
  apply(machine, 2, 1_000);
  t.match(machine.next?.set, { epoch: 1, validators: { length: 5 } });
  const { next } = machine;
  apply(machine, 3, 1_100);
  t.equal(machine.next, next);
});

t.test("E2, E3, E4: headers name the next set from the height on at which all newcomers have answered", async (t) => {
  const machine = createMachine();
  apply(machine, 1, 1_000);
  const answer = responseTo(machine);
  t.ok(machine.isAwaited(answer));
  t.equal(machine.nextSetHashAt(Height.of(1)), undefined);
  const stranger = { ...answer, answer: { ...answer.answer, key: idOf(8) } };
  t.same(apply(machine, 2, 1_100, { answers: [stranger, answer, answer] }).verdicts, [false, true, false]);
  t.same(
    [1, 2, 3].map((height) => machine.nextSetHashAt(Height.of(height))),
    [undefined, machine.next?.hash, machine.next?.hash],
  );
  const { seated } = apply(machine, 3, 1_200, { isClosing: true });
  t.same(seated, [1, 2, 3, 4, 9].map(idOf));
  t.match(machine.state, { startHeight: 3, newcomers: [4], selection: undefined });
  t.equal(machine.validators.set.epoch, 1);
});

t.test("E2: who does not answer in time is passed over, and the set comes to nothing", async (t) => {
  const machine = createMachine();
  apply(machine, 1, 1_000);
  const late = responseTo(machine);
  apply(machine, 2, 1_499);
  t.ok(machine.next);
  apply(machine, 3, 1_500);
  t.equal(machine.next, undefined);
  apply(machine, 4, 6_499);
  t.equal(machine.next, undefined);
  apply(machine, 5, 6_500);
  t.ok(machine.next, "it may try again");
  t.same([late, responseTo(machine)].map(machine.isAwaited), [false, true], "with an answer to this cut");
});

t.test("L19, applyBlock: a built block pays the proposer's owner in the epoch of the block", async (t) => {
  const machine = createMachine();
  const going: Member = {
    ...ADMITTED,
    id: idOf(1),
    owner: idOf(5),
    keys: keysOf(1),
    isSeated: true,
    leavingMs: TimestampMs.of(START_MS),
    admitting: [],
  };
  const application = {
    query: () => ({ all: [going, ADMITTED], activation: { fromHeight: 0 } }),
    execute: () => ({ stateRoot: ZERO_HASH, receipts: [] }),
  } as unknown as Application;
  const parts = { application, keygen: undefined, epochs: machine, validators: machine.validators.set } as unknown as ExecutionParts;
  const { end: _, ...plain } = samples.header;
  const payee = (height: number, answers: readonly SignedReadinessProof[] = [], end?: EpochEnd) => {
    const place = { height: Height.of(height), timeMs: TimestampMs.of(START_MS + 1_000 + height), proposer: ValidatorIndex.of(0) };
    const header = { ...plain, ...PLAIN_BLOCK, ...place, ...(end === undefined ? {} : { end }) };
    const transactions = answers.map((readinessProof) => ({ hash: ZERO_HASH, readinessProof }) as ParsedTransaction);
    const bid = { builder: idOf(7), value: 1n, bundle: new Uint8Array(0) } as Bid;
    return applyBlock(parts, { header, transactions, bid, lists: [], opened: [], openings: [] }).built?.proposer;
  };
  t.equal(payee(1), idOf(5));
  t.equal(payee(2, [responseTo(machine)]), idOf(5));
  const nextSetHash = machine.next?.hash as ValidatorSetHash;
  t.equal(payee(3, [], { nextSetHash, closingHash: ZERO_HASH }), idOf(5), "the closing block is of the old set");
  t.equal(payee(4), idOf(2));
});

t.test("EpochMachine: its bytes are its state, and others change nothing", async (t) => {
  const machine = createMachine();
  apply(machine, 1, 1_000);
  const twin = createMachine();
  t.notOk(restore(twin, new Uint8Array(9)));
  t.not(Buffer.from(twin.digest).toString("hex"), Buffer.from(machine.digest).toString("hex"));
  t.ok(restore(twin, machine.encode()));
  t.same(twin.state, machine.state);
  t.same(twin.digest, machine.digest);
  t.equal(twin.next?.hash, machine.next?.hash);
});
