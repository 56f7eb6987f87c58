/** BR91 Looks at the columns that got no role by their names. One that holds directions, currencies or statuses gets the role if its name
 *  agrees. Otherwise it stops the book, or puts its rows in doubt. `--columns ROLE=` says that there is none. */

import { InputError } from "../../../../types/assets/units.ts";
import { isMissing } from "../../../../types/csv/cells.ts";
import { keyOf, parseColumnChoice, type Role } from "./columns.ts";
import { codesOf, isCurrency, marksInName, scaleIn } from "./currencies.ts";
import { listed, quoted, type ReadOptions, wantedCurrencyOf } from "./reading.ts";
import { RETURN } from "./returns.ts";
import { BOOKED, CREDIT, cellOf, DEBIT, NOT_BOOKED, nameOf, type Row, type Table } from "./rows.ts";
import { signedTextOf } from "./values.ts";

interface Spare {
  readonly at: number;
  readonly name: string;
  readonly key: string;
  /** Its different cells that are not empty, up to `VALUES_MAX`. */
  readonly values: readonly string[];
}

const VALUES_MAX = 200;

const DIRECTION_NAME =
  /^(side|sens|sign|signo|segno|flow|inout|balanceimpact)$|direction|richtung|deb[ie]t.*credit|credit.*deb[ie]t|drcr|crdr|soll.*haben/;
const CURRENCY_NAME =
  /currency|ccy|wa?e?hrung|^(cur|curr|whg|munt|muntsoort|valuta|valutacode|moneda|moeda|divisa|waluta|mena|monn|asset|coin)$/;
/** Of another amount than the one that was booked. */
const OTHER_CURRENCY_NAME = /orig|foreign|fremd|local|fee|conver|exchange|fx|instructed|source|target|urspr/;
const STATUS_NAME =
  /status|^(statut|etat|estado|stato|situacao|situacion|stan|stav|tila|durum|result|outcome)$|(payment|transaction|booking)state/;
const ACCOUNT_NAME = /^((bank|own)?account(number|no|id|name|iban)?|rekening(nummer)?|ibanbban|auftraggeberkonto|konto|compte|product)$/;
/** A column of such a name says yes or no, or holds the amount that was taken back. */
const TAKEN_BACK_NAME =
  /^(is|amount)?(pending|failed|reversed|reversal|returned|refunded|disputed|cancell?ed|cancellation|void(ed)?|storno)|^(failure|return|reject(ion)?|decline)(code|reason|message)|^(refund|chargeback)(amount)?$/;
/** A column of such a name says no for a row that moved no money. */
const DONE_NAME = /^(is)?(captured|booked|cleared|settled|posted|paid|success(ful)?|succeeded|livemode)$/;
/** Its codes are mostly those of what was traded, and not of what was paid. */
const INSTRUMENT_NAME = /^(symbol|ticker|instrument|security|underlying)$/;
const NO = /^([-+]?\p{Sc}?[0.,]*|f|false|n|no|nein|non|nee|ne)$/iu;
const UNSETTLED = /^(memo|(on )?hold|held|authori[sz](ed|ation)|processing|unpaid|refunded|disputed)$/i;

function sparesOf({ names, columns, rows }: Table): readonly Spare[] {
  const used = new Set(Object.values(columns));
  return names.flatMap((name, at) => {
    if (used.has(at)) return [];
    const values = new Set<string>();
    for (const { cells } of rows) if (cells[at] && values.add(cells[at]).size >= VALUES_MAX) break;
    return values.size === 0 ? [] : [{ at, name: name || `column ${at + 1}`, key: keyOf(name), values: [...values] }];
  });
}

const stated = ({ values }: Spare): readonly string[] => values.filter((value) => !isMissing(value));
const holdsOnly = (spare: Spare, fits: (value: string) => boolean): boolean => stated(spare).length > 0 && stated(spare).every(fits);
const remedyOf = (role: Role, { name }: Spare): string =>
  `add --columns ${quoted(`${role}=${name}`)}, or --columns ${role}= if it does not`;

/** The table with the roles that its other columns turn out to have. Throws InputError that names a column. */
export function withSpareRoles(table: Table, options: ReadOptions): Table {
  const [choice, spares] = [parseColumnChoice(options.columns), sparesOf(table)];
  const finders = {
    direction: () => directionIn(spares, table, options),
    currency: () => currencyIn(spares, table, options),
    status: () => spares.find((each) => holdsOnly(each, (value) => BOOKED.test(value) || NOT_BOOKED.test(value)) && isPlainStatus(each)),
    account: () => (options.statementAccount === undefined ? undefined : spares.find(({ key }) => ACCOUNT_NAME.test(key))),
  };
  const found = (Object.keys(finders) as (keyof typeof finders)[]).flatMap((role) => {
    const spare = table.columns[role] === undefined && !choice.has(role) ? finders[role]() : undefined;
    return spare === undefined ? [] : [[role, spare.at]];
  });
  return { ...table, columns: { ...table.columns, ...Object.fromEntries(found) } };
}

/** "Payout status" or "Review status" may be about something else than the booking. */
const isPlainStatus = ({ key, values }: Spare): boolean =>
  /^((payment|transaction|booking|transfer|buchungs)?(status|state)|statut|etat|estado|stato|result|info)$/.test(key) &&
  values.some((value) => NOT_BOOKED.test(value));

function directionIn(spares: readonly Spare[], table: Table, options: ReadOptions): Spare | undefined {
  const isSigned = table.rows.some((row) => signedTextOf(cellOf(table, row, "amount").text, options).startsWith("-"));
  const hasType = table.rows.some((row) => DEBIT.test(cellOf(table, row, "type").text));
  if (table.columns.amount === undefined || isSigned || hasType || options.unsigned !== undefined) return undefined;
  const named = spares.find(({ key }) => DIRECTION_NAME.test(key));
  if (named !== undefined || options.debitWords !== undefined) return named;
  const isDirection = (value: string): boolean => DEBIT.test(value) || CREDIT.test(value);
  const fitting = spares.find(
    ({ values }) => values.every(isDirection) && values.some((value) => DEBIT.test(value)) && values.join() !== "-",
  );
  if (fitting === undefined) return undefined;
  const cause = `no amount is negative, and the column ${quoted(fitting.name)} with ${listed(fitting.values)} may give the direction`;
  throw new InputError(`${cause}; ${remedyOf("direction", fitting)}`);
}

function currencyIn(spares: readonly Spare[], table: Table, options: ReadOptions): Spare | undefined {
  if ((["amount", "debit", "credit"] as const).some((role) => marksInName(nameOf(table, role), options).length > 0)) return undefined;
  // "FR", "KR" and "FT" are also countries and transaction codes.
  const fits = ({ key }: Spare, value: string): boolean =>
    isCurrency(value.toUpperCase(), options) && (CURRENCY_NAME.test(key) || !/^[A-Z]{2}$/.test(value));
  const fitting = spares.filter(
    (each) => !OTHER_CURRENCY_NAME.test(each.key) && !INSTRUMENT_NAME.test(each.key) && holdsOnly(each, (value) => fits(each, value)),
  );
  const named = fitting.filter(({ key }) => CURRENCY_NAME.test(key));
  if (named.length === 1) return named[0];
  const other = fitting.find((each) => !holdsOnly(each, (value) => codesOf(value.toUpperCase()).includes(wantedCurrencyOf(options))));
  if (other === undefined) return named[0];
  throw new InputError(
    `the column ${quoted(other.name)} with ${listed(other.values)} may give the currency; ${remedyOf("currency", other)}`,
  );
}

export interface SpareFindings {
  readonly names: readonly string[];
  /** Why the booked rows may be of several accounts. */
  readonly accountDoubt: string | undefined;
  /** What a row says beside its roles that speaks against paying `amount`. */
  doubtOf(row: Row, amount: bigint): string | undefined;
}

/** A single letter may mean anything. */
const isDirectionWord = (text: string): boolean => text.length > 1 && (DEBIT.test(text) || CREDIT.test(text));
const hasFigure = (text: string): boolean => /[1-9]/.test(text);

/** For a column that says "cents", or how many of the amount's digits are decimals. */
function unitChecksOf({ at, name, key }: Spare) {
  const doubt = `the column ${quoted(name)} may give a unit (state it with --unit)`;
  if (/^(amount|currency)?(exponent|decimals|scale)$/.test(key)) return [{ at, doubt, isDoubtful: hasFigure }];
  return /^(amount|currency)?(units?|einheit)$/.test(key) ? [{ at, doubt, isDoubtful: (text: string) => scaleIn(text) !== undefined }] : [];
}

/** `table` has only the rows that count. */
export function findInSpares(table: Table, options: ReadOptions): SpareFindings {
  const [choice, spares] = [parseColumnChoice(options.columns), sparesOf(table)];
  const { type, status, account, direction } = table.columns;
  const typed = type === undefined ? [] : [{ at: type, name: nameOf(table, "type"), key: "type", values: [] }];
  const checks = [...spares, ...typed].flatMap((spare) => {
    const { at, name, key } = spare;
    const check = (role: Role, what: string, isDoubtful: (text: string, row: Row, amount: bigint) => boolean) =>
      choice.has(role) ? [] : [{ at, isDoubtful, doubt: `the column ${quoted(name)} ${what} (--columns ${role}= ignores that)` }];
    const isUnbooked = (text: string): boolean =>
      NOT_BOOKED.test(text) ||
      UNSETTLED.test(text) ||
      (STATUS_NAME.test(key) && (RETURN.test(text) || (status === undefined && !BOOKED.test(text)))) ||
      (TAKEN_BACK_NAME.test(key) && !NO.test(text)) ||
      (DONE_NAME.test(key) && NO.test(text));
    const contradicts = (text: string, _: Row, amount: bigint): boolean => (amount > 0n ? DEBIT : CREDIT).test(text);
    const isOther = (text: string, row: Row): boolean => text.toUpperCase() !== cellOf(table, row, "currency").text.toUpperCase();
    const isForeign = (text: string): boolean => isCurrency(text, options) && !codesOf(text).includes(wantedCurrencyOf(options));
    return [
      ...(options.booked === undefined ? check("status", "may say that it is not booked, or was taken back", isUnbooked) : []),
      ...(direction === undefined &&
      options.debitWords === undefined &&
      (key === "type" || DIRECTION_NAME.test(key) || holdsOnly(spare, isDirectionWord))
        ? check("direction", "contradicts its sign", contradicts)
        : []),
      ...(key !== "" && key === keyOf(nameOf(table, "currency")) ? check("currency", "stands twice, with two currencies", isOther) : []),
      ...(INSTRUMENT_NAME.test(key) && table.columns.currency === undefined
        ? check("currency", "may give another currency", isForeign)
        : []),
      ...(/(fees?|feeamount|gebue?hr(en)?)$/.test(key) && !choice.has("amount") ? check("fee", "may hold a fee", hasFigure) : []),
      ...(options.scale === undefined ? unitChecksOf(spare) : []),
    ];
  });
  const accounts = spares.find((each) => ACCOUNT_NAME.test(each.key) && stated(each).length > 1);
  return {
    names: spares.map(({ name }) => name),
    accountDoubt:
      accounts === undefined || account !== undefined || choice.has("account")
        ? undefined
        : `the column ${quoted(accounts.name)} may name several accounts (choose one with --statement-account, or add --columns account=)`,
    doubtOf: (row, amount) =>
      row.pendingTitle !== undefined && !choice.has("status")
        ? `it stands below ${quoted(row.pendingTitle)} (--columns status= ignores that)`
        : checks.find(({ at, isDoubtful }) => !isMissing(row.cells[at] ?? "") && isDoubtful(row.cells[at] ?? "", row, amount))?.doubt,
  };
}
