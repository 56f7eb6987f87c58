/** SP2: requests without senders and signatures are admitted as batches. The test plays the replica. */

import t from "tap";
import { hashTransaction } from "../../../crypto/hashes.ts";
import { POOL_REFUSALS } from "../../../engine/mempool/refusals.ts";
import { createNullApplication } from "../../../ledger/null_application.ts";
import { ClientAddresses } from "../../../node/ingress/client_addresses.ts";
import { createClientBatches } from "../../../node/ingress/client_batches.ts";
import { createClientQueue } from "../../../node/ingress/client_queue.ts";
import { createClientRequests } from "../../../node/ingress/client_requests.ts";
import { BUSY } from "../../../node/ingress/refusals.ts";
import { createTransactionTracker } from "../../../node/ingress/transaction_tracker.ts";
import { TRACKER_LIMITS } from "../../../node/limits.ts";
import { columnOf } from "../../../types/collections/hash_column.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { bytesOf, settle } from "./ingress_bench.ts";

const hashOf = (byte: number) => hashTransaction(Uint8Array.of(byte));

/** Byte 7 is known. Admission control lets `enteredMax` batches in. */
function bench({ enteredMax = 9, admissionsMax = 9_999, plain = createNullApplication({ chainId: ZERO_HASH }).plain } = {}) {
  const inputs = [];
  const clients = createClientQueue(9_999, new ClientAddresses());
  const tracker = createTransactionTracker(TRACKER_LIMITS);
  const work = { entering: 0, entered: 0 };
  function enter(submission) {
    if (work.entered++ >= enteredMax) return BUSY;
    work.entering += submission.work;
  }
  const admissionControl = {
    admissionRequest: () => ({ enter }),
    leave: (submission) => {
      work.entering -= submission.work;
    },
    noteWaiting: clients.addAll,
  };
  const batches = createClientBatches({
    plain,
    isKnown: (hashes, position) => hashes.at(position) === hashOf(7),
    admissionControl,
    submit: (input) => inputs.push(input),
    onAccepted: tracker.noteAllAccepted,
    admissionsMax,
  });
  const submit = createClientRequests({ batches, admissionControl, ingress: { fromClient: async () => "one by one" } });
  const answer = (index: number, refusals = []) => batches.onAdmitted(inputs[index].source.requestId, new Map(refusals));
  return { submit, inputs, answer, batches, clients, tracker, work };
}

const codesOf = async (results) => (await results).map(({ refusal }) => refusal?.code);

t.test("D12, SP2: a request is one input; each transaction gets its own result, and only the accepted ones are tracked", async (t) => {
  const { submit, inputs, answer, clients, tracker, work } = bench();
  const results = submit(bytesOf(1, 7, 2, 3), "socket");
  t.same([inputs.length, inputs[0].hashes.slice(), inputs[0].transactions], [1, [1, 2, 3].map(hashOf), bytesOf(1, 2, 3)]);
  answer(0, [
    [1, POOL_REFUSALS.poolFull],
    [2, POOL_REFUSALS.duplicate],
  ]);
  t.same(
    (await results).map(({ hash }) => hash),
    [1, 7, 2, 3].map(hashOf),
  );
  t.same(await codesOf(results), [undefined, undefined, "poolFull", undefined]);
  t.same([work.entering, clients.workOf("socket")], [0, 1 + 1 / 256]);
  t.same(
    [1, 2, 7].map((byte) => tracker.acceptedAtMs(hashOf(byte)) !== undefined),
    [true, false, false],
  );
  clients.removeAll(columnOf([hashOf(1)]));
  t.same([clients.work, clients.clientCount], [0, 0]);
});

t.test("W2, D4: a long request is cut into batches; a refused batch costs no input, and what is known is accepted", async (t) => {
  const { submit, inputs, answer } = bench({ enteredMax: 1 });
  const many = Array.from({ length: 1_025 }, (_, index) => Uint8Array.of(index, index >> 8));
  const results = submit([...many, ...bytesOf(7)]);
  await settle();
  t.same(
    inputs.map(({ transactions }) => transactions.length),
    [1_024],
  );
  answer(0);
  t.same((await codesOf(results)).slice(1_023), [undefined, "busy", undefined]);
  t.equal((await results).at(1_024).hash, hashTransaction(many[1_024]));
});

t.test("SP2: too many transactions wait for a result, or the node stops: the client is told to retry", async (t) => {
  const { submit, batches, work } = bench({ admissionsMax: 2 });
  const waiting = submit(bytesOf(1, 2));
  t.same(await codesOf(submit(bytesOf(3))), ["busy"]);
  batches.stop();
  t.same([await codesOf(waiting), await codesOf(submit(bytesOf(4))), work.entering], [["stopping", "stopping"], ["stopping"], 0]);
});

t.test("SP2: a request with anything malformed, signed or of a sender goes one by one", async (t) => {
  t.equal(await bench().submit([Uint8Array.of(1), new Uint8Array(0)]), "one by one");
  const readerOf = (senderAt: number, signature) => ({
    read: (_bytes, _start, _end, into) => Object.assign(into, { senderAt }) === into,
    signatureOf: () => signature,
  });
  for (const plain of [readerOf(0, undefined), readerOf(-1, {})]) t.equal(await bench({ plain }).submit(bytesOf(1)), "one by one");
});
