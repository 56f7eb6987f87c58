/** The ledger of a test chain, and the blocks that it has executed. */

import { ed25519PublicKeyOf, signEd25519 } from "../../crypto/ed25519_noble.ts";
import { chainIdOf, sha256 } from "../../crypto/hashes.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import { asciiBytes, bytesEqual, toHex } from "../../types/bytes.ts";
import { gasSlot } from "../../types/fees/work.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../types/genesis.ts";
import { type AccountId, Epoch, Height, TimestampMs } from "../../types/ids.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../../types/limits.ts";
import { type MemberOperation, signedMemberRequestCodec } from "../../types/members/member_request.ts";
import type { Layout, ModuleApi, QueryApi, Values } from "../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../types/modules/event.ts";
import { createLayout, encodePayload } from "../../types/modules/layout.ts";
import { encodeLongOperation } from "../../types/modules/long_operation.ts";
import { findOutputError } from "../../types/modules/output.ts";
import { droppedVersionText } from "../../types/modules/replacement.ts";
import { localErrorsOf } from "../../types/modules/result_codes.ts";
import { revisionModuleOf } from "../../types/modules/revision.ts";
import { type PlannedModule, planOperations, planSigningBytes } from "../../types/modules/upgrade_plan.ts";
import { LATEST_RULES } from "../../types/protocol_rules.ts";
import { isRevised, LATEST_REVISION } from "../../types/revisions.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import { buildTransaction, OPERATION_KINDS, type Operation } from "../../types/transactions/transaction.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../ledger.ts";
import { applicationState, type DefinedApplication, isApplication, versionsOf } from "./application.ts";
import { type ActiveModule, implement, type ModuleState } from "./interface.ts";
import { strictAudit } from "./ledger_audit.ts";
import type { TestConsortium } from "./test_consortium.ts";

/** Faster routines than the portable ones, for a test that opens many chains. A benchmark sets `audit` to undefined. */
export type ChainRoutines = Pick<LedgerOptions, "hasher" | "backends" | "audit">;

export const ACCOUNTS_MAX = 256;
const BALANCE = 1_000_000n;
const FEE_ASSET = 1;
export const NO_DEPOSITS = { recordDeposit: 0n, recordsMax: 0 };
const START_MS = 1_700_000_000_000;
const seedOf = (name: string): Uint8Array => sha256(asciiBytes(`sealstone test chain: ${name}`));
/** The account of the first, second and later name that a test uses, from 0. For parameters, which are chosen before the chain exists. */
export const accountAt = (index: number): AccountId => toHex(seedOf(`account ${index}`));
const VALIDATOR_SEED = seedOf("validator");
const ISSUER: AccountId = toHex(seedOf("issuer"));

/** Without deposits the revision module holds no funds. A module with its id or name replaces it. */
export function revisionBeside(others: readonly ModuleApi[], revision = LATEST_REVISION): readonly ModuleState[] {
  if (!isRevised(revision)) return [];
  const api = revisionModuleOf(revision);
  return others.some(({ id, name }) => id === api.id || name === api.name) ? [] : [implement(api, () => ({}))];
}

const statesOf = (application: DefinedApplication): readonly ModuleState[] =>
  versionsOf(application).map((version) => applicationState(version, version.handlers));

interface RunOptions {
  readonly heartbeatMs?: number | undefined;
  readonly routines?: ChainRoutines | undefined;
  /** GW12: an operation that exceeds its work is sent again, with the gas of an estimate. */
  readonly addsGas: boolean;
  readonly consortium?: TestConsortium | undefined;
}

export class Run {
  ledger: Ledger;
  last: ExecutionResult | undefined;
  timeMs = START_MS;
  readonly genesis: Genesis;
  readonly consortium: TestConsortium | undefined;
  readonly #routines: ChainRoutines | undefined;
  readonly #addsGas: boolean;
  readonly #blocks: ExecutableBlock[] = [];
  readonly #nonces = new Map<AccountId, number>();

  constructor(states: readonly ModuleState[], planned: readonly PlannedModule[], options: RunOptions) {
    const { routines, heartbeatMs = 1_000, addsGas, consortium } = options;
    this.consortium = consortium;
    this.#addsGas = addsGas;
    this.#routines = routines;
    const plain = genesisOf(planned, heartbeatMs);
    this.genesis = consortium?.genesisOf(plain) ?? plain;
    this.ledger = this.#open(states);
  }

  get module(): ActiveModule {
    return this.ledger.modules.active.at(-1) as ActiveModule;
  }

  /** Those of the module in the last block. */
  get events(): readonly ModuleEvent[] {
    return (this.last?.moduleEvents ?? []).filter(({ module }) => module === this.module.api.id);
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
    const misfit = findOutputError(api.queries[name] as QueryApi, result.output);
    if (misfit !== undefined) throw new TypeError(`${api.name}.${name} returned an output that a node would refuse: ${misfit}`);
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
      epoch: this.consortium?.nextUpdate(),
    };
    this.#blocks.push(block);
    this.last = this.ledger.execute(block);
    const [failure] = this.last.moduleFailures ?? [];
    if (failure !== undefined) throw new Error(`${failure.module}.${failure.handler} failed and was rolled back: ${failure.message}`);
    return this.last;
  }

  /** As on a real chain, a node with the new code executes the old blocks again, and a signed plan activates that code. */
  upgrade(next: DefinedApplication, plannedOf: () => PlannedModule): void {
    const { api } = this.module;
    if (!isApplication(next) || next.previous === undefined || !bytesEqual(next.previous.bytes, api.bytes)) {
      throw new TypeError(`upgrade takes an application whose previous is version ${api.version} of "${api.name}"`);
    }
    if (this.ledger.modules.known.some(({ id, version }) => id === next.id && version === next.version))
      throw new TypeError(droppedVersionText(next));
    const planned = plannedOf();
    this.ledger = this.#open([...revisionBeside([next]), ...statesOf(next)]);
    for (const block of this.#blocks) this.ledger.execute(block);
    this.#activate(next.name, planned);
  }

  raise(name: string, parameters?: Values): void {
    const { active, known } = this.ledger.modules;
    const present = active.find(({ api }) => api.name === name);
    const next = known.find((api) => api.name === name && api.version - 1 === present?.api.version);
    if (next === undefined) throw new RangeError(`"${name}" is not active, or has no next version`);
    this.#activate(name, plannedModuleOf(next, { ...present?.parameters, ...parameters }));
  }

  #activate(name: string, planned: PlannedModule): void {
    const { chainId, height, modules } = this.ledger;
    const plan = { name, sequence: modules.upgrades.nextSequence, height: height + 2, modules: [planned] };
    const signature = signEd25519(VALIDATOR_SEED, planSigningBytes(chainId, plan));
    // A consortium's ledger takes any signature.
    const signatures = modules.upgrades.signers.map(({ publicKey }) => ({ publicKey, signature }));
    const sender = this.consortium?.members[0] ?? accountAt(0);
    assert(this.send(sender, planOperations({ plan, signatures })) === "ok", "every validator has signed the plan");
    this.execute([]);
  }

  #open(own: readonly ModuleState[]): Ledger {
    const { genesis, consortium } = this;
    const modules = [...(consortium?.states ?? []), ...own];
    return createLedger({ audit: strictAudit, ...consortium?.routines, ...this.#routines, genesis, chainId: chainIdOf(genesis), modules });
  }

  #transactionOf(sender: AccountId, content: readonly Operation[] | MemberOperation): ParsedTransaction {
    const { chainId, height } = this.ledger;
    const envelope = { chainId, sender, nonce: this.#nonces.get(sender) ?? 0, expiryHeight: Height.next(height), feeMax: 0n };
    const signature = new Uint8Array(64);
    const parsed = this.ledger.parse(
      "type" in content
        ? signedMemberRequestCodec.encode({ request: { ...envelope, operation: content }, signature })
        : buildTransaction({ payload: { ...envelope, operations: content }, sign: () => signature }),
    );
    assert(parsed.ok, "the ledger parses a transaction that was built here");
    return parsed.transaction;
  }

  /** The issuer's transaction for a new sender that genesis has not funded. Its account may be open already, which does no harm. */
  #fundingOf(account: AccountId): readonly ParsedTransaction[] {
    if (this.consortium !== undefined || this.#nonces.has(account) || account === ISSUER) return [];
    if (this.genesis.balances.some((each) => each.account === account)) return [];
    const open = { kind: OPERATION_KINDS.openAccount, flags: 0, index: 0, asset: FEE_ASSET, account, amount: 0n, reference: 0 };
    const transaction = this.#transactionOf(ISSUER, [open, { ...open, kind: OPERATION_KINDS.transfer, amount: BALANCE }]);
    this.#nonces.set(ISSUER, transaction.nonce + 1);
    return [transaction];
  }

  send(sender: AccountId, content: readonly Operation[] | MemberOperation): string {
    const transaction = this.#transactionOf(sender, content);
    const checked = this.consortium && this.ledger.check(transaction, 0n, "present");
    if (checked?.ok === false) return checked.refusal.code;
    const operations = "type" in content ? [] : content;
    const funding = this.#fundingOf(sender);
    this.#nonces.set(sender, transaction.nonce + 1);
    const receipt = this.execute([...funding, transaction]).receipts.at(funding.length);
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
    assets: [{ asset: FEE_ASSET, decimals: 0, issuer: ISSUER }],
    balances: Array.from({ length: ACCOUNTS_MAX }, (_, index) => ({ account: accountAt(index), asset: FEE_ASSET, amount: BALANCE })),
    plan: { name: "genesis", sequence: 0, height: 0, modules: modules.toSorted((left, right) => left.id - right.id) },
  };
}
