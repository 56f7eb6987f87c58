/** Follows a ledger block by block with a second one, which runs the model in place of the module. Codes, the events of markets and margin,
 *  every row of margin's tables and the query `health` must be equal, and the invariants must hold. */

import type { TestOracle, TestOracleContext } from "../../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { ActiveModule, ModuleState } from "../../../../ledger/modules/interface.ts";
import type { ExecutableBlock, ExecutionResult, TransactionReceipt } from "../../../../types/application.ts";
import { bytesEqual, toHex } from "../../../../types/bytes.ts";
import type { ModuleApi, Values } from "../../../../types/modules/declaration.ts";
import { decodeMarketEvents } from "../../../types/markets/market_event.ts";
import { marketsOf } from "../../markets/state/index.ts";
import { margin } from "../api.ts";
import type { MarginLimits } from "../limits.ts";
import { balanceOf, findFailure, Holdings, nameOf, type SeriesRow } from "./invariants.ts";
import { positionOf, rulesOf } from "./model/amounts.ts";
import { createMarginModel } from "./model/index.ts";
import { fundingOwedOf, healthOf, isLiquidatedAt, rowsOf } from "./model/rows.ts";
import type { Account, Contract, Store } from "./model/store.ts";
import { eventsOf, marginOf, type Row, readTable, show } from "./tables.ts";

type TableName = keyof typeof margin.tables;
const TABLES = Object.keys(margin.tables) as TableName[];
const NOTHING = new Uint8Array(0);

/** The model of a module that builds on margin's. It replaces that module in the second ledger. */
export interface LaterModel {
  readonly state: ModuleState;
  seriesOf(ledger: Ledger): readonly SeriesRow[];
  findDifference(ledger: Ledger, block: ExecutableBlock): string | undefined;
}

/** These modules use the store of margin's state, which its model does not have. */
export const USERS_OF_STORE = ["guards", "lending", "hidden", "programs"];

/** For a chain on which the model cannot run. Lending's test oracle checks the same with collateral. */
export function createInvariantOracle({ ledger, used }: TestOracleContext, later?: Pick<LaterModel, "seriesOf">): TestOracle | undefined {
  if (used.includes("lending")) return undefined;
  return {
    follow(_, result) {
      const module = marginOf(ledger);
      const holdings = module && Object.assign(new Holdings().readAll(module), { series: later?.seriesOf(ledger) ?? [] });
      return findFailure(ledger, result) ?? holdings?.findError(ledger);
    },
  };
}

export class MarginTestOracle {
  readonly store: Store;
  /** How often the model took each branch, and gave each result of an operation. */
  readonly reached = new Map<string, number>();
  readonly #twin: Ledger;
  readonly #later: LaterModel | undefined;

  constructor(openLedger: (...models: readonly ModuleState[]) => Ledger, limits: MarginLimits, later?: LaterModel) {
    const { state, store } = createMarginModel(limits, (name) => this.reached.set(name, (this.reached.get(name) ?? 0) + 1));
    this.store = store;
    this.#later = later;
    this.#twin = later === undefined ? openLedger(state) : openLedger(state, later.state);
  }

  /** Call it after `ledger` has executed the block. Describes the first difference or violated invariant. */
  follow(ledger: Ledger, block: ExecutableBlock, result: ExecutionResult): string | undefined {
    const expected = this.#twin.execute(block);
    const module = marginOf(ledger);
    if (module === undefined) return undefined;
    const rows = Object.fromEntries(TABLES.map((name) => [name, readTable(module, name)])) as { [Name in TableName]: Row<Name>[] };
    const ofModel = findFailure(this.#twin, expected);
    const holdings = new Holdings().set(module, rows);
    holdings.series = this.#later?.seriesOf(ledger) ?? [];
    const failure = [...(result.moduleFailures ?? []), ...(expected.moduleFailures ?? [])].find(
      (each) => each.module === this.#later?.state.api.name,
    );
    return (
      (failure && `${failure.module}.${failure.handler} failed: ${failure.message}`) ??
      findFailure(ledger, result) ??
      (ofModel && `in the model, ${ofModel}`) ??
      holdings.findError(ledger) ??
      resultDifference(result, expected) ??
      tableDifference(margin, rows, rowsOf(this.store)) ??
      this.#later?.findDifference(ledger, block) ??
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
    const subaccount = marketsOf(ledger)?.subaccount({ owner: account.id.owner, number: account.id.subaccount });
    const orders = ledger.query("changesAt", height).ordersByEquity ? (subaccount?.openOrders ?? 0) : 0;
    const error = answer.ok ? findHealthError(this.store, account, { health: answer.output ?? {}, timeMs, orders }) : answer.message;
    return error && `the health of ${nameOf(account.id)}: ${error}`;
  }
}

function findHealthError(
  store: Store,
  account: Account,
  given: { readonly health: Values; readonly timeMs: number; readonly orders: number },
): string | undefined {
  const { health } = given;
  for (const [name, wanted] of Object.entries(healthOf(store, account, given))) {
    if (String(health[name]) !== String(wanted)) return `${name} is ${health[name]}; the model has ${wanted}`;
  }
  type Viewed = Readonly<Record<"market" | "fundingOwed" | "liquidationPrice", number>>;
  for (const { market, fundingOwed, liquidationPrice } of health.positions as readonly Viewed[]) {
    const contract = store.contractOf(market) as Contract;
    const position = positionOf(account, contract);
    if (BigInt(fundingOwed) !== fundingOwedOf(position)) return `it owes ${fundingOwed}; the model has ${fundingOwedOf(position)}`;
    if (position.size === 0n || rulesOf(account) !== undefined) continue;
    const price = BigInt(liquidationPrice);
    const step = position.size > 0n ? 1n : -1n;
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
  const own = got.moduleEvents ?? [];
  const others = wanted.moduleEvents ?? [];
  const hexOf = ({ module, event, payload }: (typeof own)[number]): string => `${module}.${event} ${toHex(payload)}`;
  const areEventsEqual =
    own.length === others.length &&
    own.every(({ event, payload }, at) => event === others[at]?.event && bytesEqual(payload, others[at].payload));
  return (
    firstDifference("receipt", receiptsOf(got), receiptsOf(wanted)) ??
    (areEventsEqual ? undefined : firstDifference("margin event", eventsOf(got), eventsOf(wanted))) ??
    (areEventsEqual ? undefined : firstDifference("module event", own.map(hexOf), others.map(hexOf))) ??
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

type Rows = Readonly<Record<string, readonly Values[]>>;

const isSame = (left: unknown, right: unknown): boolean =>
  left === right || (left instanceof Uint8Array && right instanceof Uint8Array && bytesEqual(left, right));

export function tableDifference({ tables }: ModuleApi, got: Rows, wanted: Rows): string | undefined {
  for (const [name, { key, value }] of Object.entries(tables)) {
    const keyFields = Object.keys(key.fields);
    const fields = Object.keys(value.fields);
    const own = got[name] ?? [];
    const others = wanted[name] ?? [];
    if (own.length !== others.length) return `${name} has ${show(own)}; the model has ${show(others)}`;
    for (const row of own) {
      const twin = others.find((each) => keyFields.every((field) => each[field] === row[field]));
      const field = fields.find((each) => !isSame(row[each], twin?.[each]));
      if (field !== undefined) return `${name} has ${show(row)}; the model has ${field} ${show(twin?.[field])}`;
    }
  }
  return undefined;
}
