/** A sequencer whose chain takes batches more slowly than calls arrive, and parties that lack room or money. */

import t from "tap";
import { nonceOf } from "../crypto/keys.ts";
import { NOTHING, Party, signer, TERMS, Venue } from "./parties.ts";
import { ann, bob, replayed, until } from "./steps.ts";

t.test("OR25, OR26: a backlog that is late takes no more calls, and one that is too old is posted with fresh times", async (t) => {
  const venue = new Venue({ fuelPerSecond: 4_000_000_000 });
  const operator = new Party(venue, "operator");
  const callsFrom = (first, length) => Array.from({ length }, (_, at) => venue.call(ann, first + at, { method: "none", input: NOTHING }));
  await operator.round();
  t.match((await operator.accept(callsFrom(0, 600))).at(-1), { batch: 4 });
  venue.chain.advance(TERMS.forceMs / 2);
  await operator.round();
  t.match(await operator.accept(callsFrom(600, 1)), [{ reason: "busy" }]);
  venue.chain.advance(TERMS.forceMs);
  const isPosted = () => venue.view.steps === 601;
  await until(venue, isPosted, () => operator.round(), TERMS.forceMs - 500);
  t.equal(operator.events.filter(({ reason }) => reason === "badTime").length, 1);
  t.equal(nonceOf(replayed(venue).last.tree, ann.account), 600);
});

t.test("OR15: a sequencer refuses a first call whose nonce has no room, and serves the senders that it has", async (t) => {
  const venue = new Venue();
  // `init` has bought a second leaf, and has failed without using it.
  venue.machine.freeLeaves = 1;
  const operator = new Party(venue, "operator");
  await operator.round();
  const calls = [
    [ann, 0],
    [bob, 0],
    [signer("cy"), 0],
    [ann, 1],
  ].map(([user, nonce]) => venue.call(user, nonce, { method: "none", input: NOTHING }));
  t.match(await operator.accept(calls), [{ status: "sequenced" }, { status: "sequenced" }, { reason: "busy" }, { status: "sequenced" }]);
});

t.test("OR23: no claim is made unless the fees of a defence stay in the account", async (t) => {
  const venue = new Venue();
  const claimant = new Party(venue, "claimant");
  for (const [lacking, claims] of [
    [1n, 0],
    [0n, 1],
  ]) {
    venue.defenceFee = venue.chain.balanceOf("claimant") - venue.view.bond + lacking;
    await claimant.round({ claimsMax: 1, forces: false });
    t.equal(venue.view.claims.length, claims);
  }
  t.match(claimant.events[0], { reason: "bondMissing" });
});
