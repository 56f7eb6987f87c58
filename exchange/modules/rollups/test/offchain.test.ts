/** The sequencer, the verifier and the exit against the real ledger, killed at every write and told lies. */

import t from "tap";
import { verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { FaultyDisk } from "../../../../simulator/cluster/faulty_files.ts";
import { bytesEqual, fromHex } from "../../../../types/bytes.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { nonceOf } from "../crypto/keys.ts";
import { writeTree } from "../crypto/tree.ts";
import { RecordFile } from "../node/offchain/record_file.ts";
import { decodeExport, encodeExport, ReplicaStore } from "../node/offchain/replica_store.ts";
import { createSequencerApp } from "../node/offchain/server.ts";
import { nextClaim } from "../replica/moves.ts";
import { Replica } from "../replica/replica.ts";
import { falseRoots } from "../sim/false_roots.ts";
import { callAt } from "../wire/entries.ts";
import { receiptSigningBytes } from "../wire/receipts.ts";
import { FUEL, moveInput, NOTHING, Party, sharesInput, signer, TERMS, Venue } from "./parties.ts";
import { ann, bob, claimFalsely, makeMoves, postedVenue, replayed, until } from "./steps.ts";

t.setTimeout(360_000);

const CLAIMING = { claimsMax: 1, forces: false };
const STAKE = TERMS.bond / 16n;

/** Runs the scenario without a death, and then with one at each write. It returns its party and what went wrong. */
async function killEverywhere(t, story, writesMin) {
  const { party, errors } = await story({});
  t.same(errors, []);
  t.ok(party.writes >= writesMin, `${party.writes} writes`);
  const failed = [];
  for (let dieAt = 0; dieAt < party.writes; dieAt++) {
    const run = await story({ dieAt });
    if (run.party.deaths === party.deaths || run.errors.length > 0) failed.push({ dieAt, errors: run.errors });
  }
  t.same(failed, []);
}

const errorsOf = (checks) => Object.keys(checks).filter((name) => !checks[name]);

/** Ann gives shares to the ledger account "payee" in three requests, and sends each again until it has an outcome. */
async function sequenceMoves(venue, operator, between = async () => {}) {
  const receipts = [];
  for (const nonces of [[0, 1], [2], [3]]) {
    const calls = nonces.map((nonce) => venue.call(ann, nonce, { input: moveInput(venue.chain.account("payee"), 10n ** BigInt(nonce)) }));
    let results = [{}];
    const hasRun = () => results.every(({ status, reason }) => status === "sequenced" || reason === "nonceUsed");
    await until(
      venue,
      hasRun,
      async () => {
        await operator.round();
        results = (await operator.accept(calls, 3)) ?? results;
      },
      1,
    );
    receipts.push(...results.flatMap((result, at) => (result.status === "sequenced" ? [{ ...result, call: calls[at] }] : [])));
    await between(nonces);
  }
  return receipts;
}

const isKept = (venue, { batch, index, call }) => bytesEqual(callAt(venue.batches.get(batch)?.calls ?? NOTHING, index), call);

t.test("OR20, OR24: killed at every write, a sequencer keeps each receipt, and its claim pays the withdrawal", (t) =>
  killEverywhere(
    t,
    async (options) => {
      const venue = new Venue();
      const party = new Party(venue, "operator", options);
      venue.fund(ann, 5_000n);
      const receipts = await sequenceMoves(venue, party);
      venue.queue("payee", "withdraw", { input: sharesInput(1_111n) });
      await until(
        venue,
        () => venue.view.steps === 8,
        () => party.round(),
        1,
      );
      await until(
        venue,
        () => party.process?.follower.final?.steps === 8,
        () => party.round(CLAIMING),
        2_000,
      );
      const payee = new Party(venue, "payee", { exit: {} });
      await until(
        venue,
        () => venue.gainOf("payee") > 0n,
        () => payee.do(({ exit }) => exit.round()),
      );
      const isSigned = (receipt) =>
        verifyEd25519(fromHex(signer("operator").account), receiptSigningBytes(venue.machine, receipt.call, receipt), receipt.signature);
      const errors = errorsOf({
        kept: receipts.length > 0 && receipts.every((receipt) => isKept(venue, receipt) && isSigned(receipt)),
        paid: venue.gainOf("payee") === 1_111n,
        bondBack: venue.gainOf("operator") === 0n,
      });
      return { party, errors };
    },
    40,
  ),
);

t.test("OR26: killed at every write around a forced batch, a sequencer runs each call that has a receipt once", (t) =>
  killEverywhere(
    t,
    async (options) => {
      const venue = new Venue();
      const party = new Party(venue, "operator", options);
      venue.fund(ann, 5_000n);
      await sequenceMoves(venue, party, async ([nonce]) => {
        if (nonce !== 2) return;
        // The sequencer is away with a call that is not posted.
        venue.queue("other", "deposit", { amount: 7n });
        for (const ms of [2_000, 2_000]) venue.chain.advance(ms);
        const { batches: batch, queued, taken } = venue.view;
        venue.must("other", "batch", { batch, timeMs: venue.chain.timeMs, inbox: queued - taken, calls: NOTHING });
      });
      await until(
        venue,
        () => party.process?.sequencer.waiting === 0 && party.process.sequencer.head() !== undefined,
        () => party.round(),
        1,
      );
      const { last } = replayed(venue);
      const isReported = options.dieAt !== undefined || party.events.some(({ type, calls }) => type === "resequenced" && calls === 1);
      return { party, errors: errorsOf({ once: nonceOf(last.tree, ann.account) === 4 && last.steps === 8, isReported }) };
    },
    40,
  ),
);

t.test("OR26: a batch that has become too old is planned again, and a killed sequencer adds to no logged batch", async (t) => {
  const venue = new Venue();
  const operator = new Party(venue, "operator", { batchMs: 1_000 });
  venue.fund(ann, 50n);
  await until(
    venue,
    () => venue.view.taken === 3,
    () => operator.round(),
  );
  await operator.round();
  const callOf = (nonce) => venue.call(ann, nonce, { input: moveInput(bob.account, 1n) });
  const [first] = await operator.accept([callOf(0)]);
  operator.kill();
  await operator.do(({ verifier }) => verifier.round({ claimsMax: 0 }));
  await operator.do(
    ({ sequencer, chain }) => Object.assign(chain, { view: async () => ({ ...venue.view, fuel: 0 }) }) && sequencer.round(),
  );
  t.match(await operator.accept([callOf(0), callOf(1)]), [first, { batch: first.batch + 1, index: 0 }]);
  operator.kill();
  venue.chain.advance(60_000);
  await until(
    venue,
    () => venue.view.steps === 5,
    () => operator.round(),
  );
  t.match(
    operator.events.filter(({ type, reason }) => type === "resequenced" || reason),
    [{ reason: "badTime" }, { calls: 2 }],
  );
  t.equal(nonceOf(replayed(venue).last.tree, ann.account), 2);
});

t.test("OR10, OR23: killed at every write, a verifier refutes a false claim, defends its own, and wins both stakes", (t) =>
  killEverywhere(
    t,
    async (options) => {
      const venue = postedVenue();
      const party = new Party(venue, "watcher", options);
      const roots = claimFalsely(venue, 4);
      await until(
        venue,
        () =>
          venue.view.refuted === 1 &&
          venue.view.claimed === 2 &&
          venue.view.disputes.length === 0 &&
          venue.gainOf("liar") === -TERMS.bond - STAKE,
        async () => {
          await party.round(CLAIMING);
          makeMoves(venue, "liar", roots);
        },
        100,
      );
      await until(
        venue,
        () => party.process?.follower.final?.steps === 7,
        () => party.round(),
        2_000,
      );
      return { party, errors: errorsOf({ won: venue.gainOf("watcher") === (TERMS.bond + STAKE) / 2n }) };
    },
    30,
  ),
);

t.test("OR9, OR27: killed at every write, an exit gets the money out with no sequencer, against a challenger", (t) =>
  killEverywhere(
    t,
    async (options) => {
      const venue = postedVenue();
      const call = { method: "withdraw", input: sharesInput(300n), fuel: FUEL };
      const party = new Party(venue, "user", { ...options, exit: { call, queued: venue.view.queued } });
      const replica = new Replica(venue.machine);
      let isDone = false;
      for (let rounds = 0; !isDone && rounds < 200; rounds++) {
        isDone = await party.do(async ({ exit }) => (await exit.round()) === undefined);
        makeMoves(venue, "liar", falseRoots(replayed(venue, replica), 2));
        venue.chain.advance(venue.view.disputes.length > 0 ? 100 : 2_000);
      }
      const { forced, claims, escrows } = venue.view;
      const errors = errorsOf({
        isDone,
        forced: forced === 1,
        left: claims.length === 0 && escrows[0].held === 0n,
        paid: venue.gainOf("user") === STAKE / 2n,
      });
      return { party, errors };
    },
    30,
  ),
);

t.test("OR27: an exit waits for another's true claim, claims when that is lost, and reports a call that fails", async (t) => {
  const venue = postedVenue();
  venue.queue("user", "withdraw", { input: sharesInput(100n) });
  const call = { method: "withdraw", input: sharesInput(999n), fuel: FUEL };
  const user = new Party(venue, "user", { exit: { call, queued: venue.view.queued } });
  const round = () => user.do(({ exit }) => exit.round());
  await until(venue, () => venue.view.taken === 6, round);
  const replica = replayed(venue);
  venue.must("other", "claim", nextClaim(venue.view, { account: venue.chain.account("other"), replica }, 1).input);
  venue.must("liar", "dispute", { claim: 1, step: replica.last.steps, root: ZERO_HASH });
  await until(venue, () => venue.view.disputeMs >= venue.view.disputes[0].deadlineMs, round);
  t.equal(venue.view.claimed, 1);
  venue.must("liar", "settle", { claim: 1, challenger: venue.chain.account("liar") });
  await until(venue, () => user.process.exit.result.paid.length > 0, round);
  t.match(user.process.exit.result, { paid: [{ amount: 100n }], failure: /all that you have/ });
  t.equal(venue.gainOf("user"), -200n);
});

t.test("OR22: after pruning, a new verifier begins with an export, and refuses one that does not lead to the final root", async (t) => {
  const venue = postedVenue();
  const old = new Party(venue, "watcher");
  await until(
    venue,
    () => old.process?.follower.replica.first.batches === 4,
    () => old.round(CLAIMING),
    2_000,
  );
  venue.must("operator", "batch", { batch: 4, timeMs: venue.chain.timeMs, inbox: 0, calls: venue.call(ann, 3, { input: NOTHING }) });
  await old.round();
  const roots = claimFalsely(venue, 7);
  const late = new Party(venue, "late");
  await late.round();
  t.equal(late.process.follower.final.batches, 4, "a node's freed batches count once they lead to the final root");
  venue.batches.clear();

  const bytes = encodeExport(new ReplicaStore(old.process.folder, venue.machine).export(), venue.machine);
  const imported = decodeExport(bytes, venue.machine, "file");
  t.throws(() => decodeExport(bytes.with(-1, bytes.at(-1) ^ 1), venue.machine, "file"), /file is damaged/);
  t.throws(() => decodeExport(bytes, { ...venue.machine, rollup: 2 }, "file"), /another rollup/);
  const stranded = new Party(venue, "stranded");
  await stranded.round();
  t.match(stranded.events, [{ reason: "pruned" }]);
  const { checkpoint } = imported;
  const forged = { ...imported, checkpoint: { ...checkpoint, tree: writeTree(checkpoint.tree, new Uint8Array(32), Uint8Array.of(1)) } };
  const misled = new Party(venue, "misled", { imported: forged });
  await t.rejects(misled.round(), { code: "safety", message: /imported checkpoint/ });
  t.equal(new ReplicaStore(misled.process.folder, venue.machine).readCheckpoint().batches, 0);

  const fresh = new Party(venue, "fresh", { imported });
  await until(
    venue,
    () => fresh.events.some(({ type }) => type === "refuted"),
    async () => {
      await fresh.round();
      makeMoves(venue, "liar", roots);
    },
  );
  t.same(
    ["fresh", "misled"].map((name) => venue.gainOf(name)),
    [TERMS.bond / 2n, 0n],
  );
});

t.test("OR22, OR23: a node that forges calls, hides a false claim and slanders a true one costs the verifier no stake", async (t) => {
  const venue = postedVenue();
  const roots = claimFalsely(venue, 5);
  venue.must("other", "claim", nextClaim(venue.view, { account: venue.chain.account("other"), replica: replayed(venue) }, 1).input);
  venue.hasDisputed = true;
  let isLying = false;
  const wrap = (port) => ({
    async view() {
      isLying = !isLying;
      const view = await port.view();
      const claims = view.claims.filter(({ claim }) => claim === 2).map((claim) => ({ ...claim, root: ZERO_HASH }));
      return isLying ? { ...view, claims, disputes: [] } : view;
    },
    batches: async (from) => (await port.batches(from)).map((data) => (isLying ? { ...data, calls: data.calls.with(40, 0) } : data)),
  });
  const enlarged = ({ record, inbox }) => ({ record, inbox: [{ ...inbox[0], amount: 9n }] });
  const misled = new Party(venue, "misled", { wrap: (port) => ({ provenBatch: (batch) => port.provenBatch(batch).then(enlarged) }) });
  await misled.round();
  t.match(misled.events, [{ reason: "wrongBatch" }]);
  const watcher = new Party(venue, "watcher", { wrap });
  await until(
    venue,
    () => venue.view.finalSteps === 7,
    async () => {
      await watcher.round();
      makeMoves(venue, "liar", roots);
    },
    200,
  );
  t.match(watcher.events[0], { reason: "wrongBatch" });
  t.same(
    ["watcher", "other"].map((name) => venue.gainOf(name)),
    [TERMS.bond / 2n, 0n],
  );
});

t.test("OR22: a false final root, or the folder of another testnet, stops a verifier", async (t) => {
  const [venue, other] = [postedVenue(), new Venue()];
  const watcher = new Party(venue, "watcher");
  await watcher.round();
  claimFalsely(venue, 0);
  await until(
    venue,
    () => venue.view.disputeMs >= venue.view.claims[0].endsMs,
    () => {},
    2_000,
  );
  venue.must("liar", "confirm", { claim: 1 });
  await t.rejects(watcher.round(), { code: "safety", message: /not disputed in time/ });
  other.queue("user", "deposit", { amount: 1n });
  other.chain.advance(77);
  other.must("operator", "batch", { batch: 1, timeMs: other.chain.timeMs, inbox: 1, calls: NOTHING });
  const moved = Object.assign(new Party(other, "watcher"), { disk: watcher.disk });
  await t.rejects(moved.round(), { code: "usage", message: /other batches than this chain/ });
});

t.test("OR25: a sequencer refuses what is forged, out of order or above a share, and bad requests over HTTP", async (t) => {
  const venue = new Venue();
  const operator = new Party(venue, "operator", { batchMs: 1_000 });
  const callOf = (user, nonce, fuel = FUEL) => venue.call(user, nonce, { input: moveInput(bob.account, 1n), fuel });
  const outcomes = async (calls, after) => (await operator.accept(calls, after)).map(({ reason, outcome }) => reason ?? outcome);
  t.same(await outcomes([callOf(ann, 0)]), ["behind"]);
  await operator.round();
  t.same(await outcomes([callOf(ann, 0)], 2), ["behind"]);
  const forged = callOf({ ...ann, sign: bob.sign }, 0, 10_000_000);
  t.same(await outcomes([new Uint8Array(256), forged, callOf(ann, 1), callOf(ann, 0), callOf(ann, 0), callOf(ann, 0, FUEL + 1)]), [
    "malformed",
    "badSignature",
    "nonceAhead",
    "failed",
    "failed",
    "nonceUsed",
  ]);
  t.same(await outcomes([callOf(bob, 0, 10_000_000), callOf(ann, 1, 10_000_000), callOf(ann, 2)]), [
    "rateExceeded",
    "failed",
    "rateExceeded",
  ]);
  const crowd = Array.from({ length: 10 }, (_, at) => signer(`user ${at}`));
  const heavy = await outcomes(crowd.flatMap((user) => [callOf(user, 0), callOf(user, 1, 10_000_000)]));
  t.equal(heavy.indexOf("busy"), 17, "10 s of the rate wait at most");

  const app = createSequencerApp(operator.process);
  const statusOf = async (path, body) => (await app.request(`/v1/sequencer${path}`, body && { method: "POST", body })).status;
  const requests = [
    ["/calls", new Uint8Array(255)],
    ["/calls", new Uint8Array(193 * 256)],
    ["/views/init"],
    ["/nonces/ann"],
    ["/views/totals?after=9"],
    ["/views/totals"],
  ];
  t.same(await Promise.all(requests.map((request) => statusOf(...request))), [400, 413, 400, 400, 503, 200]);
  venue.chain.advance(TERMS.forceMs);
  t.same(await outcomes([callOf(ann, 2)]), ["behind"], "the chain has not been read for too long");
});

t.test("OR20: a torn last record is cut off, and earlier damage is refused", async (t) => {
  const open = (bytes) => {
    const disk = new FaultyDisk(new Map(bytes && [["data/log", bytes]]));
    return { disk, ...RecordFile.open({ files: disk.files(), directory: "data" }, "log", Uint8Array.of(1)) };
  };
  const { disk, file } = open();
  for (const byte of [2, 3]) file.append(Uint8Array.of(byte));
  const bytes = disk.image().get("data/log");
  const torn = open(bytes.subarray(0, -1));
  torn.file.append(Uint8Array.of(4));
  t.same(open(torn.disk.image().get("data/log")).records, [Uint8Array.of(2), Uint8Array.of(4)]);
  t.throws(() => open(bytes.with(60, bytes[60] ^ 1)), /damaged at byte 45/);
});
