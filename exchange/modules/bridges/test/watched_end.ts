/** The real watcher of a real end, whose peer's chain is a list of signed headers over one true state. The nodes are mocks. */

import { ClientError } from "../../../../client/modules/errors.ts";
import { hashHeader } from "../../../../crypto/hashes.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { blockHeaderCodec } from "../../../../types/blocks/block.ts";
import { boundaryCodec } from "../../../../types/blocks/boundary.ts";
import { gasSlot } from "../../../../types/fees/work.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { statusRoute } from "../../../../types/rpc/status.ts";
import { signedTransactionCodec } from "../../../../types/transactions/transaction.ts";
import { certificateCodec } from "../../../../types/votes/vote.ts";
import { createWatcher } from "../client/relayer/watcher.ts";
import { evidenceCodec } from "../wire/evidence.ts";
import { encodePacket } from "../wire/packet.ts";
import { BRIDGE, bls, COIN, idOf, op, openPair, signersOf } from "./fixture.ts";

export const REVISED = { later: [{ state: revisionStateOf(1), parameters: { recordDeposit: 1_000n, recordsMax: 0 } }] };
/** Epoch 1 begins at 5. The end has a header of the height `relayed`. With fast finality only `commits` have a CC. */
export const HEIGHTS = { checkpoint: 8, relayed: 16, head: 36, commits: [4, 12, 34, 36] };
const SETS = [0, 1, 2].map((epoch) => signersOf("peer", epoch));
export const THIEVES = signersOf("thief", 2);
const FREE = { transaction: 0, gas: 0, sealed: 0, blob: 0 };
const ok = (value) => ({ ok: true, value, height: 0 });
const refused = (code) => ({ ok: false, reason: "unanswered", failure: { type: "refused", code } });
const clientOf = (chain, rpc, ...more) => ({
  chain: async () => ({ chainId: chain.ledger.chainId, genesis: { epoch: 0, parameters: { feePerTransaction: 0, feePerOperation: 0 } } }),
  read: async (request) => (await request(rpc, ...more)).value,
});

export class WatchedEnd {
  /** `closing` is the height of the last block of epoch 1, if that has ended. */
  constructor({ revision, closing = Number.POSITIVE_INFINITY }) {
    const pair = openPair({ size: 100n, home: revision === 1 ? REVISED : { revision } });
    const { home, peer } = pair;
    pair.send(home, "alice", "bob", 1_000_000n);
    pair.settle();
    peer.dispute(8_000);
    peer.send("bob", op("claim", { claim: 0 }));
    pair.send(peer, "bob", "carol", 500n);
    Object.assign(this, { home, peer, revision, closing, root: peer.ledger.root, certified: new Map() });
    this.proofs = { all: peer.relayEvidence(0).proofs, none: peer.relayEvidence(0, { countMax: 0 }).proofs };
    const [to, rest] = [idOf("dave"), { market: 0, subaccount: 0, gas: 0, operations: new Uint8Array(0), deadlineMs: 2 ** 50 }];
    const theft = { kind: "transfer", isFromHome: false, decimals: 6, homeAsset: COIN, amount: 500n, sender: to, to, ...rest };
    this.proofs.forged = peer.forgePackets(home, [encodePacket(theft)]).proofs;
    this.forgedRoot = peer.ledger.root;
    this.startMs = home.timeMs - 1_000;
    this.headers = [];
    for (let height = 1, parentHash = ZERO_HASH; height <= HEIGHTS.head; parentHash = hashHeader(this.headers[height++])) {
      const epoch = height <= 4 ? 0 : height <= closing ? 1 : 2;
      const end = height === 4 || height === closing ? { nextSetHash: SETS[epoch + 1].hash, closingHash: ZERO_HASH } : undefined;
      this.headers[height] = this.headerAt(height, { epoch, parentHash, end, executedRoot: this.root });
    }
    this.opened = home.record;
  }

  timeAt = (height) => this.startMs + 10 * height;

  headerAt(height, changes) {
    const position = { height, view: height, parentView: height - 1, executedHeight: 0, timeMs: this.timeAt(height) };
    return this.peer.header({ ...position, executedRoot: this.forgedRoot, ...changes });
  }

  trueAt(height, kind = "commit") {
    const [key, header] = [`${height} ${kind}`, this.headers[height]];
    if (!this.certified.has(key)) this.certified.set(key, this.peer.finality([header], { signers: SETS[header.epoch], kind }));
    return this.certified.get(key);
  }

  forge = (header, signers = SETS[header.epoch]) => this.peer.finality([header], { signers });

  /** Sets the end back to its checkpoint, and has it follow the true chain up to `relayed`. */
  reset(relayed = HEIGHTS.relayed) {
    const { home } = this;
    const checkpoint = { checkpointEpoch: 1, checkpointSetHash: SETS[1].hash, checkpointMs: this.timeAt(HEIGHTS.checkpoint) };
    home.edits.push(({ replaced, claims }) => {
      for (const table of [replaced, claims]) for (const { key } of table.list({ limit: 9 }).entries) table.delete(key);
    });
    home.forge({ ...this.opened, ...checkpoint, epoch: 1, setHash: SETS[1].hash, height: 0, headerMs: 0 });
    this.accepted = [];
    if (this.closing < relayed) this.submit("advance", this.trueAt(this.closing));
    if (relayed > 0) this.submit("relay", this.trueAt(relayed), this.proofs.none);
  }

  /** Each has a gas slot where the chain takes one. */
  submit(name, finality, proofs) {
    const { home } = this;
    const slots = op(name, { evidence: evidenceCodec.encode({ ...this.peer.evidence(finality), proofs }) });
    const [operations, seen] = [this.revision === 1 ? [...slots, gasSlot(1)] : slots, home.events.length];
    const [result] = home.run([["relayer", operations]]).codes;
    for (const fields of home.events.slice(seen))
      if (fields.name === "accepted")
        this.accepted.unshift({ fields, height: home.ledger.height, timeMs: home.timeMs, transaction: operations });
    return result;
  }

  /** One round of a new watcher. Returns the operations that it has sent with their results, and the reason of its error. */
  async watch({ oldestHeight = 1, isFast = false, hasHistory = true, fromHeight = 1, isBusy = false } = {}) {
    const sent = [];
    const [source, target] = [this.#source({ oldestHeight, isFast }), this.#target({ hasHistory, fromHeight, isBusy, sent })];
    const watcher = createWatcher({ source, target, knownHeaders: new Map(), report: () => {} });
    await watcher(0).catch((error) => {
      if (!(error instanceof ClientError)) throw error;
      sent.push(error.reason);
    });
    return sent;
  }

  #source({ oldestHeight, isFast }) {
    const shown = (height, { certificate }) =>
      ok({ header: blockHeaderCodec.encode(this.headers[height]), certificate: certificateCodec.encode(certificate) });
    const rpc = {
      call: async (route, { height, fast }) => {
        if (route === statusRoute) return ok({ finalHeight: HEIGHTS.head, oldestHeight });
        if (height < oldestHeight) return refused("pruned");
        const commit = isFast ? Math.min(...[...HEIGHTS.commits, this.closing].filter((each) => each >= height)) : height;
        return shown(height, fast === 1 && commit > height ? this.trueAt(height, "fastVote") : this.trueAt(commit));
      },
      boundaries: async (epoch) => {
        if (epoch !== 1 || this.closing > HEIGHTS.head) return ok([]);
        const [closing, { certificate }] = [this.headers[this.closing], this.trueAt(this.closing)];
        return ok([boundaryCodec.encode({ closing, tail: undefined, certificate, nextSet: SETS[2].set })]);
      },
    };
    const light = {
      verifyStateRoot: async () => ({ ...ok(this.root), header: this.headers.at(-1) }),
      validatorsAt: async (epoch) =>
        epoch > this.headers.at(-1).epoch
          ? { ok: false, reason: "wrongEpoch" }
          : { ok: true, trust: { chainId: this.peer.ledger.chainId, validators: SETS[epoch], bls } },
    };
    const call = async () => ok({ record: this.proofs.all.record, entries: [] });
    return { bridge: BRIDGE, client: clientOf(this.peer, rpc, call, light) };
  }

  #target({ hasHistory, fromHeight, isBusy, sent }) {
    const { home, revision } = this;
    const rpc = {
      call: async (route) => (route === statusRoute ? ok({ revision }) : refused("pruned")),
      fees: async () => ok({ floors: FREE, prices: FREE, targets: FREE, weights: [] }),
      account: async () => ok({ available: 0n }),
      transactionBytes: async (operations) => {
        const payload = { chainId: ZERO_HASH, sender: ZERO_HASH, nonce: 0, expiryHeight: 1, feeMax: 0n, operations };
        return ok(signedTransactionCodec.encode({ payload, signature: new Uint8Array(64) }));
      },
    };
    const send = async ([[name, input]]) => {
      if (isBusy) throw new ClientError("busy", { type: "notSent", reason: "busy", advice: "" });
      const result = home.send("relayer", op(name, input));
      sent.push(`${name} ${result}`);
      if (result !== "ok") throw new ClientError(result, { type: "executed", reason: result, advice: "" });
      return { height: home.ledger.height, results: [result] };
    };
    const raw = {
      status: async () => ok(home.read("status")),
      claimsOf: async () => ok(home.read("claimsOf")),
      replaced: { get: async (key) => ok(home.module.tables.replaced.get(key)) },
      events: { accepted: async () => (hasHistory ? ok({ events: this.accepted, fromHeight }) : refused("notFound")) },
      operations: { fork: (input) => ["fork", input], claim: (input) => ["claim", input] },
    };
    return { bridge: BRIDGE, raw, client: { ...clientOf(home, rpc), send } };
  }
}
