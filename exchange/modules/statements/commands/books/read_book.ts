/** BR15 Reads the outside book that a user names. */

import { CommandFailure, systemCodeOf, usageFailure } from "../../../../../command/failure.ts";
import { InputError } from "../../../../../types/assets/units.ts";
import type { Book } from "../../books/book.ts";
import type { BookAsset, BookContent } from "../../books/reading.ts";
import { contentOf, isXml, readFiles, type XmlLibrary } from "./files.ts";
import { loadLibrary } from "./libraries.ts";
import { type BookFlags, type BookOptions, bookOptionsOf } from "./options.ts";
import { readView } from "./postgres.ts";

/** `source` is `pg:VIEW`, a CSV, camt or MT940 file, or a directory of camt or MT940 files. A book that cannot be read is `unknown`
 *  (BR16). Throws CommandFailure only for what no second attempt can mend: a wrong flag, or a library that is not installed. */
export async function readBook(source: string, flags: BookFlags & { readonly asset: BookAsset }): Promise<Book> {
  if (/:\/\/|password=/.test(source)) throw usageFailure("--with takes a file or pg:VIEW; the server's URL belongs into --database");
  const options = bookOptionsOf(flags);
  const startMs = Date.now();
  try {
    const content = source.startsWith("pg:") ? await readView(source.slice(3), flags.database, options) : await readPath(source, options);
    const cutOffMs = options.cutOffMs === undefined ? content.cutOffMs : Math.min(options.cutOffMs, startMs);
    const asked = { fromMs: options.fromMs, cutOffMs: options.cutOffMs };
    const period = { fromMs: options.fromMs ?? content.fromMs, cutOffMs, asked };
    return { status: "known", name: source, ...(flags.opposite === true ? oppositeOf(content) : content), ...period };
  } catch (error) {
    if (error instanceof InputError) return { status: "unknown", name: source, reason: error.message };
    throw error;
  }
}

async function readPath(path: string, options: BookOptions): Promise<BookContent> {
  const files = await readFiles(path, options).catch((error: Error) => {
    throw error instanceof CommandFailure || systemCodeOf(error) !== undefined ? new InputError(error.message) : error;
  });
  return contentOf(files, files.some(isXml) ? (loadLibrary("fast-xml-parser") as XmlLibrary) : undefined, options);
}

function oppositeOf(content: BookContent): BookContent {
  const { entries, opening, closing, unlisted = 0n, uncounted = [], discrepancies = [], notes = [] } = content;
  return {
    ...content,
    entries: entries.map((entry) => ({ ...entry, amount: -entry.amount })),
    opening: opening === undefined ? undefined : -opening,
    closing: closing === undefined ? undefined : -closing,
    unlisted: -unlisted,
    uncounted: uncounted.map((each) => ({ ...each, amount: -each.amount })),
    discrepancies: discrepancies.map(({ what, stated, computed }) => ({ what, stated: -stated, computed: -computed })),
    notes: [...notes, "Its amounts and balances are shown with the opposite sign."],
  };
}
