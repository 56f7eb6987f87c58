/** BR93 The details of an entry in MT940 (:86:), which banks structure in numbered subfields, between slashes, or not at all. */

import { GERMAN_RETURN_CODES } from "./returns.ts";

export interface Details {
  /** The payer's end-to-end reference; undefined if there is none. */
  readonly endToEnd: string | undefined;
  readonly party: string;
  readonly text: string;
  readonly isReturn: boolean;
}

/** The standard allows 390, and German banks write up to 800. */
const CHARACTERS_MAX = 4_096;
/** A subfield of this length may go on in the next. */
const SUBFIELD_CHARACTERS = 27;
const NO_REFERENCE = /^(NOTPROVIDED|NONREF|)$/i;

export function detailsOf(lines: string): Details {
  // Structured details are wrapped anywhere, also within a number.
  const joined = lines.slice(0, CHARACTERS_MAX).replaceAll("\n", "").trim();
  const [, code = "", separator] = /^(\d{3})([?>~^<])\d\d/.exec(joined) ?? [];
  const plain = lines.slice(0, CHARACTERS_MAX).replace(/\s+/g, " ").trim();
  const details = separator === undefined ? slashedOf(joined, plain) : numberedOf(joined, { code, separator });
  return NO_REFERENCE.test(details.endToEnd ?? "") ? { ...details, endToEnd: undefined } : details;
}

/** The value of a SEPA keyword, as in "EREF+1001 SVWZ+Invoice". */
const keywordIn = (text: string, keyword: string): string | undefined =>
  new RegExp(`${keyword}[+:](.*?)(?=[A-Z]{4}[+:]|BIC[+:]|$)`).exec(text)?.[1]?.trim();

/** As in "166?00GUTSCHRIFT?20EREF+1001?21SVWZ+Invoice?32Name". */
function numberedOf(joined: string, { code, separator }: { readonly code: string; readonly separator: string }): Details {
  const subfields = joined.split(new RegExp(`[${separator === "^" ? "\\^" : separator}](?=\\d\\d)`)).slice(1);
  const textAt = (numbers: RegExp): string =>
    subfields
      .filter((each) => numbers.test(each))
      .map((each) => each.slice(2) + (each.length - 2 < SUBFIELD_CHARACTERS ? " " : ""))
      .join("")
      .trim();
  const purpose = textAt(/^(2\d|6[0-5])/);
  return {
    endToEnd: keywordIn(purpose, "EREF"),
    party: textAt(/^3[23]/),
    text: keywordIn(purpose, "SVWZ") || purpose || textAt(/^00/),
    isReturn: separator === "?" && GERMAN_RETURN_CODES.includes(code),
  };
}

/** As in "/EREF/1001//NAME/Name/REMI/Invoice". `plain` is the text with spaces between its lines. */
function slashedOf(joined: string, plain: string): Details {
  const after = (keyword: string): string | undefined =>
    new RegExp(`/${keyword}/(?:USTD//)?(.*?)(?=/+[A-Z]{3,4}/|/*$)`).exec(joined)?.[1]?.trim();
  return {
    endToEnd: after("EREF") ?? keywordIn(joined, "EREF"),
    party: after("NAME") ?? after("CNTP")?.split("/")[2] ?? "",
    text: after("REMI") || plain,
    isReturn: joined.includes("/RTRN/"),
  };
}
