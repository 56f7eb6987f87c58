/** Users' text as a cell of a table or of a CSV file. */

import { escapeControls } from "./failure.ts";

/** Text of a book must neither control the terminal, nor reorder a line, nor begin a new one. */
export const oneLine = (text: string): string => escapeControls(text.replace(/[\t\n\r\u2028\u2029]+/g, " "));

/** A spreadsheet computes a cell that begins with one of these signs, and in some countries it splits a line at semicolons. */
export const csvTextOf = (text = ""): string =>
  text === ""
    ? ""
    : `"${oneLine(text)
        .replace(/(^|;)(?=[\s"]*[=+\-@＝＋－＠])/g, "$1'")
        .replaceAll('"', '""')}"`;
