/** BR90 Currencies and units as tables state them: by a code, a sign or a word, in a cell, in a column's name or in a title. Each such
 *  text is called a mark here. */

import { type ReadOptions, wantedCurrencyOf } from "./reading.ts";

/** The currencies that a sign or a word may stand for. */
const SIGNS: ReadonlyMap<string, readonly string[]> = new Map(
  (
    "$=USD,CAD,AUD,NZD,SGD,HKD,MXN,TWD,ARS,CLP,COP DOLLARS=USD,CAD,AUD,NZD,SGD,HKD US$=USD C$=CAD CA$=CAD A$=AUD AU$=AUD NZ$=NZD " +
    "S$=SGD HK$=HKD MX$=MXN NT$=TWD R$=BRL €=EUR EURO=EUR EUROS=EUR £=GBP POUNDS=GBP ¥=JPY,CNY YEN=JPY 円=JPY 元=CNY RMB=CNY ₹=INR " +
    "₩=KRW ₽=RUB ₺=TRY ₪=ILS ₦=NGN ₱=PHP ₴=UAH ₫=VND ฿=THB ₿=BTC KR=SEK,NOK,DKK,ISK ZŁ=PLN KČ=CZK FT=HUF FR=CHF"
  )
    .split(" ")
    .map((pair) => pair.split("="))
    .map(([sign = "", codes = ""]) => [sign, codes.split(",")]),
);
/** Codes that are also words count as none, unless they are the wanted one. */
const WORDS = ["ALL", "TOP", "CUP", "PEN", "MAD", "BOB", "GEL", "SOS", "MOP", "BAM", "XXX"];
const CODES: ReadonlySet<string> = new Set(
  [...Intl.supportedValuesOf("currency"), "BTC", "ETH", "SOL", "USDC", "USDT", "EURC", "DAI"].filter((code) => !WORDS.includes(code)),
);
const MARK = /(?:US|CA?|AU?|NZ|S|HK|MX|NT|R)?\$|\p{Sc}|\p{L}+\.?/gu;

/** Powers of ten. The size of a minor unit depends on the currency and on who counts, so it is not known. */
const SCALES: readonly (readonly [RegExp, number])[] = [
  [/\b(cents?|ct|pence|pennies|rappen|centimes|centavos)\b|¢/i, -2],
  [/\b(thousands?|tausend|tsd|milliers|[tk](eur|usd|chf|gbp))\b|(?<![\d.,])000s?\b|\b(in|x) ?1[,.' ]?000\b|\b[tk][€$£]|[€$£]k\b/i, 3],
  [/\b(millions?|millionen|mio|m(eur|usd))\b|[€$£]m\b/i, 6],
  [/\b(minor|smallest|subunits?|micros?|sats?|satoshis?|g?wei|lakhs?)\b/i, Number.NaN],
];

export const isCurrency = (mark: string, options: ReadOptions): boolean =>
  CODES.has(mark) || SIGNS.has(mark) || /^\p{Sc}$/u.test(mark) || mark === wantedCurrencyOf(options);

/** The codes that a mark may stand for. */
export const codesOf = (mark: string): readonly string[] => SIGNS.get(mark) ?? [mark];

/** The marks in a text, and the rest of it in capitals. */
export function splitCurrency(text: string, options: ReadOptions): { readonly marks: readonly string[]; readonly rest: string } {
  if (/^[-+\d.,]*$/.test(text)) return { marks: [], rest: text };
  const [marks, wanted] = [[] as string[], wantedCurrencyOf(options)];
  const rest = text
    .normalize("NFKC")
    .toUpperCase()
    .replace(MARK, (word) => {
      const mark = word.replace(/\.$/, "");
      if (!isCurrency(mark, options)) return word;
      marks.push(mark);
      return "";
    });
  // An asset's symbol may have digits, or touch a "CR".
  return marks.length === 0 && /\d/.test(rest) && rest.includes(wanted)
    ? { marks: [wanted], rest: rest.replace(wanted, "") }
    : { marks, rest };
}

const wordsOf = (name: string): string =>
  name
    .normalize("NFKC")
    .replace(/([a-z]{2})([A-Z])/g, "$1 $2")
    .replaceAll("_", " ");

/** The marks in a column's name. Capitals in brackets are one even if they are no known code. */
export function marksInName(name: string, options: ReadOptions): readonly string[] {
  const words = wordsOf(name).replace(/\b[tkm](?=(eur|usd|chf|gbp)\b)/i, "");
  const { marks } = splitCurrency(words, options);
  return marks.length > 0 ? marks : (/[([](?!NET|GROSS|TOTAL|FEE)([A-Z]{3,5})[)\]]/.exec(words)?.slice(1) ?? []);
}

/** The power of ten that a text names, as "amount_cents" does. NaN for a unit of unknown size. */
export const scaleIn = (text: string): number | undefined => SCALES.find(([pattern]) => pattern.test(wordsOf(text)))?.[1];

/** "Amount" of "Amount in CZK" or "amount_cents". */
export function withoutUnit(name: string): string {
  const isUnit = (word: string): boolean => CODES.has(word) || SIGNS.has(word) || scaleIn(word) !== undefined;
  const words = wordsOf(name).toUpperCase().trim().split(/\s+/);
  return words.filter((word, at) => at === 0 || !(isUnit(word) || (word === "IN" && isUnit(words[at + 1] ?? "")))).join(" ");
}
