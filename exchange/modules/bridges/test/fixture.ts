/** Two in-process ledgers with a bridge between them, whose headers are signed with real BLS keys. Each is lending's fixture, so both have
 *  markets, a venue with one key, margin and lending. After each step of a pair, the source chain's money must cover the vouchers. */

import { strict as assert } from "node:assert";
import { postedOf } from "../../../../chaos/modules/posted.ts";
import { openAccount } from "../../../../client/operations.ts";
import { createBlstBackend } from "../../../../crypto/bls_blst.ts";
import { verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { hashHeader, sha256, validatorSetContext } from "../../../../crypto/hashes.ts";
import { PLAIN_BLOCK } from "../../../../types/blocks/block_header.ts";
import { asciiBytes } from "../../../../types/bytes.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { encodePayload } from "../../../../types/modules/layout.ts";
import { encodeLongOperation } from "../../../../types/modules/long_operation.ts";
import { voteSigningBytes } from "../../../../types/votes/signing.ts";
import { Signers } from "../../../../types/votes/validator_set.ts";
import { LendingFixture } from "../../lending/sim/fixture.ts";
import { activeOf, COIN, idOf, TRADERS, USD } from "../../margin/sim/fixture.ts";
import { bridges, NO_THAW } from "../api.ts";
import { nextHeadOf } from "../crypto/packets.ts";
import { collectRelayProofs, proofsBytesMaxOf } from "../crypto/relay_proofs.ts";
import { state } from "../state/index.ts";
import { evidenceCodec } from "../wire/evidence.ts";
import { VALID_MS_DEFAULT } from "../wire/terms.ts";

export { COIN, idOf, USD };
export const BRIDGE = "venue";
/** The peer's number for the voucher of the source chain's COIN. */
export const VOUCHER = 7;
export const HOLD_MS = 6_000;
export const PARAMETERS = { packetFee: 3, gasFee: 1, holdMs: HOLD_MS, ...NO_THAW };
export const BUCKET = 10n ** 12n;
export const bls = createBlstBackend();

/** The slots of an operation on BRIDGE. */
export function op(name, input = {}) {
  const layout = bridges.operations[name];
  const payload = encodePayload(layout, { bridge: BRIDGE, validMs: VALID_MS_DEFAULT, ...input });
  return encodeLongOperation({ module: bridges.id, operation: layout.number, payload });
}

const keysByName = new Map();

/** A validator set with its secret keys. */
export function signersOf(name, epoch, count = 4) {
  const keys = Array.from({ length: count }, (_, index) => {
    const label = `${name} ${epoch} ${index}`;
    const secret = bls.deriveSecretKey(sha256(asciiBytes(label)));
    if (!keysByName.has(label)) keysByName.set(label, { secret, blsPublicKey: bls.publicKeyOf(secret) });
    return keysByName.get(label);
  });
  const rest = { blsPossession: new Uint8Array(96), ed25519PublicKey: ZERO_HASH, sealingPublicKey: new Uint8Array(32), weight: 1 };
  return { ...validatorSetContext({ epoch, validators: keys.map(({ blsPublicKey }) => ({ ...rest, blsPublicKey })) }), keys };
}

/** The module, with a hook that runs the waiting edits of its tables. */
const editable = (edits) => ({
  ...state,
  create(context) {
    const handlers = state.create(context);
    const afterBlock = () => {
      for (const edit of edits.splice(0)) edit(context.tables);
    };
    return { ...handlers, afterBlock };
  },
});

/** One chain. `signers` certify its headers. */
export class Chain extends LendingFixture {
  constructor(name, { later = [], validators = 4, hasBridges = true, ...options } = {}) {
    const edits = [];
    const own = { state: editable(edits), ...(hasBridges ? { parameters: PARAMETERS } : {}) };
    super({ ...options, traders: [name, "relayer"], backends: { bls, verifyEd25519 }, later: [...later, own] });
    this.edits = edits;
    this.name = name;
    /** The events of bridges so far. */
    this.events = [];
    this.signers = signersOf(name, 0, validators);
  }

  run(plans, afterMs) {
    const outcome = super.run(plans, afterMs);
    const layouts = Object.values(bridges.events);
    for (const { module, event, payload } of outcome.result.moduleEvents ?? [])
      if (module === bridges.id) this.events.push({ name: layouts[event].name, ...layouts[event].decode(payload, 0) });
    return outcome;
  }

  get module() {
    return activeOf(this.ledger, bridges);
  }

  get record() {
    return this.read("status").bridges.find(({ bridge }) => bridge === BRIDGE);
  }

  get checkpoint() {
    const { set, hash } = this.signers;
    return { peerChain: this.ledger.chainId, checkpointEpoch: set.epoch, checkpointSetHash: hash, checkpointMs: this.timeMs };
  }

  read(name, input = {}) {
    const result = this.module.query(name, { bridge: BRIDGE, from: 0, ...input });
    assert.ok(result.ok, result.message);
    return result.output;
  }

  route(asset) {
    return this.read("routesOf").routes.find((route) => route.asset === asset);
  }

  has(who, asset) {
    return postedOf(this.ledger, who.length === 64 ? who : idOf(who), asset);
  }

  /** The results of the events `received` or `settled`. */
  resultsOf(name) {
    return this.events.filter((event) => event.name === name).map(({ result }) => result);
  }

  /** The header of the next block, which names the present state. */
  header(changes = {}) {
    const { height, root } = this.ledger;
    const position = {
      epoch: this.signers.set.epoch,
      height: height + 1,
      view: height + 2,
      parentView: height + 1,
      timeMs: this.timeMs + 1,
    };
    const body = { proposer: 0, parentHash: ZERO_HASH, bodyRoot: ZERO_HASH, transactionCount: 0, bodyBytes: 0 };
    return { ...PLAIN_BLOCK, ...position, ...body, executedHeight: height, executedRoot: root, ...changes };
  }

  /** The headers with a commit certificate over the last. By default the least quorum signs. */
  finality(headers = [this.header()], { signers = this.signers, count, kind = "commit", chainId = this.ledger.chainId } = {}) {
    const last = headers.at(-1);
    const ballot = { kind, epoch: last.epoch, view: last.view, height: last.height, blockHash: hashHeader(last) };
    const message = voteSigningBytes({ chainId, epoch: signers.set.epoch, validatorSetHash: signers.hash }, ballot);
    const keys = signers.keys.slice(0, count ?? Math.floor((2 * signers.keys.length) / 3) + 1);
    const signature = bls.aggregate(keys.map(({ secret }) => bls.sign(secret, message)));
    return { set: signers.set, headers, certificate: { ballot, signers: Signers.of(keys.keys()), signature } };
  }

  evidence(...finalities) {
    return { chainId: this.ledger.chainId, finalities };
  }

  /** What a relay shows of the present state, with the packets from `from` on. */
  relayEvidence(from, { countMax, finality = this.finality() } = {}) {
    const evidence = this.evidence(finality);
    const source = { prove: this.ledger.query("frozenState").modules.prove, tables: this.module.tables };
    return { ...evidence, proofs: collectRelayProofs(source, { bridge: BRIDGE, from, countMax, bytesMax: proofsBytesMaxOf(evidence) }) };
  }

  /** Ends the epoch with the next block. Returns the evidence for `advance`. */
  changeSet() {
    const next = signersOf(this.name, this.signers.set.epoch + 1);
    const evidence = this.evidence(this.finality([this.header({ end: { nextSetHash: next.hash, closingHash: ZERO_HASH } })]));
    this.signers = next;
    this.run();
    return evidence;
  }

  /** As a corrupt quorum could: changes the record. */
  forge(changes) {
    this.edits.push((tables) => tables.bridges.put({ bridge: BRIDGE }, { ...tables.bridges.get({ bridge: BRIDGE }), ...changes }));
    this.run();
  }

  /** As a corrupt quorum could: the evidence of a relay with these bytes as the packets that `receiver` runs next. */
  forgePackets(receiver, packets) {
    const { received: first, receivedHead: previous } = receiver.record;
    this.forge({ sent: first + packets.length, sentHead: packets.reduce(nextHeadOf, previous) });
    const evidence = this.relayEvidence(first, { countMax: 0 });
    receiver.reach(this.timeMs);
    return { ...evidence, proofs: { ...evidence.proofs, first, previous, packets } };
  }

  /** Runs `relay`, `advance` or `fork`, and returns its result. */
  submit(name, evidence) {
    return this.send("relayer", op(name, { evidence: evidenceCodec.encode(evidence) }));
  }

  /** Runs an empty block at this time, unless the chain is there already. */
  reach(timeMs) {
    if (timeMs > this.timeMs) this.run([], timeMs - this.timeMs);
  }

  /** Lets so much dispute time pass. */
  dispute(ms) {
    for (let left = ms; left > 0; left -= 2_000) this.run([], Math.min(left, 2_000));
  }
}

/** Relays from one chain to the other, whose clock catches up first. Returns the result. */
export function relay(from, to, options) {
  to.reach(from.timeMs);
  return to.submit("relay", from.relayEvidence(to.record.received, options));
}

/** BR6: what the source chain has locked equals the vouchers, plus claims and transfers on their way. */
export function checkBacking({ home, peer }) {
  const [locked, issued] = [home.route(COIN), peer.route(VOUCHER)];
  assert.equal(home.has(home.module.account, COIN), locked.held + locked.leaving + locked.claimed, "home has what it has locked");
  assert.equal(-peer.has(peer.module.account, VOUCHER), issued.held, "the route counts the vouchers");
  const unproven = (from, to) => from.leaving - (to.receivedTotal - from.deliveredTotal);
  const owed = issued.held + issued.claimed + locked.claimed + unproven(locked, issued) + unproven(issued, locked);
  assert.equal(locked.held + locked.leaving + locked.claimed, owed, "what is locked is what is owed");
}

/** An open bridge with a route for the source chain's COIN, on which each of TRADERS has an account in the voucher. */
export function openPair({ size = BUCKET, ratePerSecond = 0n, home: homeOptions, peer: peerOptions } = {}) {
  const [home, peer] = [new Chain("home", homeOptions), new Chain("peer", peerOptions)];
  const terms = { decimals: 6, homeAsset: COIN, amountMin: 10n, size, ratePerSecond };
  home.must(["venue", op("open", peer.checkpoint), op("route", { ...terms, asset: COIN, isHome: true })]);
  peer.must(["venue", op("open", home.checkpoint), op("route", { ...terms, asset: VOUCHER, isHome: false })]);
  peer.must(["venue", TRADERS.map((name) => openAccount({ account: idOf(name), asset: VOUCHER }))]);
  const pair = {
    home,
    peer,
    /** Sends the source chain's COIN, or from the peer its voucher. */
    send: (from, sender, payee, amount, changes) =>
      from.send(sender, op("send", { asset: from === home ? COIN : VOUCHER, amount, to: idOf(payee), ...changes })),
    /** Relays both ways until every packet is settled. */
    settle() {
      do {
        assert.equal(relay(home, peer), "ok");
        checkBacking(pair);
        assert.equal(relay(peer, home), "ok");
        checkBacking(pair);
      } while ([home, peer].some(({ record }) => record.settled < record.sent));
    },
  };
  pair.settle();
  return pair;
}
