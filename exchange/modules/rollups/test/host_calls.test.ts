/** OR30 to OR33: a program that uses every host call, on which the sequencer, a verifier and the chain must agree; and a claimant that
 *  does not. Each method stores all that its host call has returned or written, so any difference reaches the root. */

import t from "tap";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { concatBytes, fromHex } from "../../../../types/bytes.ts";
import { assemble } from "../../programs/vm/assembler.ts";
import { HOST_IMPORTS } from "../../programs/wire/wasm/abi.ts";
import { runFirst } from "../commands/code.ts";
import { rootOfTree } from "../crypto/tree.ts";
import { nextMoves } from "../replica/moves.ts";
import { falseRoots } from "../sim/false_roots.ts";
import { FUEL, NOTHING, Party, TERMS, Venue } from "./parties.ts";
import { ann, postedVenue, until } from "./steps.ts";

t.setTimeout(120_000);

/** The input stands at 256, and results at 512. */
const i32s = (...values) => values.map((value) => `i32.const ${value}`).join("; ");
const stored = (call, type = "i32") => `i32.const 568; ${call}; ${type}.store`;
const small = (at) => `${i32s(at)}; i32.load8_u; i64.extend_i32_u; i64.const 1; i64.add`;
const USES = {
  input: stored(`${i32s(512, 56)}; call input`),
  output: `${i32s(256, 40)}; call output`,
  abort: `${i32s(256, 8)}; call abort`,
  caller: `${i32s(512)}; call caller`,
  self: `${i32s(512)}; call self`,
  payment: stored(`${i32s(512)}; call payment`),
  now: stored("call now", "i64"),
  emit: `${i32s(256, 40)}; call emit`,
  put: `${i32s(32, 256)}; call put`,
  get: `${i32s(32, 512)}; call get`,
  delete: `${i32s(32)}; call delete`,
  balance: `${i32s(1, 512)}; call balance`,
  transfer: `${i32s(128, 256)}; i32.load8_u; i32.store; ${stored(`${i32s(256, 1, 128)}; call transfer`)}`,
  query: stored(`${i32s(1, 256, 4, 512, 32)}; call query`),
  operate: stored(`${i32s(1, 256, 4)}; call operate`),
  setTimer: stored(`${small(256)}; ${i32s(50_000)}; call setTimer`),
  sha256: `${i32s(256, 100, 512)}; call sha256`,
  ed25519Verify: stored(`${i32s(256, 352, 8, 288)}; call ed25519Verify`),
  mulDiv: stored(`${i32s(256, 272, 288, 512)}; call mulDiv`),
  blackScholes: stored(`${i32s(0)}; ${small(256)}; ${small(257)}; ${i32s(500_000)}; i64.const 1000000000; call blackScholes`, "i64"),
};
const NAMES = Object.keys(USES);
const TRAPPING = ["abort", "query", "operate", "setTimer"];
const methodOf = (name) => `
  func use_${name} export
    ${i32s(1_024)}; call payment; drop; ${i32s(256, 104)}; call input; drop; ${USES[name]}
    ${i32s(0, 512)}; call put${name === "output" ? "" : `; ${i32s(512, 64)}; call output`}
  end_func`;
const CODE = assemble(`
  ${NAMES.map((name) => `import ${name}`).join("\n")}
  data 32 "cell"
  func init export
  end_func
  ${NAMES.map(methodOf).join("")}`);

/** A key, its signature and a message of 8 bytes; or random bytes. */
function inputOf(stream, { isSigned }) {
  const drawn = Uint8Array.from({ length: 104 }, () => stream.below(256));
  const message = drawn.subarray(96);
  return isSigned ? concatBytes([fromHex(ann.account), ann.sign(message), message]) : drawn;
}

const FORGED = { input: concatBytes([fromHex(ann.account), new Uint8Array(72)]) };
const CLAIMING = { claimsMax: 1, forces: false };
const reasonsOf = ({ events }) => events.flatMap(({ reason }) => reason ?? []);

/** The parties move until the dispute has ended. Returns the event `resolved`. */
function dispute(venue, parties) {
  for (;;)
    for (const [name, replica] of Object.entries(parties)) {
      const [move] = nextMoves(venue.view, { account: venue.chain.account(name), replica });
      venue.must(name, move.operation, move.input);
      const resolved = venue.chain.events.find((event) => event.name === "resolved");
      if (resolved !== undefined) return resolved.fields;
    }
}

t.test("OR31: the program below uses every host call", async (t) => {
  t.same(NAMES.toSorted(), Object.keys(HOST_IMPORTS).toSorted());
  for (const name of NAMES) t.match(USES[name], `call ${name}`);
});

t.test("OR30, OR31: sequencer, verifier and chain agree on each host call, in a signed call and in an inbox entry", async (t) => {
  const [venue, stream] = [new Venue({ periodMs: 3_600_000 }, CODE), createStream(1, "host calls")];
  const [operator, verifier] = ["operator", "verifier"].map((name) => new Party(venue, name));
  const drawn = () =>
    [true, false].flatMap((isSigned) => NAMES.map((name) => ({ name, method: `use_${name}`, input: inputOf(stream, { isSigned }) })));
  const [entries, calls] = [drawn(), [...drawn(), { name: "ed25519Verify", method: "use_ed25519Verify", ...FORGED }]];
  for (const { method, input } of entries) venue.queue("user", method, { input, amount: BigInt(stream.below(3) * 40) });
  await until(
    venue,
    () => venue.view.taken === venue.view.queued,
    () => operator.round(),
  );
  await operator.round();
  const receipts = await operator.accept(calls.map(({ method, input }, nonce) => venue.call(ann, nonce, { method, input })));
  const replayed = [];
  await verifier.do(({ follower }) => Object.assign(follower, { listener: { onApplied: (_, __, results) => replayed.push(...results) } }));
  const steps = 1 + entries.length + calls.length;
  const play = async () => [await operator.round(), await verifier.round()];
  await until(venue, () => [operator, verifier].every(({ process }) => process.follower.replica.last.steps === steps), play);
  const pick = ({ outcome, output, message }) => ({ outcome, output, message });
  t.same(receipts.map(pick), replayed.slice(-calls.length).map(pick));
  t.same(
    replayed.slice(1).map(({ outcome }) => outcome),
    [...entries, ...calls].map(({ name }) => (TRAPPING.includes(name) ? "failed" : "ok")),
  );
  const outcomes = calls.flatMap(({ name }, at) => (name === "ed25519Verify" ? [receipts[at].output[56]] : []));
  t.same(outcomes, [1, 0, 0], "only the true signature holds");

  const [claimed, own] = [operator, verifier].map(({ process }) => process.follower.replica);
  t.equal(rootOfTree(claimed.last.tree), rootOfTree(own.last.tree));
  await operator.round(CLAIMING);
  const resolved = Array.from({ length: steps }, (_, step) => dispute(venue, { doubter: falseRoots(own, step), operator: claimed }));
  t.same(
    resolved.map(({ outcome, step }) => [outcome, step]),
    resolved.map((_, step) => ["defended", step]),
  );
});

t.test("OR30: the trial run of a command checks signatures too", async (t) => {
  const [{ program }, stream] = [new Venue({}, CODE).machine, createStream(2, "host calls")];
  const verdictOf = (isSigned) =>
    runFirst(program, { method: "use_ed25519Verify", input: inputOf(stream, { isSigned }), fuel: FUEL }).output[56];
  t.same([true, false].map(verdictOf), [1, 0]);
});

/** The operator's machine takes the first `faults` false signatures, and a verifier watches for 30 s. */
async function refute(faults) {
  const venue = new Venue({}, CODE);
  let left = faults;
  const machine = { ...venue.machine, verifyEd25519: (...signed) => verifyEd25519(...signed) || left-- > 0 };
  const [operator, verifier] = [new Party(venue, "operator", { machine }), new Party(venue, "verifier")];
  await operator.round();
  await operator.round();
  await operator.accept([venue.call(ann, 0, { method: "use_ed25519Verify", ...FORGED })]);
  for (; venue.view.batches < 2; venue.chain.advance(250)) await operator.round();
  for (let round = 0; round < 120; round++, venue.chain.advance(250)) {
    await operator.round(CLAIMING);
    await verifier.round();
  }
  return { venue, operator, verifier };
}

t.test("OR32: a sequencer that is refuted loses one bond, says so, and claims no more", async (t) => {
  const { venue, operator } = await refute(Number.POSITIVE_INFINITY);
  t.same([venue.view.claimed, venue.view.refuted, venue.gainOf("operator")], [1, 1, -TERMS.bond]);
  t.same(reasonsOf(operator), ["claimLost", "replayed"]);
  t.match(operator.events.at(-1).message, /the same root/);
});

t.test("OR32: a replay corrects a fault that has passed, and the claims go on once a final root confirms it", async (t) => {
  const { venue, operator, verifier } = await refute(1);
  t.match(operator.events.at(-1).message, /another root/);
  t.equal(venue.view.claimed, 1);
  const [{ output }] = await operator.accept([venue.call(ann, 1, { method: "use_get", input: NOTHING })]);
  t.equal(output.length, 64);
  await until(
    venue,
    () => venue.view.batches === 3,
    () => operator.round(CLAIMING),
  );
  await until(
    venue,
    () => venue.view.finalBatches === 3,
    async () => [await verifier.round(CLAIMING), await operator.round()],
  );
  await operator.round();
  await operator.accept([venue.call(ann, 2, { method: "use_now", input: NOTHING })]);
  await until(
    venue,
    () => venue.view.finalBatches === 4,
    async () => [await operator.round(CLAIMING), await verifier.round()],
  );
  t.equal(venue.view.refuted, 1);
});

t.test("OR32: a node that hides a claim and reports a refutation stops nothing", async (t) => {
  const venue = postedVenue();
  let views = 0;
  const wrap = () => ({ view: async () => (views++ % 2 === 0 ? venue.view : { ...venue.view, claims: [], refuted: views }) });
  const claimant = new Party(venue, "claimant", { wrap });
  await until(
    venue,
    () => venue.view.claimed === 1,
    () => claimant.round(CLAIMING),
  );
  for (let round = 0; round < 6; round++) await claimant.round();
  t.same([claimant.process.verifier.hasStoppedClaiming, reasonsOf(claimant)], [false, []]);
});

t.test("OR33: a sequencer with an open claim posts no batch from the fees of its defence", async (t) => {
  const venue = new Venue();
  const operator = new Party(venue, "operator");
  await until(
    venue,
    () => venue.view.claimed === 1,
    () => operator.round(CLAIMING),
  );
  venue.queue("user", "deposit", { amount: 1n });
  for (const lacking of [1n, 0n]) {
    venue.defenceFee = venue.chain.balanceOf("operator") + lacking;
    await operator.round();
    t.same([venue.view.batches, reasonsOf(operator)], [2 - Number(lacking), ["feesReserved"]]);
  }
});
