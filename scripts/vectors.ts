/** `npm run vectors`: downloads the public test vectors, and checks their hashes. See scripts/vectors/README.md. */

import { EXIT_CODES, usageFailure } from "../command/failure.ts";
import { helpOf, readOptions } from "../command/options.ts";
import { runCommand } from "../command/run.ts";
import { VECTORS_DIRECTORY } from "./vectors/directory.ts";
import { downloaderOf } from "./vectors/download.ts";
import { provideVectors } from "./vectors/provide.ts";
import { listVectors } from "./vectors/sources.ts";

const OPTIONS = {
  out: { type: "string", value: "DIR", about: "the folder to fill (shared/vectors beside the checkout, where the tests look)" },
  mirror: { type: "string", value: "URL", about: "downloads URL/OWNER/REPOSITORY/COMMIT/PATH instead of GitHub's files" },
  help: { type: "boolean", short: "h", about: "this text" },
} as const;

const USAGE = helpOf(OPTIONS, {
  usage: "npm run vectors -- [options]",
  about: "Downloads the public test vectors that are missing, and checks the hashes of all. It overwrites nothing.",
  examples: ["npm run vectors"],
});

async function main(args: readonly string[]): Promise<number> {
  const { out = VECTORS_DIRECTORY, mirror, help } = readOptions(args, OPTIONS);
  const print = (line: string): void => void process.stdout.write(`${line}\n`);
  if (help === true) {
    print(USAGE);
    return EXIT_CODES.ok;
  }
  if (out === "") throw usageFailure("--out needs a folder");
  const isComplete = await provideVectors(listVectors(), { directory: out, download: downloaderOf(mirror), print });
  return isComplete ? EXIT_CODES.ok : EXIT_CODES.environment;
}

await runCommand({ name: "vectors", run: main });
