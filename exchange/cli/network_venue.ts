/** `sealstone network init --venue`: makes the keys of a venue's accounts, and the files that belong beside its network. */

import { randomBytes } from "node:crypto";
import { realpathSync } from "node:fs";
import { dirname, resolve } from "node:path";
import type { FoundedVenue } from "../../cli/network_init.ts";
import { usageFailure } from "../../command/failure.ts";
import { warn } from "../../command/sdk/outcome.ts";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import type { NetworkProgram } from "../../testnet/export/parts.ts";
import { toHex } from "../../types/bytes.ts";
import { FILE_BYTES_MAX } from "../../types/file_limits.ts";
import type { AccountId, ChainId } from "../../types/ids.ts";
import { ACCOUNT_NAMES_FILE, accountNamesText } from "../venue_file/account_names.ts";
import { requireRevision, venueGenesisOf } from "../venue_file/genesis.ts";
import { VENUE_FILE } from "../venue_file/program_settings.ts";
import { readVenue, type VenueOptions } from "../venue_file/read.ts";
import type { VenueProgram } from "../venue_file/venue.ts";

/** Writes nothing. Throws CommandFailure. */
export async function foundVenue(file: string, chain: Pick<VenueOptions, "modules" | "revision" | "hosts">): Promise<FoundedVenue> {
  const seeds = new Map<string, Uint8Array>();
  function accountOf(name: string, given: AccountId | undefined): AccountId {
    if (given !== undefined) return given;
    const seed = new Uint8Array(randomBytes(32));
    seeds.set(name, seed);
    return toHex<AccountId>(ed25519PublicKeyOf(seed));
  }
  const venue = await readVenue(file, { ...chain, accountOf, warn });
  requireRevision(venue, chain.revision);
  const files = [{ path: ACCOUNT_NAMES_FILE, text: accountNamesText(venue) }];
  const accounts = venue.accounts.map(({ name, id, seedFile }) => {
    const seed = seeds.get(name);
    if (seed !== undefined) files.push({ path: seedFile, text: `${toHex(seed)}\n` });
    return { name, id, seedFile: seed === undefined ? null : seedFile };
  });
  const programs = venue.modules.flatMap((module) => module.programs ?? []);
  for (const program of programs)
    for (const [name, text] of Object.entries(await newFolderOf(program, { file, text: venue.text })))
      files.push({ path: `${program.account}/${name}`, text });
  // A program whose account has an id in the file is run by the owner of that key.
  const supervised = programs.filter(({ account, isKeyless }) => isKeyless === true || seeds.has(account));
  return {
    name: venue.name,
    validators: venue.validators,
    hosts: venue.hosts,
    genesisOf: (validators) => venueGenesisOf(venue, validators),
    files,
    deployed: {
      origins: venue.site.url === undefined ? undefined : [venue.site.url],
      programsOf: (chainId) => supervised.map((program) => networkProgramOf(program, chainId)),
      ownHosts: new Map(
        programs.flatMap(({ account, host, beside }) => (host === undefined || beside !== undefined ? [] : [[account, host]])),
      ),
      peers: programs.flatMap(({ peers = [] }) => peers),
    },
    summaryOf: (chainId) => ({
      modules: venue.modules.map(({ api }) => api.name),
      accounts,
      programs: programs.map(({ account, isKeyless, beside, metricsPort, argumentsIn }) => ({
        account,
        arguments: [
          ...withChain(argumentsIn(account, chainId), chainId),
          ...(metricsPort === undefined ? [] : ["--metrics", `${metricsPort}`]),
        ],
        ...(isKeyless && { isKeyless }),
        ...(beside !== undefined && { beside }),
      })),
      steps: venue.modules.flatMap(({ steps = [] }) => steps),
    }),
  };
}

/** VF31: the texts in a new folder of a program, by their names. `file` and `text` are the venue file's. Throws CommandFailure. */
export function newFolderOf(
  program: VenueProgram,
  { file, text }: Readonly<Record<"file" | "text", string>>,
): Promise<Record<string, string>> {
  const { reader } = program;
  if (reader === undefined) return programFilesOf(program, file);
  return programFilesOf({ ...program, files: { [reader.local.name]: reader.local, [VENUE_FILE]: { text }, ...reader.priceFiles } }, file);
}

/** The texts of a program's files by their names. Its secrets are empty. Throws CommandFailure. */
export async function programFilesOf(
  { files, secrets = [] }: Pick<VenueProgram, "files" | "secrets">,
  venueFile: string,
): Promise<Record<string, string>> {
  const texts = Object.fromEntries(secrets.map((name) => [name, ""]));
  for (const [name, content] of Object.entries(files))
    texts[name] = "text" in content ? content.text : await readPriceFile(resolve(dirname(venueFile), content.copyOf));
  return texts;
}

/** The environment variables that these programs put into their requests. */
export function variablesIn(programs: readonly VenueProgram[]): readonly string[] {
  return [...new Set(JSON.stringify(programs.map(({ files }) => files)).match(/(?<=\$\{)\w+/g))];
}

/** VF9: another party may have written the venue file, and could name a key so that it is copied to a host. Seeds, EVM keys, passphrases
 *  and URLs have one line, and key files are JSON. */
async function readPriceFile(path: string): Promise<string> {
  const text = await readTextFile(path, "the file", FILE_BYTES_MAX);
  if (/\.csv$/i.test(realpathSync(path)) || /^[^{].*[\r\n]/.test(text.trim())) return text;
  throw usageFailure(`the venue file would copy ${JSON.stringify(path)} to a host, but that is no table of prices`);
}

/** CL41: a program stores a checkpoint only for a chain that it is given. It is added here because `argumentsIn` is part of the founding
 *  fingerprint (VF9), which operators with different releases compare. */
const withChain = (words: readonly string[], chainId: ChainId): readonly string[] =>
  words.includes("--chain") ? words : [...words, "--chain", chainId];

export const networkProgramOf = (
  { account: name, isKeyless, beside, replaysChain, metricsPort, argumentsIn }: VenueProgram,
  chainId: ChainId,
): NetworkProgram => ({
  name,
  beside,
  replaysChain,
  metricsPort,
  argumentsOf: ({ folder, url, listenHost }) => [
    ...withChain(argumentsIn(folder, chainId), chainId),
    ...(metricsPort === undefined ? [] : ["--metrics", `${listenHost}:${metricsPort}`]),
    ...(isKeyless === true ? [] : ["--seed-file", `${folder}/account.seed`]),
    ...["--node", url],
  ],
});
