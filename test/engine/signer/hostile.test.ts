/** Two hostile nodes ask a signer for anything, and show it old, new and forged proofs. Meanwhile the chain moves through epochs, the signer
 *  crashes between its write and its answer, and its record is lost and resumed. The oracle is the chain's own test for evidence. */

import t from "tap";
import { createRecords } from "../../../consensus/records.ts";
import { arePayloadsConflicting } from "../../../crypto/evidence.ts";
import { hashHeader } from "../../../crypto/hashes.ts";
import { createSignerMachine } from "../../../engine/signer/signer.ts";
import { applyChange, resumedState } from "../../../engine/signer/state.ts";
import { fromHex } from "../../../types/bytes.ts";
import { ZERO_HASH } from "../../../types/ids.ts";
import { ANY_STORE } from "../../../types/members/members.ts";
import { domainOf, proposalSigningBytes, voteSigningBytes } from "../../../types/votes/signing.ts";
import { VOTE_KINDS, votePayloadFromSsz, votePayloadToSsz } from "../../../types/votes/vote.ts";
import { createPrng, type Prng } from "../../support/prng.ts";
import { holds } from "../../support/property.ts";
import { fc } from "../../support/seeded.ts";
import {
  A,
  B,
  ballotOf,
  bls,
  boundaryOf,
  CHAIN_ID,
  certified,
  certify,
  ed25519,
  freshState,
  GENESIS,
  OWN,
  optionsOf,
  proposal,
  REPORT,
  setOf,
  vote,
} from "./fixture.ts";

const totals = { signed: 0, conflict: 0, lostAnswers: 0, signedAfterLoss: 0, signedInLaterEpochs: 0 };

class Run {
  readonly #random: Prng;
  /** The true chain. */
  readonly #sets = [GENESIS];
  readonly #proofs = [];
  #view = 1;
  #disk = freshState();
  #losses = 0;
  #machine;
  #unsynced = [];
  #unsent = [];
  #holder = { node: 0, lease: 0 };
  readonly #requests = [];
  /** By epoch and view. */
  readonly #released = new Map();

  constructor(seed: number) {
    this.#random = createPrng(seed);
    this.#restart();
  }

  act(): void {
    const roll = this.#random.below(1_000);
    if (roll < 620) this.#ask();
    else if (roll < 760) this.#sync();
    else if (roll < 860) this.#show();
    else if (roll < 910) this.#advance();
    else if (roll < 940) this.#crash();
    else if (roll < 960) this.#passLease();
    else if (roll < 966) this.#endEpoch();
    else if (roll < 968) this.#send({ type: "stop", lease: this.#holder.lease, stop: { kind: "vote", view: this.#view } });
    else if (roll < 976) this.#loseRecord();
    else if (this.#disk.position.stop !== undefined) this.#resume();
  }

  #pick(items) {
    return items[this.#random.below(items.length)];
  }

  /** Half of the time in a view in which it has asked before, and otherwise at the edges of the window. */
  #ask(): void {
    const { floor, anchor, validators } = this.#disk.position;
    const earlier = this.#pick(this.#pick([this.#requests.slice(-6), this.#requests]));
    const fresh = {
      epoch: validators.set.epoch,
      view: this.#pick([floor, anchor, this.#view, anchor + 63, anchor + 500]) + this.#random.below(3),
    };
    const { epoch, view } = (this.#random.below(2) === 0 && (earlier?.ballot ?? earlier?.header)) || fresh;
    const kind = this.#pick([...VOTE_KINDS, "proposal"]);
    const block = { blockHash: this.#pick([A, A, A, B, ZERO_HASH]), height: this.#pick([1, 1, 2]) };
    const request =
      kind === "proposal"
        ? proposal(view, { epoch, timeMs: this.#random.below(2) })
        : vote(kind, view, { epoch, ...(kind !== "timeout" && block) });
    this.#send({ type: "sign", id: this.#requests.push(request) - 1, lease: this.#holder.lease, request });
  }

  #show(): void {
    const { validators } = this.#disk.position;
    const next = this.#proofs.find(({ proof }) => proof?.closing.epoch === validators.set.epoch);
    const forged = [
      { type: "certificate", certificate: certify(ballotOf("commit", this.#view + 500, { epoch: validators.set.epoch }), validators, [1]) },
      boundaryOf(validators, setOf(validators.set.epoch + 1, this.#disk.position.store), this.#view, [1, 2]),
    ];
    const proof = this.#pick([next, next, this.#proofs.at(-1), this.#pick(this.#proofs), this.#pick(forged)]);
    if (proof !== undefined) this.#send({ type: "show", proof });
  }

  #advance(): void {
    this.#view += this.#pick([1, 1, 2, 70, 260]);
    this.#proofs.push(certified(this.#pick(["commit", "commit", "vote", "timeout"]), this.#view - 1, this.#sets.at(-1)));
  }

  /** The views of tail blocks come again. */
  #endEpoch(): void {
    const next = setOf(this.#sets.length, this.#pick([ANY_STORE, this.#disk.position.store]));
    this.#proofs.push(certified("vote", this.#view + 5, this.#sets.at(-1)), boundaryOf(this.#sets.at(-1), next, this.#view));
    this.#sets.push(next);
    this.#view += 1;
  }

  #passLease(): void {
    this.#send({ type: "release", lease: this.#holder.lease });
    this.#send({ type: "report", id: 0, report: REPORT }, 1 - this.#holder.node);
  }

  #send(message, node = this.#holder.node): void {
    const { change, effects } = this.#machine.step({ type: "message", connection: node, node, message }, 0);
    if (change !== undefined) this.#unsynced.push(change);
    for (const effect of effects) {
      if (effect.message.type === "granted") this.#holder = { node: effect.connection, lease: effect.message.grant.lease };
      if (effect.awaitsSync) this.#unsent.push(effect.message);
      else this.#receive(effect.message);
    }
  }

  #sync(): void {
    this.#disk = this.#unsynced.splice(0).reduce(applyChange, this.#disk);
    for (const message of this.#unsent.splice(0)) this.#receive(message);
  }

  /** Any beginning of what was written survives. */
  #crash(): void {
    totals.lostAnswers += this.#unsent.length;
    this.#disk = this.#unsynced.slice(0, this.#random.below(this.#unsynced.length + 1)).reduce(applyChange, this.#disk);
    this.#restart();
  }

  #loseRecord(): void {
    this.#disk = freshState({ store: String(++this.#losses).padStart(32, "f"), isStopped: true });
    this.#restart();
  }

  #resume(): void {
    this.#disk = resumedState(this.#disk, { epoch: this.#sets.length - 1, view: this.#view });
    this.#restart();
  }

  #restart(): void {
    this.#machine = createSignerMachine(optionsOf(this.#disk));
    this.#unsynced = [];
    this.#unsent = [];
    this.#send({ type: "report", id: 0, report: REPORT }, this.#random.below(2));
  }

  #receive(message): void {
    if (message.type === "granted") this.#checkGrant(message.grant);
    if (message.type !== "signed") return;
    if (message.result.refusal === "conflict") totals.conflict += 1;
    if (message.result.ok) this.#checkSignature(this.#requests[message.id], message.result.signature);
  }

  #checkSignature({ ballot, header }, signature: Uint8Array): void {
    const { epoch, view } = ballot ?? header;
    const domain = domainOf(CHAIN_ID, this.#sets[epoch]);
    const isValid = ballot
      ? bls.verify(OWN.blsPublicKey, voteSigningBytes(domain, ballot), signature) && votePayloadFromSsz(votePayloadToSsz(ballot))
      : ed25519.verify(fromHex(OWN.ed25519PublicKey), proposalSigningBytes(domain, view, hashHeader(header)), signature);
    if (!isValid) throw new Error(`the signature of view ${view} does not verify on the true chain`);
    const earlier = this.#released.get(`${epoch}/${view}`) ?? [];
    const other = earlier.find((each) =>
      ballot ? each.ballot && arePayloadsConflicting(each.ballot, ballot) : each.header && hashHeader(each.header) !== hashHeader(header),
    );
    if (other !== undefined) throw new Error(`evidence: ${JSON.stringify([other, ballot ?? header])}`);
    this.#released.set(`${epoch}/${view}`, [...earlier, { ballot, header, losses: this.#losses }]);
    totals.signed += 1;
    if (this.#losses > 0) totals.signedAfterLoss += 1;
    if (epoch > 0) totals.signedInLaterEpochs += 1;
  }

  /** A node can load the records, and takes no vote that this record has released for a foreign one (R17). */
  #checkGrant({ epoch, floor, records }): void {
    const loaded = createRecords({ epoch, finalView: floor, recovered: [...records, ...records] });
    for (const { ballot, losses } of [...this.#released.values()].flat()) {
      if (ballot?.epoch === epoch && ballot.view > floor && losses === this.#losses && !loaded.hasSigned(ballot))
        throw new Error(`the grant lacks ${JSON.stringify(ballot)}`);
    }
  }
}

t.test("RS2, RS3, RS4, RS6: whatever hostile nodes ask for, no two released signatures are evidence", async (t) => {
  const property = fc.property(fc.noShrink(fc.nat()), (seed) => {
    const run = new Run(seed);
    for (let step = 0; step < 400; step++) run.act();
  });
  await holds(t, property, 60);
  for (const [name, count] of Object.entries(totals)) t.ok(count > 100, `${name}: ${count}`);
});
