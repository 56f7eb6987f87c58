/** The files of `custody deploy`: it reads the contract's roles from the operators' public files, and adds a section to a venue file. */

import { realpath, rename, stat, writeFile } from "node:fs/promises";
import { CommandFailure, messageOf, usageFailure } from "../../../../command/failure.ts";
import { readTextFile } from "../../../../node/config/text_file.ts";
import { readYaml } from "../../../../node/config/yaml_text.ts";
import { failureOf } from "../../../venue_file/mistakes.ts";
import { type Operator, readOperators, rolesOf } from "../../../venue_file/operator_file.ts";
import { checksummed } from "../crypto/address.ts";
import { HOSTED_WITNESSES_MAX } from "../wire/terms.ts";
import { INDEPENDENT } from "./venue_section.ts";

export interface ContractRoles {
  readonly witnesses: readonly string[];
  /** So many at the end of `witnesses` run beside the watchers. */
  readonly independent?: number;
  readonly watchers: readonly string[];
  readonly relayers?: number;
  /** Only if no watcher runs beside a validator. */
  readonly watcherHosts?: readonly string[];
}

interface RolesInput extends Partial<Pick<ContractRoles, "witnesses" | "watchers">> {
  readonly operators: readonly string[];
}

interface Deployed extends ContractRoles {
  readonly evmChainId: number;
  readonly contract: string;
  readonly transaction: string;
  readonly token: string;
  readonly dailyLimit: string;
}

/** Throws CommandFailure "usage". */
export async function contractRolesOf({ operators: files, witnesses, watchers }: RolesInput): Promise<ContractRoles> {
  if (files.length === 0) {
    if (witnesses === undefined || watchers === undefined)
      throw usageFailure("give --witnesses and --watchers, or the operators' public files");
    if (watchers.length === 0) throw usageFailure("--watchers must name at least one address");
    return { witnesses, watchers };
  }
  if ((witnesses ?? watchers) !== undefined)
    throw usageFailure("the operators' files name all roles; leave --witnesses and --watchers out");
  const operators = await readOperators(files);
  const watching = numbered(operators, "watcher");
  const hosts = watching.flatMap(({ holder }) => (holder.validator === undefined ? (holder.node?.host ?? []) : []));
  const isHeld = [...rolesOf(operators).keys()].some((name) => name.startsWith(`${INDEPENDENT}-`));
  const independent = isHeld ? numbered(operators, INDEPENDENT) : [];
  for (const [index, { name, holder }] of independent.entries())
    if (holder !== watching[index]?.holder || hosts.length < watching.length)
      throw usageFailure(
        `${holder.file} has ${name}, so it must have watcher-${index + 1} too, and each watcher a host without a validator`,
      );
  // CU112: the list has no room for more, if these are to be no quorum.
  const hosted = numbered(operators, "witness").slice(0, isHeld ? HOSTED_WITNESSES_MAX : undefined);
  return {
    witnesses: [...hosted, ...independent].flatMap(({ evmAddress }) => evmAddress ?? []),
    independent: independent.length,
    watchers: watching.flatMap(({ evmAddress }) => evmAddress ?? []),
    relayers: numbered(operators, "relayer").length,
    ...(hosts.length === watching.length && { watcherHosts: hosts }),
  };
}

/** `kind-1`, `kind-2` and so on: at least one, and without a gap. */
function numbered(operators: readonly Operator[], kind: string) {
  const roles = rolesOf(operators);
  const count = [...roles.values()].filter(({ name, evmAddress }) => evmAddress !== undefined && name.startsWith(`${kind}-`)).length;
  return Array.from({ length: Math.max(1, count) }, (_, index) => {
    const role = roles.get(`${kind}-${index + 1}`);
    if (role !== undefined) return role;
    throw usageFailure(`nobody holds ${kind}-${index + 1}; name its operator's file, or add it to the --roles of "sealstone network keys"`);
  });
}

/** Returns the text of a venue file that can take the section. Call it before a deployment costs gas. Throws CommandFailure "usage". */
export async function readOpenVenue(file: string, { witnesses, independent = 0 }: ContractRoles): Promise<string> {
  const text = await readTextFile(file, "the venue file");
  const yaml = readYaml(text, "failsafe");
  if (!yaml.ok) throw failureOf(file, yaml.mistakes);
  const { custody, validators = 0 } = Object(yaml.value);
  if (custody !== undefined) throw usageFailure(`${file} already has a section "custody"; delete it, or leave --venue out`);
  if (!readYaml(`${text}\ncustody:`, "failsafe").ok) throw usageFailure(`no section can be appended to ${file}; leave --venue out`);
  const hosted = witnesses.length - independent;
  if (hosted < Math.min(Number(validators), HOSTED_WITNESSES_MAX))
    throw usageFailure(`${file} has ${validators} validators, but only ${hosted} witnesses are given for them`);
  return text;
}

/** Throws CommandFailure "environment", whose message has the section. */
export async function addSection(file: string, deployed: Deployed): Promise<void> {
  const { witnesses, independent = 0, watchers, relayers, watcherHosts } = deployed;
  const listed = witnesses.map((each) => `    - ${checksummed(each)}`);
  const section = [
    `custody: # deployed by ${deployed.transaction}`,
    ...(["evmChainId", "contract", "token", "dailyLimit"] as const).map((key) => `  ${key}: ${deployed[key]}`),
    "  witnesses:",
    ...(independent === 0 ? listed : listed.toSpliced(-independent, 0, "  independentWitnesses:")),
    ...(relayers === undefined ? [] : [`  relayers: ${relayers}`]),
    watcherHosts === undefined ? `  watchers: ${watchers.length}` : `  watcherHosts: ${JSON.stringify(watcherHosts)}`,
  ];
  try {
    const text = await readOpenVenue(file, deployed);
    const path = await realpath(file);
    const whole = [text.trimEnd(), "", ...section, ""].join(text.includes("\r\n") ? "\r\n" : "\n");
    await writeFile(`${path}.new`, whole, { flag: "wx", flush: true, mode: (await stat(path)).mode & 0o777 });
    await rename(`${path}.new`, path);
  } catch (cause) {
    const message = `the contract is deployed, but ${file} is unchanged (${messageOf(cause)}). Add this to it:\n${section.join("\n")}`;
    throw new CommandFailure("environment", message, { cause });
  }
}

/** The hash itself, or the one that `addSection` has noted in this venue file. Throws CommandFailure "usage". */
export async function deploymentHashOf(hashOrFile: string): Promise<string> {
  if (/^0x[\da-f]*$/i.test(hashOrFile)) return hashOrFile;
  const [, hash] = /# deployed by (0x\w+)/.exec(await readTextFile(hashOrFile, "the venue file")) ?? [];
  if (hash === undefined)
    throw usageFailure(`${hashOrFile} names no deployment; give the hash of the transaction that created the contract`);
  return hash;
}
