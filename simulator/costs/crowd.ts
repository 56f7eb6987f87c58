/** CO2 Repeats an operation with a field or the sender varied, and counts the rows that strangers get and the money that they part with. */

import { FUNDS } from "../../chaos/workload/genesis.ts";
import { DEFAULT_PARAMETERS } from "../../node/config/genesis_file.ts";
import { TRANSACTION_GAS } from "../../types/fees/work.ts";
import type { AccountId } from "../../types/ids.ts";
import { revision } from "../../types/modules/revision.ts";
import { moduleAccountOf } from "../../types/modules/table_layout.ts";
import { STORAGE_DEPOSIT_ACCOUNT } from "../../types/transactions/transaction.ts";
import { type Bench, FAILING, type Sending } from "./bench.ts";
import { vary } from "./inputs.ts";
import {
  cheapestOf,
  FIRST_STRANGER,
  findRecipe,
  fundedAssetsOf,
  fundingOf,
  type Recipe,
  SECOND_STRANGER,
  STRANGERS,
  sendingOf,
} from "./strangers.ts";
import { type Counts, DEFAULT_FIGURES, type Growth, type TableValidator } from "./tables.ts";

/** A recipe that adds rows. */
export interface CrowdPlan extends Recipe {
  readonly name: string;
  /** What must differ between two senders, if anything. */
  readonly field: string | undefined;
  /** Those that the operation itself grows. */
  readonly tables: readonly string[];
}

const REPEATS = 32;
/** So many rows of one sender are growth. Fewer may be a fixed number for each account. */
const REPEATED_ROWS_MIN = 16;
/** Of each block of a crowd. */
const CROWD_GAS_MAX = 100_000;
const CROWD_SLOTS_MAX = 8_192;
const DEPOSIT_RECORDS = "depositRecords";

/** Checks what one stranger gets by repeating the operation. Returns a plan for many, unless none can send it or it adds no row. */
export function planCrowd(bench: Bench, validator: TableValidator, name: string, whole: Recipe): CrowdPlan | undefined {
  const inFunded = <Result>(strangers: readonly AccountId[], body: (tally: Tally) => Result): Result =>
    bench.scope(() => {
      const tally = new Tally(bench, validator, strangers);
      for (const sending of fundingOf(bench, strangers)) bench.send(sending);
      return body(tally);
    });
  /** The tables that the operation grows for the last of the strangers. */
  const grownBy = (recipe: Recipe, strangers: readonly AccountId[], field?: string): string =>
    bench.scope(() => {
      let before: Counts = new Map();
      for (const [at, sender] of strangers.entries()) {
        for (const step of recipe.setUp) bench.send(sendingOf(recipe, step, sender));
        before = countsOf(bench, validator);
        bench.send(sendingOf(recipe, vary(recipe.input, field, at), sender));
      }
      const grown = [...gainOf(before, countsOf(bench, validator)).keys()];
      return grown.filter((table) => table !== DEPOSIT_RECORDS && !table.startsWith(`${revision.name}.`)).join();
    });
  const fields = [undefined, ...whole.input.fields.map((field) => field.name)];
  const plan = inFunded([FIRST_STRANGER, SECOND_STRANGER], (): CrowdPlan | undefined => {
    // Whatever it does, a sender's first transaction adds a row for its nonces.
    for (const sender of [FIRST_STRANGER, SECOND_STRANGER]) bench.send({ sender, slots: [FAILING] });
    const found = findRecipe(bench, whole);
    const tables = found === undefined ? "" : grownBy(found, [FIRST_STRANGER]);
    if (found === undefined || tables === "") return undefined;
    const recipe = cheapestOf(found, (each) => grownBy(each, [FIRST_STRANGER]) === tables);
    return {
      ...recipe,
      name,
      tables: tables.split(","),
      field: fields.find((field) => grownBy(recipe, [FIRST_STRANGER, SECOND_STRANGER], field) !== ""),
    };
  });
  for (const field of plan === undefined ? [] : fields) {
    inFunded([FIRST_STRANGER], (tally) => {
      const { setUp, input } = plan as CrowdPlan;
      const send = (sending: Sending): boolean => bench.run(tally.pay(sending)).outcome.code === 0;
      for (const step of setUp) send(sendingOf(whole, step, FIRST_STRANGER));
      tally.endSetUp();
      for (let count = 0, failures = 0; count < REPEATS && failures < 3; count++)
        failures += Number(!send(sendingOf(whole, vary(input, field, count), FIRST_STRANGER)));
      validator.judge(
        tally.growth(`${name} by one stranger${field === undefined ? "" : ` with another ${field} each time`}`, REPEATED_ROWS_MIN),
      );
    });
  }
  return plan;
}

/** Lets many strangers follow the plan in blocks of the bench's own, so that hooks run. Returns them. */
export function runCrowd(bench: Bench, validator: TableValidator, plan: CrowdPlan): readonly AccountId[] {
  const fitting = [...plan.setUp, plan.input].flatMap(({ slots }) => {
    const gas = bench.priceOf(bench.transactionOf({ sender: plan.author, slots })).gas + bench.prepaidOf(slots).gas;
    return [CROWD_GAS_MAX / (gas + TRANSACTION_GAS), CROWD_SLOTS_MAX / slots.length];
  });
  const strangers = STRANGERS.slice(0, Math.max(2, Math.min(...fitting)));
  const tally = new Tally(bench, validator, strangers);
  bench.execute(fundingOf(bench, strangers).map((sending) => bench.transactionOf(sending)));
  for (const step of plan.setUp) bench.execute(strangers.map((sender) => tally.pay(sendingOf(plan, step, sender))));
  tally.endSetUp();
  bench.execute(strangers.map((sender, at) => tally.pay(sendingOf(plan, vary(plan.input, plan.field, at), sender))));
  bench.execute([]);
  const growth = tally.growth(`${plan.name} by ${strangers.length} strangers`, Math.max(REPEATED_ROWS_MIN, strangers.length / 4));
  validator.judge({ ...growth, byHooks: [...growth.rows.keys()].filter((table) => !plan.tables.includes(table)) });
  return strangers;
}

/** The rows and payments of some strangers, from before their funding on. */
class Tally {
  readonly #bench: Bench;
  readonly #validator: TableValidator;
  readonly #strangers: readonly AccountId[];
  readonly #first: Counts;
  readonly #firstDeposits: bigint;
  #afterSetUp: Counts = new Map();
  #fundingDeposits: bigint | undefined;
  #fees = 0;
  #gas = 0;
  #transactions = 0;

  constructor(bench: Bench, validator: TableValidator, strangers: readonly AccountId[]) {
    this.#bench = bench;
    this.#validator = validator;
    this.#strangers = strangers;
    this.#first = countsOf(bench, validator);
    this.#firstDeposits = this.#deposits;
  }

  /** Counts the fee of a transaction that is about to run. */
  pay(sending: Sending) {
    this.#fundingDeposits ??= this.#deposits - this.#firstDeposits;
    const transaction = this.#bench.transactionOf(sending);
    for (const { gas, fee } of [this.#bench.priceOf(transaction), this.#bench.prepaidOf(sending.slots)]) {
      this.#gas += gas;
      this.#fees += fee;
    }
    this.#transactions++;
    return transaction;
  }

  endSetUp(): void {
    this.#afterSetUp = countsOf(this.#bench, this.#validator);
  }

  /** The simulator's fees and deposits are not those of `network init`, so they are converted. */
  growth(cause: string, rowsMin: number): Growth {
    const bench = this.#bench;
    const { assets, parameters } = bench.options.genesis;
    const now = countsOf(bench, this.#validator);
    const gained = gainOf(this.#afterSetUp, now);
    const rows = new Map([...gained].filter(([table, count]) => count >= rowsMin && table !== DEPOSIT_RECORDS));
    const deposits = Number(this.#deposits - this.#firstDeposits);
    const balances = fundedAssetsOf(bench).flatMap((asset) => this.#strangers.map((each) => FUNDS - bench.balanceOf(each, asset)));
    const held = Number(balances.reduce((sum, each) => sum + each, 0n)) - this.#fees - (deposits - Number(this.#fundingDeposits));
    const unitsPerDollar = 10 ** (assets.find(({ asset }) => asset === parameters.feeAsset)?.decimals ?? 0);
    const { feePerTransaction, feePerOperation, accountDeposit, assetDeposit } = DEFAULT_PARAMETERS;
    const allRows = gainOf(this.#first, now);
    const newAssets = allRows.get("ledger.assets") ?? 0;
    const accountDeposits = (deposits - newAssets * Number(parameters.assetDeposit)) / Number(parameters.accountDeposit || 1n);
    return {
      cause,
      rows,
      allRows,
      recordsLocked: gained.get(DEPOSIT_RECORDS) ?? 0,
      feeDollars: (this.#transactions * feePerTransaction + this.#gas * feePerOperation) / DEFAULT_FIGURES.unitsPerDollar,
      depositDollars: (accountDeposits * Number(accountDeposit) + newAssets * Number(assetDeposit)) / DEFAULT_FIGURES.unitsPerDollar,
      heldDollars: held > this.#transactions ? held / unitsPerDollar : 0,
    };
  }

  /** Of accounts, assets and rows (L23, RW4). */
  get #deposits(): bigint {
    const { feeAsset } = this.#bench.options.genesis.parameters;
    return this.#bench.balanceOf(STORAGE_DEPOSIT_ACCOUNT, feeAsset) + this.#bench.balanceOf(moduleAccountOf(revision.id), feeAsset);
  }
}

const countsOf = ({ ledger }: Bench, validator: TableValidator): Counts =>
  new Map(ledger.query("tableSizes").map(({ table, count }) => [validator.fullNameOf(table), count]));

const gainOf = (before: Counts, after: Counts): Counts =>
  new Map([...after].map(([table, count]) => [table, count - (before.get(table) ?? 0)] as const).filter(([, gain]) => gain > 0));
