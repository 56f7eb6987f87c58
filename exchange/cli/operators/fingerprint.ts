/** VF9: what the founding files decide beyond the genesis, and the one value by which operators compare all of it. */

import { createHash } from "node:crypto";
import { existsSync, realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import { usageFailure } from "../../../command/failure.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import type { VenueProgram } from "../../venue_file/venue.ts";
import { programFilesOf, variablesIn } from "../network_venue.ts";
import { type Founding, programsOf } from "./founding.ts";

/** JSON with sorted keys. */
export const canonicalOf = (value: unknown): string =>
  JSON.stringify(value, (_, each: unknown) =>
    typeof each === "object" && each !== null ? Object.fromEntries(Object.entries(each).sort(([a], [b]) => (a < b ? -1 : 1))) : each,
  );

/** The chain id leaves out hosts, watchers, price sources, the maker, and each account that starts without money or rights.
 *  Throws CommandFailure. */
export async function fingerprintOf({ genesis, operators, venue }: Founding, venueFile: string): Promise<string> {
  const chainId = chainIdOf(genesis);
  const programs: unknown[] = [];
  for (const program of programsOf(venue)) {
    requirePriceFiles(program, venueFile);
    const files = Object.entries(await programFilesOf(program, venueFile)).map(([name, text]) => [name, text.trim().split(/\r\n?|\n/)]);
    programs.push([program.argumentsIn(program.account, chainId), files]);
  }
  const holders = operators.map(({ file: _, ...operator }) => canonicalOf(operator)).sort();
  const accounts = Object.fromEntries(venue.accounts.map(({ name, id }) => [name, id]));
  return createHash("sha256")
    .update(canonicalOf({ chainId, holders, accounts, programs, site: venue.site.url }))
    .digest("hex");
}

/** Another party wrote the venue file, and could name a seed so that it is copied to the host. */
function requirePriceFiles({ files }: VenueProgram, venueFile: string): void {
  for (const content of Object.values(files)) {
    if ("text" in content) continue;
    const path = resolve(dirname(venueFile), content.copyOf);
    if (existsSync(path) && !/\.csv$/i.test(realpathSync(path)))
      throw usageFailure(`${venueFile} would copy ${JSON.stringify(realpathSync(path))} to your host; a price file must end in .csv`);
  }
}

/** The environment variables that the programs of these roles put into their requests. */
export function variablesOf({ venue }: Founding, roles: readonly string[]): readonly string[] {
  return variablesIn(programsOf(venue).filter(({ account }) => roles.includes(account)));
}
