/** What the methods of `client.hidden` share: the pool that a name means, the wallet's keys, and sending.
 *  HO22 A node's word never decides what the wallet signs. */

import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleClient, ModuleOperation, OperationOptions, Receipt, TransactionOptions } from "../../../../client/modules/interface.ts";
import type { Session } from "../../../../client/modules/session.ts";
import type { PreparedTransaction } from "../../../../client/open.ts";
import type { Signer } from "../../../../client/signer.ts";
import { fromHex } from "../../../../types/bytes.ts";
import { modulesRoute } from "../../../../types/rpc/module_routes.ts";
import { formatGrains, type MarketInfo, type TradedAsset } from "../../../client/catalog.ts";
import { MarketsContext } from "../../../client/markets/context.ts";
import { MarginContext } from "../../margin/client/context.ts";
import { proveListing } from "../../margin/client/reads.ts";
import { type AuctionRecord, hidden as api } from "../api.ts";
import { BAND_RATES, type Band } from "../wire/terms.ts";
import { type ProvenMember, type ProvenPool, ProvenReader, type Report, wrongPool } from "./proven.ts";
import { signBy, type Use, ViewKeys } from "./view_keys.ts";
import { isPaused, marketOfPool, type Output, type StoredPool } from "./views.ts";
import type { NotedAccount, Wallet } from "./wallet.ts";

/** A pool's number, or the symbol of its market, which means that market's newest pool. */
export type PoolName = string | number;

/** Operations with a proof cannot be sealed, and need not be. */
export type HiddenOptions = Omit<OperationOptions, "sealed" | "urgent" | "padded">;

export const SEND_KEYS = ["prove", "expiresAfter", "fee", "feeCap", "onSigned", "signal"] as const satisfies (keyof HiddenOptions)[];

export interface PoolState {
  readonly stored: Output<"poolOf">;
  /** With the pool's lot. */
  readonly market: MarketInfo;
  /** The block after which it was read. */
  readonly height: number;
}

/** All but `report` is proven. */
export interface OwnState {
  readonly stored: ProvenPool & { readonly auction: AuctionRecord | null };
  /** With the pool's lot. */
  readonly market: MarketInfo;
  /** Undefined if the client has no account in the pool. */
  readonly member: ProvenMember | undefined;
  readonly wallet: Wallet;
  /** For proving more of the pool. */
  readonly report: Report;
}

const PAGE = 100;
const PAGES_MAX = 100;
/** HO23: after these errors the operation is made again from the new state, following a pause of so many ms. */
const RETRIED = new Map(Object.entries({ staleVersion: 0, auctionClosed: 0, badBand: 0, badPrice: 0, paused: 0, busy: 1_000 }));
const ATTEMPTS_MAX = 5;
export const POLL_MS = 100;
/** Late reports leave an index invalid for a few seconds. */
export const INDEX_MS_MAX = 20_000;

export class HiddenContext extends MarketsContext {
  readonly module: ModuleClient<typeof api>;
  readonly proven: ProvenReader;
  readonly #session: Session;
  /** The catalog's entries whose symbols and decimals are proven. */
  readonly #provenMarkets = new WeakSet<MarketInfo>();
  #viewKeys: ViewKeys | undefined;

  constructor(client: Client, session: Session) {
    super(client);
    this.module = client.use(api).hidden;
    this.proven = new ProvenReader(this.module, session);
    this.#session = session;
  }

  /** HO26: the module's version on the chain, as one node's word. A wrong one only makes a request fail. */
  async version(): Promise<number> {
    const { modules } = await this.client.read((_, call) => call(modulesRoute, {}));
    return modules.find(({ id }) => id === api.id)?.version ?? api.version;
  }

  async pools(): Promise<readonly StoredPool[]> {
    const pools: StoredPool[] = [];
    for (let page = 0; pools.length === page * PAGE && page < PAGES_MAX; page++) {
      const read = orThrow(await this.module.poolsFrom({ from: page * PAGE + 1 }), { what: "The hidden pools could not be read" });
      pools.push(...(read.value?.pools ?? []));
    }
    return pools;
  }

  async numberOf(name: PoolName): Promise<number> {
    if (typeof name !== "string" && typeof name !== "number")
      throw inputError('Name the `pool` by its number, or by a market such as "ETH/USD".');
    if (/^\d{1,9}$/.test(String(name).trim())) return Number(name);
    const pools = await this.pools();
    const market = await this.market(name);
    const found = pools.findLast((each) => each.market === market.market);
    if (found === undefined) throw inputError(`${market.symbol} has no hidden pool. The venue opens one with \`sealstone hidden open\`.`);
    await this.#proveMarket(market, await this.proven.pool(await this.proven.report(found.pool)));
    return found.pool;
  }

  /** One node's word. */
  async read(pool: number): Promise<PoolState> {
    const { value: stored, height } = orThrow(await this.module.poolOf({ pool }), { what: "The pool could not be read" });
    if (stored === undefined) throw inputError(`The chain has no hidden pool ${pool}. See: sealstone hidden show`);
    if (stored.pool !== pool) throw wrongPool(pool);
    return { stored, height, market: await this.lookUp((catalog) => marketOfPool(catalog, stored)) };
  }

  async readOwn(pool: number, use: Use = {}): Promise<OwnState> {
    const { account: owner, proven } = this;
    const report = await proven.report(pool);
    const record = await proven.pool(report);
    const isMargin = record.kind === "margin";
    const [market, member, auction] = await Promise.all([
      this.market(record.market).then((listed) => this.#proveMarket(listed, record)),
      isMargin ? proven.marginAccount(report, owner) : proven.account(report, owner),
      isMargin ? null : proven.auction(report),
    ]);
    return { stored: { ...record, auction }, market, member, wallet: await this.#restore(record, member, use), report };
  }

  /** As `readOwn`, for an account that exists. */
  async readFunded(pool: number, kind?: StoredPool["kind"]): Promise<OwnState & { readonly member: ProvenMember }> {
    const { member, ...state } = await this.readOwn(pool);
    if (kind !== undefined && state.stored.kind !== kind) throw refusal("wrongKind");
    if (kind !== undefined && !state.stored.isLive) throw refusal("poolRetired");
    if (member === undefined) throw refusal("noAccount");
    return { ...state, member };
  }

  /** As `readFunded`, for a deal or a withdrawal. HO23: waits for a valid index, but not for v to leave an edge. */
  async readUnpaused(pool: number, { kind, signal }: { readonly kind?: StoredPool["kind"]; readonly signal?: AbortSignal | undefined }) {
    for (const untilMs = performance.now() + INDEX_MS_MAX; ; await pause(5 * POLL_MS, signal)) {
      const state = await this.readFunded(pool, kind);
      if (state.member.status === "locked") throw refusal("locked");
      if (state.member.status !== "free") throw refusal("lapsed");
      if (!isPaused(state.stored)) return state;
      if (state.stored.isHeld || performance.now() > untilMs) throw refusal("paused");
    }
  }

  get signer(): Signer {
    if (this.#session.signer === undefined) throw inputError("Give an `account` to `createClient`.");
    return this.#session.signer;
  }

  sign(message: Uint8Array): Promise<Uint8Array> {
    return signBy(this.signer, message);
  }

  /** Sends the operation that `prepare` makes, and returns its receipt with the other fields. */
  async submit<Fields extends object>(
    options: HiddenOptions,
    prepare: () => Promise<Fields & { readonly operation: ModuleOperation; readonly debits?: readonly number[] }>,
  ): Promise<Receipt & Omit<Fields, "operation" | "debits">> {
    for (let attempt = 1; ; attempt++) {
      const { operation, debits, ...fields } = await prepare();
      try {
        return { ...(await this.#sendOnce(operation, { ...options, debits })), ...fields };
      } catch (error) {
        const pauseMs = error instanceof ClientError && error.type === "executed" ? RETRIED.get(error.reason) : undefined;
        if (pauseMs === undefined || attempt === ATTEMPTS_MAX) throw error;
        await pause(pauseMs, options.signal);
      }
    }
  }

  /** HO23: a client that does not trust its node has a failure proven, since it may lead to another try. */
  async #sendOnce(operation: ModuleOperation, options: TransactionOptions): Promise<Receipt> {
    const followed: PreparedTransaction[] = [];
    try {
      return await this.client.send([operation], { ...options, sealed: false, onFollowed: (each) => void followed.push(each) });
    } catch (error) {
      const isUnproven = error instanceof ClientError && error.receipt?.proven === "none" && RETRIED.has(error.reason);
      if (!isUnproven || this.#session.options.chainId === undefined || followed[0] === undefined) throw error;
      return this.client.resume(followed[0], { prove: true, signal: options.signal });
    }
  }

  /** Returns the market with the pool's lot. With false symbols or decimals a node could change what a name or an amount means. */
  async #proveMarket(market: MarketInfo, record: ProvenPool): Promise<MarketInfo> {
    const isMargin = record.kind === "margin";
    const assets = isMargin ? (["cash"] as const) : (["cash", "size"] as const);
    const tradedOf = (side: "size" | "cash"): TradedAsset => (side === "size" ? market.base : market.quote);
    const fits = (side: "size" | "cash"): boolean =>
      tradedOf(side).asset === record[`${side}Asset`] && tradedOf(side).grainDigits === record[`${side}Digits`];
    if (market.market !== record.market || (market.isContract === true) !== isMargin || !assets.every(fits)) throw this.#misled(record);
    if (!this.#provenMarkets.has(market)) {
      // A retired margin pool has no positions, and its contract may be gone.
      const listing =
        isMargin && record.isLive && proveListing(new MarginContext(this.client), market, { minHeight: this.proven.minHeight });
      await Promise.all([listing, ...assets.map((side) => this.#proveAsset(tradedOf(side), record))]);
      if (record.isLive) this.#provenMarkets.add(market);
    }
    return { ...market, lot: record.lot, tickValue: record.tickValue };
  }

  async #proveAsset(listed: TradedAsset, record: ProvenPool): Promise<void> {
    const { asset, decimals } = await this.client.asset(listed.isNamed ? listed.symbol : listed.asset);
    if (decimals === undefined)
      throw inputError(`Nothing proves the decimals of asset ${asset}. Ask the venue to name it, or trust the node and give no chain id.`);
    if (asset !== listed.asset || decimals !== listed.decimals) throw this.#misled(record);
  }

  #misled({ pool }: ProvenPool): ClientError {
    this.forgetCatalog();
    return wrongPool(pool);
  }

  async #restore(stored: ProvenPool, account: NotedAccount | undefined, use: Use): Promise<Wallet> {
    const { chainId } = await this.client.chain();
    this.#viewKeys ??= new ViewKeys(this.signer, this.#session.options.earlierChain);
    return this.#viewKeys.restore({ scope: { chainId, pool: stored.pool, key: fromHex(stored.key) }, owner: this.account }, account, use);
  }
}

/** The error that the chain would give, before anything is signed. */
export function refusal(reason: keyof typeof api.errors, detail?: string): ClientError {
  const advice = detail ?? api.errors[reason].advice;
  return new ClientError(advice, { type: "notSent", reason, advice });
}

export const moneyOf = ({ quote }: MarketInfo, grains: number | bigint): string => `${formatGrains(quote, grains)} ${quote.symbol}`;

/** The band around the pool's present value, at the named rate, or else the account's, or else 20 %. */
export function bandOf({ stored, member }: OwnState, rate?: string): Band {
  const percent =
    rate === undefined ? (member?.band?.rate ?? 20) : BAND_RATES.find((each) => `${each}%` === String(rate).replaceAll(" ", ""));
  if (percent === undefined) throw inputError(`The margin rate must be one of ${BAND_RATES.join("%, ")}%, not ${show(rate)}.`);
  return { centre: stored.value, lotValue: stored.lotValue, rate: percent };
}

/** Rejects with the signal's reason. */
export function pause(ms: number, signal: AbortSignal | undefined): Promise<void> {
  return new Promise((resolve, reject) => {
    signal?.throwIfAborted();
    const abort = (): void => {
      clearTimeout(timer);
      reject(signal?.reason);
    };
    const timer = setTimeout(() => {
      signal?.removeEventListener("abort", abort);
      resolve();
    }, ms);
    signal?.addEventListener("abort", abort, { once: true });
  });
}
