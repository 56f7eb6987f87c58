/** A CSV statement or a view as rows of text, and the words that their cells use for a direction and a status. */

import { isMissing } from "../../../../types/csv/cells.ts";
import type { Columns, Role } from "./columns.ts";
import type { Value } from "./values.ts";

export interface Row {
  readonly position: string;
  readonly cells: readonly string[];
  /** The title above it, if that says that the rows below are not booked. */
  readonly pendingTitle?: string | undefined;
  /** No line break follows it, so its file may have been read while it was written. */
  readonly mayBeCut?: boolean | undefined;
}

export interface Table {
  /** Of all columns, also those without a role. */
  readonly names: readonly string[];
  readonly columns: Columns;
  readonly rows: readonly Row[];
  /** BR22: it was made for this reader, so it has signed amounts of the asset unless it says otherwise. */
  readonly isMadeForReader: boolean;
  /** The titles, totals and remarks beside the rows. */
  readonly remarks?: readonly Row[] | undefined;
  /** Balances that stand beside the rows. */
  readonly opening?: Value | undefined;
  readonly closing?: Value | undefined;
}

/** Those of `NOT_BOOKED` that may still be booked. */
export const PENDING = /^(pending|pdng|(umsatz )?vorgemerkt|scheduled|ausstehend|en attente|pendiente|in behandeling)/i;
export const NOT_BOOKED = new RegExp(
  "^(pending|pdng|vorgemerkt|umsatz vorgemerkt|scheduled|declined|denied|rejected|failed|expired|cancell?ed|reverted|void(ed)?|" +
    "ausstehend|abgelehnt|fehlgeschlagen|en attente|pendiente|in behandeling)$",
  "i",
);
export const BOOKED = new RegExp(
  "^(book|booked|gebucht|umsatz gebucht|posted|cleared|settled|complete|completed|executed|reconciled|paid|succeeded|success(ful)?|ok|" +
    "abgeschlossen|terminé|completado|voltooid)$",
  "i",
);
export const DEBIT = /^(d|dr|db|dbit|d[eé]bito?|debet|s|soll|af|out|outgoing|outflow|withdrawal|ausgang|belastung|-)\.?$/i;
export const CREDIT = /^(c|cr|crdt|cr[eé]dito?|h|haben|bij|in|incoming|inflow|deposit|eingang|gutschrift|\+)\.?$/i;

/** Empty if no column has the role. */
export function cellOf({ columns }: Table, { cells, position }: Row, role: Role): Value {
  const text = cells[columns[role] ?? cells.length] ?? "";
  const isNeeded = role === "time" || role === "amount" || role === "direction";
  return { text: !isNeeded && isMissing(text) ? "" : text, position };
}

export const nameOf = ({ names, columns }: Table, role: Role): string => names[columns[role] ?? names.length] ?? "";

export const wordSetOf = (list: string): ReadonlySet<string> => new Set(list.split(",").map((word) => word.trim().toLowerCase()));
