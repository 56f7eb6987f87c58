/** The ledger of the search: margin's fixture with options, lending and guards on the manual's default terms. */

import { pairHasher } from "../../../../../chaos/workload/pair_hasher.ts";
import { encodeTransaction } from "../../../../../chaos/workload/transaction_bytes.ts";
import type { Ledger } from "../../../../../ledger/ledger.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction, StateSnapshot } from "../../../../../types/application.ts";
import { assert } from "../../../../../types/assert.ts";
import { type AccountId, Height, TimestampMs } from "../../../../../types/ids.ts";
import { encodeMarketOperation } from "../../../../../types/markets/market_operation.ts";
import type { Layout, ModuleApi, Values } from "../../../../../types/modules/declaration.ts";
import { localErrorsOf } from "../../../../../types/modules/result_codes.ts";
import { LATEST_RULES } from "../../../../../types/protocol_rules.ts";
import type { InferShape } from "../../../../../types/schema/index.ts";
import { bytesOfChunk } from "../../../../../types/sync/chunk.ts";
import { decodeMarketEvents, type MarketEvent } from "../../../../types/markets/market_event.ts";
import { state as guardsState } from "../../../guards/state/index.ts";
import { DEFAULT_GUARD_PARAMETERS } from "../../../guards/wire/limits.ts";
import { state as lendingState } from "../../../lending/state/index.ts";
import { state as optionsState } from "../../../options/state/index.ts";
import { DEFAULT_CONTRACT_FEES } from "../../wire/contracts.ts";
import { activeOf, type FixtureOptions, idOf, MarginFixture, type Plan, SPOT } from "../fixture.ts";

export const JUMP_PERCENT = 5;

export interface Block {
  /** For each transaction, "ok" or the name of its first error. */
  readonly codes: readonly string[];
  readonly marketEvents: readonly MarketEvent[];
  readonly block: ExecutableBlock;
  readonly result: ExecutionResult;
}

type ChainOptions = FixtureOptions & { readonly collateralFeed?: string; readonly windowSeconds?: number };

const NO_SIGNATURE = new Uint8Array(64);
const NEVER = Height.of(2 ** 40);
const NO_HASH = "0".repeat(64) as ParsedTransaction["hash"];

type PairHasher = typeof pairHasher;

/** A ledger that goes back to a snapshot before each plan, and neither signs nor hashes while one runs. */
export class RewindingChain {
  readonly ledger: Ledger;
  timeMs: number;
  readonly #feeMax: bigint;
  readonly #ids = new Map<string, AccountId>();
  #nonces = new Map<string, number>();
  #isHashing = true;
  #saved: { readonly snapshot: StateSnapshot; readonly timeMs: number; readonly nonces: ReadonlyMap<string, number> } | undefined;

  /** `open` makes the ledger with this hasher. */
  constructor(open: (hasher: PairHasher) => { readonly ledger: Ledger; readonly timeMs: number }, feeMax: bigint) {
    const hashPairs = (input: Uint8Array, output: Uint8Array): void => (this.#isHashing ? pairHasher.hashPairs(input, output) : undefined);
    const { ledger, timeMs } = open({ name: "switched", hashPairs });
    this.ledger = ledger;
    this.timeMs = timeMs;
    this.#feeMax = feeMax;
  }

  save(): void {
    const snapshot = this.ledger.snapshot();
    const chunks = snapshot.chunks.map((chunk) => bytesOfChunk(chunk).slice());
    this.#saved = { snapshot: { ...snapshot, chunks }, timeMs: this.timeMs, nonces: new Map(this.#nonces) };
  }

  restore(): void {
    assert(this.#saved !== undefined, "the first state was saved");
    this.#isHashing = true;
    assert(this.ledger.restore(this.#saved.snapshot), "a snapshot restores");
    this.#isHashing = false;
    this.timeMs = this.#saved.timeMs;
    this.#nonces = new Map(this.#saved.nonces);
  }

  idOf(name: string): AccountId {
    if (!this.#ids.has(name)) this.#ids.set(name, idOf(name));
    return this.#ids.get(name) as AccountId;
  }

  /** Throws if a handler fails. */
  execute(plans: readonly Plan[], timeMs: number): Block {
    const { ledger } = this;
    this.timeMs = timeMs;
    const slots = plans.map(([, ...operations]) => operations.flatMap((each) => ("type" in each ? [encodeMarketOperation(each)] : each)));
    const transactions = plans.map(([name], at): ParsedTransaction => {
      // The fixture has used the first nonce of some.
      const sender = this.idOf(name);
      const nonce = this.#nonces.get(name) ?? 1;
      const operations = slots[at] ?? [];
      this.#nonces.set(name, nonce + 1);
      const bytes = encodeTransaction(
        { chainId: ledger.chainId, sender, nonce, expiryHeight: NEVER, feeMax: this.#feeMax, operations },
        () => NO_SIGNATURE,
      );
      return { hash: NO_HASH, bytes, sender, nonce, expiryHeight: NEVER, operationCount: operations.length };
    });
    const height = Height.next(ledger.height);
    const block = { height, timeMs: TimestampMs.of(timeMs), rules: LATEST_RULES, transactions, opened: [] };
    const result = ledger.execute(block);
    const [failure] = result.moduleFailures ?? [];
    if (failure !== undefined) throw new Error(`${failure.module}.${failure.handler} failed: ${failure.message}`);
    const codes = result.receipts.map(({ code, operationCodes }, index) => {
      const at = operationCodes.findIndex((each) => each !== 0);
      if (at < 0) return ledger.describeCode(code);
      const apis = ledger.modules.active.map(({ api }) => api);
      return localErrorsOf(slots[index] ?? [], [...operationCodes], apis)[at]?.name ?? ledger.describeCode(operationCodes[at] ?? code);
    });
    return { codes, marketEvents: decodeMarketEvents(result.events?.bytes ?? new Uint8Array()) ?? [], block, result };
  }

  query<Api extends ModuleApi, Name extends keyof Api["queries"] & string>(
    api: Api,
    name: Name,
    input: Values,
  ): InferShape<Api["queries"][Name]["output"]> {
    const result = activeOf(this.ledger, api).query(name, input);
    assert(result.ok, "the search asks only what a module can answer");
    return result.output as never;
  }

  /** In the ledger account. */
  balanceOf(name: string, asset: number): bigint {
    return this.ledger.query("account", { account: this.idOf(name), asset }).record?.available ?? 0n;
  }
}

export class SearchChain extends RewindingChain {
  constructor(
    revision: number,
    traders: readonly string[],
    { collateralFeed = "BTC/USD", windowSeconds = 1_800, ...more }: ChainOptions = {},
  ) {
    const later = [
      { state: optionsState, parameters: { windowSeconds, restSeconds: 3_600 } },
      { state: lendingState, parameters: { collateral: `${collateralFeed}:${SPOT}:20%:1000000`, periodSeconds: 60 } },
      { state: guardsState, parameters: DEFAULT_GUARD_PARAMETERS },
    ];
    const terms = { jump: `${JUMP_PERCENT}%`, fees: DEFAULT_CONTRACT_FEES, ...more };
    super((hasher) => new MarginFixture({ ...terms, revision, traders, later, isAudited: false, hasher }), 0n);
  }
}

/** The fields of a block's events of one kind. */
export function eventsOf({ result }: Block, api: ModuleApi, name: string): readonly Values[] {
  const layout = api.events[name] as Layout;
  const own = (result.moduleEvents ?? []).filter(({ module, event }) => module === api.id && event === layout.number);
  return own.map(({ payload }) => layout.decode(payload, 0) as Values);
}

/** The lots that the order with this id has traded in a block. */
export const filledOf = ({ marketEvents }: Block, id: number): number =>
  marketEvents.reduce(
    (lots, event) => lots + (event.type === "fill" && [event.buyer.id, event.seller.id].includes(id) ? event.size : 0),
    0,
  );
