/** VF8: assembles a genesis from a venue file and the operators' public files. It makes no key, and the result depends on no clock. */

import { foundingModulesOf } from "../../../cli/founding_modules.ts";
import { usageFailure } from "../../../command/failure.ts";
import { finalityChoiceOf } from "../../../command/finality_option.ts";
import { isHost, isLoopback } from "../../../command/hosts.ts";
import { type RevisionChoice, revisionChoiceOf } from "../../../command/revision_option.ts";
import { warn } from "../../../command/sdk/outcome.ts";
import { revisionOf } from "../../../crypto/planned_revision.ts";
import { withLatestVersions } from "../../../node/config/template_modules.ts";
import { createGenesis } from "../../../node/operator/new_genesis.ts";
import { InputError } from "../../../types/assets/units.ts";
import type { Genesis } from "../../../types/genesis.ts";
import type { AccountId } from "../../../types/ids.ts";
import { meantHint } from "../../../types/near.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { requireRevision, venueGenesisOf } from "../../venue_file/genesis.ts";
import { type Operator, readOperators, rolesOf } from "../../venue_file/operator_file.ts";
import { readVenue, type VenueOptions } from "../../venue_file/read.ts";
import type { Venue, VenueProgram } from "../../venue_file/venue.ts";

export interface FoundingOptions {
  readonly venue: string;
  readonly application?: string | undefined;
  readonly finality?: string;
  readonly revision?: string;
}

export interface Founding {
  readonly venue: Venue;
  readonly operators: readonly Operator[];
  readonly genesis: Genesis;
}

/** A chain does not start before the time of its genesis. */
const CLOCK_LEAD_MS_MAX = 5 * 60_000;

/** The operator of a validator has keys for these, whether or not the venue uses them. */
export const impliedRolesOf = (operator: number | undefined): readonly string[] =>
  operator === undefined ? [] : [`reporter-${operator}`, `witness-${operator}`];

export const programsOf = ({ modules }: Venue): readonly VenueProgram[] => modules.flatMap(({ programs = [] }) => programs);

export const roleNamesOf = (venue: Venue): ReadonlySet<string> =>
  new Set([...venue.accounts.map(({ name }) => name), ...programsOf(venue).map(({ account }) => account)]);

export function requireDialable(host: string, where: string): void {
  if (!isHost(host) || host === "localhost" || /^[0.:]+$/.test(host))
    throw usageFailure(
      `${where}: ${JSON.stringify(host.slice(0, 80))} is no name or address that others can dial; a port goes into --port`,
    );
}

/** VF8: without `--revision`, it takes that of `existing`, so that a later release repeats a genesis. Throws CommandFailure. */
export async function assemble(files: readonly string[], options: FoundingOptions, existing?: Genesis): Promise<Founding> {
  if (files.length === 0) throw usageFailure('name the public file of every operator, as "sealstone network keys --out" writes it');
  const chosen = { ...finalityChoiceOf(options), ...earlierRevisionOf(existing), ...revisionChoiceOf(options) };
  const modules = await foundingModulesOf(chosen.revision, options.application);
  const operators = await readOperators(files);
  const { venue, unheld } = await readVenueOf(operators, options.venue, { modules, revision: chosen.revision });
  checkValidators(operators, venue);
  checkRoles(operators, venue, unheld);
  checkPrograms(operators, venue);
  requireRevision(venue, chosen.revision);
  const validators = operators.flatMap(({ validator }) => validator ?? []).map(({ operator: _, ...keys }) => ({ ...keys, weight: 1 }));
  const accounts = validators.map(({ ed25519PublicKey }) => ed25519PublicKey as AccountId);
  const genesis = await createGenesis({
    name: venue.name,
    template: {
      application: "ledger",
      ...withLatestVersions(venueGenesisOf(venue, accounts), modules, chosen.revision),
      timeMs: timeMsOf(operators),
    },
    validators,
    modules,
    applicationFile: options.application,
    ...chosen,
  });
  return { venue, operators, genesis };
}

function earlierRevisionOf(existing: Genesis | undefined): RevisionChoice {
  const revision = existing && revisionOf(existing);
  return revision === undefined || revision >= LATEST_REVISION ? {} : { revision };
}

/** Undefined unless the revision came from `file` and is not the latest, which its assembler may have chosen alone. */
export function earlierRevisionWarning({ genesis }: Founding, options: FoundingOptions, file: string): string | undefined {
  const revision = revisionOf(genesis);
  if (options.revision !== undefined || revision >= LATEST_REVISION) return undefined;
  const advice = "A running chain keeps its genesis. Begin a new chain with the latest, unless all operators have agreed otherwise";
  return `${file} has revision ${revision} of the rules, and the latest is ${LATEST_REVISION}. ${advice}.`;
}

/** An account without a key gets a placeholder, so that one message can list all of them. */
async function readVenueOf(operators: readonly Operator[], file: string, chain: Pick<VenueOptions, "modules" | "revision">) {
  const roles = rolesOf(operators);
  const unheld: string[] = [];
  function accountOf(name: string, given: AccountId | undefined): AccountId {
    const { account = given, holder } = roles.get(name) ?? {};
    if (given !== undefined && account !== given) throw new InputError(`${holder?.file} has another id for it; delete one of the two`);
    if (account !== undefined) return account as AccountId;
    unheld.push(name);
    return `${unheld.length}`.padStart(64, "f") as AccountId;
  }
  return { venue: await readVenue(file, { ...chain, accountOf, warn }), unheld };
}

function timeMsOf(operators: readonly Operator[]): number {
  const ahead = operators.find(({ createdAtMs }) => createdAtMs > Date.now() + CLOCK_LEAD_MS_MAX);
  if (ahead === undefined) return Math.max(...operators.map(({ createdAtMs }) => createdAtMs));
  const remedy = 'check your clock, or have its operator set theirs and run "sealstone network keys" again';
  throw usageFailure(`${ahead.file} is dated in the future, and the chain would wait until then; ${remedy}`);
}

function checkValidators(operators: readonly Operator[], venue: Venue): void {
  const count = `the venue file has ${venue.validators} validators`;
  for (let number = 1; number <= venue.validators; number++)
    if (operators[number - 1]?.validator?.operator !== number)
      throw usageFailure(`${count}, but the file of operator ${number} is missing`);
  const isLocal = operators.every(({ node }) => node === undefined || isLoopback(node.host));
  const listed = venue.hosts.map((host) => host.toLowerCase());
  for (const { file, node, validator } of operators) {
    if (node === undefined) continue;
    requireDialable(node.host, file);
    if (isLoopback(node.host) && !isLocal) throw usageFailure(`${file}: the other hosts cannot reach ${node.host}`);
    if (validator === undefined) continue;
    if (validator.operator > venue.validators) throw usageFailure(`${count}, but ${file} is of operator ${validator.operator}`);
    if (listed.length > 0 && !listed.includes(node.host))
      throw usageFailure(`${file} has the host ${node.host}, which "hosts" of the venue file lacks; delete that key`);
  }
}

function checkRoles(operators: readonly Operator[], venue: Venue, unheldAccounts: readonly string[]): void {
  const roles = rolesOf(operators);
  const known = roleNamesOf(venue);
  for (const { name, holder } of roles.values())
    if (!known.has(name) && !impliedRolesOf(holder.validator?.operator).includes(name))
      throw usageFailure(`${holder.file} has the role ${name}, which the venue file lacks${meantHint(name, known)}`);
  const unheldPrograms = programsOf(venue).filter(({ account, isKeyless }) => isKeyless === true && !roles.has(account));
  const unheld = [...unheldAccounts, ...unheldPrograms.map(({ account }) => account)];
  const remedy = 'Add each to the --roles of one "sealstone network keys", or give an account its id in the venue file';
  if (unheld.length > 0) throw usageFailure(`nobody holds ${unheld.join(", ")}. ${remedy}`);
}

function checkPrograms(operators: readonly Operator[], venue: Venue): void {
  const roles = rolesOf(operators);
  for (const { account: name, host, evmAddress } of programsOf(venue)) {
    const role = roles.get(name);
    // A program whose account has an id in the venue file is run by the owner of that key.
    if (role === undefined) continue;
    const { file, node, validator } = role.holder;
    if (node === undefined) throw usageFailure(`${file} has the program ${name}, but no node; give "sealstone network keys" a --host`);
    if (evmAddress !== undefined && evmAddress !== role.evmAddress)
      throw usageFailure(`the venue file gives ${name} the address ${evmAddress}, but ${file} has ${role.evmAddress}`);
    if (host !== undefined && (host.toLowerCase() !== node.host || validator !== undefined))
      throw usageFailure(`the venue file puts ${name} on ${host} without a validator, but ${file} does not`);
  }
}
