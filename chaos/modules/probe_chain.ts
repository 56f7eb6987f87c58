/** One chain of the probe: an application alone on the ledger model, with drawn operations, those of the search, or those of a
 *  counterexample (DM5, DM10, DB1). */

import { withRevision } from "../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../crypto/table_proof.ts";
import { LEDGER_LIMITS } from "../../ledger/limits.ts";
import type { WorkloadOperation } from "../../ledger/modules/chaos_definition.ts";
import { implement } from "../../ledger/modules/interface.ts";
import { assert } from "../../types/assert.ts";
import type { Genesis } from "../../types/genesis.ts";
import { type AccountId, type ChainId, Height } from "../../types/ids.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { REVISION_MODULES } from "../../types/modules/revision.ts";
import { planOperations } from "../../types/modules/upgrade_plan.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import { DEFAULT_PROTOCOL } from "../scenario/defaults.ts";
import type { Stream } from "../trace/streams.ts";
import { chainParametersOf, FEE_ASSET, FUNDS, SECOND_ASSET } from "../workload/genesis.ts";
import { LedgerModel } from "../workload/ledger_model.ts";
import { operation as slotOf } from "../workload/sending.ts";
import { runParametersOf } from "./application/parameters.ts";
import { type Counterexample, canSendOnModel, ISSUER } from "./counterexample.ts";
import type { DeclaredModule } from "./declared.ts";
import { createValueSampler } from "./random_values.ts";
import { slotsOf } from "./slots.ts";
import { WATCHDOG } from "./watchdog.ts";

/** Each operation has a transaction of its own. */
export interface ProbeBlock {
  readonly timeMs: number;
  readonly operations: readonly WorkloadOperation[];
}

/** What a run's probe follows from. `revision` is that of the run's chain, which decides whether work is priced (GW1). */
export interface ProbeTerms {
  readonly seed: number;
  readonly revision: number;
}

/** DM11: a workload gets them all, and as many on a cluster. */
export const SENDERS = ["a1", "b2", "c3", "d4", "e5", "f6"].map((byte) => byte.repeat(32) as AccountId);
/** Drawn operations use fewer, so that they meet each other's rows. */
const DRAWN_SENDERS = SENDERS.slice(0, 4);

interface Transaction {
  readonly sender: AccountId;
  readonly slots: readonly Operation[];
}

const ASSETS = [FEE_ASSET, SECOND_ASSET];
const CHAIN_ID = "c".repeat(64) as ChainId;
/** It signs the plan of an upgrade. The probe verifies no signature. */
const VALIDATOR = { ed25519PublicKey: "f5".repeat(32) as AccountId, weight: 1 };
const START_MS = 1_700_000_000_000;
const BLOCKS = 50;
const OPERATIONS_PER_BLOCK = 8;
/** Mostly short, and sometimes long enough for any deadline that was drawn. */
const BLOCK_GAPS_MS = [1, 10, 10, 100, 100, 500, 500, 2_000, 3_600_000];
/** The kernel's model needs only their declarations. */
const REVISIONS = REVISION_MODULES.map((api) => ({ state: implement(api, () => ({ operations: {}, queries: {} })) }));

export interface ChainOptions {
  /** They are funded at genesis, and any other sender just before its first operation. */
  readonly accounts: readonly string[];
  readonly revision: number;
  /** The version that `upgrade` activates. */
  readonly next?: DeclaredModule;
  /** Left out: those of `runParametersOf`, for the probe's senders. */
  readonly parameters?: Values | undefined;
}

/** Its methods throw Hang or Stall (DM13). `execute` does so only within a slice of the watchdog. */
export class ProbeChain {
  readonly model: LedgerModel;
  readonly #next: DeclaredModule | undefined;
  readonly #nonces = new Map<string, number>();
  readonly #funded: Set<string>;
  #api: ModuleApi;

  constructor(application: DeclaredModule, options: ChainOptions) {
    this.#api = application.state.api;
    this.#funded = new Set(options.accounts);
    this.#next = options.next;
    this.model = WATCHDOG.watch(() => createModel(application, options));
  }

  execute({ timeMs, operations }: ProbeBlock): void {
    this.#executeSlots(
      timeMs,
      operations.flatMap(({ sender, operation, input }) => [
        ...this.#fundingOf(sender),
        { sender, slots: slotsOf(this.#api, operation, input) },
      ]),
    );
  }

  /** Returns the model after the last block, or after the first with a finding. */
  run(heights: number, blockAt: (height: number) => ProbeBlock): LedgerModel {
    this.model.kernel.determinism.withLateReplays(() => WATCHDOG.watchSteps(this.#blocks(heights, blockAt)));
    return this.model;
  }

  /** The counterexample must have passed `findCounterexampleError`. */
  runListed({ blocks: listed }: Counterexample): LedgerModel {
    const blocks = listed.map(({ timeMs, operations }) => ({
      timeMs,
      operations: operations.map(({ sender, operation, input }) => {
        return { sender: sender as AccountId, operation, input: (this.#api.operations[operation] as Layout).schema.read(input) as Values };
      }),
    }));
    return this.run(blocks.length, (height) => blocks[height - 1] as ProbeBlock);
  }

  /** DM14: one block with the plan for the next version, and one in which it takes effect. Returns false if the kernel refused it.
   *  If the migration fails, the kernel has a finding. */
  upgrade(): boolean {
    const [{ model }, next] = [this, this.#next];
    assert(next !== undefined, "the chain knows the next version");
    const { api } = next.state;
    const plan = { name: "probe", sequence: 1, height: model.height + 2, modules: [plannedModuleOf(api, runParametersOf(next, SENDERS))] };
    const slots = planOperations({ plan, signatures: [{ publicKey: VALIDATOR.ed25519PublicKey, signature: new Uint8Array(64) }] });
    WATCHDOG.watch(() => {
      this.#executeSlots(model.timeMs + 1, [{ sender: SENDERS[0] as AccountId, slots }]);
      this.#executeSlots(model.timeMs + 1, []);
    });
    if (model.kernel.log.api?.version !== api.version) return false;
    this.#api = api;
    return true;
  }

  *#blocks(heights: number, blockAt: (height: number) => ProbeBlock): Generator<void> {
    for (let height = 1; height <= heights && this.model.kernel.finding === undefined; height++) yield this.execute(blockAt(height));
  }

  /** The issuer's transaction that funds a new sender. An account that the application has paid is open already, which does no harm. */
  #fundingOf(account: AccountId): readonly Transaction[] {
    if (this.#funded.has(account)) return [];
    this.#funded.add(account);
    const slots = ASSETS.flatMap((asset) => [
      slotOf("openAccount", { account, asset }),
      slotOf("transfer", { account, asset, amount: FUNDS }),
    ]);
    return [{ sender: ISSUER as AccountId, slots }];
  }

  #executeSlots(timeMs: number, transactions: readonly Transaction[]): void {
    const height = Height.of(this.model.height + 1);
    const payloads = transactions.map(({ sender, slots }) => {
      const nonce = this.#nonces.get(sender) ?? 0;
      this.#nonces.set(sender, nonce + 1);
      return { chainId: CHAIN_ID, sender, nonce, expiryHeight: height, feeMax: FUNDS, operations: slots };
    });
    this.model.execute({ height, timeMs, payloads });
  }
}

/** DM9: who sends on one chain of the search. */
export function searchSendersOf(application: DeclaredModule, stream: Stream) {
  const parameters = runParametersOf(application, SENDERS);
  const named = Object.entries(application.state.api.parameters.fields).filter(([, { kind }]) => kind.type === "account");
  const few = SENDERS.slice(0, stream.between(2, DRAWN_SENDERS.length));
  const drawnAccounts = [...new Set([...few, ...named.map(([name]) => parameters[name] as string).filter(canSendOnModel)])];
  return { accounts: SENDERS, drawnAccounts, canSend: canSendOnModel };
}

/** The application without the recording of its calls (DM5), which takes most of a chain's time. */
export const unwatched = (application: DeclaredModule): DeclaredModule => ({ ...application, model: application.state });

/** DM1: its inputs come from the field types alone. */
export function runDrawnChain(application: DeclaredModule, stream: Stream, revision: number): LedgerModel {
  const chain = new ProbeChain(application, { accounts: SENDERS, revision });
  const layouts = Object.values(application.state.api.operations);
  const sampleValues = createValueSampler({ stream, accounts: DRAWN_SENDERS, now: () => chain.model });
  const draw = (): WorkloadOperation => {
    const [sender, layout] = [stream.pick(DRAWN_SENDERS), stream.pick(layouts)];
    return { sender, operation: layout.name, input: sampleValues(layout, sender) };
  };
  return chain.run(BLOCKS, () => ({
    timeMs: chain.model.timeMs + stream.pick(BLOCK_GAPS_MS),
    operations: Array.from({ length: layouts.length === 0 ? 0 : OPERATIONS_PER_BLOCK }, draw),
  }));
}

/** The counterexample must have passed `findCounterexampleError`. */
export function runListedChain(application: DeclaredModule, counterexample: Counterexample): LedgerModel {
  const { revision = 0, parameters: given } = counterexample;
  const parameters = given && (application.state.api.parameters.schema.read(given) as Values);
  return new ProbeChain(application, { accounts: counterexample.accounts, revision, parameters }).runListed(counterexample);
}

function createModel(application: DeclaredModule, options: ChainOptions): LedgerModel {
  const { accounts, revision, next, parameters = runParametersOf(application, SENDERS) } = options;
  const genesis = {
    name: "probe",
    application: "ledger",
    timeMs: START_MS,
    epoch: 0,
    parameters: chainParametersOf({ protocol: DEFAULT_PROTOCOL }),
    validators: next === undefined ? [] : [VALIDATOR],
    assets: ASSETS.map((asset) => ({ asset, decimals: 0, issuer: ISSUER })),
    balances: ASSETS.flatMap((asset) => accounts.map((account) => ({ account, asset, amount: FUNDS }))),
    plan: { name: "probe", sequence: 0, height: 0, modules: [plannedModuleOf(application.state.api, parameters)] },
  } as unknown as Genesis;
  const modules = [...REVISIONS, application, ...(next === undefined ? [] : [next])];
  const verifyEd25519 = (): boolean => true;
  // MK90: every sender is a member, as in a consortium.
  const chain = { genesis: withRevision(genesis, revision), chainId: CHAIN_ID, founders: accounts };
  return new LedgerModel({ ...chain, limits: LEDGER_LIMITS, modules, verifyEd25519 });
}
