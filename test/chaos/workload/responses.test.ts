/** CW7: the answers that only an overloaded, stopping or lagging validator gives, and those that come late. */

import t from "tap";
import { createPromises } from "../../../chaos/workload/promises.ts";
import { createResponses, lossOf } from "../../../chaos/workload/responses.ts";
import { hashTransaction, sha256 } from "../../../crypto/hashes.ts";
import { NOT_PRECHECKED, POOL_REFUSALS } from "../../../engine/mempool/refusals.ts";
import { BUSY, STOPPING } from "../../../node/ingress/refusals.ts";

// The smallest well-formed envelope, which expires at height 500.
const bytes = new Uint8Array(227 + 176 + 256);
const view = new DataView(bytes.buffer);
view.setUint8(0, 2);
view.setUint32(106, 1, true);
view.setUint32(118, 500, true);
view.setUint32(223, 226, true);
bytes.set(sha256(bytes.subarray(227)), 127);
const event = { atUs: 0, validator: 3, client: 0, hash: hashTransaction(bytes) };

const OF_NODE = [
  ...[BUSY, STOPPING, NOT_PRECHECKED, POOL_REFUSALS.poolFull].map(({ code }) => code),
  "standstill",
  "diskFull",
  "unreachable",
];
const FLAWED = { type: "refused", codes: ["badSeal"] };
const SOUND = { type: "content", content: [] };

/** An undefined code is an acceptance. */
function answer(truth, codes: readonly (string | undefined)[], options = {}) {
  const given = { isLedger: true, readModuleTransaction() {}, isHonest: () => true, verify: () => true, truths: { of: () => truth } };
  const responses = createResponses({ ...given, ...options });
  responses.noteUp(3);
  responses.noteSubmitted({ ...event, bytes });
  const alarms = codes.map((code) => responses.noteAnswered({ ...event, refusal: code && { code, canRetry: true } }));
  const loss = lossOf(responses.submitted.get(event.hash), { headHeight: 9, verdict: "ok" });
  return { alarm: alarms.find(Boolean), loss, unanswered: responses.unanswered(6_000_000) };
}

t.test("CW7: a refusal for overload, a standstill or a stop says nothing about the transaction", async (t) => {
  for (const code of OF_NODE) {
    t.equal(answer(FLAWED, [code]).alarm, undefined, `${code}: a flawed envelope`);
    t.equal(answer(SOUND, [code]).loss, undefined, `${code}: nobody has taken it`);
    t.equal(answer(SOUND, [undefined, code]).loss, "it was accepted", `${code} does not excuse another validator`);
    t.match(answer(SOUND, [code, "feeTooLow"]).loss, /^it was refused with feeTooLow, and/);
  }
  t.match(answer(FLAWED, ["badSignature"]).alarm, /not what is wrong with it/);
  t.match(answer(FLAWED, [undefined], { answersAreLate: true }).alarm, /accepted the flawed envelope/);
});

t.test("CW7: a busy validator need not say that a transaction is final", async (t) => {
  const promises = createPromises(() => true);
  promises.noteFinalized({ validator: 3, blocks: [{ header: { height: 1 }, receipts: [event] }] });
  for (const code of OF_NODE) t.equal(promises.noteAnswered({ ...event, refusal: { code, canRetry: true } }, 9), undefined, code);
  t.match(promises.noteAnswered({ ...event, refusal: { code: "expired" } }, 9), /after it had reported it as final/);
});

t.test("CW7: a late answer may be of another height", async (t) => {
  for (const code of ["expired", "expiryTooFar", "nonceReplayed", "nonceConflict"]) {
    t.equal(answer(FLAWED, [code], { answersAreLate: true }).alarm, undefined, code);
    t.ok(answer(FLAWED, [code]).alarm, `${code} in the simulator`);
  }
  t.ok(answer(FLAWED, ["wrongChain"], { answersAreLate: true }).alarm);
});

t.test("CW7: a validator that catches up may find an expiry too far", async (t) => {
  for (const options of [{ answersAreLate: true }, { isBehind: () => true }])
    t.equal(answer(SOUND, ["expiryTooFar"], options).loss, undefined);
  t.match(answer(SOUND, ["expiryTooFar"], { isBehind: () => false }).loss, /nothing is wrong with it/);
  t.match(answer(SOUND, ["expired"], { answersAreLate: true }).loss, /nothing is wrong with it/);
});

t.test("CW7: a real client's request that is still open at the end is only late", async (t) => {
  t.equal(answer(SOUND, [], { answersAreLate: true }).unanswered, undefined);
  t.match(answer(SOUND, []).unanswered, { validator: 3 });
});
