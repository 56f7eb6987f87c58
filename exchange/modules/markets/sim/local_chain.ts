/** One ledger with markets, without a cluster: the caller says what each block holds. Nothing is signed or sealed, since the ledger never
 *  looks at either. */

import type { SimulatedModule } from "../../../../chaos/module_sim.ts";
import type { ModelBlockContent } from "../../../../chaos/workload/ledger_model.ts";
import { pairHasher } from "../../../../chaos/workload/pair_hasher.ts";
import { encodeTransaction } from "../../../../chaos/workload/transaction_bytes.ts";
import { chainIdOf, hashTransaction } from "../../../../crypto/hashes.ts";
import { createLedgerWithLimits, type Ledger } from "../../../../ledger/ledger.ts";
import type { ExecutableBlock, ParsedTransaction } from "../../../../types/application.ts";
import { assert } from "../../../../types/assert.ts";
import type { Genesis } from "../../../../types/genesis.ts";
import { type AccountId, type ChainId, Height, TimestampMs, type TransactionHash } from "../../../../types/ids.ts";
import { encodeContent, type SealedEnvelope } from "../../../../types/sealing/envelope.ts";
import type { KeyId } from "../../../../types/sealing/sealing.ts";
import type { TransactionPayload } from "../../../../types/transactions/transaction.ts";
import type { MarketsReader } from "../../../types/markets/markets.ts";
import { marketsOf, marketsWithLimits } from "../state/index.ts";
import { BUILDER, type ChainLimits, PROPOSER, type Sending } from "./compared_chain.ts";

export interface BlockPlan {
  readonly afterMs: number;
  readonly sealed?: readonly Sending[];
  readonly groups?: readonly (readonly Sending[])[];
  readonly open?: readonly Sending[];
}

/** The same block as the ledger and as its model take it. */
export interface ComposedBlock {
  readonly block: ExecutableBlock;
  readonly content: ModelBlockContent;
}

export interface ChainOptions {
  readonly genesis: Genesis;
  readonly limits: ChainLimits;
  readonly modules: readonly SimulatedModule[];
}

const LATE = Height.of(2 ** 40);
const KEY_ID = "5a".repeat(32) as KeyId;
const NO_SIGNATURE = new Uint8Array(64);
const NO_BYTES = new Uint8Array(0);
const FEE_MAX = 10_000n;
const GAS_LIMIT_MIN = 8;

export class LocalChain {
  readonly chainId: ChainId;
  readonly #options: ChainOptions;
  readonly #nonces = new Map<AccountId, number>();
  ledger: Ledger;
  /** Of the last composed block. */
  timeMs: number;

  constructor(options: ChainOptions) {
    this.#options = options;
    this.chainId = chainIdOf(options.genesis);
    this.timeMs = options.genesis.timeMs;
    this.ledger = this.#createLedger();
  }

  get markets(): MarketsReader {
    const markets = marketsOf(this.ledger);
    assert(markets !== undefined, "the chain has markets");
    return markets;
  }

  /** The next block. The caller has to execute it before it composes another. */
  compose({ afterMs, sealed = [], groups = [], open = [] }: BlockPlan): ComposedBlock {
    this.timeMs += afterMs;
    const lane = sealed.map((each) => this.#seal(each));
    const bundle = groups.map((group) => group.map((each) => this.#payloadOf(each)));
    const payloads = open.map((each) => this.#payloadOf(each));
    const parsed = { lane: lane.map(({ transaction }) => transaction), groups: bundle.map(parseAll), open: parseAll(payloads) };
    const header = {
      height: Height.next(this.ledger.height),
      timeMs: TimestampMs.of(this.timeMs),
      built: bundle.length === 0 ? undefined : { builder: BUILDER, value: 0n, proposer: PROPOSER, failed: false },
    };
    const hashes = { lane: hashesOf(parsed.lane), groups: parsed.groups.map(hashesOf), open: hashesOf(parsed.open) };
    return {
      block: {
        ...header,
        rules: this.#options.genesis.parameters.rules,
        transactions: [...parsed.lane, ...parsed.open],
        opened: sealed.map(({ operations }) => ({ ok: true, message: encodeContent({ operations }) })),
        bundle: bundle.length === 0 ? undefined : parsed.groups,
      },
      content: { ...header, payloads, sealed: lane.map(({ model }) => model), bundle, hashes },
    };
  }

  /** Continues with a new ledger, restored from this one's snapshot. Returns false if that refuses the snapshot. */
  restore(indexSeed: Uint8Array): boolean {
    const snapshot = this.ledger.snapshot();
    this.ledger = this.#createLedger(indexSeed);
    return this.ledger.restore(snapshot);
  }

  #createLedger(indexSeed?: Uint8Array): Ledger {
    const { genesis, limits } = this.#options;
    const bounded = marketsWithLimits(limits.markets);
    const modules = this.#options.modules.flatMap(({ state }) => (state?.api === bounded.api ? bounded : (state ?? [])));
    return createLedgerWithLimits({ genesis, chainId: this.chainId, modules, indexSeed, hasher: pairHasher }, limits);
  }

  #nextNonce(sender: AccountId): number {
    const nonce = this.#nonces.get(sender) ?? 0;
    this.#nonces.set(sender, nonce + 1);
    return nonce;
  }

  #payloadOf({ sender, operations }: Sending): TransactionPayload {
    return { chainId: this.chainId, sender, nonce: this.#nextNonce(sender), expiryHeight: LATE, feeMax: FEE_MAX, operations };
  }

  #seal({ sender, operations }: Sending) {
    const nonce = this.#nextNonce(sender);
    const gasLimit = Math.max(GAS_LIMIT_MIN, operations.length);
    const { feePerTransaction, feePerOperation } = this.#options.genesis.parameters;
    const fee = feePerTransaction + gasLimit * feePerOperation;
    const envelope = { chainId: this.chainId, sender, nonce, gasLimit, fee, expiryHeight: LATE };
    const unread = { suite: 1, keyId: KEY_ID, sizeClass: 1, sealedHash: "", signature: NO_SIGNATURE, sealed: NO_BYTES } as const;
    const sealed: SealedEnvelope = { ...envelope, ...unread };
    const hash = `${nonce}`.padStart(64, sender) as TransactionHash;
    const transaction = { hash, bytes: NO_BYTES, sender, nonce, expiryHeight: LATE, operationCount: gasLimit, sealed };
    return { transaction, model: { envelope, content: operations } };
  }
}

function parseAll(payloads: readonly TransactionPayload[]): ParsedTransaction[] {
  return payloads.map((payload) => {
    const bytes = encodeTransaction(payload, () => NO_SIGNATURE);
    const { sender, nonce, expiryHeight, operations } = payload;
    return { hash: hashTransaction(bytes), bytes, sender, nonce, expiryHeight, operationCount: operations.length };
  });
}

const hashesOf = (transactions: readonly ParsedTransaction[]): string[] => transactions.map(({ hash }) => hash);
