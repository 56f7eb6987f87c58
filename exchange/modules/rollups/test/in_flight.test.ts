/** Sequencers and verifiers whose transactions get their results late, out of order or never. */

import t from "tap";
import { concatBytes } from "../../../../types/bytes.ts";
import { nonceOf } from "../crypto/keys.ts";
import { ChainError } from "../node/offchain/chain.ts";
import { createSequencerApp } from "../node/offchain/server.ts";
import { NOTHING, Party, Venue } from "./parties.ts";
import { ann, claimFalsely, makeMoves, postedVenue, replayed, until } from "./steps.ts";

const settled = () => new Promise((resolve) => setTimeout(resolve, 0));

/** A party whose node keeps the transactions that `isHeld` chooses, until the test runs or fails them. */
function heldParty(venue, name, isHeld = () => true) {
  const held = [];
  const wrap = (port) => ({
    send(operations) {
      if (!isHeld(operations[0])) return port.send(operations);
      const { promise, resolve, reject } = Promise.withResolvers();
      const ending = (end) => () => {
        held.splice(held.indexOf(entry), 1);
        end();
        return settled();
      };
      const fail = ending(() => reject(new ChainError("deadline", "no result")));
      const entry = { ...operations[0], run: ending(() => resolve(port.send(operations))), fail };
      held.push(entry);
      return promise;
    },
  });
  const party = new Party(venue, name, { wrap, pause: settled });
  const rounds = async (count, duties) => {
    for (let round = 0; round < count; round++) await party.round(duties);
  };
  return { party, held, rounds };
}

t.test("OR23: a move that a dead node has taken is sent again, and the false claim is refuted in time", async (t) => {
  const venue = postedVenue();
  let chosen = 0;
  const { party, held, rounds } = heldParty(venue, "verifier", ({ operation }) => operation === "choose" && chosen++ === 0);
  const roots = claimFalsely(venue, 3);
  const round = async () => {
    await rounds(2);
    makeMoves(venue, "liar", roots);
  };
  await until(venue, () => venue.view.claims.length === 0, round, 250);
  t.match([venue.view.refuted, venue.gainOf("verifier"), held.length], [1, 800n, 1]);
  await held[0].fail();
  await rounds(2);
  t.equal(party.events.filter(({ reason }) => reason === "deadline").length, 1);
});

t.test("OR23: a claim without a result is not made twice, and does not hold up a dispute", async (t) => {
  const venue = postedVenue();
  const { held, rounds } = heldParty(venue, "verifier", ({ operation }) => operation === "claim");
  const duties = { claimsMax: 4, forces: false };
  await rounds(2, duties);
  venue.chain.advance(3_000);
  claimFalsely(venue, 3);
  await rounds(3, duties);
  t.same([held.length, venue.view.disputes.length], [1, 1]);
});

t.test("OR23: a move in a dispute leaves before new batches are fetched, and they are replayed in the same round", async (t) => {
  const [venue, turns] = [postedVenue(), []];
  const batches = (port) => (from) => turns.push(venue.view.disputes[0]?.turn) && port.batches(from);
  const party = new Party(venue, "verifier", { wrap: (port) => ({ batches: batches(port) }) });
  const roots = claimFalsely(venue, 3);
  await party.round();
  makeMoves(venue, "liar", roots);
  t.equal(venue.view.disputes[0].turn, "choose");
  venue.must("operator", "batch", { batch: 4, timeMs: venue.chain.timeMs, inbox: 0, calls: venue.call(ann, 3, { input: NOTHING }) });
  await party.round();
  t.same([turns.at(-1), party.process.follower.replica.last.batches], ["bisect", 5]);
});

async function busySequencer(length) {
  const venue = new Venue({ fuelPerSecond: 4_000_000_000 });
  const sequencer = heldParty(venue, "operator");
  await sequencer.rounds(1);
  await sequencer.party.accept(Array.from({ length }, (_, at) => venue.call(ann, at, { method: "none", input: NOTHING })));
  await sequencer.rounds(6);
  return { venue, ...sequencer, numbers: () => sequencer.held.map(({ input }) => input.batch) };
}

t.test("OR24: four full batches are under way at once, and those that overtake one are posted again in order", async (t) => {
  const { venue, held, rounds, numbers } = await busySequencer(5 * 192 + 1);
  t.same(numbers(), [1, 2, 3, 4]);
  for (const at of [1, 0]) await held[at].run();
  await rounds(3);
  t.same(numbers(), [3, 4], "nothing is sent behind batches that must fail");
  while (held.length > 0) await held[0].run();
  await rounds(6);
  t.same(numbers(), [2, 3, 4, 5]);
  await held[0].run();
  await rounds(3);
  t.same(numbers(), [3, 4, 5], "the batch that is not full waits");
  while (held.length > 0) await held[0].run();
  await rounds(1);
  await held[0].run();
  t.equal(nonceOf(replayed(venue).last.tree, ann.account), 5 * 192 + 1);
});

t.test("OR26: another batch takes the number of the first one under way, the second follows it, and each call runs once", async (t) => {
  const { venue, held, rounds, numbers } = await busySequencer(2 * 192);
  t.same(numbers(), [1, 2]);
  venue.queue("user", "deposit", { amount: 1n });
  venue.must("operator", "batch", { batch: 1, timeMs: held[0].input.timeMs, inbox: 1, calls: NOTHING });
  while (held.length > 0) await held[0].run();
  t.equal(venue.view.batches, 3);
  const round = async () => {
    await rounds(1);
    await held[0]?.run();
  };
  await until(venue, () => venue.view.batches === 5, round, 100);
  t.equal(nonceOf(replayed(venue).last.tree, ann.account), 2 * 192);
});

t.test("OR25: other work runs between the calls of a long request, whose receipts keep their order", async (t) => {
  const { venue, party } = await busySequencer(0);
  const body = concatBytes(Array.from({ length: 40 }, (_, at) => venue.call(ann, at, { method: "none", input: NOTHING })));
  const responding = createSequencerApp(party.process).request("/v1/sequencer/calls", { method: "POST", body });
  const seen = new Set([0]);
  for (let turns = 0; !seen.has(40) && turns < 1_000; turns++)
    seen.add(await new Promise((resolve) => setImmediate(resolve)).then(() => party.process.sequencer.waiting));
  t.same([...seen], [0, 16, 32, 40]);
  t.same(
    (await (await responding).json()).results.map(({ index }) => index),
    Array.from({ length: 40 }, (_, at) => at),
  );
});
