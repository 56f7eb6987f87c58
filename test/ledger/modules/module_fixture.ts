/** What the tests of declared modules share: a module that uses every part of the kernel, and a chain of four validators that runs it. */

import { ed25519PublicKeyOf, signEd25519 } from "../../../crypto/ed25519_noble.ts";
import { chainIdOf, sha256 } from "../../../crypto/hashes.ts";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { createLedger, type Ledger } from "../../../ledger/ledger.ts";
import { decoded, implement, type ModuleState } from "../../../ledger/modules/interface.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../../types/application.ts";
import { toHex } from "../../../types/bytes.ts";
import type { Genesis } from "../../../types/genesis.ts";
import { type AccountId, type ChainId, Height, TimestampMs } from "../../../types/ids.ts";
import { defineModule, type ModuleApi, type Values } from "../../../types/modules/declaration.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { localErrorsOf } from "../../../types/modules/result_codes.ts";
import {
  type PlannedModule,
  planOperations,
  planSigningBytes,
  type SignedPlan,
  type UpgradePlan,
} from "../../../types/modules/upgrade_plan.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { t } from "../../../types/schema/index.ts";
import { buildTransaction, type Operation } from "../../../types/transactions/transaction.ts";
import { STATES } from "../../support/modules.ts";
import { ALICE, GENESIS_TIME_MS, testGenesis } from "../ledger_fixture.ts";

export const notes = defineModule({
  id: 7,
  name: "notes",
  version: 1,
  parameters: { rent: t.u32 },
  tables: {
    // An entry takes three records, so ten fit.
    pages: { key: { number: t.u32 }, value: { owner: t.account, text: t.text(250) }, ordered: true, depth: 5 },
    counters: { key: { owner: t.account }, value: { count: t.u32 } },
  },
  operations: {
    write: { number: t.u32, text: t.text(250), ending: t.enum("ok", "refuse", "throw") },
    erase: { number: t.u32 },
    bump: { step: t.u32, isDoubled: t.bool },
    refund: { to: t.account, amount: t.u128 },
  },
  events: { written: { owner: t.indexed(t.account), number: t.u32 }, bumped: { count: t.u32 } },
  errors: { refused: "Ask nicely.", notFound: "Write the page first." },
  queries: { length: { input: { number: t.u32 }, output: { characters: t.u32 } } },
});

/** `write` changes a table, moves money and emits an event before it ends as it is told. `bump` is in word form. */
export const notesState = implement(notes, (context) => {
  const { tables, bank, emit, emitWords, sender, parameters, codes } = context;
  const count = new Uint32Array(1);
  return {
    operations: {
      write: decoded(context, "write", ({ number, text, ending }) => {
        tables.pages.put({ number }, { owner: sender.id, text });
        bank.take({ amount: BigInt(parameters.rent) });
        emit.written({ owner: sender.id, number });
        if (ending === "throw") throw new Error("the page is cursed");
        return ending === "ok" ? "ok" : "refused";
      }),
      erase: decoded(context, "erase", ({ number }) => (tables.pages.delete({ number }) ? "ok" : "notFound")),
      bump(words, at) {
        const slot = tables.counters.insert(sender.words, 0);
        count[0] = tables.counters.word(slot, 0) + (words[at] as number) * (1 + (words[at + 1] as number));
        tables.counters.writeValue(slot, count, 0);
        emitWords.bumped(count, 0);
        return codes.ok;
      },
      refund: decoded(context, "refund", (payment) => bank.tryPay(payment)),
    },
    queries: {
      length({ number }) {
        const page = tables.pages.get({ number });
        return page && { characters: page.text.length };
      },
    },
  };
});

export const RENT = 100;
export const PLANNED_NOTES = plannedModuleOf(notes, { rent: RENT });

export function call(api: ModuleApi, name: string, input: Values = {}): Operation[] {
  const layout = api.operations[name];
  const payload = new Uint8Array(layout.bytes);
  layout.encode(input, payload, 0);
  return encodeLongOperation({ module: api.id, operation: layout.number, payload });
}

export const write = (number: number, text = "text", ending = "ok"): Operation[] => call(notes, "write", { number, text, ending });
export const erase = (number: number): Operation[] => call(notes, "erase", { number });

/** Sets the linked flag on the last slot. */
export const linkedToNext = (slots: readonly Operation[]): Operation[] =>
  slots.map((slot, index) => (index === slots.length - 1 ? { ...slot, flags: 1 } : slot));

export const seedOf = (index: number): Uint8Array => new Uint8Array(32).fill(index + 1);
const PUBLIC_KEYS = Array.from({ length: 8 }, (_, index) => toHex(ed25519PublicKeyOf(seedOf(index))));
export const publicKeyOf = (index: number): string => PUBLIC_KEYS[index];

export function validatorsOf(indices: readonly number[], weights: readonly number[] = []): Genesis["validators"] {
  const [template] = testGenesis().validators;
  return indices.map((index, position) => ({ ...template, ed25519PublicKey: publicKeyOf(index), weight: weights[position] ?? 1 }));
}

export const genesisPlanOf = (...modules: PlannedModule[]): UpgradePlan => ({ name: "genesis", sequence: 0, height: 0, modules });

export interface FixtureOptions {
  /** Beside markets, members and builders. */
  readonly states?: readonly ModuleState[];
  readonly genesis?: Partial<Genesis>;
  /** The latest unless given, or named by the plan of the genesis. */
  readonly revision?: number;
  readonly ledger?: Partial<Parameters<typeof createLedger>[0]>;
}

/** The modules of these tests replace those of the release that have their ids, as an application does. */
function builtInBeside(states: readonly ModuleState[]): readonly ModuleState[] {
  const taken = new Set([notesState, ...states].map(({ api }) => api.id));
  return STATES.filter(({ api }) => !taken.has(api.id));
}

export class ModuleFixture {
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  readonly ledger: Ledger;
  readonly states: readonly ModuleState[];
  readonly #nonces = new Map<string, number>();
  /** Of the last block. */
  result: ExecutionResult | undefined;

  constructor({ states = [notesState], genesis = {}, revision = LATEST_REVISION, ledger = {} }: FixtureOptions = {}) {
    this.genesis = withRevision({ ...testGenesis({ rules: 2 }), validators: validatorsOf([0, 1, 2, 3]), ...genesis }, revision);
    this.chainId = chainIdOf(this.genesis);
    this.states = states;
    this.ledger = createLedger({ genesis: this.genesis, chainId: this.chainId, modules: [...builtInBeside(states), ...states], ...ledger });
  }

  /** A chain whose genesis activates `notes`. */
  static withNotes(genesis: Partial<Genesis> = {}, revision = LATEST_REVISION): ModuleFixture {
    return new ModuleFixture({ genesis: { plan: genesisPlanOf(PLANNED_NOTES), ...genesis }, revision });
  }

  /** A chain whose genesis activates these modules, which have no parameters. */
  static with(...states: ModuleState[]): ModuleFixture {
    return ModuleFixture.withAt(LATEST_REVISION, ...states);
  }

  static withAt(revision: number, ...states: ModuleState[]): ModuleFixture {
    const planned = states.map(({ api }) => plannedModuleOf(api)).sort((left, right) => left.id - right.id);
    return new ModuleFixture({ states, genesis: { plan: genesisPlanOf(...planned) }, revision });
  }

  nextNonce(sender: AccountId): number {
    const nonce = this.#nonces.get(sender) ?? 0;
    this.#nonces.set(sender, nonce + 1);
    return nonce;
  }

  transaction(operations: readonly Operation[], sender: AccountId = ALICE, nonce = this.nextNonce(sender)): ParsedTransaction {
    const payload = {
      chainId: this.chainId,
      sender,
      nonce,
      expiryHeight: Height.of(100_000),
      feeMax: 50_000n,
      operations,
    };
    const parsed = this.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) }));
    if (!parsed.ok) throw new Error(`the test transaction does not parse: ${parsed.refusal.code}`);
    return parsed.transaction;
  }

  block(transactions: readonly ParsedTransaction[] = [], more: Partial<ExecutableBlock> = {}): ExecutableBlock {
    const height = Height.next(this.ledger.height);
    return { rules: 2, height, timeMs: TimestampMs.of(GENESIS_TIME_MS + 10 * height), transactions, opened: [], ...more };
  }

  execute(transactions: readonly ParsedTransaction[] = [], more: Partial<ExecutableBlock> = {}): ExecutionResult {
    this.result = this.ledger.execute(this.block(transactions, more));
    return this.result;
  }

  /** Executes empty blocks up to this height. */
  advanceTo(height: number): void {
    while (this.ledger.height < height) this.execute();
  }

  /** Executes a block with one transaction, and returns the name of each slot's result. */
  send(operations: readonly Operation[], sender: AccountId = ALICE, more: Partial<ExecutableBlock> = {}): string[] {
    const [{ operationCodes }] = this.execute([this.transaction(operations, sender)], more).receipts;
    const local = localErrorsOf(operations, operationCodes, this.ledger.modules.known);
    return operationCodes.map((code, slot) => local[slot]?.name ?? this.ledger.describeCode(code));
  }

  /** The one result that all slots of the transaction share. */
  resultOf(operations: readonly Operation[], sender: AccountId = ALICE, more: Partial<ExecutableBlock> = {}): string {
    return [...new Set(this.send(operations, sender, more))].join();
  }

  /** A plan that would be accepted now, unless `fields` say otherwise. */
  plan(modules: readonly PlannedModule[], fields: Partial<UpgradePlan> = {}): UpgradePlan {
    return { name: "upgrade", sequence: this.ledger.modules.upgrades.nextSequence, height: this.ledger.height + 3, modules, ...fields };
  }

  sign(plan: UpgradePlan, signers: readonly number[] = [0, 1, 2], chainId: ChainId = this.chainId): SignedPlan {
    const message = planSigningBytes(chainId, plan);
    return {
      plan,
      signatures: signers.map((index) => ({ publicKey: publicKeyOf(index), signature: signEd25519(seedOf(index), message) })),
    };
  }

  /** Has a plan accepted, and executes the blocks up to its height. Returns whether it was applied. */
  upgrade(...modules: PlannedModule[]): boolean | undefined {
    const plan = this.plan(modules);
    const result = this.resultOf(planOperations(this.sign(plan)));
    if (result !== "ok") throw new Error(`the plan was refused: ${result}`);
    this.advanceTo(plan.height);
    return this.ledger.modules.upgrades.last?.isApplied;
  }

  module(name = "notes") {
    const module = this.ledger.modules.active.find(({ api }) => api.name === name);
    if (module === undefined) throw new Error(`${name} is not active`);
    return module;
  }

  /** Another ledger of this chain at genesis, with another seed for its indices. */
  fresh(states: readonly ModuleState[] = this.states): Ledger {
    const { genesis, chainId } = this;
    return createLedger({ genesis, chainId, modules: [...builtInBeside(states), ...states], indexSeed: sha256(Uint8Array.of(1)) });
  }

  /** Another ledger of this chain, restored from a snapshot of this one. */
  twin(): Ledger {
    const twin = this.fresh();
    if (!twin.restore(this.ledger.snapshot())) throw new Error("the twin does not take the snapshot");
    return twin;
  }
}
