/** VM10: what `query` reads of other modules. Each topic answers with a row of integers, or with nothing. */

import { idWords } from "../../../../ledger/tables/record_layout.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { markets } from "../../../../types/markets/declaration.ts";
import { AGENT_RIGHTS } from "../../../../types/markets/market_operation.ts";
import { HUB } from "../../../../types/markets/root_limits.ts";
import { decodeUtf8 } from "../../../../types/schema/utf8.ts";
import { ALL_MARKETS } from "../../../types/markets/markets.ts";
import { margin } from "../../margin/api.ts";
import { type Account, equityOf, initialOf, type MarginService, maintenanceOf } from "../../margin/state/service.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import { oracles } from "../../oracles/api.ts";
import type { OracleService } from "../../oracles/state/service.ts";
import type { Context } from "./context.ts";

export interface Question {
  readonly program: AccountId;
  readonly input: Uint8Array;
  readonly charge: (fuel: number) => void;
}

type Row = readonly number[] | undefined;

/** Valuing a position, which may be an option in several scenarios. */
const POSITION_FUEL = 1_000;
const ROW_FIELD_BYTES = 8;

/** The initial margin of absurd orders can pass 2^53. */
const integerOf = (value: number): bigint =>
  BigInt(Math.trunc(Math.max(-Number.MAX_SAFE_INTEGER, Math.min(value, Number.MAX_SAFE_INTEGER))));

export class Topics {
  readonly #hosting: Context["hosting"];
  /** By topic: the bytes of its input if they are fixed, and its answer. */
  readonly #topics = new Map<number, readonly [number | undefined, (question: Question, view: DataView) => Row]>([
    [1, [undefined, ({ input }) => this.#price(input)]],
    [2, [2, (question) => this.#health(question)]],
    [3, [4, (_, view) => this.#market(view.getUint32(0, true))]],
    [4, [6, (question, view) => this.#holding(question, view.getUint32(2, true))]],
    [5, [4, (_, view) => this.#asset(view.getUint32(0, true))]],
    [6, [6, (question, view) => this.#position(question, view.getUint32(2, true))]],
  ]);
  #markets: MarketsService | undefined;

  constructor({ hosting }: Context) {
    this.#hosting = hosting;
  }

  answer(topic: number, question: Question): Uint8Array | undefined {
    const { input } = question;
    const [length = input.length, read] = this.#topics.get(topic) ?? [];
    const row = length === input.length ? read?.(question, new DataView(input.buffer, input.byteOffset, length)) : undefined;
    if (row === undefined) return undefined;
    const view = new DataView(new ArrayBuffer(ROW_FIELD_BYTES * row.length));
    for (const [index, value] of row.entries()) view.setBigInt64(ROW_FIELD_BYTES * index, integerOf(value), true);
    return new Uint8Array(view.buffer);
  }

  /** The markets make a service for each caller, so it is kept. A plan builds these handlers anew. */
  #marketsService(): MarketsService | undefined {
    this.#markets ??= this.#hosting.serviceOf(markets) as MarketsService | undefined;
    return this.#markets;
  }

  #price(symbol: Uint8Array): Row {
    const service = this.#hosting.serviceOf(oracles) as OracleService | undefined;
    const feed = service?.feedOf(decodeUtf8(symbol) ?? "") ?? 0;
    const terms = service?.feed(feed);
    return service && terms && [service.price(feed), terms.decimals, Number(service.isValid(feed)), service.validMs(feed)];
  }

  #market(market: number): Row {
    const service = this.#marketsService();
    const found = market === 0 ? undefined : service?.market(market);
    if (service === undefined || found === undefined || service.shards.shardOf(market) !== HUB) return undefined;
    return [found.base, found.quote, found.lot, found.tickValue, service.best(market, false), service.best(market, true)];
  }

  #asset(asset: number): Row {
    const decimals = this.#hosting.decimalsOf(asset);
    return decimals === undefined ? undefined : [decimals, this.#marketsService()?.asset(asset)?.grainDigits ?? -1];
  }

  #holding(question: Question, asset: number): Row {
    const [service, slot] = [this.#marketsService(), this.#subaccount(question)];
    return service === undefined || slot <= 0 ? undefined : [service.free(slot, asset), service.openOrderCount(slot)];
  }

  #health(question: Question): Row {
    const account = this.#marginAccount(question);
    if (account === undefined) return undefined;
    question.charge(POSITION_FUEL * account.positions.length);
    return [account.pool.asset, account.cash, equityOf(account), initialOf(account), maintenanceOf(account)];
  }

  #position(question: Question, market: number): Row {
    const position = this.#marginAccount(question)?.positions.find(({ contract }) => contract.market === market);
    return position && [position.size, position.cost, position.contract.price.mark];
  }

  #marginAccount(question: Question): Account | undefined {
    const store = (this.#hosting.serviceOf(margin) as MarginService | undefined)?.store;
    store?.sync();
    return store?.accounts[this.#subaccount(question)];
  }

  /** The slot of the subaccount that the program owns or serves (X10), whose number begins the input. Below 1: there is none. */
  #subaccount({ program, input }: Question): number {
    const number = (input[0] as number) | ((input[1] as number) << 8);
    return this.#marketsService()?.authorize(idWords(program), number, ALL_MARKETS, AGENT_RIGHTS.cancel) ?? 0;
  }
}
