/** `sealstone genesis --venue`: writes the genesis of separate operators (VF8). */

import { existsSync } from "node:fs";
import { EXIT_CODES, usageFailure } from "../../../command/failure.ts";
import { readOptionsAndWords, required } from "../../../command/options.ts";
import { chooseFormat, formatTable, printResult } from "../../../command/result.ts";
import { warn } from "../../../command/sdk/outcome.ts";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { revisionOf } from "../../../crypto/planned_revision.ts";
import { readGenesis, writeGenesis } from "../../../node/config/genesis_file.ts";
import { GENESIS_OPTIONS } from "../../../node/operator/command_line.ts";
import { assemble, earlierRevisionWarning, type Founding, roleNamesOf } from "./founding.ts";

/** Returns the exit code. Throws CommandFailure. */
export async function runVenueGenesis(args: readonly string[]): Promise<number> {
  const { values, words } = readOptionsAndWords(args, GENESIS_OPTIONS);
  chooseFormat(values);
  const out = required(values.out, "--out FILE");
  const other = (["name", "template", "from-store"] as const).find((option) => values[option] !== undefined);
  if (other !== undefined) throw usageFailure(`--venue describes the whole chain; leave --${other} out`);
  const options = { ...values, venue: required(values.venue, "--venue FILE") };
  const existing = existsSync(out) ? await readGenesis(out).catch(() => undefined) : undefined;
  const founding = await assemble(words, options, existing);
  const chainId = chainIdOf(founding.genesis);
  if (existsSync(out) && (existing && chainIdOf(existing)) !== chainId)
    throw usageFailure(`${out} exists, and is not the genesis of this chain; delete it, or name another with --out`);
  const warning = earlierRevisionWarning(founding, options, out);
  if (warning !== undefined) warn(warning);
  const revision = revisionOf(founding.genesis);
  await writeGenesis(out, founding.genesis);
  const { validators } = founding.venue;
  const text = `${holdersText(founding)}\n\nWrote ${out} for ${validators} validators, at revision ${revision}. All operators must see this chain id:\n${chainId}`;
  printResult({ chainId, validators, out, revision }, { json: values.json, text });
  return EXIT_CODES.ok;
}

/** Who holds what. An operator names its own roles, so the others must see them. */
export function holdersText({ operators, venue }: Founding): string {
  const used = roleNamesOf(venue);
  const rows = operators.map(({ file, node, validator, roles }) => [
    file,
    validator === undefined ? "none" : `v${validator.operator - 1}`,
    node?.host ?? "none",
    roles.flatMap(({ name }) => (used.has(name) ? name : [])).join(", "),
  ]);
  return formatTable([["File", "Validator", "Host", "Roles"], ...rows]);
}
