/** What the methods of `client.hidden` share: the pool that a name means, the wallet's keys, and sending.
 *  HO22 A node's word never decides who can read a secret, nor what a note holds. */

import { viewKeyOf } from "../../crypto/hidden/notes.ts";
import { bytesEqual, fromHex } from "../../types/bytes.ts";
import { hidden as api, type PoolRecord } from "../../types/hidden/hidden.ts";
import { decodeFactors } from "../../types/hidden/lists.ts";
import { BAND_RATES, type Band } from "../../types/hidden/terms.ts";
import { TAGS } from "../../types/votes/signing.ts";
import { findMarket, formatGrains, type MarketInfo } from "../catalog.ts";
import { MarketsContext } from "../markets/context.ts";
import type { Client } from "../modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../modules/errors.ts";
import type { ModuleClient, ModuleOperation, OperationOptions, Receipt, TransactionOptions } from "../modules/interface.ts";
import type { Session } from "../modules/session.ts";
import type { PreparedTransaction } from "../open.ts";
import { marketOfPool, type Output, type StoredMember, type StoredPool } from "./views.ts";
import { type NotedAccount, restoreWallet, type Wallet } from "./wallet.ts";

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

export interface OwnState extends PoolState {
  /** Undefined if the client has no account in the pool. */
  readonly member: StoredMember | undefined;
  readonly wallet: Wallet;
}

const FIXED = ["kind", "market", "lot", "tickValue", "feePpm", "sizeAsset", "cashAsset", "key"] as const;
const PAGE = 100;
const PAGES_MAX = 100;
/** HO23: after these errors the operation is made again from the new state, following a pause of so many ms. */
const RETRIED = new Map(Object.entries({ staleVersion: 0, auctionClosed: 0, badBand: 0, badPrice: 0, busy: 1_000 }));
const ATTEMPTS_MAX = 5;
export const POLL_MS = 100;

export class HiddenContext extends MarketsContext {
  readonly module: ModuleClient<typeof api>;
  readonly #session: Session;
  /** Only a pool's FIXED fields are read from here. */
  readonly #proven = new Map<number, PoolRecord>();
  #viewKey: Uint8Array | undefined;

  constructor(client: Client, session: Session) {
    super(client);
    this.module = client.use(api).hidden;
    this.#session = session;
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
    const { market, symbol } = await this.lookUp((catalog) => findMarket(catalog, name));
    const found = pools.findLast((each) => each.market === market);
    if (found === undefined) throw inputError(`${symbol} has no hidden pool. The venue opens one with \`sealstone hidden open\`.`);
    return found.pool;
  }

  /** One node's word. */
  async read(pool: number): Promise<PoolState> {
    const { value: stored, height } = orThrow(await this.module.poolOf({ pool }), { what: "The pool could not be read" });
    if (stored === undefined) throw inputError(`The chain has no hidden pool ${pool}. See: sealstone hidden show`);
    if (stored.pool !== pool) throw wrongPool(pool);
    return { stored, height, market: await this.lookUp((catalog) => marketOfPool(catalog, stored)) };
  }

  /** The pool's key and terms are proven, once. */
  async readOwn(pool: number): Promise<OwnState> {
    const owner = this.account;
    const state = await this.read(pool);
    const record = this.#proven.get(pool) ?? (await this.provePool(state));
    if (FIXED.some((field) => record[field] !== state.stored[field])) throw wrongPool(pool);
    const member = state.stored.members.find((each) => each.owner === owner);
    return { ...state, member, wallet: await this.#restore(state, member) };
  }

  /** As `readOwn`, for an account that exists. */
  async readFunded(pool: number, kind?: StoredPool["kind"]): Promise<OwnState & { readonly member: StoredMember }> {
    const { member, ...state } = await this.readOwn(pool);
    if (kind !== undefined && state.stored.kind !== kind) throw refusal("wrongKind");
    if (kind !== undefined && !state.stored.isLive) throw refusal("poolRetired");
    if (member === undefined) throw refusal("noAccount");
    return { ...state, member };
  }

  async provePool({ stored: { pool }, height }: PoolState): Promise<PoolRecord> {
    const { value } = orThrow(await this.module.pools.prove({ pool }, { minHeight: height }), { what: "The pool could not be proven" });
    if (value === undefined) throw wrongPool(pool);
    this.#proven.set(pool, value);
    return value;
  }

  /** A deposit has no proof that would fail on false commitments, so its note is made from a proven account. */
  async proveWallet(state: OwnState): Promise<Wallet> {
    if (state.member === undefined) return state.wallet;
    const proof = await this.module.accounts.prove({ pool: state.stored.pool, owner: this.account }, { minHeight: state.height });
    const { value } = orThrow(proof, { what: "The account could not be proven" });
    return this.#restore(state, value && { ...value, factors: decodeFactors(value.factors) });
  }

  async sign(message: Uint8Array): Promise<Uint8Array> {
    return new Uint8Array((await this.#session.signer?.sign(new Uint8Array(message))) ?? []);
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

  async #restore({ stored }: PoolState, account: NotedAccount | undefined): Promise<Wallet> {
    const { chainId } = await this.client.chain();
    this.#viewKey ??= await this.#deriveViewKey();
    const scope = { chainId, pool: stored.pool, key: fromHex(stored.key) };
    const wallet = restoreWallet({ scope, owner: this.account, viewKey: this.#viewKey }, account);
    if (wallet !== undefined) return wallet;
    const advice = "Try another node. If all agree, the note was written by another wallet or signer: use that one.";
    throw new ClientError(`The note of your account in pool ${stored.pool} does not open it. ${advice}`, {
      type: "read",
      reason: "wrongNote",
      advice,
    });
  }

  async #deriveViewKey(): Promise<Uint8Array> {
    const [first, second] = [await this.sign(TAGS.hiddenView), await this.sign(TAGS.hiddenView)];
    if (first.length === 64 && bytesEqual(first, second)) return viewKeyOf(first);
    throw inputError(
      "Hidden accounts need a signer that always gives one signature for one message (RFC 8032), since their notes' key comes from it.",
    );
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

function wrongPool(pool: number): ClientError {
  const advice = "Use another node.";
  return new ClientError(`The node describes pool ${pool} differently from the certified state. ${advice}`, {
    type: "read",
    reason: "wrongPool",
    advice,
  });
}
