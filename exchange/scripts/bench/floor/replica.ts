/** SP24: two-phase HotStuff without faults. It has the signatures, checks, syncs and messages of a real view, and no timeouts, pacing,
 *  execution or recovery. A signature that does not verify ends the process. */

import { hash } from "node:crypto";
import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { assert } from "../../../../types/assert.ts";
import type { BlsBackend } from "../../../../types/backends.ts";
import { CLIENT, encodeFrame, FRAME, type Frame, seedOf, VALIDATORS } from "./frames.ts";

export interface BareEffects {
  readonly self: number;
  readonly bls: BlsBackend;
  /** Sends to all other validators at once. */
  broadcast(bytes: Uint8Array): void;
  write(bytes: Uint8Array): void;
  sync(): void;
}

type Reply = (bytes: Uint8Array) => void;
type Phase = typeof FRAME.vote | typeof FRAME.commit;

interface Block {
  readonly id: Buffer;
  /** The hashes of its orders, in hex. */
  readonly orders: readonly string[];
}

interface ViewState {
  block?: Block;
  /** Signatures by validator. */
  readonly votes: Readonly<Record<Phase, Map<number, Uint8Array>>>;
}

const QUORUM = 3;
/** A real validator checks the CC of about one block in four (SP14). */
const CC_CHECK_EVERY = 4;
/** The sizes of a block's header, and of what a vote signs beside the block's id. */
const HEADER_BYTES = 200;
const VOTE_CONTEXT_BYTES = 100;
const ID_BYTES = 32;
const ED25519_BYTES = 64;
const BLS_BYTES = 96;

export class BareReplica {
  readonly #effects: BareEffects;
  readonly #secretKey: Uint8Array;
  readonly #blsKeys: readonly Uint8Array[];
  readonly #ed25519Keys = Array.from({ length: CLIENT + 1 }, (_, index) => ed25519PublicKeyOf(seedOf(index)));
  readonly #sign: (message: Uint8Array) => Uint8Array;
  readonly #views = new Map<number, ViewState>();
  /** Orders that are in no block for which this validator has voted. */
  readonly #pool = new Map<string, Uint8Array>();
  readonly #clients = new Map<string, Reply>();
  readonly #outbox: Uint8Array[] = [];
  #qc: Uint8Array = new Uint8Array(BLS_BYTES);
  #view = 1;
  #finalView = 0;

  constructor(effects: BareEffects) {
    const { bls, self } = effects;
    this.#effects = effects;
    this.#secretKey = bls.deriveSecretKey(seedOf(self));
    this.#blsKeys = Array.from({ length: VALIDATORS }, (_, index) => bls.publicKeyOf(bls.deriveSecretKey(seedOf(index))));
    this.#sign = createEd25519Signer(seedOf(self));
  }

  /** `reply` is given for a client's frame, and gets the result of its order. A QC is ignored: each validator makes its own. */
  receive({ type, view, body }: Frame, reply?: Reply): void {
    if (type === FRAME.order) {
      this.#verify(CLIENT, body.subarray(ED25519_BYTES), body);
      const order = hash("sha256", body, "hex");
      this.#pool.set(order, body);
      if (reply === undefined) return;
      this.#clients.set(order, reply);
      this.#outbox.push(encodeFrame(FRAME.order, 0, [body]));
    } else if (type === FRAME.proposal) {
      const block = blockOf(body.subarray(ED25519_BYTES));
      this.#verify(view % VALIDATORS, block.id, body);
      this.#at(view).block = block;
    } else if ((type === FRAME.vote || type === FRAME.commit) && view > this.#finalView)
      this.#at(view).votes[type].set(body.readUInt8(0), body.subarray(1 + ID_BYTES));
  }

  /** Does all that the frames so far allow. */
  advance(): void {
    do {
      this.#propose();
      this.#vote();
    } while (this.#commit());
    this.#finalize();
    this.#flush();
  }

  #propose(): void {
    const state = this.#at(this.#view);
    if (this.#view % VALIDATORS !== this.#effects.self || state.block !== undefined || this.#pool.size === 0) return;
    const orders = Buffer.from([...this.#pool.keys()].join(""), "hex");
    const bytes = Buffer.concat([Buffer.alloc(HEADER_BYTES, this.#view), this.#qc, orders]);
    state.block = blockOf(bytes);
    this.#save(state.block.id);
    this.#outbox.push(encodeFrame(FRAME.proposal, this.#view, [this.#sign(state.block.id), bytes]));
    this.#flush();
  }

  #vote(): void {
    const { block, votes } = this.#at(this.#view);
    if (block === undefined || votes[FRAME.vote].has(this.#effects.self)) return;
    const bodies = block.orders.flatMap((order) => this.#pool.get(order) ?? []);
    if (bodies.length < block.orders.length) return;
    for (const order of block.orders) this.#pool.delete(order);
    this.#save(Buffer.concat([block.id, ...bodies]));
    this.#cast(FRAME.vote, block);
    this.#flush();
  }

  /** Returns whether it has entered the next view. */
  #commit(): boolean {
    const { block, votes } = this.#at(this.#view);
    if (block === undefined || !votes[FRAME.vote].has(this.#effects.self) || votes[FRAME.vote].size < QUORUM) return false;
    this.#qc = this.#certify(FRAME.vote, block, votes[FRAME.vote]);
    this.#save(this.#qc);
    this.#outbox.push(encodeFrame(FRAME.qc, this.#view, [block.id, this.#qc]));
    this.#cast(FRAME.commit, block);
    this.#view++;
    return true;
  }

  #finalize(): void {
    for (let view = this.#finalView + 1; view < this.#view; view++) {
      const { block, votes } = this.#at(view);
      if (block === undefined || votes[FRAME.commit].size < QUORUM) return;
      this.#finalView = view;
      this.#views.delete(view);
      for (const order of block.orders) {
        this.#clients.get(order)?.(encodeFrame(FRAME.result, view, [Buffer.from(order, "hex")]));
        this.#clients.delete(order);
      }
      if (view % CC_CHECK_EVERY !== 0) continue;
      this.#flush();
      this.#effects.write(this.#certify(FRAME.commit, block, votes[FRAME.commit]));
    }
  }

  #cast(phase: Phase, block: Block): void {
    const { bls, self } = this.#effects;
    const signature = bls.sign(this.#secretKey, voteMessageOf(phase, block));
    this.#at(this.#view).votes[phase].set(self, signature);
    this.#outbox.push(encodeFrame(phase, this.#view, [Uint8Array.of(self), block.id, signature]));
  }

  #certify(phase: Phase, block: Block, votes: ReadonlyMap<number, Uint8Array>): Uint8Array {
    const keys = [...votes.keys()].slice(0, QUORUM).map((voter) => this.#blsKeys[voter] as Uint8Array);
    const certificate = this.#effects.bls.certify(keys, voteMessageOf(phase, block), [...votes.values()].slice(0, QUORUM));
    assert(certificate !== undefined, "the votes of the bare loop are valid");
    return certificate;
  }

  /** `body` begins with the signature. */
  #verify(signer: number, message: Uint8Array, body: Buffer): void {
    const isValid = verifyEd25519(this.#ed25519Keys[signer] as Uint8Array, message, body.subarray(0, ED25519_BYTES));
    assert(isValid, "the orders and proposals of the bare loop are signed");
  }

  #save(bytes: Uint8Array): void {
    this.#effects.write(bytes);
    this.#effects.sync();
  }

  #flush(): void {
    if (this.#outbox.length > 0) this.#effects.broadcast(Buffer.concat(this.#outbox.splice(0)));
  }

  #at(view: number): ViewState {
    const state = this.#views.get(view) ?? { votes: { [FRAME.vote]: new Map(), [FRAME.commit]: new Map() } };
    this.#views.set(view, state);
    return state;
  }
}

const blockOf = (bytes: Buffer): Block => ({
  id: hash("sha256", bytes, "buffer"),
  orders: bytes.toString("hex", HEADER_BYTES + BLS_BYTES).match(/.{64}/g) ?? [],
});

const voteMessageOf = (phase: Phase, { id }: Block): Uint8Array => Buffer.concat([Buffer.alloc(VOTE_CONTEXT_BYTES, phase), id]);
