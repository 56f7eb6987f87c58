/** CM3 A chain must equal its twin, which is restored from snapshots at random heights and executes nothing but final blocks.
 *  CM4 So must its successor (E16), which begins with the state of a random height and gets the same transactions under its own chain id. */

import { Buffer } from "node:buffer";
import { isDeepStrictEqual } from "node:util";
import { chainIdOf, validatorSetContext } from "../../crypto/hashes.ts";
import { applyToEpochs } from "../../engine/replica/blocks/apply_block.ts";
import { createEpochMachine, type EpochMachine, epochParametersOf } from "../../engine/replica/epochs/epoch_machine.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../../ledger/ledger.ts";
import { successorOfLedger } from "../../ledger/successor.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import { Height } from "../../types/ids.ts";
import { createStream, type Stream } from "../trace/streams.ts";
import type { TestOracle, TestOracleContext } from "../workload/module_model.ts";
import { readAndDryRun } from "./reads.ts";

/** The mean time between two restores. */
const RESTORE_EVERY_MS = 1_000;

export function createTwins({ ledger, options, scenario }: TestOracleContext): TestOracle {
  const stream = createStream(scenario.seed, "restored twins");
  const twin = new RestoredTwin(ledger, options, stream);
  const successionMs = options.genesis.timeMs + stream.below(Math.ceil(scenario.phases.faultsMs * 0.75));
  let successor: Successor | undefined;
  return {
    prepare: (block) => readAndDryRun(ledger, block, stream),
    follow(block, result) {
      const [own, ofSuccessor] = [twin.follow(block, result), successor?.follow(block)];
      if (block.timeMs >= successionMs) successor ??= new Successor(ledger, { options, last: block, stream });
      return (own && `CM3: ${own}`) ?? (ofSuccessor && `CM4: on the successor chain, ${ofSuccessor}`);
    },
  };
}

class RestoredTwin {
  readonly #original: Ledger;
  readonly #twin: Ledger;
  readonly #stream: Stream;
  #restoredHeight = 0;
  #nextRestoreMs = 0;

  constructor(original: Ledger, options: LedgerOptions, stream: Stream) {
    this.#original = original;
    this.#twin = createLedger(options);
    this.#stream = stream;
  }

  /** Call it after the original has executed the block. */
  follow(block: ExecutableBlock, result: ExecutionResult): string | undefined {
    const [wanted, got] = [outcomeOf(result), outcomeOf(this.#twin.execute(block))];
    const differing = Object.keys(wanted).find((name) => !isDeepStrictEqual(wanted[name], got[name]));
    if (differing !== undefined) return `a ledger that was restored at height ${this.#restoredHeight} has other ${differing}`;
    if (block.timeMs < this.#nextRestoreMs) return undefined;
    this.#nextRestoreMs = block.timeMs + this.#stream.below(2 * RESTORE_EVERY_MS);
    this.#restoredHeight = block.height;
    return restoreFrom(this.#original, this.#twin) ? undefined : "the snapshot does not restore";
  }
}

/** As a node does, which keeps the candidates beside the ledger's snapshot (E27). */
export function restoreFrom(original: Ledger, copy: Ledger): boolean {
  const candidates = original.query("candidates");
  const { validators } = candidates;
  return (
    copy.restore(original.snapshot()) && (validators === undefined || copy.query("candidates").restore(candidates.encode(), validators))
  );
}

/** The first field that differs names the difference. */
const outcomeOf = ({ receipts, bundle, moduleEvents, events, stateRoot }: ExecutionResult): Readonly<Record<string, unknown>> => ({
  receipts: receipts.slice(),
  "results of the bundle": bundle,
  "events of modules": moduleEvents,
  "events of markets": events?.bytes,
  "state roots": stateRoot,
});

class Successor {
  readonly #ledger: Ledger;
  readonly #twin: RestoredTwin;
  readonly #stream: Stream;
  readonly #epochs: EpochMachine | undefined;
  readonly #oldChainId: Buffer;

  constructor(old: Ledger, given: { readonly options: LedgerOptions; readonly last: ExecutableBlock; readonly stream: Stream }) {
    const { genesis, state } = successorOfLedger(old, { genesis: given.options.genesis, last: given.last });
    const options = { ...given.options, genesis, chainId: chainIdOf(genesis), switches: undefined, readInheritance: () => state };
    this.#ledger = createLedger(options);
    this.#twin = new RestoredTwin(this.#ledger, options, given.stream);
    this.#stream = given.stream;
    this.#oldChainId = Buffer.from(old.chainId, "hex");
    const first = { genesis: validatorSetContext(genesis).set, timeMs: genesis.timeMs };
    this.#epochs = genesis.members && createEpochMachine({ ...first, parameters: epochParametersOf(this.#ledger) });
  }

  /** Its validator set never changes, since no header closes an epoch. */
  follow(old: ExecutableBlock): string | undefined {
    const height = Height.next(this.#ledger.height);
    const header = { height, timeMs: old.timeMs, view: height, parentView: height - 1, proposer: 0 } as unknown as BlockHeader;
    const block = {
      ...old,
      height,
      transactions: old.transactions.map((transaction) => this.#readdress(transaction)),
      bundle: old.bundle?.map((group) => group.map((transaction) => this.#readdress(transaction))),
      epoch: applyToEpochs({ epochs: this.#epochs, application: this.#ledger }, header, [])?.update,
    };
    readAndDryRun(this.#ledger, block, this.#stream);
    return this.#twin.follow(block, this.#ledger.execute(block));
  }

  /** The ledger does not check the sender's signature. Those inside an operation still name the old chain, and must fail in both ledgers. */
  #readdress(transaction: ParsedTransaction): ParsedTransaction {
    const bytes = Buffer.from(transaction.bytes);
    const at = bytes.indexOf(this.#oldChainId);
    if (at >= 0) bytes.write(this.#ledger.chainId, at, "hex");
    const parsed = this.#ledger.parse(new Uint8Array(bytes));
    assert(parsed.ok, "a transaction parses with any chain id");
    return parsed.transaction;
  }
}
