/** Requests to a remote signer for signatures of messages, and their responses. */

import t from "tap";
import { acceptSignature, requestSignature } from "../../../../engine/replica/lease/requests.ts";

const REQUEST = { kind: "free", payload: Uint8Array.of(1) };

function nodeWith(grants = { grant: 1, taken: 1 }) {
  const context = { lease: { ...grants, pending: new Map(), nextId: 7 }, outbox: { effects: [] } };
  const answers = [];
  const ask = (subject) => requestSignature(context, { subject, request: REQUEST, onAnswer: (given) => answers.push([subject, given]) });
  return { ask, answers, effects: context.outbox.effects, answer: (id, signature) => acceptSignature(context.lease, { id, signature }) };
}

t.test("RS8: a subject is asked for once while it waits, and each response reaches its request once", async (t) => {
  const { ask, answer, answers, effects } = nodeWith();
  const signature = Uint8Array.of(9);
  for (const subject of ["a", "b", "a"]) ask(subject);
  for (const id of [8, 8, 99]) answer(id, signature);
  answer(7, undefined);
  ask("a");
  t.strictSame(answers, [
    ["b", signature],
    ["a", undefined],
  ]);
  t.strictSame(
    effects,
    [7, 8, 9].map((id) => ({ type: "signMessage", id, request: REQUEST })),
  );
});

t.test("RS8: at most 256 requests wait, and a node that does not hold the lease makes none", async (t) => {
  const counts = [{ grant: 1, taken: 1 }, { grant: 2, taken: 1 }, {}].map((grants) => {
    const { ask, effects } = nodeWith(grants);
    for (let index = 0; index < 300; index++) ask(`subject ${index}`);
    return effects.length;
  });
  t.strictSame(counts, [256, 0, 0]);
});
