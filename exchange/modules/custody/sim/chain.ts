/** A ledger whose genesis has no money, with custody, rent and the latest revision. A second ledger runs the model beside it. Its
 *  transactions are not signed, since the ledger checks no signature. */

import { eventsOf } from "../../../../chaos/modules/reading.ts";
import { pairHasher } from "../../../../chaos/workload/pair_hasher.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { chainIdOf, sha256 } from "../../../../crypto/hashes.ts";
import { withRevision } from "../../../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../../../crypto/table_proof.ts";
import { createLedgerWithLimits, type Ledger } from "../../../../ledger/ledger.ts";
import { LEDGER_LIMITS, type LedgerLimits } from "../../../../ledger/limits.ts";
import type { Inheritance } from "../../../../ledger/modules/hooks.ts";
import type { ModuleState } from "../../../../ledger/modules/interface.ts";
import { strictAudit } from "../../../../ledger/modules/ledger_audit.ts";
import { successorOfLedger } from "../../../../ledger/successor.ts";
import type { PairHasher } from "../../../../ledger/tables/pair_hasher.ts";
import { rent } from "../../../../modules/rent/api.ts";
import { state as rentState } from "../../../../modules/rent/state/index.ts";
import { REVISION_STATES } from "../../../../modules/revision/state/index.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction, StateSnapshot } from "../../../../types/application.ts";
import { assert } from "../../../../types/assert.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../../../types/genesis.ts";
import { type AccountId, Epoch, Height, TimestampMs } from "../../../../types/ids.ts";
import { localErrorsOf } from "../../../../types/modules/result_codes.ts";
import { moduleAccountOf } from "../../../../types/modules/table_layout.ts";
import { type PlannedModule, planOperations, planSigningBytes } from "../../../../types/modules/upgrade_plan.ts";
import { LATEST_RULES } from "../../../../types/protocol_rules.ts";
import { LATEST_REVISION } from "../../../../types/revisions.ts";
import type { KeySharing } from "../../../../types/sealing/key_holder.ts";
import { bytesOfChunk } from "../../../../types/sync/chunk.ts";
import { buildTransaction, type Operation } from "../../../../types/transactions/transaction.ts";
import { custody } from "../api.ts";
import { state } from "../state/index.ts";
import { model } from "./model.ts";
import { testOracleOf } from "./test_oracle.ts";

export const idOf = (name: string): AccountId => toHex(sha256(asciiBytes(name)));
export const DOLLAR = 1_000_000n;
export const FEE_ASSET = 1;
export const ACCOUNT_DEPOSIT = 1_000n;
export const RENT = { rentPerDay: 2, dayMs: 1_000_000 } as const;
const VALIDATOR_SEED = sha256(asciiBytes("validator"));
const VALIDATOR = toHex<AccountId>(ed25519PublicKeyOf(VALIDATOR_SEED));
const START_MS = 1_700_000_000_000;

export interface ChainOptions {
  /** Beside rent and the revision. */
  readonly modules: readonly PlannedModule[];
  /** Of further modules, which stand before rent in the list. */
  readonly states?: readonly ModuleState[] | undefined;
  readonly genesis?: Partial<Genesis> | undefined;
  readonly limits?: Partial<LedgerLimits> | undefined;
  readonly revision?: number | undefined;
  /** False runs no model, for plans that the module drops and for tables that are too large to check after each block. */
  readonly isModelled?: boolean | undefined;
  /** False does not check the modules' funds after each block. */
  readonly isAudited?: boolean | undefined;
}

export interface Succession {
  readonly genesis: Genesis;
  readonly state: Inheritance;
}

interface Saved {
  readonly snapshot: StateSnapshot;
  readonly timeMs: number;
  readonly nonces: ReadonlyMap<AccountId, number>;
}

export class CustodyChain {
  ledger: Ledger;
  timeMs = START_MS;
  last: ExecutionResult | undefined;
  /** The names of all events of custody so far, and whatever else a run notes. */
  readonly seen = new Set<string>();
  /** The validators' sealing key, which hidden pools need. */
  keySharing: KeySharing | undefined;
  /** Since genesis, or since `save`. */
  #blocks: ExecutableBlock[] = [];
  #saved: Saved | undefined;
  #spare: Ledger | undefined;
  #isHashing = true;
  readonly #hasher: PairHasher = {
    name: pairHasher.name,
    hashPairs: (input, output) => (this.#isHashing ? pairHasher.hashPairs(input, output) : undefined),
  };
  #twin: Ledger | undefined;
  #origin: { readonly genesis: Genesis; readonly state?: Inheritance };
  readonly #options: ChainOptions;
  #nonces = new Map<AccountId, number>();

  constructor(options: ChainOptions) {
    this.#options = options;
    this.#origin = { genesis: genesisOf(options) };
    this.ledger = this.#open(state);
    this.#twin = options.isModelled === false ? undefined : this.#open(model);
  }

  /** With a `nonce` the transaction claims to be free. */
  sign(sender: AccountId, operations: readonly Operation[], nonce?: number): ParsedTransaction {
    const terms = nonce === undefined ? { nonce: this.#nextNonce(sender), feeMax: 100_000n } : { nonce, feeMax: 0n };
    const payload = { chainId: this.ledger.chainId, sender, expiryHeight: Height.plus(this.ledger.height, 300), operations, ...terms };
    const parsed = this.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) }));
    assert(parsed.ok, "the ledger parses a transaction that was built here");
    return parsed.transaction;
  }

  /** Throws if the ledger differs from the model, or its books do not add up. */
  execute(transactions: readonly ParsedTransaction[]): ExecutionResult {
    const { ledger } = this;
    const timeMs = TimestampMs.of(++this.timeMs);
    const block = {
      height: Height.next(ledger.height),
      timeMs,
      rules: LATEST_RULES,
      transactions,
      opened: [],
      keySharing: this.keySharing,
    };
    this.last = ledger.execute(block);
    this.#blocks.push(block);
    for (const { name } of eventsOf(custody, this.last.moduleEvents)) this.seen.add(name);
    const error = this.#twin && (this.last.moduleFailures?.[0]?.message ?? testOracleOf(ledger, this.#twin).follow(block, this.last));
    if (error !== undefined) throw new Error(`at height ${ledger.height}, ${error}`);
    return this.last;
  }

  /** Runs one transaction in a block of its own, and returns "ok" or the name of its first error. */
  send(sender: AccountId, operations: readonly Operation[], nonce?: number): string {
    const [receipt] = this.execute([this.sign(sender, operations, nonce)]).receipts;
    assert(receipt !== undefined, "each transaction has a receipt");
    const codes = [...receipt.operationCodes];
    const local = localErrorsOf(
      operations,
      codes,
      this.ledger.modules.active.map(({ api }) => api),
    ).find((error) => error !== undefined);
    return local?.name ?? this.ledger.describeCode(codes.find((code) => code !== 0) ?? receipt.code);
  }

  /** Submits a plan and executes the block of its height. Returns why it was dropped, if it was. */
  upgrade(sender: AccountId, modules: readonly PlannedModule[]): string | undefined {
    const { chainId, height, modules: reader } = this.ledger;
    const plan = { name: "custody", sequence: reader.upgrades.nextSequence, height: height + 2, modules };
    const signatures = [{ publicKey: VALIDATOR, signature: signEd25519(VALIDATOR_SEED, planSigningBytes(chainId, plan)) }];
    const result = this.send(sender, planOperations({ plan, signatures }));
    assert(result === "ok", `the plan is accepted, and not ${result}`);
    return this.execute([]).moduleFailures?.[0]?.message;
  }

  /** Goes on with a new ledger that has loaded the snapshot, as after a restart or a state sync. The model does not restart. */
  restart(): void {
    const snapshot = this.ledger.snapshot();
    this.ledger = this.#open(state);
    assert(this.ledger.restore(snapshot), "the snapshot restores");
  }

  /** Keeps the present state for `rewind`. Only without a model. Later blocks get no true state roots, which saves time. */
  save(): void {
    const snapshot = this.ledger.snapshot();
    const chunks = snapshot.chunks.map((chunk) => bytesOfChunk(chunk).slice());
    this.#saved = { snapshot: { ...snapshot, chunks }, timeMs: this.timeMs, nonces: new Map(this.#nonces) };
    this.#blocks = [];
    this.#spare = this.#open(state);
  }

  rewind(): void {
    assert(this.#saved !== undefined, "a state was saved");
    this.#restore(this.ledger, this.#saved);
    this.timeMs = this.#saved.timeMs;
    this.last = undefined;
    this.#nonces = new Map(this.#saved.nonces);
    this.#blocks = [];
  }

  /** The state after an earlier block, as an operator replays it from a node's data. After `save`, the next call reuses that ledger. */
  ledgerAt(height: number, onState?: (ledger: Ledger) => void): Ledger {
    const ledger = this.#spare ?? this.#open(state);
    if (this.#saved !== undefined) this.#restore(ledger, this.#saved);
    onState?.(ledger);
    for (const block of this.#blocks.filter((each) => each.height <= height)) {
      ledger.execute(block);
      onState?.(ledger);
    }
    return ledger;
  }

  /** What a successor chain would inherit if this one were lost after its present block. */
  succession(): Succession {
    return successorOfLedger(this.ledger, {
      genesis: this.#origin.genesis,
      last: { timeMs: TimestampMs.of(this.timeMs), rules: LATEST_RULES },
    });
  }

  succeed(succession: Succession): void {
    this.#origin = succession;
    this.#nonces.clear();
    this.#blocks = [];
    this.ledger = this.#open(state);
    this.#twin &&= this.#open(model);
  }

  /** Undefined if the account is not open. */
  balanceOf(account: AccountId, asset = FEE_ASSET): bigint | undefined {
    return this.ledger.query("account", { account, asset }).record?.available;
  }

  #restore(ledger: Ledger, { snapshot }: Saved): void {
    this.#isHashing = true;
    assert(ledger.restore(snapshot), "the saved state restores");
    this.#isHashing = false;
  }

  #nextNonce(sender: AccountId): number {
    let nonce = this.#nonces.get(sender) ?? 0;
    while (this.balanceOf(sender) !== undefined && !this.ledger.query("isNonceFree", sender, nonce)) nonce++;
    this.#nonces.set(sender, nonce);
    return nonce;
  }

  #open(own: ModuleState): Ledger {
    const { genesis, state: inherited } = this.#origin;
    const options = {
      genesis,
      chainId: chainIdOf(genesis),
      modules: [...(this.#options.states ?? []), rentState, own, ...REVISION_STATES],
      hasher: this.#hasher,
    };
    const more = {
      audit: own === state && this.#options.isAudited !== false ? strictAudit : undefined,
      readInheritance: inherited && (() => inherited),
    };
    return createLedgerWithLimits({ ...options, ...more }, { ...LEDGER_LIMITS, ...this.#options.limits });
  }
}

function genesisOf({ modules, genesis, revision = LATEST_REVISION }: ChainOptions): Genesis {
  const keys = { blsPublicKey: new Uint8Array(48), blsPossession: new Uint8Array(96), sealingPublicKey: new Uint8Array(32) };
  const timing = { deltaMsMin: 100, deltaMsMax: 5_000, heartbeatMs: 1_000, keygenWindowMs: 2_000 };
  const money = { feeAsset: FEE_ASSET, feePerTransaction: 10, feePerOperation: 1, builderBondMin: 0n, accountDeposit: ACCOUNT_DEPOSIT };
  const plain: Genesis = {
    name: "sealstone-custody-chain",
    application: "ledger",
    timeMs: TimestampMs.of(START_MS),
    epoch: Epoch.ZERO,
    parameters: { ...FIRST_RULES_PARAMETERS, rules: LATEST_RULES, sealingSuite: 0, ...timing, ...money },
    validators: [{ ...keys, ed25519PublicKey: VALIDATOR, weight: 1 }],
    assets: [{ asset: FEE_ASSET, decimals: 6, issuer: moduleAccountOf(custody.id) }],
    balances: [],
    plan: {
      name: "genesis",
      sequence: 0,
      height: 0,
      modules: [plannedModuleOf(rent, RENT), ...modules].sort((left, right) => left.id - right.id),
    },
    ...genesis,
  };
  return withRevision(plain, revision);
}
