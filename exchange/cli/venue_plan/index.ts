/** UP15 `sealstone upgrade plan --venue`: compares a venue file with its running chain, and prints the plan and the commands that would
 *  make them equal. It sends no transaction and reads no key. */

import { existsSync } from "node:fs";
import { basename, join } from "node:path";
import type { VenuePlanOptions } from "../../../cli/upgrade.ts";
import { checkPlan, findObstacle } from "../../../cli/upgrade_check.ts";
import { HEIGHT_DEFAULT, heightOf } from "../../../cli/upgrade_draft.ts";
import { planFileText, writeNewFile } from "../../../cli/upgrade_files.ts";
import { trialText } from "../../../cli/upgrade_text.ts";
import { usageFailure } from "../../../command/failure.ts";
import { printResult } from "../../../command/result.ts";
import type { ModuleCommands } from "../../../command/sdk/commands.ts";
import { type NodeChoice, nameOf } from "../../../command/sdk/node_option.ts";
import { MODULES } from "../../../modules/index.ts";
import { PASSPHRASE_ENV } from "../../../node/config/config.ts";
import { encodeModules, type NamedModule, plannableOf } from "../../../node/config/named_modules.ts";
import { withApplication } from "../../../node/modules/application_file.ts";
import { describePlan } from "../../../node/rpc/modules/upgrades.ts";
import { TESTNET_PASSPHRASE } from "../../../testnet/network/parameters.ts";
import { declaredVersionsOf } from "../../../types/modules/declaration.ts";
import { PLAN_NAME_LENGTH_MAX } from "../../../types/modules/upgrade_plan.ts";
import type { ModulesResponse } from "../../../types/rpc/module_routes.ts";
import { type Difference, later, type Remedy } from "../../command/sdk/venue_changes.ts";
import { venue as venueApi } from "../../types/venue/venue.ts";
import type { Venue } from "../../venue_file/venue.ts";
import { variablesIn } from "../network_venue.ts";
import { compareBalances, compareChain } from "./core_changes.ts";
import { type ComparingModule, compareModules, type ModuleChanges } from "./module_changes.ts";
import { findNetworkFolder, type NetworkFolder, seedFileOf, validatorFoldersOf } from "./network_folder.ts";
import { operationsOf, unaskedOf } from "./operations.ts";
import { outdatedFilesOf, replaceFile } from "./program_files.ts";
import { reportText, type VenueReport } from "./report.ts";
import { type GovernedChain, readChain, readVenueOf } from "./running_chain.ts";

interface Parts {
  readonly options: VenuePlanOptions;
  readonly chain: GovernedChain;
  readonly venue: Venue;
  readonly folder: NetworkFolder | undefined;
  readonly modules: readonly ComparingModule[];
}

type Words = readonly string[];

const FILES_CAUTION =
  "Check the new files against their .old copies for your own edits, copy them to their hosts, and restart their programs.";

/** Throws CommandFailure or ClientError. */
export async function planVenue(options: VenuePlanOptions): Promise<void> {
  const [chain, entries] = await Promise.all([readChain(options), withApplication(MODULES, options.application)]);
  const folder = await findNetworkFolder({ given: options.network, file: options.venue }, chain);
  const venue = await readVenueOf(options.venue, { modules: entries, chain, folder });
  const plannable = await plannableOf<ModuleCommands>(entries);
  const modules = plannable.map((each) => {
    const { changes } = MODULES.find(({ api }) => api === each.api) ?? {};
    return changes === undefined ? each : { ...each, changes };
  });
  const parts = { options, chain, venue, folder, modules };
  const compared = await compareModules(parts);
  const plan = await planOf(
    compared.flatMap(({ entry }) => entry ?? []),
    parts,
  );
  const { files, written } = await compareFiles(compared, parts);
  const isFee = ({ asset }: { readonly asset: number }): boolean => asset === chain.catalog.feeAsset;
  // Accounts get money for fees before they sign, and other assets after those exist.
  const all = [
    ...compareChain(venue, chain),
    ...(await compareBalances(venue, chain, venue.assets.filter(isFee))),
    ...compared.flatMap(({ differences }) => differences),
    ...(await compareBalances(
      venue,
      chain,
      venue.assets.filter((each) => !isFee(each)),
    )),
    ...files,
  ].map((each) => (each.remedy.type === "plan" ? { ...each, remedy: plan.remedy ?? each.remedy } : each));
  const { differences, commands } = operationsOf(all, plan.setsKeys ? undefined : chain.keys);
  const signed = commands.map(({ words, signer }) => [...words, "--seed-file", seedFileOf(signer, parts), ...nodeWordsOf(options)]);
  const writing = files.some(({ remedy }) => remedy.type === "commands") ? [[...ownWordsOf(options), "--write-files"]] : [];
  const report: VenueReport = {
    chainId: chain.list.chainId,
    height: chain.list.height,
    isEqual: differences.length === 0,
    differences: differences.map(({ remedy, ...rest }) => ({ ...rest, how: remedy.type, why: "why" in remedy ? remedy.why : undefined })),
    plan: plan.entries ?? null,
    planFile: plan.file ?? null,
    commands: [...signed, ...writing, ...(plan.commands ?? [])],
    notes: [
      ...written,
      ...(plan.notes ?? []),
      ...unaskedOf(all, chain.keys).map(unaskedText),
      ...compared.flatMap(({ note }) => note ?? []),
    ],
  };
  printResult(report, { json: options.json, text: reportText(options.venue, report), pipe: "text" });
}

const unaskedText = (number: number): string => `Announcement ${number} waits, and the file does not ask for it. See: sealstone venue show`;
const flagOf = (name: string, value: string | undefined): Words => (value === undefined ? [] : [name, value]);
const nodeWordsOf = ({ node }: NodeChoice): Words => ["--node", nameOf(node)];
const planWordsOf = (options: VenuePlanOptions): Words => [...flagOf("--application", options.application), ...nodeWordsOf(options)];
const ownWordsOf = (options: VenuePlanOptions): Words => [
  ...["upgrade", "plan", "--venue", options.venue],
  ...flagOf("--network", options.network),
  ...planWordsOf(options),
];

/** With `--write-files` it replaces those that are due, and they are no difference any more. */
async function compareFiles(compared: readonly ModuleChanges[], { options, folder, venue }: Parts) {
  const files: Difference[] = [];
  const written: string[] = [];
  for (const { module, programs = module?.programs ?? [], whyFilesWait } of compared) {
    const outdated = await outdatedFilesOf({ programs }, { folder, file: options.venue, text: venue.text });
    if (outdated.length === 0) continue;
    const isDue = whyFilesWait === undefined;
    const cautions = programs.flatMap((program) => program.caution ?? []);
    const variables = variablesIn(module?.programs ?? []).map((name) => `They send the variable ${name} to a source of the venue file.`);
    const caution = isDue ? [...cautions, ...variables, FILES_CAUTION].join(" ") : undefined;
    if (isDue && options.writeFiles === true) {
      for (const file of outdated) replaceFile(file);
      written.push(`Wrote ${outdated.map(({ path }) => path).join(", ")}. ${caution}`);
      continue;
    }
    const remedy: Remedy = isDue ? { type: "commands", commands: [] } : later(whyFilesWait);
    for (const { path, isNew } of outdated)
      files.push({ sign: isNew ? "+" : "~", key: path, text: `follows from "${module?.service?.key ?? module?.key}"`, remedy, caution });
  }
  return { files, written };
}

interface PlanOutcome {
  readonly entries?: readonly NamedModule[];
  readonly file?: string;
  readonly commands?: readonly Words[];
  readonly notes?: readonly string[];
  /** For the differences of a plan that is not to be signed now. */
  readonly remedy?: Remedy;
  readonly setsKeys?: boolean;
}

/** Has the node try the plan (UP12), and with `--out` writes one that it would activate. */
async function planOf(entries: readonly NamedModule[], parts: Parts): Promise<PlanOutcome> {
  const { options, chain, modules } = parts;
  const { list, names } = chain;
  const pending = list.plan && `the plan ${JSON.stringify(list.plan.name)} for height ${list.plan.height}`;
  if (entries.length === 0) return { notes: pending === null ? [] : [`But ${pending} is pending. See: sealstone upgrade show`] };
  const { planned, mistakes } = encodeModules(entries, { modules, names });
  const [mistake] = mistakes;
  if (mistake !== undefined) throw usageFailure(`${options.venue}: ${entries[Number(mistake.path[0])]?.name}: ${mistake.message}`);
  const name = entries.map((entry) => entry.name).join(", ");
  const head = {
    name: name.slice(0, PLAN_NAME_LENGTH_MAX),
    sequence: list.nextSequence,
    height: heightOf(options.height ?? HEIGHT_DEFAULT, list),
  };
  const plan = { ...head, modules: planned };
  const setsKeys = planned.some(({ id }) => id === venueApi.id);
  const contentOf = (described: ModulesResponse["plan"]): string =>
    JSON.stringify(described?.modules.map(({ declarationHash, parameters }) => [declarationHash, parameters]));
  const apis = modules.flatMap(({ api }) => declaredVersionsOf(api));
  if (contentOf(list.plan) === contentOf(describePlan(plan, apis)))
    return { setsKeys, remedy: { type: "underWay", why: `${pending} is pending` } };
  const check = await checkPlan({ plan, signatures: [] }, chain);
  const obstacle = findObstacle(check);
  if (obstacle !== undefined) return { remedy: later(`the chain would not activate their plan yet: ${obstacle}`) };
  const notes = [
    ...(check.trial === undefined ? [] : [trialText(check.trial)]),
    ...(pending === null ? [] : [`This plan replaces ${pending}.`]),
  ];
  const { out } = options;
  if (out === undefined) {
    const writing = [...ownWordsOf(options), "--height", options.height ?? HEIGHT_DEFAULT, "--out", `plan-${head.sequence}.json`];
    return { entries, notes, setsKeys, commands: [writing] };
  }
  writeNewFile(out, planFileText({ chainId: list.chainId, ...head, modules: entries, names }));
  if (parts.folder?.isTestnet === true)
    notes.push(`To sign with a testnet's keys, first run: export ${PASSPHRASE_ENV}='${TESTNET_PASSPHRASE}'`);
  return { entries, notes, setsKeys, file: out, commands: signingOf(out, parts) };
}

/** One signature for each validator, and their submission. */
function signingOf(file: string, parts: Parts): readonly Words[] {
  const { options, chain, folder, venue } = parts;
  const found = validatorFoldersOf(folder);
  // A separate operator has only its own validator's folder.
  const folderOf = (name: string): string => found.find((path) => basename(path) === name) ?? name;
  const folders = found.length >= chain.list.signers.length ? found : chain.list.signers.map((_, at) => folderOf(`v${at}`));
  const signatures = folders.map((_, at) => `${file.replace(/\.json$/, "")}.v${at}.sig.json`);
  const signing = folders.map((path, at) => [
    ...["upgrade", "sign", file, "--key-file", join(path, "keys.json")],
    ...flagOf("--passphrase-file", existsSync(join(path, "passphrase")) ? join(path, "passphrase") : undefined),
    ...flagOf("--out", signatures[at]),
    ...planWordsOf(options),
  ]);
  const payer = venue.modules.find((module) => module.genesis?.markets !== undefined)?.genesis?.markets?.venue;
  return [
    ...signing,
    ["upgrade", "submit", ...signatures, ...flagOf("--seed-file", payer && seedFileOf(payer, parts)), ...planWordsOf(options)],
  ];
}
