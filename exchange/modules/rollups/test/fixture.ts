/** One rollup of the bank program on the real ledger, beside rekey. A replica and the models follow every block. */

import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { state as rekey } from "../../../../modules/rekey/state/index.ts";
import { revisionStateOf } from "../../../../modules/revision/state/index.ts";
import { NATIVE_ROUTINES } from "../../../../test/support/native_routines.ts";
import { asciiBytes, concatBytes, toHex } from "../../../../types/bytes.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import { programs } from "../../programs/api.ts";
import { state as programsState } from "../../programs/state/index.ts";
import { prepare } from "../../programs/vm/index.ts";
import { rollups } from "../api.ts";
import { nonceOf, proveExit } from "../crypto/keys.ts";
import { nextClaim, nextMoves } from "../replica/moves.ts";
import { Replica } from "../replica/replica.ts";
import { bankCode } from "../sim/bank_program.ts";
import { encodeHonest, RollupTestOracle } from "../sim/test_oracle.ts";
import { state } from "../state/index.ts";
import { signCall } from "../wire/entries.ts";
import { FREE_LEAVES } from "../wire/terms.ts";

export const ASSET = 1;
export const FUEL = 50_000;
export const NOTHING = new Uint8Array();
export const CODE = bankCode(ASSET);
export const PROGRAM = prepare(CODE).program;
export const PRICES = { bondMin: 1_000n, periodMsMin: 5_000, recordFee: 3n, gasFee: 2n };
export const TERMS = { code: toHex(sha256(CODE)), bond: 1_600n, periodMs: 10_000, forceMs: 4_000, fuelPerSecond: 2_000_000 };

/** An account that exists only in the rollup. */
export function signer(name) {
  const seed = sha256(asciiBytes(name));
  return { account: toHex(ed25519PublicKeyOf(seed)), sign: (message) => signEd25519(seed, message) };
}

export class Fixture {
  /** Rows lock no deposit unless `recordDeposit` is given. */
  constructor({ revision = LATEST_REVISION, recordDeposit = 0n, deployment, terms, version } = {}) {
    const open = { deposit: 0n, byteDeposit: 0n, cellDeposit: 0n, isOpen: true, deployers: NOTHING, ...deployment };
    this.chain = openModuleChain(
      [
        ...(revision === 0 ? [] : [{ state: revisionStateOf(revision), parameters: { recordDeposit, recordsMax: 0 } }]),
        { state: rekey },
        { state: programsState, parameters: open },
        { state, parameters: PRICES, version },
      ],
      { ...NATIVE_ROUTINES, revision },
    );
    const { chain } = this;
    const freeLeaves = revision === 0 ? 0 : FREE_LEAVES;
    this.replica = new Replica({ chainId: chain.ledger.chainId, rollup: 1, program: PROGRAM, freeLeaves, verifyEd25519 });
    this.#follow();
    chain.send("creator", slotsOf(programs, "upload", { offset: 0, bytes: CODE }));
    chain.send("creator", slotsOf(programs, "install", { gasPriceMax: 0, hash: TERMS.code }));
    const input = encodeHonest({ accounts: new Set(["claimant", "verifier"].map(chain.account)), arePunctual: false });
    this.must("creator", "create", { ...TERMS, ...terms, sequencer: chain.account("sequencer"), fuel: FUEL, input });
  }

  #follow() {
    const { ledger } = this.chain;
    const [follower, execute] = [new RollupTestOracle({ ledger, verifyEd25519 }, ASSET), ledger.execute];
    ledger.execute = (block) => {
      const result = execute.call(ledger, block);
      const error = follower.follow(block, result);
      if (error !== undefined) throw new Error(error);
      const { batched } = rollups.events;
      for (const { module, event, payload, attachment } of result.moduleEvents ?? []) {
        const batch = module === rollups.id && event === batched.number ? batched.decode(payload, 0) : undefined;
        if (batch?.rollup !== 1) continue;
        const inbox = this.chain.queries.inboxOf({ rollup: 1, entry: batch.firstInbox }).entries.slice(0, batch.inbox);
        this.replica.apply({ timeMs: batch.timeMs, inbox, calls: attachment });
      }
      return result;
    };
  }

  get view() {
    return this.chain.queries.stateOf({ rollup: 1 });
  }

  do(name, operation, input = {}) {
    return this.chain.as(name)[operation]({ rollup: 1, ...input });
  }

  must(name, operation, input) {
    const result = this.do(name, operation, input);
    if (result !== "ok") throw new Error(`${operation} of ${name}: ${result}`);
  }

  /** Lets so much dispute time pass. */
  wait(ms) {
    for (let left = ms; left > 0; left -= 2_000) this.chain.advance(Math.min(left, 2_000));
  }

  send(name, method, fields = {}) {
    return this.do(name, "send", { asset: ASSET, amount: 0n, fuel: FUEL, method, input: NOTHING, ...fields });
  }

  /** Signed calls with the next nonces. */
  calls(user, count, fields = {}) {
    const first = nonceOf(this.replica.last.tree, user.account);
    const call = { sender: user.account, fuel: FUEL, method: "touch", input: Uint8Array.of(3), ...fields };
    return concatBytes(Array.from({ length: count }, (_, at) => signCall(this.replica.machine, { ...call, nonce: first + at }, user.sign)));
  }

  /** By default it takes the whole inbox. */
  post(fields = {}, name = "sequencer") {
    const { batches, queued, taken } = this.view;
    return this.do(name, "batch", { batch: batches, timeMs: this.chain.timeMs, inbox: queued - taken, calls: NOTHING, ...fields });
  }

  /** Returns the claim's number. */
  claim(name, replica = this.replica) {
    this.must(name, "claim", nextClaim(this.view, { account: this.chain.account(name), replica }, 100).input);
    return this.view.claimed;
  }

  movesOf(name, replica = this.replica) {
    return nextMoves(this.view, { account: this.chain.account(name), replica });
  }

  /** The parties move in turn until none has a move, or `until` is due. Returns the events `resolved`. */
  play(parties, until) {
    const resolved = [];
    for (let hasMoved = true; hasMoved;) {
      hasMoved = false;
      for (const [name, replica] of Object.entries(parties)) {
        const [move] = this.movesOf(name, replica);
        if (move === undefined) continue;
        if (move.operation === until) return resolved;
        this.must(name, move.operation, move.input);
        resolved.push(...this.chain.events.filter((event) => event.name === "resolved").map(({ fields }) => fields));
        hasMoved = true;
      }
    }
    return resolved;
  }

  finalize(name = "claimant", replica = this.replica) {
    const claim = this.claim(name, replica);
    this.wait(TERMS.periodMs);
    this.must("anybody", "confirm", { claim });
  }

  exit(entry, name = "anybody") {
    return this.do(name, "exit", { entry, proof: proveExit(this.replica.checkpointAt(this.view.finalBatches).tree, entry) });
  }

  /** What each account has gained since genesis. */
  gains(...names) {
    return names.map((name) => this.chain.balanceOf(name) - 1_000_000n);
  }
}
