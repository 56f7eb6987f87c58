/** BR22 The words by which banks and payment providers say that an entry takes a payment back. */

/** Begins the type or the text of a row that takes a payment back. */
export const RETURN =
  /^((payment|ach|sepa|dd|direct debit|ls)[ _-])?(return(ed)?\b|revers(al|ed)|reverted|charge-?back|storn[oi]|retoure|r(ü|ue)ck(last|belast|buch))/i;

/** Anywhere in a text. An ordinary payment may have these words too. */
const MENTION = new RegExp(
  "(?<!\\p{L})(return|revers(al|ed)|reverted|charge.?back|refund|dispute|unpaid|bounced|dishonou?red|recall|nsf\\b|rtn\\b|" +
    "e?storn|retour|r(ü|ue|u)ck(last|belast|buch|gabe|(ü|ue|u)berw|zahl)|wider(ruf|spruch)|rejet|impay|rembours|annul|devolu|" +
    "reembols|insolut|rimbors|terug(boek|betal)|zwrot|återbet)",
  "iu",
);

/** German transaction codes of returned direct debits and transfers. */
export const GERMAN_RETURN_CODES: readonly string[] = ["009", "059", "108", "109", "159"];

/** Whether an entry's free texts say that it may be a return. With a reference of its own, one of them must begin so. */
export const mayBeReturn = (texts: readonly (string | undefined)[], reference: number | undefined): boolean =>
  texts.some((text = "") => RETURN.test(text) || (reference === undefined && MENTION.test(text)));
