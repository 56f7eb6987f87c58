/** BR14 The agent: reads both books, compares them, repairs if it may, and reports. `sealstone statement reconcile` and the SDK's `reconcile` run it. */

import { setTimeout as sleep } from "node:timers/promises";
import { type Asset, asInput } from "../../../../../client/modules/assets.ts";
import type { Client } from "../../../../../client/modules/client.ts";
import { ClientError, checkKeys, inputError, show } from "../../../../../client/modules/errors.ts";
import { idOf } from "../../../../../client/modules/session.ts";
import { parseUnits } from "../../../../../types/assets/units.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { DAY_MS } from "../../books/book.ts";
import { repairsIn } from "../../books/chain_book.ts";
import { type Comparison, compare } from "../../books/compare.ts";
import type { BookAsset } from "../../books/reading.ts";
import { repairsOf } from "../../books/repairable.ts";
import { statements } from "../../client/index.ts";
import { BOOK_FLAG_NAMES, type BookFlags } from "../books/options.ts";
import { readBook } from "../books/read_book.ts";
import { type Report, reportOf } from "../books/report_data.ts";
import { endOf, reconcileBridge } from "./bridge.ts";
import { type ChainSide, readChainSide, unknownChain, withProofs } from "./chain_side.ts";
import { floatOf } from "./float.ts";
import { defaultJournalPath, type Journal, type JournalRow, openJournal } from "./journal.ts";
import { type Repaired, repair } from "./repair.ts";

/** The float is the account of the client. Nothing else may use it. */
export interface RepairOptions {
  /** The most that repairs pay in any 24 hours: a decimal in whole units, such as "5000". */
  readonly dailyLimit: string;
  /** The file that keeps each repair's nonce. Default: one for the chain and the float in ~/.local/state/sealstone/repairs. */
  readonly journal?: string | undefined;
  /** Is called when a repair is signed, before it is submitted. */
  readonly onRepair?: ((repair: Pick<JournalRow, "reference" | "to" | "amount" | "nonce">) => void) | undefined;
}

/** What is compared. The other options are the flags of `sealstone statement reconcile` that describe the outside book. */
export interface ReconcileOptions extends BookFlags {
  /** The watched account. A bridge needs none. */
  readonly account?: string | undefined;
  /** For `bridge:NAME`: a client of the other chain. */
  readonly peer?: Client | undefined;
  /** A symbol or a number. Default: the fee asset. */
  readonly asset?: string | number | undefined;
  /** `bridge:NAME`, `pg:VIEW`, a CSV, camt or MT940 file, or a directory of camt or MT940 files. */
  readonly with: string;
  /** How far apart the two books may record one payment. Default: an hour. */
  readonly graceMs?: number | undefined;
  /** Compares the account's fees too. */
  readonly fees?: boolean | undefined;
  /** Without `repair`: the float whose earlier repairs count as the account's payments. */
  readonly float?: string | undefined;
  readonly repair?: RepairOptions | undefined;
  readonly signal?: AbortSignal | undefined;
}

export const GRACE_MS = 3_600_000;
export const EVERY_MS = 60_000;
const KEYS = ["account", "peer", "asset", "with", "graceMs", "fees", "float", "repair", "signal", ...BOOK_FLAG_NAMES];

/** Compares once. A book that cannot be read gives the status "unknown". It throws only for wrong options, a library that is not installed,
 *  and a journal that cannot be used. */
export async function reconcile(client: Client, options: ReconcileOptions): Promise<Report> {
  const agent = agentOf(client, options);
  return agent.round().finally(() => agent.close());
}

/** Compares again `everyMs` after each report, by default a minute, until the loop is left or `signal` aborts. It fetches only the chain's
 *  new movements, and reads the outside book whole. */
export async function* keepReconciling(
  client: Client,
  { everyMs = EVERY_MS, ...options }: ReconcileOptions & { readonly everyMs?: number | undefined },
): AsyncGenerator<Report, void, undefined> {
  const { signal } = options;
  if (!(everyMs >= 1 && everyMs <= DAY_MS)) throw inputError(`\`everyMs\` is a number of ms from 1 to a day, not ${show(everyMs)}.`);
  const agent = agentOf(client, options);
  const hasEnded = (): boolean => signal?.aborted === true;
  try {
    while (!hasEnded()) {
      const report = await agent.round();
      if (hasEnded()) return;
      yield report;
      await sleep(everyMs, undefined, { signal }).catch(() => undefined);
    }
  } finally {
    agent.close();
  }
}

function agentOf(client: Client, options: ReconcileOptions): Pick<Agent, "round" | "close"> {
  checkOptions(client, options);
  const { with: source, peer, graceMs = GRACE_MS, signal } = options;
  if (source.startsWith("bridge:") !== (peer !== undefined)) throw inputError("bridge:NAME and a peer go together.");
  if (peer === undefined) return new Agent(client, options);
  if (options.repair !== undefined) throw inputError("A bridge is not repaired by payments. A relayer delivers what is missing.");
  const request = { name: source.slice("bridge:".length), graceMs, signal };
  const ends = [endOf(client, request), endOf(peer, request)] as const;
  return { round: () => reconcileBridge(...ends, request), close: () => undefined };
}

class Agent {
  readonly #client: Client;
  readonly #options: ReconcileOptions;
  readonly #account: AccountId;
  readonly #float: AccountId | undefined;
  #chain: ChainSide | undefined;
  #journal: Journal | undefined;

  constructor(client: Client, options: ReconcileOptions) {
    [this.#client, this.#options] = [client, options];
    this.#account = idOf(options.account as string, "account");
    this.#float = options.float === undefined ? options.repair && client.account : idOf(options.float, "float");
    if (this.#float === this.#account) throw inputError("The float must be another account, which only repairs use.");
    if (options.repair !== undefined && this.#float !== client.account) throw inputError("The float must be the account that signs.");
  }

  async round(): Promise<Report> {
    const { graceMs = GRACE_MS, fees, signal } = this.#options;
    const [account, float] = [this.#account, this.#float];
    const asset = await this.#resolveAsset();
    if (typeof asset === "string") {
      const outside = { status: "unknown", name: this.#options.with.replace(/.*(:\/\/|password=).*/s, "-"), reason: "not read" } as const;
      const unknown = { symbol: `${this.#options.asset ?? "the fee asset"}`, decimals: 0 };
      return reportOf(compare({ chain: unknownChain(asset), outside }, { graceMs }), { account, asset: unknown });
    }
    const dailyLimit = this.#options.repair && limitOf(this.#options.repair.dailyLimit, asset);
    // The chain is read second, so that it is not behind the outside book.
    const outside = await readBook(this.#options.with, { ...this.#options, asset });
    // Without an outside book there is no period that the chain must cover.
    const fromMs = outside.status === "known" ? outside.fromMs : Date.now();
    const isFromGiven = this.#options.from !== undefined && outside.status === "known";
    const request = { account, float, asset, comparesFees: fees === true, graceMs, fromMs, isFromGiven, signal };
    const chain = await readChainSide(this.#client.use(statements).statements, request, this.#chain);
    this.#chain = chain;
    const comparison = compare({ chain: chain.book, outside }, { graceMs });
    const repaired = dailyLimit === undefined ? undefined : await this.#repair(comparison, { chain, asset, dailyLimit });
    return reportOf(withProofs(comparison, chain), { account, asset, repairs: repaired?.outcomes, repaired: repaired?.paid });
  }

  /** Text says why the chain cannot be read. */
  async #resolveAsset(): Promise<(Asset & BookAsset) | string> {
    const asset = await this.#client.asset(this.#options.asset).catch((error: unknown) => {
      if (!(error instanceof ClientError) || error.reason === "badInput") throw error;
      return error.message;
    });
    if (typeof asset === "string") return asset;
    if (asset.decimals === undefined) throw inputError(`Nothing proves the decimals of ${asset.symbol}. Its issuer can give it a symbol.`);
    return { ...asset, decimals: asset.decimals };
  }

  async #repair(
    comparison: Comparison,
    { chain, asset: { asset }, dailyLimit }: { readonly chain: ChainSide; readonly asset: Asset; readonly dailyLimit: bigint },
  ): Promise<Repaired | undefined> {
    const [client, { repair: how, signal }] = [this.#client, this.#options];
    const parties = { account: this.#account, float: this.#float as AccountId };
    const wanted = repairsOf(comparison, parties);
    if (wanted.size === 0 || chain.book.status === "unknown") return undefined;
    try {
      const owner = { ...parties, asset, chainId: (await client.chain()).chainId };
      this.#journal ??= openJournal(how?.journal ?? defaultJournalPath(owner), owner);
      // BR21: the chain must record the repairs, or they would stay missing.
      if (chain.float === undefined && [...wanted.values()].some((each) => typeof each !== "string"))
        await client.use(statements).statements.watch(asset, { sealed: false, signal });
      const float = floatOf(client, { asset, onRepair: how?.onRepair, signal });
      const proven = repairsIn(chain.float);
      return await repair(wanted, { ...parties, float, journal: this.#journal, dailyLimit, proven, nowMs: chain.book.cutOffMs });
    } catch (error) {
      if (!(error instanceof ClientError)) throw error;
      const outcome = `interrupted, since the float cannot be used now (${error.reason}: ${error.advice})`;
      return { outcomes: new Map([...wanted.keys()].map((entry) => [entry, outcome])), paid: 0 };
    }
  }

  close(): void {
    this.#journal?.close();
  }
}

function checkOptions(client: Client, options: ReconcileOptions): void {
  checkKeys(options, KEYS, 'reconcile(client, { account, with: "statement.csv" })');
  const { graceMs = GRACE_MS, repair: how } = options;
  if (typeof options.with !== "string" || options.with === "") throw inputError("`with` names the outside book: a file, or pg:VIEW.");
  if (!(Number.isSafeInteger(graceMs) && graceMs >= 0)) throw inputError(`\`graceMs\` is a whole number from 0, not ${show(graceMs)}.`);
  if (how === undefined) return;
  checkKeys(how, ["dailyLimit", "journal", "onRepair"], 'repair: { dailyLimit: "5000" }');
  if (client.account === undefined) throw inputError("To repair, give `createClient` the float as its `account`.");
  // SQLite keeps these in memory, and a crash would lose their nonces.
  if (how.journal !== undefined && /^($|:memory:|file:)/.test(how.journal)) throw inputError("The journal must be a file.");
}

function limitOf(text: unknown, { symbol, decimals }: BookAsset): bigint {
  const [, decimal, named = symbol] = (typeof text === "string" && /^\s*(\S+)(?:\s+(\S+))?\s*$/.exec(text)) || [];
  if (decimal === undefined || named.toUpperCase() !== symbol.toUpperCase())
    throw inputError(`The daily limit is an amount of ${symbol} such as "5000", not ${show(text)}.`);
  return asInput(() => parseUnits(decimal, decimals));
}
