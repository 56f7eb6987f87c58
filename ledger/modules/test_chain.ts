/** A chain for the tests of an application or a module: the real ledger in the caller's process, with one block for each operation. It has no
 *  validators and no fees, and its transactions are not signed, since signatures are checked before the ledger. */

import { ed25519PublicKeyOf, signEd25519 } from "../../crypto/ed25519_noble.ts";
import { chainIdOf, sha256 } from "../../crypto/hashes.ts";
import { plannedMarketsOf } from "../../crypto/planned_markets.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { asciiBytes, bytesEqual, toHex } from "../../types/bytes.ts";
import { gasSlot } from "../../types/fees/work.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../types/genesis.ts";
import { type AccountId, Epoch, Height, TimestampMs } from "../../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { DEFAULT_MARKET_FIGURES } from "../../types/markets/parameters.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { createLayout, encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import { droppedVersionText } from "../../types/modules/replacement.ts";
import { localErrorsOf } from "../../types/modules/result_codes.ts";
import { revisionModuleOf } from "../../types/modules/revision.ts";
import { type PlannedModule, planOperations, planSigningBytes } from "../../types/modules/upgrade_plan.ts";
import { atVersion } from "../../types/modules/versions.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import { isRevised, LATEST_REVISION } from "../../types/revisions.ts";
import type { InferShape } from "../../types/schema/index.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import { buildTransaction, type Operation } from "../../types/transactions/transaction.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../ledger.ts";
import { applicationState, type DefinedApplication, isApplication, mapValues, type TableReaders, versionsOf } from "./application.ts";
import { type ActiveModule, implement, type ModuleState, type ValuesOf } from "./interface.ts";
import { strictAudit } from "./ledger_audit.ts";

export interface TestChain<A extends ModuleApi = ModuleApi> {
  /** The operations of the account with this name. Each runs in a new block, and returns "ok" or the name of its error. If a handler
   *  throws, the call throws too, with the handler's stack; a real chain goes on with the result `handlerFailed`. */
  as(name: string): { readonly [K in keyof A["operations"]]: (input: ValuesOf<A["operations"][K]>) => string };
  /** The id of the account with this name. Each of up to 256 names starts with 1,000,000 units of the fee asset. */
  account(name: string): AccountId;
  balanceOf(name: string): bigint;
  readonly tables: TableReaders<A>;
  readonly queries: {
    readonly [K in keyof A["queries"]]: (input: Values<A["queries"][K]["input"]>) => InferShape<A["queries"][K]["output"]> | undefined;
  };
  /** The events of the last block. */
  readonly events: readonly { readonly name: keyof A["events"]; readonly fields: Values }[];
  readonly height: number;
  /** Each block is 1 ms after the one before, unless `advance` says otherwise. */
  readonly timeMs: number;
  /** Executes an empty block so many ms after the last one. */
  advance(ms: number): void;
  /** Activates the next version by an upgrade plan, and returns this chain with the types of that version. Throws if the plan fails. */
  upgrade<Next extends DefinedApplication>(next: Next): TestChain<Next>;
}

export interface ModuleChain extends TestChain {
  /** Runs the slots of any operations in a new block, and returns "ok" or the name of the first slot's error. */
  send(name: string, operations: readonly Operation[]): string;
  /** Activates the next version of a declared module by an upgrade plan, which keeps the parameters that are left out. Throws if it fails. */
  raise(module: string, parameters?: Values): void;
  readonly ledger: Ledger;
  readonly genesis: Genesis;
}

/** Faster routines than the portable ones, for a test that opens many chains. A benchmark sets `audit` to undefined. */
export type ChainRoutines = Pick<LedgerOptions, "hasher" | "backends" | "audit">;

export interface ModuleChainOptions extends ChainRoutines {
  /** The latest unless given. If the list of modules has the module `revision`, that one decides. */
  readonly revision?: number;
  /** A second unless given. With a longer one, `advance` can pass more time without a halt of the chain (X500). */
  readonly heartbeatMs?: number;
}

const ACCOUNTS_MAX = 256;
const BALANCE = 1_000_000n;
const FEE_ASSET = 1;
const NO_DEPOSITS = { recordDeposit: 0n, recordsMax: 0 };
const START_MS = 1_700_000_000_000;
const seedOf = (name: string): Uint8Array => sha256(asciiBytes(`sealstone test chain: ${name}`));
/** The account of the first, second and later name that a test uses, from 0. For parameters, which are chosen before the chain exists. */
export const accountAt = (index: number): AccountId => toHex(seedOf(`account ${index}`));
const VALIDATOR_SEED = seedOf("validator");

export function openTestChain<A extends DefinedApplication>(first: A): TestChain<A> {
  if (!isApplication(first)) throw new TypeError("createTestChain takes what defineApplication returns");
  return openApplicationChain(applicationState(first, first.handlers)) as never;
}

/** A test chain of the latest revision, which adds gas to an operation as the SDK does. */
export function openApplicationChain(state: ModuleState): TestChain {
  const states = [...revisionBeside([state.api]), state];
  const planned = states.map((each) => plannedModuleOf(each.api, each === state ? undefined : NO_DEPOSITS));
  return chainOf(new Run(states, planned, { addsGas: true }));
}

/** Without deposits the revision module holds no funds. A module with its id or name replaces it. */
function revisionBeside(others: readonly ModuleApi[], revision = LATEST_REVISION): readonly ModuleState[] {
  if (!isRevised(revision)) return [];
  const api = revisionModuleOf(revision);
  return others.some(({ id, name }) => id === api.id || name === api.name) ? [] : [implement(api, () => ({}))];
}

/** A test chain for the last of these modules. Those before it are the modules that it needs. All are active from genesis. The markets
 *  begin in their latest version, with the first account that the test names as their venue, unless `parameters` say otherwise. */
export function openModuleChain(
  listed: readonly { readonly state: ModuleState; readonly parameters?: Values; readonly version?: number }[],
  { revision, heartbeatMs, ...routines }: ModuleChainOptions = {},
): ModuleChain {
  const apis = listed.map(({ state }) => state.api);
  const modules: typeof listed = [...revisionBeside(apis, revision).map((state) => ({ state, parameters: NO_DEPOSITS })), ...listed];
  const planned = modules.map(({ state: { api }, parameters, version = api.version }) =>
    api.legacy?.field === "markets"
      ? plannedMarketsOf({ venue: accountAt(0), subaccountFee: 1n, ...DEFAULT_MARKET_FIGURES, ...parameters })
      : plannedModuleOf(atVersion(api, version), parameters),
  );
  const states = modules.map(({ state }) => state);
  const run = new Run(states, planned, { routines, heartbeatMs, addsGas: false });
  const chain = chainOf(run);
  const send: ModuleChain["send"] = (name, operations) => run.send(chain.account(name), operations);
  return Object.assign(chain, { send, raise: run.raise.bind(run), ledger: run.ledger, genesis: run.genesis });
}

const statesOf = (application: DefinedApplication): readonly ModuleState[] =>
  versionsOf(application).map((version) => applicationState(version, version.handlers));

function chainOf(run: Run): TestChain {
  const accounts = new Map<string, AccountId>();
  const account = (name: string): AccountId => {
    if (!accounts.has(name) && accounts.size === ACCOUNTS_MAX) throw new RangeError(`a test chain has at most ${ACCOUNTS_MAX} accounts`);
    if (!accounts.has(name)) accounts.set(name, accountAt(accounts.size));
    return accounts.get(name) as AccountId;
  };
  const chain: TestChain = {
    as: (name) => mapValues(run.module.api.operations, (layout) => (input: Values) => run.operate(account(name), layout, input)),
    account,
    balanceOf: (name) => run.ledger.query("feeBalance", account(name)),
    get tables() {
      return run.module.tables;
    },
    get queries() {
      return mapValues(run.module.api.queries, (query) => (input: Values) => run.query(query.name, input));
    },
    get events() {
      const layouts = Object.values(run.module.api.events);
      const own = (run.last?.moduleEvents ?? []).filter(({ module }) => module === run.module.api.id);
      return own.map(({ event, payload }) => {
        const layout = layouts[event] as Layout;
        return { name: layout.name, fields: layout.decode(payload, 0) as Values };
      });
    },
    get height() {
      return run.ledger.height;
    },
    get timeMs() {
      return run.timeMs;
    },
    advance(ms) {
      if (!Number.isSafeInteger(ms) || ms < 1) throw new RangeError(`advance takes a whole number of ms from 1, not ${ms}`);
      run.execute([], ms);
    },
    upgrade(next) {
      run.upgrade(next);
      return chain as never;
    },
  };
  return chain;
}

interface RunOptions {
  readonly heartbeatMs?: number | undefined;
  readonly routines?: ChainRoutines | undefined;
  /** GW12: an operation that exceeds its work is sent again, with the gas of an estimate. */
  readonly addsGas: boolean;
}

/** The ledger, and the blocks that it has executed. */
class Run {
  ledger: Ledger;
  last: ExecutionResult | undefined;
  timeMs = START_MS;
  readonly genesis: Genesis;
  readonly #routines: ChainRoutines | undefined;
  readonly #addsGas: boolean;
  readonly #blocks: ExecutableBlock[] = [];
  readonly #nonces = new Map<AccountId, number>();

  constructor(states: readonly ModuleState[], planned: readonly PlannedModule[], { routines, heartbeatMs = 1_000, addsGas }: RunOptions) {
    this.#addsGas = addsGas;
    this.#routines = routines;
    this.genesis = genesisOf(planned, heartbeatMs);
    this.ledger = this.#open(states);
  }

  get module(): ActiveModule {
    return this.ledger.modules.active.at(-1) as ActiveModule;
  }

  operate(sender: AccountId, layout: Layout, input: Values = {}): string {
    const { api } = this.module;
    const error = layout.check(input);
    if (error !== undefined) throw new TypeError(`${api.name}.${layout.name}: ${error}`);
    const payload = encodePayload(layout, input);
    const slots = encodeLongOperation({ module: api.id, operation: layout.number, payload });
    const result = this.send(sender, slots);
    if (result !== "workExceeded" || !this.#addsGas || slots.length === TRANSACTION_OPERATIONS_MAX) return result;
    const estimate = this.ledger.query("estimateGas", this.#transactionOf(sender, slots));
    if (estimate?.isComplete !== true || estimate.gasNeeded === estimate.gas) return result;
    return this.send(sender, [...slots, gasSlot(estimate.gasNeeded - estimate.gas)]);
  }

  query(name: string, input: Values = {}): Values | undefined {
    const { api } = this.module;
    const error = createLayout(name, 0, api.queries[name]?.input ?? {}).check(input);
    if (error !== undefined) throw new TypeError(`${api.name}.${name}: ${error}`);
    const result = this.module.query(name, input);
    if (!result.ok) throw new Error(`${api.name}.${name} failed: ${result.message}`);
    return result.output;
  }

  execute(transactions: readonly ParsedTransaction[], afterMs = 1): ExecutionResult {
    this.timeMs += afterMs;
    const block = {
      height: Height.next(this.ledger.height),
      timeMs: TimestampMs.of(this.timeMs),
      rules: LATEST_RULES,
      transactions,
      opened: [],
    };
    this.#blocks.push(block);
    this.last = this.ledger.execute(block);
    const [failure] = this.last.moduleFailures ?? [];
    if (failure !== undefined) throw new Error(`${failure.module}.${failure.handler} failed and was rolled back: ${failure.message}`);
    return this.last;
  }

  /** As on a real chain, a node with the new code executes the old blocks again, and a signed plan activates that code. */
  upgrade(next: DefinedApplication): void {
    const { api } = this.module;
    if (!isApplication(next) || next.previous === undefined || !bytesEqual(next.previous.bytes, api.bytes)) {
      throw new TypeError(`upgrade takes an application whose previous is version ${api.version} of "${api.name}"`);
    }
    if (this.ledger.modules.known.some(({ id, version }) => id === next.id && version === next.version))
      throw new TypeError(droppedVersionText(next));
    this.ledger = this.#open([...revisionBeside([next]), ...statesOf(next)]);
    for (const block of this.#blocks) this.ledger.execute(block);
    this.#activate(next);
  }

  raise(name: string, parameters?: Values): void {
    const { active, known } = this.ledger.modules;
    const present = active.find(({ api }) => api.name === name);
    const next = known.find((api) => api.name === name && api.version - 1 === present?.api.version);
    if (next === undefined) throw new RangeError(`"${name}" is not active, or has no next version`);
    this.#activate(next, { ...present?.parameters, ...parameters });
  }

  #activate(next: ModuleApi, parameters?: Values): void {
    const { chainId, height, modules } = this.ledger;
    const plan = {
      name: next.name,
      sequence: modules.upgrades.nextSequence,
      height: height + 2,
      modules: [plannedModuleOf(next, parameters)],
    };
    const signature = signEd25519(VALIDATOR_SEED, planSigningBytes(chainId, plan));
    const signatures = [{ publicKey: toHex(ed25519PublicKeyOf(VALIDATOR_SEED)), signature }];
    assert(this.send(accountAt(0), planOperations({ plan, signatures })) === "ok", "the only validator has signed the plan");
    this.execute([]);
  }

  #open(modules: readonly ModuleState[]): Ledger {
    return createLedger({ audit: strictAudit, ...this.#routines, genesis: this.genesis, chainId: chainIdOf(this.genesis), modules });
  }

  #transactionOf(sender: AccountId, operations: readonly Operation[]): ParsedTransaction {
    const { chainId, height } = this.ledger;
    const nonce = this.#nonces.get(sender) ?? 0;
    const payload = { chainId, sender, nonce, expiryHeight: Height.next(height), feeMax: 0n, operations };
    const parsed = this.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) }));
    assert(parsed.ok, "the ledger parses a transaction that was built here");
    return parsed.transaction;
  }

  send(sender: AccountId, operations: readonly Operation[]): string {
    const transaction = this.#transactionOf(sender, operations);
    this.#nonces.set(sender, transaction.nonce + 1);
    const [receipt] = this.execute([transaction]).receipts;
    assert(receipt !== undefined, "each transaction has a receipt");
    const code = receipt.operationCodes[0] ?? receipt.code;
    return (
      localErrorsOf(
        operations,
        [code],
        this.ledger.modules.active.map(({ api }) => api),
      )[0]?.name ?? this.ledger.describeCode(code)
    );
  }
}

function genesisOf(modules: readonly PlannedModule[], heartbeatMs: number): Genesis {
  const validator = {
    blsPublicKey: new Uint8Array(48),
    blsPossession: new Uint8Array(96),
    ed25519PublicKey: toHex(ed25519PublicKeyOf(VALIDATOR_SEED)),
    sealingPublicKey: new Uint8Array(32),
    weight: 1,
  };
  return {
    name: "sealstone-test-chain",
    application: "ledger",
    timeMs: TimestampMs.of(START_MS),
    epoch: Epoch.ZERO,
    parameters: {
      ...FIRST_RULES_PARAMETERS,
      rules: LATEST_RULES,
      deltaMsMin: 100,
      deltaMsMax: 5_000,
      heartbeatMs,
      feeAsset: FEE_ASSET,
      feePerTransaction: 0,
      feePerOperation: 0,
      sealingSuite: SEALING_SUITES.none,
      keygenWindowMs: 2_000,
      builderBondMin: 0n,
    },
    validators: [validator],
    assets: [{ asset: FEE_ASSET, decimals: 0, issuer: toHex(seedOf("issuer")) }],
    balances: Array.from({ length: ACCOUNTS_MAX }, (_, index) => ({ account: accountAt(index), asset: FEE_ASSET, amount: BALANCE })),
    plan: { name: "genesis", sequence: 0, height: 0, modules: modules.toSorted((left, right) => left.id - right.id) },
  };
}
