/** BR27 Finds out what the columns of a table mean, from their names. */

import { InputError } from "../../../../types/assets/units.ts";
import { zoneTextIn } from "../../../../types/csv/zones.ts";
import { withoutUnit } from "./currencies.ts";
import { listed, quoted } from "./reading.ts";

/** The names of each role without case, accents and punctuation, the best first. */
const NAMES = {
  time:
    "bookingdate bookdate bookedat booked postingdate postdate posteddate postedat buchungstag buchungsdatum completeddate date datum " +
    "transactiondate datetime timestamp time timems createdat created dateoperation fecha data buchung valuedate valuta wertstellung",
  clock: "time uhrzeit",
  amount: "amount transactionamount betrag umsatz montant importe importo bedrag",
  debit: "debit debits debitamount withdrawal withdrawals paidout moneyout out soll belastung lastschrift",
  credit: "credit credits creditamount deposit deposits paidin moneyin in haben gutschrift",
  direction: "direction debitcredit creditdebit creditdebitindicator cdtdbtind dc cd drcr crdr sollhaben sh afbij",
  type: "type transactiontype",
  reference: "endtoendid endtoendreference reference ref paymentreference referencenumber referenceno refno referenz kundenreferenz",
  counterparty: "counterparty counterpartyaccount payee beneficiary",
  id: "id entryid transactionid bankreference",
  text: "text description memo details narrative purpose note notes verwendungszweck buchungstext libelle concepto omschrijving",
  balance: "balance runningbalance runningbal balanceafter saldo saldonachbuchung kontostand solde",
  currency: "currency ccy wahrung waehrung devise",
  status: "status state",
  account: "statementaccount auftragskonto ibanauftragskonto",
  zone: "timezone tz zeitzone utcoffset fuseauhoraire zonahoraria tijdzone",
  fee: "fee fees feeamount amountfee totalfees transactionfee commission charges feescomm gebuhr gebuehr gebuhren entgelt frais comision kosten",
} as const;

/** Names that count only in a table that lacks the role otherwise, since they often stand beside a better column. */
const FURTHER_NAMES: Readonly<Partial<Record<Role, string>>> = {
  time:
    "boekdatum transactiedatum datecomptable datedoperation datedecomptabilisation fechaoperacion datacontabile dataoperazione " +
    "bokforingsdag datecompleted dateprocessed processeddate createddate rundate datedevaleur valutadatum",
  amount: "buchungsbetrag montante valor kwota castka belopp belop summa",
  debit: "debet debito outflow addebiti ausgang",
  credit: "credito inflow accrediti eingang",
  balance: "cashbalance currentbalance accountbalance saldonatrn saldonamutatie",
};

export type Role = keyof typeof NAMES;
/** The position of each role's column. */
export type Columns = Readonly<Partial<Record<Role, number>>>;

const ROLES = Object.keys(NAMES) as Role[];

export const keyOf = (name: string): string =>
  name
    .normalize("NFKD")
    .toLowerCase()
    .replace(/[^\p{L}\p{N}]/gu, "");

/** A unit may follow a name, as in "Amount (EUR)". */
const UNIT = /\s*(\([^()]*\)|\[[^[\]]*\]|[ _](in )?(EUR|USD|GBP|CHF|JPY|UTC))$/i;
/** These are no units, and name another amount than the one that was booked. */
const OTHER_AMOUNT = /\((fee|tip|tax|foreign currency|fremdw\S+)\)$/i;

/** The columns that the user names, as "amount=Betrag,time=Valuta". An empty name says that no column has the role. */
export function parseColumnChoice(text = ""): ReadonlyMap<Role, string> {
  const pairs = text.split(/,(?=[^,=]*=)/).filter((pair) => pair.trim() !== "");
  return new Map(
    pairs.map((pair) => {
      const [, given = "", name = ""] = /^([^=]*)=(.*)$/s.exec(pair) ?? [];
      const role = ROLES.find((each) => each === given.trim().toLowerCase());
      if (role === undefined) throw new InputError(`--columns takes ROLE=NAME, not ${quoted(pair)}; the roles are ${ROLES.join(", ")}`);
      return [role, name.trim()];
    }),
  );
}

/** All columns that fit each role equally well. */
function candidatesOf(names: readonly string[], choice: ReadonlyMap<Role, string>): Map<Role, readonly number[]> {
  const shortNames = names.map((name) => (OTHER_AMOUNT.test(name) ? name : name.slice(0, 100).normalize("NFKC").replace(UNIT, "")));
  const [exact, bare] = [names.map(keyOf), shortNames.map(keyOf)];
  const found = new Map<Role, readonly number[]>();
  const taken = new Set<number>();
  for (const role of new Set([...choice.keys(), ...ROLES])) {
    const chosen = choice.get(role);
    const isReplaced =
      role === "amount" ? choice.has("debit") || choice.has("credit") : (role === "debit" || role === "credit") && found.has("amount");
    if (chosen === "" || (chosen === undefined && isReplaced)) continue;
    const keys = chosen === undefined ? bare : exact;
    for (const key of chosen === undefined ? NAMES[role].split(" ") : [keyOf(chosen)]) {
      const columns = keys.flatMap((each, at) => (each === key && !taken.has(at) ? [at] : []));
      if (columns.length === 0) continue;
      found.set(role, columns);
      for (const at of columns) taken.add(at);
      break;
    }
  }
  const plain = shortNames.map((name) => keyOf(withoutUnit(name.replace(zoneTextIn(name) ?? "", ""))));
  for (const [role, further] of Object.entries(FURTHER_NAMES) as [Role, string][]) {
    const rivals: readonly Role[] = role === "amount" ? ["debit", "credit"] : role === "debit" || role === "credit" ? ["amount"] : [];
    if (choice.has(role) || [role, ...rivals].some((each) => found.has(each) || choice.get(each))) continue;
    const columns = `${NAMES[role]} ${further}`
      .split(" ")
      .map((key) => plain.flatMap((each, at) => (each === key && !taken.has(at) ? [at] : [])))
      .find(({ length }) => length > 0);
    if (columns !== undefined) found.set(role, columns);
  }
  return found;
}

/** BR22: a header of nothing but the names of roles was written for this reader, and so by its conventions. */
export const hasOnlyRoleNames = (names: readonly string[]): boolean =>
  names.every((name) => ROLES.some((role) => role !== "type" && role === keyOf(name)));

export function isHeader(names: readonly string[], choice: ReadonlyMap<Role, string>): boolean {
  const found = candidatesOf(names, choice);
  return found.has("time") && (found.has("amount") || found.has("debit") || found.has("credit"));
}

/** Throws InputError if a column is missing, or two fit a role that decides a figure. */
export function columnsOf(names: readonly string[], choice: ReadonlyMap<Role, string>): Columns {
  const found = candidatesOf(names, choice);
  const all = `its columns are ${listed(names)}`;
  for (const [role, name] of choice) if (name !== "" && !found.has(role)) throw new InputError(`it has no column ${quoted(name)}; ${all}`);
  const sides = (["debit", "credit"] as const).filter((role) => !found.has(role) && choice.get(role) !== "");
  const hasSide = found.has("debit") || found.has("credit");
  const lacking = !found.has("time") ? "time" : found.has("amount") ? undefined : hasSide ? sides[0] : "amount";
  if (lacking !== undefined) throw new InputError(`it has no column for the ${lacking}; name one with --columns ${lacking}=NAME; ${all}`);
  for (const [role, columns] of found) {
    if (columns.length === 1 || ["text", "currency", "type", "fee", "zone"].includes(role)) continue;
    const twins = listed(columns.map((at) => names[at] ?? ""));
    throw new InputError(`the columns ${twins} may each be the ${role}; rename one, or choose with --columns ${role}=NAME`);
  }
  return Object.fromEntries([...found].map(([role, [at]]) => [role, at]));
}
