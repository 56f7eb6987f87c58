/** The whole state: the kernel's tables, its meta record and the tables of the modules, under one root. L9: the root is hash_tree_root of
 *  Container { accounts, senders, pendings: List[ByteVector[128], 2^28], assets: List[ByteVector[128], 2^16], meta: ByteVector[128],
 *  builders, markets, history }. A module with a legacy placement fills the field that its declaration names (L28). */

import { assert } from "../types/assert.ts";
import type { Genesis } from "../types/genesis.ts";
import type { ShardThreads } from "../types/markets/shard_port.ts";
import { declaredVersionsOf, type ModuleApi } from "../types/modules/declaration.ts";
import { FIELD_DEPTHS } from "../types/modules/legacy.ts";
import type { Changes } from "../types/revisions.ts";
import { AccountStore, type AccountTerms } from "./bank/account_store.ts";
import { addAmount, isAmountZero, subtractAmount } from "./bank/amounts.ts";
import { AssetStore } from "./bank/asset_store.ts";
import { Payees } from "./bank/payees.ts";
import { PendingStore } from "./bank/pending_store.ts";
import { PENDINGS_TABLE, RowDeposits } from "./bank/row_deposits.ts";
import type { LedgerLimits } from "./limits.ts";
import { declaredSizesOf } from "./modules/declared_sizes.ts";
import type { ModuleStore } from "./modules/hooks.ts";
import type { ModuleState } from "./modules/interface.ts";
import type { KernelState } from "./modules/kernel_state.ts";
import type { Activation, CryptoBackends, PlannedActivation, Switches } from "./modules/legacy.ts";
import { metaFieldOf } from "./modules/module_root.ts";
import { ModuleTree } from "./modules/module_tree.ts";
import type { Partitions } from "./modules/partitions.ts";
import type { ProofVerifiers } from "./modules/proofs.ts";
import { type FieldRoots, type HashPair, recordRoot, rootOfFields, rootOfModuleField } from "./proofs/state_root.ts";
import { HashBatch } from "./tables/hash_batch.ts";
import { HistoryList } from "./tables/merkle_list.ts";
import { MetaRecord } from "./tables/meta_record.ts";
import { type PairHasher, ZERO_ROOTS } from "./tables/pair_hasher.ts";
import { ACCOUNT, ACCOUNT_FLAG_ISSUER, RECORD_WORDS } from "./tables/record_layout.ts";
import { BEFORE_WORDS, RecordTable, recordOffset } from "./tables/record_table.ts";
import { type TableSize, withDeposit } from "./tables/table_sizes.ts";
import { UndoLog } from "./tables/undo_log.ts";
import { NonceStore } from "./transactions/nonce_store.ts";

export interface StateOptions {
  readonly chainId: string;
  readonly hasher: PairHasher;
  readonly limits: LedgerLimits;
  /** Secret bytes that key the hash indices (L13). */
  readonly indexSeed: Uint8Array;
  readonly genesis: Genesis;
  readonly modules: readonly ModuleState[];
  readonly switches?: Switches | undefined;
  readonly backends?: CryptoBackends | undefined;
  readonly shardThreads?: ShardThreads | undefined;
  readonly proofVerifiers?: ProofVerifiers | undefined;
}

export interface OpenModule {
  readonly api: ModuleApi;
  /** Undefined: neither genesis nor the configuration activates it. */
  readonly configured: Activation | undefined;
  readonly store: ModuleStore;
}

const SUM_WORDS = 8;
const PENDING_SUM = 4;

export class LedgerState implements KernelState {
  readonly undo = new UndoLog();
  readonly accounts: AccountStore;
  readonly payees: Payees;
  readonly nonces: NonceStore;
  readonly pendings: PendingStore;
  readonly assets: AssetStore;
  readonly meta: MetaRecord;
  readonly limits: LedgerLimits;
  /** With `undo` and `seed`, what a module creates its tables from. */
  readonly batch: HashBatch;
  readonly seed: Uint8Array;
  readonly hasher: PairHasher;
  /** Returns the parent of two nodes. */
  readonly hashPair: HashPair = (left, right) => this.batch.hashPair(left, right);
  /** E16: the chain id stands only in `meta`, where a successor chain replaces it. */
  readonly options: Omit<StateOptions, "chainId">;
  /** What upgrade plans have created (MK15). */
  readonly tree: ModuleTree;
  readonly deposits: RowDeposits;
  /** The released root has a table in this field on every chain. This empty one stands there if no module of the list claims the field. */
  readonly #unclaimed: ModuleStore["tables"];
  #modules: readonly OpenModule[] = [];
  #history: HistoryList | undefined;
  #fields: FieldRoots;
  /** L1: by asset slot, debits − credits over what changed, mod 2^128, posted and pending. All zero between blocks. */
  #sums = new Uint32Array(64 * SUM_WORDS);

  constructor({ chainId, ...options }: StateOptions) {
    const { undo, limits } = { undo: this.undo, limits: options.limits };
    const batch = new HashBatch(options.hasher);
    const seed = options.indexSeed;
    this.batch = batch;
    this.seed = seed;
    this.hasher = options.hasher;
    this.options = options;
    this.limits = limits;
    this.meta = new MetaRecord(undo, chainId);
    this.accounts = new AccountStore({ batch, undo, seed });
    this.payees = new Payees(this.accounts, () => this.changes.keysAreNoPayees);
    this.nonces = new NonceStore({ batch, undo, seed });
    this.pendings = new PendingStore({ batch, undo, seed, limits, meta: this.meta });
    this.assets = new AssetStore({ batch, undo });
    const hasArchive = (api: ModuleApi): boolean =>
      options.modules.some((module) => declaredVersionsOf(module.api).includes(api) && module.isPrivileged === true);
    this.tree = new ModuleTree({ batch, undo, seed, hashPair: this.hashPair, hasher: options.hasher, hasArchive });
    const { accounts, nonces, tree } = this;
    this.deposits = new RowDeposits({ accounts, nonces, tree, accountsMax: limits.accountsMax, parameters: options.genesis.parameters });
    this.#unclaimed = [new RecordTable({ depth: FIELD_DEPTHS.builders[0], batch, keepsBefore: false })];
    this.#fields = this.#hashFields();
  }

  /** In the order of the root's fields, without those of `tree`. */
  get tables(): readonly RecordTable[] {
    const own = [this.accounts, this.nonces, this.pendings, this.assets].map(({ table }) => table);
    return [...own, ...(this.storeIn("builders")?.tables ?? this.#unclaimed), ...(this.storeIn("markets")?.tables ?? [])];
  }

  get revision(): number {
    return this.tree.step.revision;
  }

  get changes(): Changes {
    return this.tree.changes;
  }

  /** The open modules, in the order of the module list. */
  get modules(): readonly OpenModule[] {
    return this.#modules;
  }

  /** X59: one entry for each height. Undefined until a module that keeps a history is open, or a plan has activated any module. */
  get history(): HistoryList | undefined {
    return this.#history;
  }

  /** Starts the history, unless the chain has one. The heights so far get empty entries. */
  startHistory(): HistoryList {
    this.#history ??= new HistoryList(this.meta.height + 1, this.hashPair);
    return this.#history;
  }

  /** The store of the open module that claims this field of the root. */
  storeIn(field: keyof typeof FIELD_DEPTHS): ModuleStore | undefined {
    return this.#modules.find(({ api }) => api.legacy?.field === field)?.store;
  }

  /** The markets' tables on the shards beside the hub (MK34). */
  get partitions(): Partitions | undefined {
    return this.storeIn("markets")?.partitions;
  }

  /** UP9: the genesis as if the chain had begun with the legacy modules that plans have activated. It has another chain id. */
  get upgradedGenesis(): Genesis {
    return this.options.modules.reduce((genesis, module) => this.#withPlanned(genesis, module) ?? genesis, this.options.genesis);
  }

  /** L28: opens the resident modules, those that a plan has activated (UP9), and those that genesis or the configuration activates at or
   *  below `height`. Returns those that were not open before. */
  openModules(height: number): readonly OpenModule[] {
    const { genesis, modules, switches, backends, shardThreads } = this.options;
    return modules.flatMap((module) => {
      const { api, legacy } = module;
      if (legacy === undefined || this.#modules.some((open) => open.api === api)) return [];
      const parameters = legacy.parametersIn(genesis);
      assert(parameters === undefined || switches?.[api.name] === undefined, "L28: a module that genesis activates has no switch");
      const configured = parameters === undefined ? switches?.[api.name] : { fromHeight: 0, parameters };
      const planned = (): PlannedActivation | undefined => this.#plannedActivationOf(module);
      const isDue = legacy.isResident || planned() !== undefined || (configured !== undefined && configured.fromHeight <= height);
      if (!isDue) return [];
      const opened = { api, configured, store: legacy.open({ state: this, genesis, configured, planned, backends, shardThreads }) };
      const all = [...this.#modules, opened];
      this.#modules = modules.flatMap((listed) => all.filter((open) => open.api === listed.api));
      if (api.legacy?.keepsHistory === true) this.startHistory();
      return [opened];
    });
  }

  /** UP11: returns a function that forgets the modules, and the history, that were opened since this call. */
  markModules(): () => void {
    const [open, stored, history] = [this.#modules, this.tree.modules, this.#history];
    return () => {
      this.#modules = open;
      this.tree.modules = stored;
      this.#history = history;
    };
  }

  /** Undefined unless a plan has activated this legacy module. */
  #withPlanned(genesis: Genesis, { api, legacy }: ModuleState): Genesis | undefined {
    const stored = this.tree.moduleOf(api.id);
    return stored && legacy?.withPlanned(genesis, stored.planned.parameters);
  }

  #plannedActivationOf(module: ModuleState): PlannedActivation | undefined {
    const stored = this.tree.moduleOf(module.api.id);
    const genesis = this.#withPlanned(this.options.genesis, module);
    return (
      stored && genesis && { fromHeight: stored.fromHeight, version: stored.api.version, parameters: module.legacy?.parametersIn(genesis) }
    );
  }

  tableSizes(): readonly TableSize[] {
    const { accounts, nonces, assets, pendings, deposits, limits } = this;
    const { terms } = deposits;
    return [
      { table: "accounts", count: accounts.count, countMax: limits.accountsMax },
      { table: "senders", count: nonces.table.count - 1, countMax: limits.sendersMax },
      { table: "assets", count: assets.count, countMax: limits.assetsMax },
      withDeposit({ table: "pendings", count: pendings.count, countMax: limits.pendingsMax }, this.pendingDeposit),
      ...(terms === undefined ? [] : [{ table: "depositRecords", count: deposits.records, countMax: terms.recordsMax }]),
      ...[this.storeIn("builders"), this.storeIn("markets")].flatMap((store) => store?.tableSizes?.() ?? []),
      ...this.tree.modules.flatMap((module) => declaredSizesOf(deposits, module)),
    ];
  }

  /** Field roots as of the last `root()`. */
  get fields(): FieldRoots {
    return this.#fields;
  }

  /** Opens an account with room; the caller has checked that the asset exists and the account does not. */
  openAccount(key: Uint32Array, { isIssuer, sender = 0, depositor = 0 }: Partial<AccountTerms> & { readonly isIssuer: boolean }): number {
    return this.accounts.open(key, { flags: isIssuer ? ACCOUNT_FLAG_ISSUER : 0, sender, depositor });
  }

  /** RW2: what the next pending transfer locks. */
  get pendingDeposit(): bigint {
    return this.deposits.priceOf(PENDINGS_TABLE, { used: this.pendings.count, max: this.limits.pendingsMax });
  }

  get isAccountTableFull(): boolean {
    return this.accounts.count >= this.limits.accountsMax;
  }

  get isSenderTableFull(): boolean {
    return this.nonces.table.count > this.limits.sendersMax;
  }

  get isAssetTableFull(): boolean {
    return this.assets.count >= this.limits.assetsMax;
  }

  /** L1: what was debited in each asset since the last root was credited in it, posted and pending alike. A slot may have been another account's, of
   *  another asset, when the block began. */
  assertConserved(): void {
    const { table } = this.accounts;
    const { before, dirty } = table;
    assert(before !== undefined, "the account table keeps what it changes");
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      if (slot === 0 || slot >= table.count) continue;
      const words = table.words(slot);
      const now = recordOffset(slot);
      const then = (index + 1) * BEFORE_WORDS - RECORD_WORDS;
      const asset = words[now + ACCOUNT.asset] as number;
      const sum = this.#sumOf(asset);
      const assetThen = before[then + ACCOUNT.asset] as number;
      const sumThen = assetThen === asset ? sum : this.#sumOf(assetThen);
      for (const [debits, credits, at] of FLOWS) {
        addAmount(this.#sums, sum + at, words, now + debits);
        subtractAmount(this.#sums, sumThen + at, before, then + debits);
        subtractAmount(this.#sums, sum + at, words, now + credits);
        addAmount(this.#sums, sumThen + at, before, then + credits);
      }
    }
    for (let index = 0; index < dirty.count; index++) {
      const slot = dirty.items[index] as number;
      if (slot === 0 || slot >= table.count) continue;
      this.#assertZero(table.words(slot)[recordOffset(slot) + ACCOUNT.asset] as number);
      this.#assertZero(before[(index + 1) * BEFORE_WORDS - RECORD_WORDS + ACCOUNT.asset] as number);
    }
  }

  #assertZero(asset: number): void {
    const sum = this.#sumOf(asset);
    assert(isAmountZero(this.#sums, sum), "L1: posted debits equal posted credits in each asset");
    assert(isAmountZero(this.#sums, sum + PENDING_SUM), "L1: pending debits equal pending credits in each asset");
  }

  /** Hashes what changed and returns the state root. */
  root(): Uint8Array {
    this.#fields = this.#hashFields();
    this.accounts.formerIds.clear();
    return rootOfFields(this.#fields, this.hashPair);
  }

  #hashFields(): FieldRoots {
    return {
      accounts: this.accounts.table.root(),
      senders: this.nonces.table.root(),
      pendings: this.pendings.table.root(),
      assets: this.assets.table.root(),
      builders: this.#rootOfField(this.storeIn("builders") ?? { tables: this.#unclaimed }),
      meta: metaFieldOf(recordRoot(this.meta.bytes, this.hashPair), this.tree.hash(), this.hashPair),
      markets: this.#rootOfField(this.storeIn("markets")),
      history: this.#history?.root() ?? (ZERO_ROOTS[0] as Uint8Array),
    };
  }

  #rootOfField(store: Pick<ModuleStore, "tables" | "meta" | "partitions"> | undefined): Uint8Array {
    if (store === undefined) return ZERO_ROOTS[0] as Uint8Array;
    const tables = store.tables.map((table) => table.root());
    return rootOfModuleField(tables, store.meta?.bytes, this.hashPair, store.partitions?.roots());
  }

  /** Assets that are closed by now share the first sum, and so do records that are no account's. */
  #sumOf(asset: number): number {
    const at = this.assets.slotOf(asset) * SUM_WORDS;
    if (at >= this.#sums.length) {
      const larger = new Uint32Array(2 * at);
      larger.set(this.#sums);
      this.#sums = larger;
    }
    return at;
  }
}

const FLOWS = [
  [ACCOUNT.debitsPosted, ACCOUNT.creditsPosted, 0],
  [ACCOUNT.debitsPending, ACCOUNT.creditsPending, PENDING_SUM],
] as const;
