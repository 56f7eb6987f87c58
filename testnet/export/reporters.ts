/** TN13: the price reporters of a network. Each runs beside one validator, and gets its own files alone. */

import type { ExportedFile, PlacedReporter } from "./parts.ts";
import type { PlacedValidator } from "./placement.ts";

const REPORTER_FILE = /^(reporter-\d+)\/([\w.-]+)$/;
const [SOURCES, SEED] = ["sources.json", "account.seed"];

/** Finds the folders `reporter-N/` that have sources and a seed, and assigns them to the validators in turn. */
export function placeReporters(files: readonly ExportedFile[], validators: readonly PlacedValidator[]): readonly PlacedReporter[] {
  const found = files.flatMap(({ path, text }) => {
    const [, folder, name] = REPORTER_FILE.exec(path) ?? [];
    return folder === undefined || name === undefined ? [] : [{ folder, name, text }];
  });
  return [...Map.groupBy(found, ({ folder }) => folder)]
    .map(([name, own]) => ({ name, files: Object.fromEntries(own.map((file) => [file.name, file.text])) }))
    .filter((reporter) => SOURCES in reporter.files && SEED in reporter.files)
    .map((reporter, index) => ({ ...reporter, node: validators[index % validators.length] as PlacedValidator }));
}

/** The arguments of `sealstone`, for a reporter whose files are in `folder`. */
export const reporterArguments = ({ folder, url }: { readonly folder: string; readonly url: string }): readonly string[] => [
  "feed",
  "report",
  `${folder}/${SOURCES}`,
  "--seed-file",
  `${folder}/${SEED}`,
  "--node",
  url,
];
