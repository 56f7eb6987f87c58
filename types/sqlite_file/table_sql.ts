/** Finds the stored columns and the primary key of a table in its `CREATE TABLE`. SQLite has accepted the statement, so nothing is
 *  checked here. */

import type { Order } from "./record.ts";

export interface Column {
  readonly name: string;
  /** As declared, in upper case. */
  readonly type: string;
  readonly collation: string;
  /** As written. A row that is older than the column has this value. */
  readonly defaultSql: string | undefined;
}

export interface KeyPart extends Order {
  /** An index of `columns`. */
  readonly column: number;
}

export type TableShape = {
  /** Without the virtual ones, which no record holds. */
  readonly columns: readonly Column[];
} & (
  | /** The row id is the key. `alias` is the column that names it, if one does. */
  { readonly type: "rowid"; readonly alias: number | undefined }
  /** The key is that of the table's automatic index with this number, from 1. */
  | { readonly type: "indexed"; readonly key: readonly KeyPart[]; readonly index: number }
  /** WITHOUT ROWID: a record holds the key, and then the other columns. */
  | { readonly type: "clustered"; readonly key: readonly KeyPart[] }
);

/** A word or a sign as written, or all that stands between two parentheses. */
type Token = string | readonly Token[];

interface Unique {
  readonly isPrimary: boolean;
  /** It stands in the definition of its column. */
  readonly isInColumn: boolean;
  readonly parts: readonly { readonly name: string; readonly collation: string | undefined; readonly isDescending: boolean }[];
}

const TOKEN =
  /--.*|\/\*[\s\S]*?(?:\*\/|$)|[xX]?'(?:[^']|'')*'|"(?:[^"]|"")*"|`(?:[^`]|``)*`|\[[^\]]*\]|[+-]?[\d.](?:[eE][+-]|[\w.])*|[\w$\u0080-\uffff]+|\S/g;
const TABLE_WORDS = ["CONSTRAINT", "PRIMARY", "UNIQUE", "CHECK", "FOREIGN"];
const COLUMN_WORDS = [...TABLE_WORDS, "NOT", "NULL", "DEFAULT", "COLLATE", "REFERENCES", "GENERATED", "AS", "DEFERRABLE"];

export function shapeOf(sql: string): TableShape {
  const tokens = tokensOf(sql);
  const at = tokens.findIndex((token) => typeof token !== "string");
  const isClustered = tokens.slice(at).map(wordOf).includes("WITHOUT");
  const items = itemsOf(tokens[at]);
  const isColumn = ([first]: readonly Token[]): boolean => !TABLE_WORDS.includes(wordOf(first));
  const columns = items.filter((item) => isColumn(item) && !isVirtual(item)).map(columnOf);
  const keyOf = ({ parts }: Unique): readonly KeyPart[] =>
    parts.map(({ name, collation, isDescending }) => {
      const column = columns.findIndex((each) => upper(each.name) === upper(name));
      return { column, collation: collation ?? columns[column]?.collation ?? name, isDescending };
    });
  const uniques = items.flatMap((item) => uniquesOf(item, { isInColumn: isColumn(item) }));
  const primary = uniques.find(({ isPrimary }) => isPrimary);
  if (primary === undefined) return { columns, type: "rowid", alias: undefined };
  const [only, ...more] = keyOf(primary);
  // SQLite keeps an old mistake: INTEGER PRIMARY KEY DESC in a column's definition is an ordinary key.
  const isAlias = more.length === 0 && columns[only?.column ?? -1]?.type === "INTEGER" && !(primary.isInColumn && only?.isDescending);
  if (isAlias && !isClustered) return { columns, type: "rowid", alias: only?.column };
  // Constraints on the same columns share the index of the first. That of an INTEGER key is made last.
  const keys = (isAlias ? [...uniques.filter((each) => each !== primary), primary] : uniques).map(keyOf);
  const indexes = distinct(keys, identityOf);
  const index = indexes.findIndex((each) => identityOf(each) === identityOf(keyOf(primary)));
  const key = indexes[index] ?? [];
  if (!isClustered) return { columns, type: "indexed", key, index: index + 1 };
  return { columns, type: "clustered", key: distinct(key, (part) => identityOf([part])) };
}

const identityOf = (key: readonly KeyPart[]): string => key.map(({ column, collation }) => `${column} ${collation}`).join();

const distinct = <Item>(items: readonly Item[], idOf: (item: Item) => string): readonly Item[] =>
  items.filter((item, at) => items.findIndex((other) => idOf(other) === idOf(item)) === at);

function tokensOf(sql: string): readonly Token[] {
  const open: Token[][] = [[]];
  for (const [token] of sql.matchAll(TOKEN)) {
    const inner = token === ")" ? open.pop() : undefined;
    if (token === "(") open.push([]);
    else if (!/^(--|\/\*)/.test(token)) open.at(-1)?.push(inner ?? token);
  }
  return open[0] ?? [];
}

/** Splits the inside of parentheses at its commas. */
function itemsOf(group: Token | undefined): readonly (readonly Token[])[] {
  const items: Token[][] = [[]];
  for (const token of typeof group === "object" ? group : []) {
    if (token === ",") items.push([]);
    else items.at(-1)?.push(token);
  }
  return items;
}

const upper = (text: string): string => text.replace(/[a-z]/g, (letter) => letter.toUpperCase());
/** A quoted name keeps its quotes here, and so never equals a keyword. */
const wordOf = (token: Token | undefined): string => (typeof token === "string" ? upper(token) : "");
const textOf = (token: Token): string => (typeof token === "string" ? token : `(${token.map(textOf).join(" ")})`);

function nameOf(token: Token | undefined = ""): string {
  if (typeof token !== "string") return nameOf(token[0]);
  const [quote = ""] = token;
  if (quote === "[") return token.slice(1, -1);
  return /["'`]/.test(quote) ? token.slice(1, -1).replaceAll(quote + quote, quote) : token;
}

function collationOf(item: readonly Token[]): string | undefined {
  const at = item.map(wordOf).lastIndexOf("COLLATE");
  return at < 0 ? undefined : upper(nameOf(item[at + 1]));
}

function isVirtual(item: readonly Token[]): boolean {
  const at = item.map(wordOf).indexOf("AS");
  return at > 0 && wordOf(item[at + 2]) !== "STORED";
}

function columnOf([name, ...rest]: readonly Token[]): Column {
  const words = rest.map(wordOf);
  const end = words.findIndex((word) => COLUMN_WORDS.includes(word));
  const type = (end < 0 ? rest : rest.slice(0, end)).map((token) => (typeof token === "string" ? upper(nameOf(token)) : "()")).join(" ");
  // A foreign key may say ON DELETE SET DEFAULT.
  const at = words.findIndex((word, index) => word === "DEFAULT" && words[index - 1] !== "SET");
  const value = at < 0 ? [] : rest.slice(at + 1, at + (/^[+-]$/.test(words[at + 1] ?? "") ? 3 : 2));
  return { name: nameOf(name), type, collation: collationOf(rest) ?? "BINARY", defaultSql: value.map(textOf).join("") || undefined };
}

function uniquesOf(item: readonly Token[], { isInColumn }: Pick<Unique, "isInColumn">): readonly Unique[] {
  const words = item.map(wordOf);
  return words.flatMap((word, at) => {
    if (word !== "PRIMARY" && word !== "UNIQUE") return [];
    const isPrimary = word === "PRIMARY";
    const own = [{ name: nameOf(item[0]), collation: undefined, isDescending: isPrimary && words[at + 2] === "DESC" }];
    const listed = itemsOf(item[at + (isPrimary ? 2 : 1)]).map((part) => ({
      name: nameOf(part[0]),
      collation: collationOf(part),
      isDescending: part.slice(1).map(wordOf).includes("DESC"),
    }));
    return { isPrimary, isInColumn, parts: isInColumn ? own : listed };
  });
}
