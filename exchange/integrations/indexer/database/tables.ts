/** The tables of the index. Their SQL, the types of their rows and their reference page are derived from this file. To add a table or a
 *  column, raise SCHEMA_VERSION and give it that number as `since` (IX5). */

export const SCHEMA_VERSION = 3;

export interface CellTypes {
  readonly integer: number;
  readonly text: string;
  /** Exact, without zeros at its end. */
  readonly decimal: string;
  /** As `Date.toISOString` writes it. */
  readonly time: string;
  readonly bytes: Uint8Array;
}

export interface Column {
  readonly type: keyof CellTypes;
  readonly about: string;
  readonly isNullable?: true;
  /** Older rows have NULL in it. */
  readonly since?: number;
}

export interface Table {
  readonly about: string;
  readonly columns: Readonly<Record<string, Column>>;
  readonly key: readonly string[];
  readonly indexes?: readonly (readonly string[])[];
  /** What a row does to an older one with its key. Without it, that is an error. */
  readonly onConflict?: "replace" | "add";
  readonly since?: number;
}

const columnOf =
  <Type extends keyof CellTypes>(type: Type) =>
  (about: string) => ({ type, about });
const integer = columnOf("integer");
const text = columnOf("text");
const decimal = columnOf("decimal");
const time = columnOf("time");
const bytes = columnOf("bytes");
const nullable = <Given extends Column>(column: Given) => ({ ...column, isNullable: true as const });

/** Every table of the history begins with these columns, which are its key. */
export const HISTORY_COLUMNS = {
  time: time("The time of the block."),
  height: integer("The height of the block."),
  seq: integer("The order of the table's rows within the block, from 0."),
};
const account = text("64 hex digits.");
const trader = { account, subaccount: integer("Its subaccount.") };
const market = { market: text("The symbol, such as `BTC-PERP`."), market_id: integer("Its number. A new tick gives a market a new one.") };
const asset = text("The symbol of the asset that the amounts are in.");
const side = text("`buy` or `sell`.");
const transaction = nullable(text("The transaction. NULL if the chain acted by itself."));
const undone = nullable(integer("The height of the repair that has undone this entry of the contract's log."));
const holder = {
  account,
  book: text("`wallet` for the account itself, `spot` or `margin`."),
  subaccount: integer("0 for a wallet."),
  asset,
  asset_id: integer("Its number."),
};

function history<const Columns extends Table["columns"]>(about: string, columns: Columns, indexed: readonly string[] = ["account"]) {
  const indexes = indexed.map((column) => [column, "time"]);
  return { about, columns: { ...HISTORY_COLUMNS, ...columns }, key: Object.keys(HISTORY_COLUMNS), indexes };
}

const HISTORY = {
  fills: history("One row for each side of a trade, the buyer first, and for each change of a position without the book.", {
    ...trader,
    ...market,
    kind: text(
      "In the book: `order`, `quote`, `trigger` or `liquidation`. Without it: `takeover`, `taken`, `bankrupt`, `deleveraged`, `settled`, " +
        "`fund` for the insurance fund's side, or `opening` for a position from genesis.",
    ),
    side,
    price: decimal("In `asset`."),
    size: decimal("In the base asset."),
    value: decimal("Price times size."),
    fee: decimal("Negative for a rebate."),
    profit: nullable(decimal("Realised against the average entry price, without fees and funding. NULL in spot markets.")),
    asset,
    role: nullable(text("`maker`, `taker`, or `both` in an auction or at the midpoint. NULL without the book.")),
    order_id: nullable(integer("NULL without the book.")),
  }),
  orders: history("One row each time an order enters the book, is reduced, or ends. Partial fills are in `fills`.", {
    ...trader,
    ...market,
    order_id: integer("A subaccount may use it again once the order has ended. A quote replaces the order with its id."),
    status: text("`open`, `reduced`, `filled` or `ended`."),
    reason: nullable(text("Why it ended, such as `cancelled`, `time`, `unfilled` or `money`.")),
    side,
    price: decimal("Its limit. For `filled`, the price of its last fill."),
    size: decimal("What was open. For `filled`, the size of its last fill."),
  }),
  funding: history("Funding accrues each second. It is booked, and gets a row, when the position changes.", {
    ...trader,
    ...market,
    position: decimal("The size on which it accrued. Negative for a short."),
    amount: decimal("Negative if the account paid."),
    asset,
  }),
  liquidations: history("The steps of liquidations, with the figures that caused them.", {
    ...trader,
    step: text("`call`, `order`, `takeover`, `bankrupt` or `deleveraged`."),
    market: nullable(text("NULL for a collateral call, as are the next four.")),
    side: nullable(text("Of the closing trade.")),
    size: nullable(decimal("What was offered or closed. `fills` shows how much of an order traded.")),
    price: nullable(decimal("The order's limit, or the closing price.")),
    mark: nullable(decimal("The perpetual's mark after this block.")),
    equity: nullable(decimal("At those marks, before the block's trades. NULL if the account traded series in the block, or was closed.")),
    maintenance: nullable(decimal("The maintenance margin at that moment. Also NULL if portfolio margin or a loan has changed it.")),
    asset,
  }),
  transfers: history(
    "Every movement between wallets, except transaction fees. Funds in markets and modules lie in their system accounts.",
    {
      sender: account,
      recipient: account,
      kind: text("`payment`, or the name of the system account on one side, such as `markets`, `margin` or `custody`."),
      amount: decimal("Above 0."),
      asset,
      transaction_hash: transaction,
    },
    ["sender", "recipient"],
  ),
  deposits: history("Deposits from the EVM chain, when a quorum of witnesses has reported them.", {
    account,
    amount: decimal("As the contract received it. `withholdings` has any part that was not credited."),
    asset,
    entry: integer("Its number in the contract's log."),
    undone_height: undone,
  }),
  withdrawals: history("One row for each step of a withdrawal to the EVM chain.", {
    account,
    withdrawal_id: text("The same in all its steps."),
    status: text("`requested`, `cancelled`, `paid` or `refunded`."),
    amount: nullable(decimal("Without the fee. NULL for `cancelled`.")),
    fee: nullable(decimal("Only for `requested`.")),
    asset,
    address: nullable(text("The recipient. Only for `requested`.")),
    entry: nullable(integer("The payment's number in the contract's log.")),
    undone_height: undone,
    transaction_hash: transaction,
  }),
  collections: history(
    "Payments of the contracts' fees to the fee account.",
    { account, amount: decimal("What it received."), asset, asset_id: holder.asset_id, transaction_hash: transaction },
    [],
  ),
  balance_changes: history("One row for each block and balance that it changed. The five amounts add up to the change.", {
    ...holder,
    transferred: decimal("Payments, deposits and withdrawals. At height 0, the balance of genesis."),
    traded: decimal("Spot: bought less sold. Margin: realised profit, and equity that passed with a position."),
    fees: decimal("Trading and transaction fees. Negative if the account paid."),
    funding: decimal("Negative if the account paid."),
    other: decimal("The rest, such as interest, sales of collateral, and a fund's rounding gains and payments."),
    balance: decimal("After the block."),
  }),
  contract_stats: history(
    "Each perpetual in the first block of each minute.",
    {
      ...market,
      mark: decimal("0 before the first price."),
      open_interest: decimal("The size of all longs."),
      open_value: decimal("Their value at the mark."),
      funding_rate: decimal("For 8 hours: 0.0001 is 0.01%. Longs pay if it is positive."),
      fund: decimal("The equity of its insurance fund."),
      asset,
    },
    [],
  ),
  ceilings: {
    ...history(
      "One row when a future or option is listed under segregated margin. Other series have no ceiling.",
      { ...market, ceiling: decimal("The highest price of the underlying at which it settles. It never changes."), asset },
      [],
    ),
    since: 2,
  },
  withholdings: {
    ...history("One row when a part of a deposit replaces forged payments and is not credited, and one when that is reimbursed.", {
      account,
      entry: integer("The deposit's number in the contract's log."),
      status: text("`withheld` or `reimbursed`."),
      amount: decimal("That part."),
      asset,
      payer: nullable(text("Who has paid it. Only for `reimbursed`.")),
      undone_height: undone,
    }),
    since: 3,
  },
};

export const TABLES = {
  ...HISTORY,
  fees: {
    about: "Volume and fees by hour. The present hour still grows. Each trader's fees are in `fills`.",
    columns: {
      time: time("The start of the hour."),
      source: text(
        "`spot`, `contract`, `withdrawal`, `transaction`, or `adjustment` for contracts' fees from genesis or lost to a lending pool.",
      ),
      market: text("Empty for the last three sources."),
      asset,
      asset_id: holder.asset_id,
      trades: integer("Their number."),
      volume: decimal("Their value, with each trade counted once."),
      paid: decimal("What users paid, less rebates."),
      to_fund: decimal("The insurance fund's part."),
      revenue: decimal("The venue's part. It gets no transaction fees."),
    },
    key: ["time", "source", "market", "asset", "asset_id"],
    onConflict: "add",
  },
  balances: {
    about: "Every balance that is not 0.",
    columns: {
      ...holder,
      balance: decimal("With what orders and pending transfers reserve. Margin is without unrealised profit and unbooked funding."),
    },
    key: ["account", "book", "subaccount", "asset_id"],
    onConflict: "replace",
  },
  positions: {
    about: "Every open position.",
    columns: {
      ...trader,
      ...market,
      size: decimal("Negative for a short."),
      cost: decimal("Its value at entry, so the entry price is cost / abs(size)."),
      asset,
    },
    key: ["account", "subaccount", "market_id"],
    onConflict: "replace",
  },
  progress: {
    about: "The cursor: one row, which is committed with the rows of its height.",
    columns: {
      chain_id: text("The chain that this database follows."),
      schema_version: integer("Of these tables."),
      height: integer("All tables are complete up to this block. -1 before genesis is written."),
      time: nullable(time("The time of that block.")),
    },
    key: ["chain_id"],
  },
  snapshot_parts: {
    about: "A recent state of the ledger, from which the indexer restarts. It is not for queries.",
    columns: { name: text("The part's name or hash."), content: bytes("Its bytes.") },
    key: ["name"],
    onConflict: "replace",
  },
} as const satisfies Readonly<Record<string, Table>>;

export type TableName = keyof typeof TABLES;
export type HistoryName = keyof typeof HISTORY;

type CellOf<Given> = Given extends Column ? CellTypes[Given["type"]] | (Given extends { isNullable: true } ? null : never) : never;
export type RowOf<Name extends TableName> = {
  readonly [Key in keyof (typeof TABLES)[Name]["columns"]]: CellOf<(typeof TABLES)[Name]["columns"][Key]>;
};
