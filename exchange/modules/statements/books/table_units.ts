/** BR90 The currency, the unit and the zone of a table's rows, from wherever the table states them. */

import { InputError } from "../../../../types/assets/units.ts";
import { type Zone, zoneOf, zoneTextIn } from "../../../../types/csv/zones.ts";
import { parseColumnChoice, type Role } from "./columns.ts";
import { codesOf, isCurrency, marksInName, scaleIn, splitCurrency } from "./currencies.ts";
import { listed, quoted, type ReadOptions, wantedCurrencyOf } from "./reading.ts";
import { cellOf, nameOf, type Row, type Table } from "./rows.ts";
import { isAmount, valueError } from "./values.ts";

export interface RowCurrency {
  /** The wanted currency if the row fits it, and otherwise what it names. Empty if it names none. */
  readonly currencies: readonly string[];
  /** It names the wanted currency and can mean no other. */
  readonly isCertain: boolean;
}

const FIGURES = ["amount", "debit", "credit"] as const;
const CURRENCY_LABEL = /currency|w(ä|ae)hrung|devise|valuta|moneda|\b(amounts?|figures|values|betr(ä|ae)ge|montants) .*\b(in|en)\b/i;
/** As in "Statement in CHF" or "Account 123 (CHF)". */
const TITLE_CURRENCY = /(?:statement|account|konto|auszug|relevé|compte).*?(?: [ie]n |\()([a-z]{3})\b/i;
const UNIT_LABEL = /\b(amounts?|figures|values|betr(ä|ae)ge|angaben|montants|units?)\b|^\(?(in|en) |^\(?\S+\)?$/i;
const ZONE_LABEL = /^(?:time ?zone|zeitzone|(?:all )?times (?:are )?in)\b[: ]*(.+)$/i;

/** Throws InputError for a row that names two currencies. */
export function currenciesOf(table: Table, options: ReadOptions): ReadonlyMap<Row, RowCurrency> {
  const wanted = wantedCurrencyOf(options);
  const named = new Map([...FIGURES, "balance" as const].map((role) => [role as Role, marksInName(nameOf(table, role), options)]));
  const marksAt = (row: Row, role: Role): readonly string[] => {
    const { text } = cellOf(table, row, role);
    return text === "" ? [] : [...(named.get(role) ?? []), ...splitCurrency(text, options).marks];
  };
  const around = parseColumnChoice(options.columns).has("currency") ? [] : marksAround(table, options);
  const stated = table.rows.map((row) => {
    const column = cellOf(table, row, "currency").text.toUpperCase();
    const own = [...(column === "" ? [] : [column]), ...FIGURES.flatMap((role) => marksAt(row, role))];
    const marks = [own, marksAt(row, "balance"), around].find(({ length }) => length > 0) ?? [];
    const codes = codesOf(marks[0] ?? "").filter((code) => marks.every((mark) => codesOf(mark).includes(code)));
    if (codes.length === 0) {
      const where = marks === around ? "the lines beside the rows name" : `${row.position} names`;
      const advice = "if a column or a title is not about the amount, add --columns currency=";
      throw new InputError(`${where} the currencies ${listed([...new Set(marks)])}; ${advice}`);
    }
    return { row, marks, codes, hasColumn: column !== "", fits: codes.includes(wanted) || marks.includes(wanted) };
  });
  // A book in dollars may be compared with USDC. That is no certainty, and does not hold beside rows in USDC.
  const hasFitting = stated.some(({ fits }) => fits);
  return new Map(
    stated.map(({ row, marks, codes, hasColumn, fits }) => {
      const isNear = !hasFitting && !hasColumn && codes.some((code) => wanted.includes(code));
      const currencies = marks.length === 0 ? [] : fits || isNear ? [wanted] : (codes.length === 1 ? codes : marks).slice(0, 1);
      return [row, { currencies, isCertain: fits && codes.length === 1 }];
    }),
  );
}

/** In titles and remarks: a cell that is a currency or an amount with one, and what follows a word such as "Currency". */
function marksAround({ remarks = [], opening, closing }: Table, options: ReadOptions): readonly string[] {
  const balances = { cells: [opening?.text ?? "", closing?.text ?? ""] };
  const marks = [...remarks, balances].flatMap(({ cells }) =>
    cells.flatMap((cell) => {
      const last = cell.replace(/^.*:\s*|^.*\((?=\S+\)$)|\)$/gs, "");
      if (CURRENCY_LABEL.test(cell)) return splitCurrency(cell, options).marks;
      const titled = TITLE_CURRENCY.exec(cell)?.[1] ?? "";
      if (isCurrency(titled, options)) return [titled];
      return isCurrency(last, options) || isAmount(last, options) ? splitCurrency(last, options).marks : [];
    }),
  );
  // Of several currencies, the user may have named the one that counts.
  const given = options.currency?.toUpperCase() ?? "";
  return marks.some((mark) => codesOf(mark).includes(given)) ? [given] : [...new Set(marks)];
}

/** The power of ten of the table's figures. Throws InputError if it names several, one of unknown size, or one only in a title. */
export function scaleOf(table: Table, options: ReadOptions): number {
  if (options.scale !== undefined) return options.scale;
  const titles = (table.remarks ?? []).flatMap(({ cells }) => cells.filter((cell) => UNIT_LABEL.test(cell) && !/^[\d.,-]+$/.test(cell)));
  const [named = [], titled = []] = [FIGURES.map((role) => nameOf(table, role)), titles].map((texts) =>
    texts.filter((text) => scaleIn(text) !== undefined),
  );
  const [scale = 0, ...others] = new Set(named.map(scaleIn));
  // A title may be about something else, so it scales nothing.
  if (others.length === 0 && !Number.isNaN(scale) && titled.every((text) => scaleIn(text) === scale)) return scale;
  throw new InputError(`${listed([...named, ...titled])} may give a unit; say what an amount of 1 is worth, as with --unit 0.01 for cents`);
}

/** Why the figures may be in another unit than whole ones of the currency: a name such as "Amount (points)". */
export function unitDoubtOf(table: Table, options: ReadOptions): string | undefined {
  const name = FIGURES.map((role) => nameOf(table, role)).find((each) => {
    const isUnknown = /[([](?!(total|net|gross|netto|brutto|signed|[cd]r?)[)\]])[^)\]]*\p{L}/iu.test(each);
    return isUnknown && marksInName(each, options).length === 0 && scaleIn(each) === undefined;
  });
  return name === undefined || options.scale !== undefined
    ? undefined
    : `the unit of ${quoted(name)} is not known (state it with --unit 1)`;
}

/** Gives each row's zone: that of its cell, of the time's name, of a title, or of the options. Throws InputError for one that is not
 *  known, unless the options name one. */
export function zoneReaderOf(table: Table, options: ReadOptions): (row: Row) => Zone | undefined {
  const titled = (table.remarks ?? []).map(({ cells }) => ZONE_LABEL.exec(cells.join(" "))?.[1]?.trim());
  const named = [zoneTextIn(nameOf(table, "clock")), zoneTextIn(nameOf(table, "time")), ...titled].find(Boolean) ?? "";
  const zones = new Map<string, Zone | undefined>([["", options.zone]]);
  return (row) => {
    const text = cellOf(table, row, "zone").text || named;
    if (zones.has(text)) return zones.get(text);
    const zone = zoneOf(text) ?? options.zone;
    if (zone === undefined)
      throw valueError({ text, position: row.position }, "names no zone, or several; name it as with --time-zone America/Chicago");
    zones.set(text, zone);
    return zone;
  };
}
