/** Follows a ledger block by block with a second one, which runs the model in place of the module. Codes, the events of markets and margin,
 *  every row of margin's tables and the query `health` must be equal, and the invariants must hold. */

import type { Ledger } from "../../../ledger/ledger.ts";
import type { ActiveModule, ModuleState } from "../../../ledger/modules/interface.ts";
import type { ExecutableBlock, ExecutionResult, TransactionReceipt } from "../../../types/application.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import type { Values } from "../../../types/modules/declaration.ts";
import { margin } from "../api.ts";
import type { MarginLimits } from "../limits.ts";
import { balanceOf, findFailure, Holdings, nameOf } from "./invariants.ts";
import { positionOf } from "./model/amounts.ts";
import { createMarginModel } from "./model/index.ts";
import { fundingOwedOf, healthOf, isLiquidatedAt, rowsOf } from "./model/rows.ts";
import type { Account, Contract, Store } from "./model/store.ts";
import { eventsOf, marginOf, type Row, readTable, show } from "./tables.ts";

type TableName = keyof typeof margin.tables;
const TABLES = Object.keys(margin.tables) as TableName[];
const NOTHING = new Uint8Array(0);

export class MarginFollower {
  readonly store: Store;
  /** How often the model took each branch, and gave each result of an operation. */
  readonly reached = new Map<string, number>();
  readonly #twin: Ledger;

  constructor(openLedger: (model: ModuleState) => Ledger, limits: MarginLimits) {
    const { state, store } = createMarginModel(limits, (name) => this.reached.set(name, (this.reached.get(name) ?? 0) + 1));
    this.store = store;
    this.#twin = openLedger(state);
  }

  /** Call it after `ledger` has executed the block. Describes the first difference or violated invariant. */
  follow(ledger: Ledger, block: ExecutableBlock, result: ExecutionResult): string | undefined {
    const expected = this.#twin.execute(block);
    const module = marginOf(ledger);
    if (module === undefined) return undefined;
    const rows = Object.fromEntries(TABLES.map((name) => [name, readTable(module, name)])) as { [Name in TableName]: Row<Name>[] };
    const ofModel = findFailure(this.#twin, expected);
    return (
      findFailure(ledger, result) ??
      (ofModel && `in the model, ${ofModel}`) ??
      new Holdings().set(module, rows).findError(ledger) ??
      resultDifference(result, expected) ??
      tableDifference(rows, rowsOf(this.store)) ??
      this.#accountDifference(ledger, module, block)
    );
  }

  /** Looks at another account in each block. */
  #accountDifference(ledger: Ledger, module: ActiveModule, { height, timeMs }: ExecutableBlock): string | undefined {
    const { traders } = this.store;
    const account = traders[height % traders.length];
    if (account === undefined) return undefined;
    for (const holder of [module.account, account.id.owner]) {
      const [got, wanted] = [ledger, this.#twin].map((each) => balanceOf(each, { account: holder, asset: account.pool.asset }));
      if (got !== wanted) return `${holder} has ${got} of asset ${account.pool.asset}; the model has ${wanted}`;
    }
    const answer = module.query("health", account.id);
    const error = answer.ok ? findHealthError(this.store, account, { health: answer.output ?? {}, timeMs }) : answer.message;
    return error && `the health of ${nameOf(account.id)}: ${error}`;
  }
}

function findHealthError(store: Store, account: Account, given: { readonly health: Values; readonly timeMs: number }): string | undefined {
  const { health, timeMs } = given;
  for (const [name, wanted] of Object.entries(healthOf(account, timeMs))) {
    if (String(health[name]) !== String(wanted)) return `${name} is ${health[name]}; the model has ${wanted}`;
  }
  type Viewed = Readonly<Record<"market" | "fundingOwed" | "liquidationPrice", number>>;
  for (const { market, fundingOwed, liquidationPrice } of health.positions as readonly Viewed[]) {
    const contract = store.contractOf(market) as Contract;
    const position = positionOf(account, contract);
    if (BigInt(fundingOwed) !== fundingOwedOf(position)) return `it owes ${fundingOwed}; the model has ${fundingOwedOf(position)}`;
    if (position.size === 0n) continue;
    const [price, step] = [BigInt(liquidationPrice), position.size > 0n ? 1n : -1n];
    const isAt = (mark: bigint): boolean => isLiquidatedAt(account, contract, mark);
    const isRight = isAt(contract.mark) || (price === 0n ? !isAt(step > 0n ? 1n : 2n ** 29n - 1n) : isAt(price) && !isAt(price + step));
    if (!isRight) return `${liquidationPrice} is not the first price at which market ${market} liquidates it`;
  }
  return undefined;
}

function resultDifference(got: ExecutionResult, wanted: ExecutionResult): string | undefined {
  const marketEventsOf = ({ events }: ExecutionResult) => decodeMarketEvents(events?.bytes ?? NOTHING) ?? [];
  const codesOf = ({ code, operationCodes }: TransactionReceipt) => `${code}: ${operationCodes.join(" ")}`;
  const receiptsOf = ({ receipts, bundle = [] }: ExecutionResult) => [
    ...receipts.map(codesOf),
    ...bundle.flatMap((group) => (group.isIncluded ? group.receipts : [group.failed]).map(codesOf)),
  ];
  const areBooksEqual = bytesEqual(got.events?.bytes ?? NOTHING, wanted.events?.bytes ?? NOTHING);
  const [own, others] = [got.moduleEvents ?? [], wanted.moduleEvents ?? []];
  const areEventsEqual =
    own.length === others.length &&
    own.every(({ event, payload }, at) => event === others[at]?.event && bytesEqual(payload, others[at].payload));
  return (
    firstDifference("receipt", receiptsOf(got), receiptsOf(wanted)) ??
    (areEventsEqual ? undefined : firstDifference("margin event", eventsOf(got), eventsOf(wanted))) ??
    (areBooksEqual ? undefined : firstDifference("market event", marketEventsOf(got), marketEventsOf(wanted)))
  );
}

function firstDifference(what: string, got: readonly unknown[], wanted: readonly unknown[]): string | undefined {
  for (let at = 0; at < Math.max(got.length, wanted.length); at++) {
    if (got[at] !== wanted[at] && show(got[at]) !== show(wanted[at]))
      return `${what} ${at} is ${show(got[at])}; the model has ${show(wanted[at])}`;
  }
  return undefined;
}

type Rows = Readonly<Record<TableName, readonly Values[]>>;

function tableDifference(got: Rows, wanted: Rows): string | undefined {
  for (const name of TABLES) {
    const { key, value } = margin.tables[name];
    const [keyFields, fields] = [Object.keys(key.fields), Object.keys(value.fields)];
    if (got[name].length !== wanted[name].length) return `${name} has ${show(got[name])}; the model has ${show(wanted[name])}`;
    for (const row of got[name]) {
      const twin = wanted[name].find((each) => keyFields.every((field) => each[field] === row[field]));
      const field = fields.find((each) => row[each] !== twin?.[each]);
      if (field !== undefined) return `${name} has ${show(row)}; the model has ${field} ${show(twin?.[field])}`;
    }
  }
  return undefined;
}
