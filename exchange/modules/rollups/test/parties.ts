/** A vault in a rollup on the real ledger, and its off-chain parties on disks that lose what is not synced. A party dies at a chosen write,
 *  which is a change of a file or a transaction. */

import { createEd25519Signer, ed25519PublicKeyOf, verifyEd25519 } from "../../../../crypto/ed25519_sodium.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { openModuleChain } from "../../../../ledger/modules/test_chain.ts";
import { FaultyDisk } from "../../../../simulator/cluster/faulty_files.ts";
import { hookFiles } from "../../../../storage/files/files.ts";
import { NATIVE_ROUTINES } from "../../../../test/support/native_routines.ts";
import { asciiBytes, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { exampleCode } from "../../programs/examples/index.ts";
import { installOf, uploadsOf } from "../../programs/sim/operations.ts";
import { state as programsState } from "../../programs/state/index.ts";
import { prepare } from "../../programs/vm/index.ts";
import { amountBytes } from "../crypto/keys.ts";
import { batchesOf } from "../node/index.ts";
import { ChainError } from "../node/offchain/chain.ts";
import { Exit } from "../node/offchain/exit.ts";
import { Follower } from "../node/offchain/follower.ts";
import { Sequencer } from "../node/offchain/sequencer.ts";
import { Verifier } from "../node/offchain/verifier.ts";
import { state } from "../state/index.ts";
import { decodeBatch } from "../wire/batch_bytes.ts";
import { signCall } from "../wire/entries.ts";
import { FREE_LEAVES } from "../wire/terms.ts";

export const NOTHING = new Uint8Array();
export const [FUEL, SHARES] = [150_000, 1_000_000n];
export const TERMS = { bond: 1_600n, periodMs: 8_000, forceMs: 4_000, fuelPerSecond: 10_000_000 };
const CODE = exampleCode("vault");
const PROGRAM = prepare(CODE).program;
const CRASHES = ["powerLost", "kill", { torn: 7 }];

export function signer(name) {
  const seed = sha256(asciiBytes(name));
  return { account: toHex(ed25519PublicKeyOf(seed)), sign: createEd25519Signer(seed) };
}

export const sharesInput = (units) => amountBytes(units * SHARES);
export const moveInput = (to, units) => concatBytes([fromHex(to), sharesInput(units)]);

export class Venue {
  /** What a node has of the batches. */
  batches = new Map();
  defenceFee = 0n;

  constructor(terms = {}, code = CODE) {
    const open = { deposit: 0n, byteDeposit: 0n, cellDeposit: 0n, isOpen: true, deployers: NOTHING };
    const prices = { bondMin: 1_000n, periodMsMin: 1_000, recordFee: 0n, gasFee: 0n };
    this.chain = openModuleChain(
      [
        { state: programsState, parameters: open },
        { state, parameters: prices },
      ],
      NATIVE_ROUTINES,
    );
    const { chain } = this;
    const { ledger } = chain;
    const { execute } = ledger;
    ledger.execute = (block) => {
      const result = execute.call(ledger, block);
      for (const { batch, data } of batchesOf(result.moduleEvents ?? [], ledger.modules)) this.batches.set(batch, decodeBatch(data));
      return result;
    };
    for (const slots of [...uploadsOf(code), installOf(code)]) chain.send("creator", slots);
    const sequencer = chain.account("operator");
    this.must("creator", "create", { ...TERMS, ...terms, code: toHex(sha256(code)), sequencer, fuel: FUEL, input: NOTHING });
    const program = code === CODE ? PROGRAM : prepare(code).program;
    this.machine = { chainId: ledger.chainId, rollup: 1, program, freeLeaves: FREE_LEAVES, verifyEd25519 };
  }

  get view() {
    return this.chain.queries.stateOf({ rollup: 1 });
  }

  must(name, operation, input) {
    const result = this.chain.as(name)[operation]({ rollup: 1, ...input });
    if (result !== "ok") throw new Error(`${operation} of ${name}: ${result}`);
  }

  queue(name, method, fields) {
    this.must(name, "send", { asset: 1, amount: 0n, fuel: FUEL, method, input: NOTHING, ...fields });
  }

  /** Gives shares to a key that signs calls. */
  fund(user, units) {
    this.queue("funder", "deposit", { amount: units });
    this.queue("funder", "move", { input: moveInput(user.account, units) });
  }

  call(user, nonce, fields) {
    return signCall(this.machine, { sender: user.account, nonce, fuel: FUEL, method: "move", ...fields }, user.sign);
  }

  gainOf(name) {
    return this.chain.balanceOf(name) - 1_000_000n;
  }

  /** `onWrite` runs after each transaction. */
  portOf(name, onWrite = () => {}) {
    const { chain } = this;
    const [{ tables, queries }, rollup] = [chain, 1];
    return {
      account: chain.account(name),
      view: async () => this.view,
      inbox: async (entry) => queries.inboxOf({ rollup, entry }).entries,
      batches: async (from) => {
        if (!this.batches.has(from)) throw new ChainError("pruned", `no batch ${from}`);
        return [this.batches.get(from)];
      },
      isPaid: async (entry) => queries.isPaid({ rollup, entry }).isPaid,
      balance: async () => chain.balanceOf(name),
      defenceFee: async () => this.defenceFee,
      provenRecord: async () => tables.rollups.get({ rollup }),
      async provenBatch(batch) {
        const record = tables.batches.get({ rollup, batch });
        return {
          record,
          inbox: Array.from({ length: record.inbox }, (_, at) => tables.inbox.get({ rollup, entry: record.firstInbox + at })),
        };
      },
      async send(operations) {
        const results = operations.map(({ operation, input }) => chain.as(name)[operation](input));
        onWrite();
        return results;
      },
    };
  }
}

class Killed extends Error {}

export class Party {
  disk = new FaultyDisk();
  events = [];
  writes = 0;
  deaths = 0;
  /** Undefined while it is down. */
  process;

  /** `dieAt` counts writes from 0. `wrap` may replace methods of the chain, and `machine` is that of a faulty party. */
  constructor(venue, name, options = {}) {
    Object.assign(this, { venue, name, options });
  }

  #start() {
    const { venue, name, options } = this;
    const onWrite = () => {
      if (this.writes++ === options.dieAt) throw new Killed();
    };
    const files = hookFiles(this.disk.files(), (_, label) => label.startsWith("after") && onWrite());
    const port = venue.portOf(name, onWrite);
    // Without `pause`, each round waits for the results of its transactions.
    const clock = { nowMs: () => venue.chain.timeMs, pause: options.pause ?? (() => new Promise(() => {})) };
    const shared = {
      chain: { ...port, ...options.wrap?.(port) },
      folder: { files, directory: "data" },
      clock,
      report: (event) => this.events.push(event),
    };
    const parts = {
      ...shared,
      follower: new Follower({ ...shared, machine: options.machine ?? venue.machine, imported: options.imported }),
    };
    return {
      ...parts,
      verifier: new Verifier(parts),
      sequencer: name === "operator" ? new Sequencer({ ...parts, sign: signer(name).sign, batchMs: options.batchMs ?? 0 }) : undefined,
      // As the command advises, a run after an interruption has no call, unless that has not arrived.
      exit: options.exit && new Exit(parts, venue.view.queued === options.exit.queued ? options.exit.call : undefined),
    };
  }

  /** Starts the process if it is down. Returns undefined if it dies, or if the chain fails it. */
  async do(act) {
    try {
      this.process ??= this.#start();
      return await act(this.process);
    } catch (error) {
      if (error instanceof ChainError) this.events.push({ type: "error", reason: error.reason });
      else if (error instanceof Killed) this.kill(CRASHES[(this.options.dieAt + (this.options.crash ?? 0)) % CRASHES.length]);
      else throw error;
      return undefined;
    }
  }

  kill(mode = "kill") {
    this.disk = this.disk.crash(mode);
    this.process = undefined;
    this.deaths++;
  }

  /** One round of all that the process does. */
  async round(duties = { claimsMax: 0, forces: false }) {
    await this.do(({ verifier }) => verifier.round(duties));
    await this.do(({ sequencer }) => sequencer?.round());
  }

  async accept(calls, after = 0) {
    return (await this.do(({ sequencer }) => sequencer.accept([{ calls, after }])))?.[0];
  }
}
