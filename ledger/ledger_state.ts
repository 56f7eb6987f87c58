/** The whole state: five tables and the meta record, and the markets where there are any, with one root. L9: the root is hash_tree_root of
 *  Container { accounts, senders, pendings: List[ByteVector[128], 2^28], assets: List[ByteVector[128], 2^16], meta: ByteVector[128],
 *  builders: List[ByteVector[128], 2^16], markets, history }. */

import { BuilderStore } from "../modules/builders/state/builder_store.ts";
import { MarketsState } from "../modules/markets/state/markets_state.ts";
import { assert } from "../types/assert.ts";
import type { MarketParameters } from "../types/markets/markets.ts";
import { AccountStore, type AccountTerms } from "./bank/account_store.ts";
import { addAmount, isAmountZero, subtractAmount } from "./bank/amounts.ts";
import { AssetStore } from "./bank/asset_store.ts";
import { PendingStore } from "./bank/pending_store.ts";
import type { LedgerLimits } from "./limits.ts";
import { type FieldRoots, recordRoot, rootOfFields } from "./proofs/state_root.ts";
import { HashBatch } from "./tables/hash_batch.ts";
import { MetaRecord } from "./tables/meta_record.ts";
import { type PairHasher, ZERO_ROOTS } from "./tables/pair_hasher.ts";
import { ACCOUNT, ACCOUNT_FLAG_ISSUER, RECORD_WORDS } from "./tables/record_layout.ts";
import { BEFORE_WORDS, type RecordTable, recordOffset } from "./tables/record_table.ts";
import { UndoLog } from "./tables/undo_log.ts";
import { NonceStore } from "./transactions/nonce_store.ts";

export interface StateOptions {
  readonly chainId: string;
  readonly hasher: PairHasher;
  readonly limits: LedgerLimits;
  /** Secret bytes that key the hash indices (L13). */
  readonly indexSeed: Uint8Array;
  /** X8: undefined: the chain never has any. */
  readonly markets?: { readonly fromHeight: number; readonly parameters: MarketParameters } | undefined;
}

const SUM_WORDS = 8;
const PENDING_SUM = 4;

export class LedgerState {
  readonly undo = new UndoLog();
  readonly accounts: AccountStore;
  readonly nonces: NonceStore;
  readonly pendings: PendingStore;
  readonly assets: AssetStore;
  readonly builders: BuilderStore;
  readonly meta: MetaRecord;
  readonly limits: LedgerLimits;
  readonly #batch: HashBatch;
  readonly #seed: Uint8Array;
  #markets: MarketsState | undefined;
  #fields: FieldRoots;
  /** L1: by asset slot, debits − credits over what changed, mod 2^128, posted and pending. All zero between blocks. */
  #sums = new Uint32Array(64 * SUM_WORDS);

  constructor(options: StateOptions) {
    const { undo, limits } = { undo: this.undo, limits: options.limits };
    const batch = new HashBatch(options.hasher);
    const seed = options.indexSeed;
    this.#batch = batch;
    this.#seed = seed;
    this.limits = limits;
    this.meta = new MetaRecord(undo, options.chainId);
    this.accounts = new AccountStore({ batch, undo, seed });
    this.nonces = new NonceStore({ batch, undo, seed });
    this.pendings = new PendingStore({ batch, undo, seed, limits, meta: this.meta });
    this.assets = new AssetStore({ batch, undo });
    this.builders = new BuilderStore({ batch, undo, seed });
    this.#fields = this.#hashFields();
  }

  get tables(): readonly RecordTable[] {
    const { accounts, nonces, pendings, assets, builders } = this;
    return [...[accounts, nonces, pendings, assets, builders].map(({ table }) => table), ...(this.#markets?.tables ?? [])];
  }

  /** Undefined: the chain has none, or not yet. */
  get markets(): MarketsState | undefined {
    return this.#markets;
  }

  /** X8: from here on the chain has markets; their tables are empty. */
  startMarkets(parameters: MarketParameters, heightsBefore: number): MarketsState {
    assert(this.#markets === undefined, "X8: a chain gets its markets once");
    const options = { batch: this.#batch, undo: this.undo, seed: this.#seed, limits: this.limits.markets };
    this.#markets = new MarketsState({ ...options, parameters, heightsBefore });
    return this.#markets;
  }

  /** Field roots as of the last `root()`. */
  get fields(): FieldRoots {
    return this.#fields;
  }

  /** Opens an account with room; the caller has checked that the asset exists and the account does not. */
  openAccount(key: Uint32Array, { isIssuer, sender = 0, depositor = 0 }: Partial<AccountTerms> & { readonly isIssuer: boolean }): number {
    return this.accounts.open(key, { flags: isIssuer ? ACCOUNT_FLAG_ISSUER : 0, sender, depositor });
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
    return rootOfFields(this.#fields, (left, right) => this.#batch.hashPair(left, right));
  }

  /** Parent of two nodes by the injected hasher. */
  hashPair(left: Uint8Array, right: Uint8Array): Uint8Array {
    return this.#batch.hashPair(left, right);
  }

  #hashFields(): FieldRoots {
    return {
      accounts: this.accounts.table.root(),
      senders: this.nonces.table.root(),
      pendings: this.pendings.table.root(),
      assets: this.assets.table.root(),
      builders: this.builders.table.root(),
      meta: recordRoot(this.meta.bytes, (left, right) => this.#batch.hashPair(left, right)),
      markets: this.#markets?.root() ?? (ZERO_ROOTS[0] as Uint8Array),
      history: this.#markets?.history.root() ?? (ZERO_ROOTS[0] as Uint8Array),
    };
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
