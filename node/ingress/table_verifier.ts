/** A signature worker's verifier: precomputed Ed25519 tables for its busy keys, and libsodium for all other keys. It allocates no table
 *  before a key is busy.
 *  Only accepted signatures count towards a table (ET2). Building takes at most a tenth of the time (ET3), and a worker builds only for the
 *  keys that it owns (ET4).
 *  libsodium confirms every rejection and a sample of the acceptances. A difference turns the tables of all workers off (ET5).
 *
 *  A table holds multiples of one public key, and makes its signatures faster to verify. A key is *busy* once it has signed often enough to
 *  repay building one (key_counts.ts). */

import { type KeyTables, keyTablesWithin, TABLE_MESSAGE_BYTES_MAX, type TableCheck } from "../../crypto/ed25519_tables/key_tables.ts";
import type { SignatureCheck } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { VerifyEd25519 } from "../../types/backends.ts";
import { toHex } from "../../types/bytes.ts";
import { KeyCounts } from "./key_counts.ts";
import type { TableState } from "./table_state.ts";

export interface TableVerifierOptions {
  readonly state: TableState;
  /** This worker's index. */
  readonly worker: number;
  /** libsodium. */
  readonly verifyEd25519: VerifyEd25519;
  readonly createKeyTables: (count: number) => KeyTables;
  /** An integer from 0 to `bound` − 1 that no sender can predict. */
  readonly randomBelow: (bound: number) => number;
  readonly nowMs: () => number;
  /** Called when this worker turns the tables off, with the reason. */
  readonly onOff: (reason: string) => void;
}

export const SAMPLE_ONE_IN = 256;
/** The pause after a build = BUILD_PAUSE_FACTOR × its duration, so building takes at most a tenth of the time. */
const BUILD_PAUSE_FACTOR = 9;
/** An invalid signature is checked twice, by table and by libsodium. After each, this many checks go straight to libsodium, so tables add
 *  only about a tenth to the cost of a flood of forgeries. */
const BYPASSED_PER_REFUSAL = 4;

export class TableVerifier {
  readonly #options: TableVerifierOptions;
  readonly #tablesMax: number;
  readonly #counts: KeyCounts;
  #tables: KeyTables | undefined;
  /** The busiest of this worker's keys in the last batch that has no table. */
  #candidate: { readonly key: Uint8Array; readonly count: number } | undefined;
  #nextBuildAtMs = Number.NEGATIVE_INFINITY;
  #bypassCount = 0;

  constructor(options: TableVerifierOptions) {
    this.#options = options;
    this.#tablesMax = keyTablesWithin(options.state.setup.ownerBytes);
    this.#counts = new KeyCounts(options.state.setup.secret, this.#tablesMax);
  }

  /** The results of one slot's signatures. The checks must stay unchanged until `build` has returned. */
  verify(checks: readonly SignatureCheck[]): boolean[] {
    this.#candidate = undefined;
    if (this.#options.state.isOff) return checks.map((check) => this.#byLibsodium(check));
    const fromTables = this.#fromTables(checks);
    const results = checks.map((check, index) => fromTables[index] ?? this.#byLibsodium(check));
    for (const [index, { publicKey }] of checks.entries()) if (results[index] === true) this.#noteAccepted(publicKey);
    return results;
  }

  /** Builds at most one table, if a key of the last batch has earned it. It is called after that batch's results are delivered. */
  build(): void {
    const { state, nowMs } = this.#options;
    if (this.#candidate === undefined || state.isOff) return;
    const startMs = nowMs();
    if (startMs < this.#nextBuildAtMs) return;
    if (this.#tables === undefined) this.#createTables();
    else this.#buildFor(this.#candidate.key, this.#tables);
    const endMs = nowMs();
    this.#nextBuildAtMs = endMs + BUILD_PAUSE_FACTOR * (endMs - startMs);
  }

  #createTables(): void {
    try {
      this.#tables = this.#options.createKeyTables(this.#tablesMax);
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.#turnOff(`their memory is not available (${error.message})`);
    }
  }

  #buildFor(key: Uint8Array, tables: KeyTables): void {
    const { state, worker } = this.#options;
    const table = this.#counts.assignTable(key);
    if (table === undefined) return;
    if (!tables.build(table, key)) return this.#noteDifference(`they refuse the key ${toHex(key)}, which libsodium accepts`);
    state.add("builds", 1);
    state.setTableCount(worker, this.#counts.tableCount);
  }

  /** By the index of the check: its result, or undefined if libsodium has to give it. After a difference that is all of them. */
  #fromTables(checks: readonly SignatureCheck[]): readonly (boolean | undefined)[] {
    if (this.#tables === undefined) return [];
    const chosen: (TableCheck & { readonly index: number })[] = [];
    for (const [index, check] of checks.entries()) {
      const table = check.message.length > TABLE_MESSAGE_BYTES_MAX ? undefined : this.#counts.tableOf(check.publicKey);
      if (table === undefined) continue;
      if (this.#bypassCount > 0) this.#bypassCount -= 1;
      else chosen.push({ check, table, index });
    }
    if (chosen.length === 0) return [];
    const computed = this.#tables.verify(chosen);
    this.#options.state.add("checks", chosen.length);
    const results = new Array<boolean | undefined>(checks.length).fill(undefined);
    for (const [position, { check, index }] of chosen.entries()) {
      const isValid = computed[position];
      assert(isValid !== undefined, "each check has a verdict");
      if (!isValid) this.#bypassCount += BYPASSED_PER_REFUSAL;
      const needsConfirmation = !isValid || this.#options.randomBelow(SAMPLE_ONE_IN) === 0;
      if (needsConfirmation && this.#byLibsodium(check) !== isValid) {
        const input = `key ${toHex(check.publicKey)}, signature ${toHex(check.signature)}, message ${toHex(check.message)}`;
        this.#noteDifference(`they ${isValid ? "accepted" : "refused"} a signature and libsodium did not (${input})`);
        return [];
      }
      results[index] = isValid;
    }
    return results;
  }

  #noteAccepted(key: Uint8Array): void {
    const { state, worker } = this.#options;
    const count = this.#counts.noteAccepted(key);
    if (count <= (this.#candidate?.count ?? 0)) return;
    state.noteBusyKey();
    if (state.ownerOf(key) === worker) this.#candidate = { key, count };
  }

  #noteDifference(reason: string): void {
    this.#options.state.add("differences", 1);
    this.#turnOff(reason);
  }

  #turnOff(reason: string): void {
    this.#options.state.turnOff();
    this.#options.onOff(reason);
  }

  #byLibsodium({ publicKey, message, signature }: SignatureCheck): boolean {
    return this.#options.verifyEd25519(publicKey, message, signature);
  }
}
