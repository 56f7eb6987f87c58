/** The ledger behind the `Application` interface: executes final blocks, answers queries with proofs, takes and restores snapshots.
 *  Deterministic: the same blocks give the same root on every runtime, whatever hasher or index seed is injected (L13). The rules
 *  L1 to L26 stand in SPEC.md. */

import { sha256 } from "../crypto/hashes.ts";
import { MarketBlock } from "../modules/markets/state/market_block.ts";
import { createMarketsReader } from "../modules/markets/state/market_reader.ts";
import { createMembers, type Members } from "../modules/members/state/member_block.ts";
import { MEMBERS_OFF, parseMemberRequest, parseReport } from "../modules/members/state/member_bytes.ts";
import type { MemberSuites } from "../modules/members/state/member_executor.ts";
import { createSwitchMarks } from "../modules/members/state/members_switch.ts";
import {
  type Application,
  type CheckResult,
  type ExecutableBlock,
  type ExecutionResult,
  type GroupResult,
  type ParsedTransaction,
  type ParseResult,
  type StateSnapshot,
  TRANSACTION_KINDS,
  type TransactionReceipt,
} from "../types/application.ts";
import { assert } from "../types/assert.ts";
import type { Builder } from "../types/blocks/builder.ts";
import { fromHex, toHex } from "../types/bytes.ts";
import type { Genesis } from "../types/genesis.ts";
import { type AccountId, type ChainId, Height, type StateRoot } from "../types/ids.ts";
import type { MarketParameters, MarketsReader } from "../types/markets/markets.ts";
import type { MembersParameters } from "../types/members/members.ts";
import { type OpenResult, SEALING_SUITES } from "../types/sealing/sealing.ts";
import { accountKey, beginMarkets, hasSystemAccounts } from "./genesis_state.ts";
import { firstStateOf, type Inheritance } from "./inherited_state.ts";
import type { LedgerState } from "./ledger_state.ts";
import { LEDGER_LIMITS, type LedgerLimits } from "./limits.ts";
import { type AccountRecord, accountProofCodec, decodeAccountRecord, type ProvenRecord } from "./proofs/account_proof.ts";
import { type FrozenAccounts, freezeAccounts } from "./proofs/frozen_accounts.ts";
import { rootOfMetaSide } from "./proofs/state_root.ts";
import { planOfManifest, restoreState, takeSnapshot } from "./snapshot.ts";
import type { PairHasher } from "./tables/pair_hasher.ts";
import { wasmPairHasher } from "./tables/pair_hasher_wasm.ts";
import { ACCOUNT, idWords, META, PENDING_STATES } from "./tables/record_layout.ts";
import { recordOffset } from "./tables/record_table.ts";
import { type TableSize, tableSizesOf } from "./tables/table_sizes.ts";
import { GroupExecutor } from "./transactions/group_executor.ts";
import { releasePending } from "./transactions/operation_executor.ts";
import { describeCode, refusalOf, TRANSACTION_CODES, type TransactionCodeName } from "./transactions/result_codes.ts";
import { parseSealedTransaction } from "./transactions/sealed_bytes.ts";
import { parseTransaction } from "./transactions/transaction_bytes.ts";
import { feesOf, NO_MARKETS, spendingOf } from "./transactions/transaction_cost.ts";
import { TransactionExecutor } from "./transactions/transaction_executor.ts";

export interface LedgerOptions {
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  /** `pair_hasher_native.ts` where it loads; WebAssembly when left out. */
  readonly hasher?: PairHasher | undefined;
  /** 32 secret random bytes that protect the hash indices against chosen account ids; from the chain id when left out. */
  readonly indexSeed?: Uint8Array | undefined;
  /** E16: where genesis has an origin. Called once. */
  readonly readInheritance?: (() => Inheritance) | undefined;
  /** For a chain that began without markets: when it gets them, and which. All validators configure the same. */
  readonly marketsSwitch?: MarketsSwitch | undefined;
  /** On a chain whose validator set can change. */
  readonly members?: MembersOptions | undefined;
}

/** X8. */
export interface MarketsSwitch {
  /** The first height with markets. */
  readonly fromHeight: number;
  readonly parameters: MarketParameters;
}

export interface MembersOptions extends MemberSuites {
  readonly parameters: MembersParameters;
  /** E38. Left out: the chain began with them. */
  readonly fromHeight?: number | undefined;
}

export interface AccountAnswer {
  /** Undefined: not open, as the proof shows. */
  readonly record: AccountRecord | undefined;
  /** Nonce window of the account as a sender: the lowest usable nonce and the used ones above it. Not part of the proof;
   *  undefined unless the account is open in the fee asset. */
  readonly nonces: { readonly base: number; readonly used: readonly number[] } | undefined;
  /** For `verifyAccountProof` against `root`, the ledger's root at the time of the query. */
  readonly proof: Uint8Array;
}

export interface Ledger extends Application {
  queryAccount(query: { readonly account: AccountId; readonly asset: number }): AccountAnswer;
  /** The same without a proof, which is most of its cost. */
  readAccount(query: { readonly account: AccountId; readonly asset: number }): Omit<AccountAnswer, "proof">;
  /** All accounts as they are now, for proofs against today's root at any later time. Cheap; see `RecordTable.freeze`. */
  freezeAccounts(): FrozenAccounts;
  /** What the account can pay as fees, below zero when an issuer overdrew it; 0 when it is not open. */
  feeBalanceOf(account: AccountId): bigint;
  /** Could a transaction with this nonce be taken now? (L3) */
  isNonceFree(account: AccountId, nonce: number): boolean;
  /** Undefined: this chain has no markets, or not yet. */
  readonly markets: MarketsReader | undefined;
  /** X59: the nodes that cover the entries of all heights so far, from the leaves up; undefined without markets. */
  historyEdge(): readonly Uint8Array[] | undefined;
  tableSizes(): readonly TableSize[];
}

export function createLedger(options: LedgerOptions): Ledger {
  return createLedgerWithLimits(options, LEDGER_LIMITS);
}

/** A ledger with other bounds, which makes it another chain's: for tests that fill tables. */
export function createLedgerWithLimits(options: LedgerOptions, limits: LedgerLimits): Ledger {
  const { genesis, chainId, marketsSwitch } = options;
  const indexSeed = options.indexSeed ?? sha256(fromHex(chainId));
  const hasher = options.hasher ?? wasmPairHasher;
  assert(marketsSwitch === undefined || genesis.markets === undefined, "X8: a chain that begins with markets does not switch to them");
  const markets = marketsSwitch ?? (genesis.markets && { fromHeight: 0, parameters: genesis.markets });
  const stateOptions = { chainId, limits, hasher, indexSeed, markets };
  let state = firstStateOf(genesis, stateOptions, options.readInheritance);
  state.assertConserved();
  let root = toHex<StateRoot>(state.root());
  const members = options.members && createMembers({ ...options.members, chainId, genesis }, () => state);
  let { executor, groups, marketBlock } = executorsOf(state, genesis.parameters, { hasher, members });
  const markAt = createSwitchMarks(genesis, options.members);
  const takesSealed = genesis.parameters.sealingSuite !== SEALING_SUITES.none;
  const takesBuilders = genesis.parameters.builderBondMin > 0n;

  function expireDue(timeMs: number): void {
    for (let count = 0; count < limits.expiriesPerBlockMax; count++) {
      const slot = state.pendings.due(timeMs);
      if (slot === 0) return;
      releasePending(state, slot, PENDING_STATES.expired);
    }
  }

  function execute(block: ExecutableBlock): ExecutionResult {
    assert(block.height === state.meta.height + 1, "blocks are executed in order of height");
    assert(block.bundle === undefined || block.built !== undefined, "L21: only a builder brings a bundle");
    if (marketsSwitch?.fromHeight === block.height) {
      beginMarkets(state, marketsSwitch.parameters);
      ({ executor, groups, marketBlock } = executorsOf(state, genesis.parameters, { hasher, members }));
    }
    expireDue(block.timeMs);
    marketBlock?.begin(block);
    assert(block.epoch === undefined || members !== undefined, "E13: only where there are members a block brings news of epochs");
    members?.begin(block);
    executor.beginBlock(block, block.built);
    const lane = executeLane(block);
    executor.beginOpen();
    const bundle = block.bundle && groups.runBundle(block.bundle);
    const open = block.transactions.slice(lane.length).map((transaction) => executor.execute(transaction));
    const paid = block.built && executor.settleShare();
    const events = marketBlock?.finish([...lane, ...receiptsOf(bundle), ...open]);
    members?.end(block);
    state.assertConserved();
    state.meta.advance(block.height, block.timeMs);
    state.meta.words[META.switchMark] = markAt(block.height);
    root = toHex<StateRoot>(state.root());
    const builders = state.builders.changes(genesis.parameters.builderBondMin);
    return {
      stateRoot: root,
      receipts: [...lane, ...open],
      ...(bundle === undefined ? {} : { bundle }),
      ...(paid === undefined || block.rules === 1 ? {} : { paid }),
      ...(builders.length === 0 ? {} : { builders }),
      ...(events === undefined ? {} : { events }),
    };
  }

  /** L14, L15: the sealed lane is charged before anything of it runs, so no content changes who could pay. */
  function executeLane({ transactions, opened }: ExecutableBlock): readonly TransactionReceipt[] {
    assert(opened.length <= transactions.length, "L14: nothing was opened that is not in the block");
    const lane = transactions.slice(0, opened.length);
    assert(
      lane.every(({ sealed }) => sealed !== undefined),
      "L14: what was opened stands first in the block",
    );
    const charged = lane.map((transaction) => executor.charge(transaction));
    return lane.map((transaction, index) => {
      const code = charged[index] as TransactionCodeName;
      if (code !== "ok") return { hash: transaction.hash, code: TRANSACTION_CODES[code], operationCodes: NO_CODES };
      return executor.executeOpened(transaction, opened[index] as OpenResult);
    });
  }

  function check(transaction: ParsedTransaction, promised = 0n): CheckResult {
    return checkSealed(transaction, promised);
  }

  /** L16: could the sender pay for this one beside what it has promised? */
  function checkSealed(transaction: ParsedTransaction, reservedFees: bigint): CheckResult {
    if (transaction.keygen !== undefined) return { ok: true };
    const verdict = executor.judge(transaction, { height: state.meta.height + 1, reservedFees });
    return verdict === "ok" ? { ok: true } : { ok: false, refusal: refusalOf(verdict) };
  }

  function senderSlot(account: AccountId): number {
    return state.accounts.find(accountKey(account, genesis.parameters.feeAsset));
  }

  function feeBalanceOf(account: AccountId): bigint {
    const slot = senderSlot(account);
    return slot === 0 ? 0n : decodeAccountRecord(state.accounts.table.record(slot)).available;
  }

  function isNonceFree(account: AccountId, nonce: number): boolean {
    return state.nonces.judge(state.accounts.senderOf(senderSlot(account)), nonce) === "fresh";
  }

  function builderOf(account: AccountId): Builder | undefined {
    const slot = state.builders.find(idWords(account));
    return slot === 0 ? undefined : state.builders.describe(slot, genesis.parameters.builderBondMin);
  }

  function restore(snapshot: StateSnapshot): boolean {
    const restored = restoreState(snapshot, stateOptions);
    if (restored?.meta.get(META.switchMark) !== markAt(snapshot.height)) return false;
    if (!hasSystemAccounts(restored, genesis.parameters)) return false;
    state = restored;
    root = snapshot.root;
    ({ executor, groups, marketBlock } = executorsOf(state, genesis.parameters, { hasher, members }));
    return true;
  }

  return {
    name: "ledger",
    chainId,
    get height() {
      return Height.of(state.meta.height);
    },
    get root() {
      return root;
    },
    takesSealed,
    parse: (bytes) => parseKind(bytes, chainId, { takesSealed, takesMembers: members !== undefined }),
    members: members?.store,
    check,
    checkSealed,
    feesOf: (transaction) => feesOf(transaction, genesis.parameters),
    spendingOf(transaction) {
      const { parameters } = genesis;
      return spendingOf(transaction, { parameters, markets: state.markets?.costsOf(parameters) ?? NO_MARKETS });
    },
    execute,
    describeCode,
    builderOf: takesBuilders ? builderOf : undefined,
    simulate: takesBuilders ? (simulation) => groups.simulate(simulation) : undefined,
    snapshot: () => takeSnapshot(state, root),
    planOf: (manifest, wanted) => planOfManifest(manifest, wanted, stateOptions.hasher),
    restore,
    freezeAccounts: () => freezeAccounts(state, root),
    queryAccount: (query) => queryAccount(state, query, genesis.parameters.feeAsset),
    ...{ feeBalanceOf, isNonceFree, readAccount: (query) => readAccount(state, query, genesis.parameters.feeAsset) },
    get markets() {
      return state.markets && marketBlock && createMarketsReader(state.markets, marketBlock.book);
    },
    ...{ historyEdge: () => state.markets?.history.edge(), tableSizes: () => tableSizesOf(state) },
  };
}

const NO_CODES: readonly number[] = [];

interface Executors {
  readonly executor: TransactionExecutor;
  readonly groups: GroupExecutor;
  readonly marketBlock: MarketBlock | undefined;
}

function executorsOf(
  state: LedgerState,
  parameters: Genesis["parameters"],
  { hasher, members }: { readonly hasher: PairHasher; readonly members: Members | undefined },
): Executors {
  const executor = new TransactionExecutor(state, parameters, members?.executor);
  const groups = new GroupExecutor({ state, executor, feeAsset: parameters.feeAsset });
  return { executor, groups, marketBlock: state.markets && new MarketBlock(state.markets, hasher) };
}

/** Of the groups of a bundle that ran. */
function receiptsOf(bundle: readonly GroupResult[] | undefined): readonly TransactionReceipt[] {
  return bundle?.flatMap((group) => (group.isIncluded ? group.receipts : [])) ?? [];
}

const SEALING_OFF: ParseResult = {
  ok: false,
  refusal: { code: "sealingOff", canRetry: false, advice: "This chain takes no sealed transactions. Send an open one." },
};

/** By the first byte. Key generation messages are parsed by whoever runs the key generation. */
function parseKind(
  bytes: Uint8Array,
  chainId: ChainId,
  { takesSealed, takesMembers }: Readonly<Record<"takesSealed" | "takesMembers", boolean>>,
): ParseResult {
  if (bytes[0] === TRANSACTION_KINDS.member) return takesMembers ? parseMemberRequest(bytes) : MEMBERS_OFF;
  if (bytes[0] === TRANSACTION_KINDS.report && takesMembers) return parseReport(bytes, chainId);
  if (bytes[0] !== TRANSACTION_KINDS.sealed) return parseTransaction(bytes);
  return takesSealed ? parseSealedTransaction(bytes) : SEALING_OFF;
}

function queryAccount(state: LedgerState, query: { readonly account: AccountId; readonly asset: number }, feeAsset: number): AccountAnswer {
  const key = accountKey(query.account, query.asset);
  const { accounts } = state;
  const slot = accounts.find(key);
  const slots = slot !== 0 ? [slot] : neighbours(state, key);
  const proof = accountProofCodec.encode({
    count: accounts.table.count,
    records: slots.map((each) => prove(state, each)),
    stateSiblings: accountSiblings(state),
  });
  return { ...readAccount(state, query, feeAsset), proof };
}

function readAccount(
  { accounts, nonces }: LedgerState,
  query: { readonly account: AccountId; readonly asset: number },
  feeAsset: number,
): Omit<AccountAnswer, "proof"> {
  const slot = accounts.find(accountKey(query.account, query.asset));
  if (slot === 0) return { record: undefined, nonces: undefined };
  const window = query.asset === feeAsset ? nonces.window(accounts.senderOf(slot)) : undefined;
  return { record: decodeAccountRecord(accounts.table.record(slot)), nonces: window };
}

/** The slots around an absent key: the one before, and the one after unless the chain ends. */
function neighbours(state: LedgerState, key: Uint32Array): readonly number[] {
  const { table } = state.accounts;
  const before = state.accounts.predecessor(key);
  const after = table.words(before)[recordOffset(before) + ACCOUNT.next] as number;
  return after === 0 ? [before] : [before, after];
}

function prove(state: LedgerState, slot: number): ProvenRecord {
  const { table } = state.accounts;
  return { slot, record: table.record(slot), siblings: table.siblings(slot) };
}

/** The account table is the container's first field, so its siblings are all to the right. */
function accountSiblings(state: LedgerState): readonly Uint8Array[] {
  const { senders, pendings, assets } = state.fields;
  const hashPair = (left: Uint8Array, right: Uint8Array): Uint8Array => state.hashPair(left, right);
  return [senders, hashPair(pendings, assets), rootOfMetaSide(state.fields, hashPair)];
}
