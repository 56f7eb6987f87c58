/** Writes the listings of the examples again. Run it with the AssemblyScript compiler installed, after any change in guest/. */

import { writeFileSync } from "node:fs";
import { readGuestSource } from "../commands/author.ts";
import { compileText, listingOf } from "./listing.ts";

for (const name of ["escrow", "vault", "capped_call", "keeper"]) {
  const header = `/** Generated from guest/${name}.as by test/regenerate_listings.ts. Do not edit. */`;
  const listing = listingOf(await compileText(readGuestSource(name)));
  writeFileSync(
    new URL(`../examples/listings/${name}.ts`, import.meta.url),
    `${header}\n\nexport const listing: string = \`\n${listing}\n\`;\n`,
  );
}
