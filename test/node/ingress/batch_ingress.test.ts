/** D6: batches of validators are taken or refused as a whole. */

import t from "tap";
import { hashTransaction } from "../../../crypto/hashes.ts";
import type { ReplicaInput } from "../../../engine/replica/interface.ts";
import { type BatchIngressOptions, createBatchIngress } from "../../../node/ingress/batch_ingress.ts";
import { Epoch, ValidatorIndex } from "../../../types/ids.ts";
import type { PeerKey, Sender } from "../../../types/sender.ts";
import { bytesOf, parse } from "./ingress_bench.ts";

const hashOf = (byte: number) => hashTransaction(Uint8Array.of(byte));
const author: Sender = { type: "validator", validator: ValidatorIndex.of(2), peer: "author" as PeerKey };

/** Byte 0 does not parse; bytes from 200 on have a bad signature, those from 160 to 199 are sealed. 7 waits already. */
function bench(isBusy = false, sharedChecks?: BatchIngressOptions["sharedChecks"]) {
  const taken: string[][] = [];
  const attestedIn: (Epoch | undefined)[] = [];
  const penalties: string[] = [];
  const others: number[] = [];
  const verdicts: boolean[] = [];
  let checked = 0;
  const fromBatch = createBatchIngress({
    sharedChecks,
    parse,
    plain: {
      read: ([byte = 0]) => byte > 0 && (byte < 160 || byte >= 200),
      signatureOf: (bytes) => ({ publicKey: bytes, message: bytes, signature: bytes }),
    },
    isPending: (hashes, position) => hashes.at(position) === hashOf(7),
    verify(checks, done) {
      checked += checks.length;
      if (!isBusy) done(checks.map(({ message }) => ({ isValid: (message[0] as number) < 200 })));
      return !isBusy;
    },
    fromGossip(_, transactions, done) {
      others.push(...transactions.map(([byte = 0]) => byte));
      done(true);
    },
    submit: (input: ReplicaInput) => {
      if (input.type !== "batch") return;
      taken.push(input.hashes.slice());
      attestedIn.push(input.attestedIn);
    },
    penalize: (_, reason) => penalties.push(reason),
  });
  const send = (...bytes: number[]): void => fromBatch(author, bytesOf(...bytes), (isRight) => verdicts.push(isRight));
  return { send, taken, attestedIn, penalties, others, verdicts, checked: () => checked };
}

t.test("D6: a good batch is taken at once; what waits already is not checked again", async (t) => {
  const { send, taken, penalties, verdicts, checked } = bench();
  send(1, 7, 2);
  t.same(taken, [[hashOf(1), hashOf(7), hashOf(2)]]);
  t.equal(checked(), 2);
  t.same(penalties, []);
  t.same(verdicts, [true]);
});

for (const [name, bad] of [
  ["malformed", 0],
  ["forged", 201],
] as const) {
  t.test(`D6, SP10: one ${name} transaction refuses the whole batch and costs its author's score, once`, async (t) => {
    const { send, taken, penalties, others, verdicts } = bench();
    send(1, 160, bad, 2);
    t.same([taken, others], [[], []]);
    t.same(penalties, ["invalidTransaction"]);
    t.same(verdicts, [false]);
  });
}

t.test("D6: sealed transactions of a batch go on one by one", async (t) => {
  const { send, taken, others, verdicts } = bench();
  send(160, 1);
  t.same(taken, [[hashOf(1)]]);
  t.same(others, [160]);
  t.same(verdicts, [true]);
});

t.test("D6: what nobody has time to check is dropped, and no one is blamed", async (t) => {
  const { send, taken, penalties, verdicts } = bench(true);
  send(1);
  t.same([taken, penalties, verdicts], [[], [], [false]]);
});

t.test("SP11: with shared checks, a check also covers what is pending, since that may be merely attested", async (t) => {
  const { send, checked, attestedIn, verdicts } = bench(false, { take: (batch) => batch.check(() => batch.accept()) });
  send(1, 7, 2);
  t.strictSame([checked(), attestedIn, verdicts], [3, [undefined], [true]]);
});

t.test("SP11: an attested batch is marked for the replica and not passed on, and its sealed transactions are checked", async (t) => {
  const { send, checked, taken, attestedIn, others, verdicts } = bench(false, { take: (batch) => batch.accept(Epoch.of(5)) });
  send(1);
  send(2, 160);
  t.same([checked(), taken, attestedIn], [0, [[hashOf(1)], [hashOf(2)]], [5, 5]]);
  t.same([others, verdicts], [[160], [false, false]]);
});
