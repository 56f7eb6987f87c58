/** Writes the report of a comparison to a file, in the format that the file's name ends in. */

import { statSync } from "node:fs";
import { rename, rm, writeFile } from "node:fs/promises";
import { dirname, extname } from "node:path";
import process from "node:process";
import { CommandFailure, messageOf, usageFailure } from "../../../../../command/failure.ts";
import type { Report } from "./report_data.ts";
import { reportCsv, reportHtml, reportJson, reportText } from "./report_formats.ts";

export { type Report, reportOf } from "./report_data.ts";

const FORMATS: Readonly<Record<string, (report: Report) => string>> = {
  ".html": reportHtml,
  ".csv": reportCsv,
  ".json": (report) => `${reportJson(report)}\n`,
  ".txt": (report) => `${reportText(report)}\n`,
};

function formatOf(path: string): (report: Report) => string {
  const format = FORMATS[extname(path).toLowerCase()];
  if (format === undefined) throw usageFailure(`the report ${path} must end in .html, .csv, .json or .txt`);
  return format;
}

/** For a check before any work is done. `source` names the outside book. Throws CommandFailure "usage". */
export function checkReportPath(path: string, source: string): void {
  formatOf(path);
  const [directory, target, book] = [dirname(path), path, source].map((each) => {
    try {
      return statSync(each);
    } catch {
      return undefined;
    }
  });
  if (directory?.isDirectory() !== true) throw usageFailure(`the directory of the report ${path} does not exist; create it`);
  if (target !== undefined && target.dev === book?.dev && target.ino === book.ino)
    throw usageFailure(`the report ${path} would replace the statement; give it another name`);
}

/** Replaces the file in one step, so that a reader never sees half a report. Throws CommandFailure. */
export async function writeReport(path: string, report: Report): Promise<void> {
  const [text, partial] = [formatOf(path)(report), `${path}.${process.pid}.partial`];
  try {
    await writeFile(partial, text);
    await rename(partial, path);
  } catch (cause) {
    await rm(partial, { force: true });
    throw new CommandFailure("environment", `the report ${path} cannot be written: ${messageOf(cause)}`, { cause });
  }
}
