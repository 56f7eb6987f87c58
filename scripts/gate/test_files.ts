/** Finds the test files. */

import { readdirSync } from "node:fs";
import { join, sep } from "node:path";
import { PROJECT_ROOT } from "../../command/paths.ts";

/** A module keeps its tests in its own folder. */
const TEST_FOLDERS = ["test", "modules", "exchange"];

/** Paths of all test files relative to the project, sorted. */
export function findTestFiles(): string[] {
  const files = TEST_FOLDERS.flatMap((folder) =>
    readdirSync(join(PROJECT_ROOT, folder), { recursive: true, encoding: "utf8" })
      .filter((path) => path.endsWith(".test.ts"))
      .map((path) => `${folder}/${path.split(sep).join("/")}`),
  );
  return files.sort();
}
