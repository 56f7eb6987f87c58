/** `sealstone upgrade plan|sign|submit|show`: validators sign a plan with their key files, and anybody submits it (docs/operate/upgrades.md). */

import type { Command } from "commander";
import { CommandFailure, EXIT_CODES, usageFailure } from "../command/failure.ts";
import { type JsonChoice, printResult } from "../command/result.ts";
import { clientOf, executed, orFail, printable } from "../command/sdk/client.ts";
import type { Ending, ModuleCommands } from "../command/sdk/commands.ts";
import { type NodeChoice, nodeOption } from "../command/sdk/node_option.ts";
import { warn } from "../command/sdk/outcome.ts";
import { fromOption, readSigner } from "../command/sdk/testnet_account.ts";
import { withAllVersions } from "../ledger/upgrades/known_modules.ts";
import { modulesWithApplication } from "../modules/named.ts";
import { type PlannableModule, plannableOf } from "../node/config/named_modules.ts";
import { planOperations, type SignedPlan } from "../types/modules/upgrade_plan.ts";
import type { ModulesResponse } from "../types/rpc/module_routes.ts";
import { isQuorum } from "../types/votes/validator_set.ts";
import { fetchModules } from "./module.ts";
import { checkPlan, fetchPlanNames } from "./upgrade_check.ts";
import { adviceOf, draftPlan, heightOf } from "./upgrade_draft.ts";
import {
  describeFile,
  isSamePlan,
  namesIn,
  type PlanFile,
  planFileOf,
  planFileText,
  readPlanSource,
  requireTrueNames,
  writeNewFile,
} from "./upgrade_files.ts";
import { planLatest } from "./upgrade_latest.ts";
import { leftBehindOf, raisesOf, replacementText } from "./upgrade_raises.ts";
import { fetchReplacedTables, replacedTablesText, requireSafeReplacements } from "./upgrade_replacements.ts";
import { type SignOptions, signPlan } from "./upgrade_sign.ts";
import { hintText, planText, trialText, upgradesText } from "./upgrade_text.ts";

interface PlanOptions extends JsonChoice {
  readonly application?: string;
}

interface SubmitOptions extends NodeChoice, PlanOptions {
  readonly seedFile?: string;
  readonly force?: boolean;
}

export interface VenuePlanOptions extends NodeChoice, JsonChoice {
  readonly venue: string;
  readonly network?: string;
  readonly height?: string;
  readonly out?: string;
  readonly writeFiles?: boolean;
  readonly application?: string;
}

/** Does `upgrade plan --venue`. */
type PlanVenue = (options: VenuePlanOptions) => Promise<void>;

const APPLICATION = ["--application <file>", "your own application, if a plan file names it"] as const;

export function addUpgrade(program: Command, ending: Ending, planVenue: PlanVenue): void {
  const upgrade = program
    .command("upgrade")
    .description("Activate or replace modules on a running chain, by a plan that a quorum of validators signs.");
  upgrade
    .command("plan")
    .description("write the plan that activates or upgrades modules; with --venue, show what would make the chain equal to a venue file")
    .argument("[modules...]", "such as markets, or revision for the next revision of the rules; those that they need are added")
    .option("--latest", "raise the revision and every active module, or only those named, to the next version; say what changes")
    .option(
      "--height <height>",
      "the first block that runs the new versions, or +N for so many blocks from now (with --venue or --latest, default: +100000)",
    )
    .option("--out <file>", "the new plan file; with --venue or --latest it may be left out")
    .option("--venue <file>", "in place of modules: compare this venue file with the chain; nothing is sent")
    .option("--network <directory>", "with --venue: where `network init` has put the accounts (default: search beside the file)")
    .option("--write-files", "with --venue: update the files of the reporters and the maker in that directory")
    .option(...APPLICATION)
    .addOption(nodeOption())
    .action((names, options) => runPlan(names, options, planVenue));
  upgrade
    .command("sign")
    .description("check a plan and sign it with a validator's key; needs no node")
    .argument("<plan>", "a JSON file with chainId, name, sequence, height and modules")
    .requiredOption("--out <file>", "the new signature file")
    .option("--config <file>", "the validator's configuration, which names its key file and its genesis")
    .option("--key-file <file>", "the validator's key file, in place of --config")
    .option("--passphrase-file <file>", "a file with the key file's passphrase (default: the environment variable that the validator uses)")
    .option(
      "--node <url>",
      "try the plan on this node, and sign only one that it would activate (default: ask the node of --config, and only warn)",
    )
    .option("--force", "sign a plan that the present state would drop, because the state will change before its height")
    .option(...APPLICATION)
    .action(async (path: string, options: SignOptions & PlanOptions) =>
      signPlan(path, options, (names) => plannableModules(options, names)),
    );
  upgrade
    .command("submit")
    .description("submit a plan with the signatures of a quorum, and wait until the chain has accepted it")
    .argument("<files...>", "the signature files, and optionally the plan file that they must match")
    .option("--seed-file <file>", "any account that may send (otherwise SEALSTONE_SEED)")
    .addOption(fromOption())
    .option("--force", "submit a plan that the present state would drop, because the state will change before its height")
    .option(...APPLICATION)
    .addOption(nodeOption())
    .action(async (files: readonly string[], options: SubmitOptions) => {
      ending.exitCode = await submit(files, options);
    });
  upgrade
    .command("show")
    .description("show the pending plan and whether the node can run it; with files, show whether their signatures make a quorum")
    .argument("[files...]", "a plan file, signature files, or both")
    .option(...APPLICATION)
    .addOption(nodeOption())
    .action(show);
}

async function runPlan(
  names: readonly string[],
  options: NodeChoice & Partial<VenuePlanOptions> & { readonly latest?: boolean },
  planVenue: PlanVenue,
): Promise<void> {
  const { venue, height, out } = options;
  if (venue !== undefined) {
    if (options.latest === true) throw usageFailure("give --latest or --venue, not both");
    if (names.length > 0) throw usageFailure("name modules or give --venue, not both");
    return orFail(planVenue({ ...options, venue }));
  }
  if (options.network !== undefined || options.writeFiles === true) throw usageFailure("--network and --write-files go with --venue");
  if (options.latest === true) return planLatest(names, await chainFor(names, options), options);
  if (names.length === 0) throw usageFailure("name the modules of the plan, or a venue file with --venue, or give --latest");
  if (height === undefined || out === undefined) throw usageFailure("a plan needs --height, such as +100000, and --out, its new file");
  return writePlan(names, { ...options, height, out });
}

async function writePlan(names: readonly string[], options: NodeChoice & PlanOptions & Record<"height" | "out", string>): Promise<void> {
  const { list, modules } = await chainFor(names, options);
  const height = heightOf(options.height, list);
  const plan = await draftPlan({ names, height, modules, list, choice: options });
  const replaced = await fetchReplacedTables(plan.modules, { list, modules }, options);
  const { toFillIn, examples, notes } = adviceOf(plan.modules, { modules, list });
  // "names" serves only to fill in parameters.
  const file = Object.keys(examples).length === 0 ? plan : { ...plan, names: await fetchPlanNames(options, list) };
  writeNewFile(options.out, planFileText(file));
  for (const line of leftBehindOf(plan.modules, raisesOf(list, modules))) warn(line);
  if (list.plan !== null) warn(printable(replacementText(list.plan)));
  const versions = plan.modules.map(({ name, version }) => `${name} (version ${version})`).join(", ");
  const next = hintText({ toFillIn, examples, notes });
  // MK61: the plan file has no levels, since validators sign what it has.
  const levels = plan.modules.map(({ name, version }) => {
    const known = withAllVersions(modules).find(({ api }) => api.name === name && api.version === version);
    return [name, known?.api.maturity ?? null] as const;
  });
  const declared = levels.flatMap(([name, level]) => (level === null ? [] : `${name} is ${level}`)).join(", ");
  const caution = levels.some(([, level]) => level === "experimental") ? " Do not put money behind an experimental module." : "";
  const maturity = declared === "" ? "" : `Maturity: ${declared}.${caution}\n`;
  const tables = replacedTablesText(replaced)?.concat("\n") ?? "";
  const text = `Wrote ${options.out}: ${versions} from height ${height}.\n${tables}${maturity}${next}Each validator signs it with: sealstone upgrade sign`;
  printResult(
    { ...plan, planFile: options.out, toFillIn, examples, notes, replaced, maturity: Object.fromEntries(levels) },
    { json: options.json, text },
  );
}

async function show(files: readonly string[], options: NodeChoice & PlanOptions): Promise<void> {
  const list = await fetchModules(options);
  const { chainId, height, nextSequence, plan, lastPlan, installed } = list;
  const active = list.modules.map(({ name, version, parameters }) => ({ name, version, parameters }));
  const proposal = files.length === 0 ? undefined : (await readProposal(files, list, options)).report;
  const text = upgradesText(list, proposal);
  printResult({ chainId, height, nextSequence, active, pending: plan, lastPlan, installed, proposal }, { json: options.json, text });
  if (plan !== null) warnOfMissing(plan);
  if (proposal !== undefined) warnOfMissing(proposal);
  if (proposal?.trial?.type === "dropped") warn(printable(`the present state would drop the plan: ${proposal.trial.reason}`));
}

async function submit(files: readonly string[], options: SubmitOptions): Promise<number> {
  const account = await readSigner(options);
  const list = await fetchModules(options);
  const { signed, report, modules } = await readProposal(files, list, options);
  requireSafeReplacements(signed.plan.modules, modules, list);
  const { signedWeight, neededWeight } = report.signatures;
  const count = report.result === "planQuorum" ? ` They have the weight ${signedWeight} of ${neededWeight} that is needed.` : "";
  if (report.result !== "ok") throw usageFailure(printable(`not submitted: ${report.result}: ${report.advice}${count}`));
  const { trial } = report;
  if (trial?.type === "dropped" && options.force !== true) {
    const advice = "Correct the plan and sign again, or pass --force if the state will change before its height.";
    throw usageFailure(printable(`not submitted: planWouldBeDropped: ${trial.reason}\n${advice}`));
  }
  if (trial?.type === "untried") warn(printable(trialText(trial)));
  const client = clientOf({ node: options.node }, account);
  // The slots are one operation already, so nothing is to be linked.
  const { receipt, error } = await executed(client.send(planOperations(signed), { atomic: false, sealed: false, prove: false }));
  // Until a chain has accepted its first plan, the receipt of a refused one says only "unknownKind".
  const { result, advice } = error === undefined ? { result: "ok", advice: undefined } : await whyRefused(error, signed, options);
  const verdict = error === undefined ? `The chain accepted the plan at height ${receipt.height}.` : "The chain refused the plan.";
  printResult(
    { ...report, result, advice, transaction: receipt.hash, acceptedAtHeight: error === undefined ? receipt.height : null },
    { json: options.json, text: `${planText(report)}\n\n${verdict}` },
  );
  if (error === undefined) warnOfMissing(report);
  else warn(printable(`${result}: ${advice}`));
  return error === undefined ? EXIT_CODES.ok : EXIT_CODES.usage;
}

async function whyRefused(
  { reason, advice }: { readonly reason: string; readonly advice: string },
  signed: SignedPlan,
  choice: NodeChoice,
) {
  const checked = reason === "unknownKind" ? await checkPlan(signed, choice) : undefined;
  return checked === undefined || checked.result === "ok" ? { result: reason, advice } : checked;
}

/** The one plan that all files are about, with the signatures of current validators, and what the node would say to it. */
async function readProposal(paths: readonly string[], list: ModulesResponse, options: NodeChoice & PlanOptions) {
  const sources = [];
  for (const path of paths) sources.push(await readPlanSource(path));
  const modules = await plannableModules(options, namesIn(sources));
  // Signatures carry their plan's bytes, so they are submitted also through a node that cannot list its names.
  const names = await fetchPlanNames(options, list).catch((error: unknown) => {
    if (!(error instanceof CommandFailure)) throw error;
    return undefined;
  });
  const files = sources.map((source) => planFileOf(source, modules, names));
  const first = files.find(({ signature }) => signature === undefined) ?? (files[0] as PlanFile);
  const other = files.find((file) => !isSamePlan(file, first));
  if (other !== undefined)
    throw usageFailure(
      `${other.path} and ${first.path} are of different plans; all validators must sign the same file with the same release`,
    );
  if (first.chainId !== list.chainId)
    throw usageFailure(`${first.path} is for chain ${first.chainId}, and the node runs chain ${list.chainId}`);
  if (names !== undefined) requireTrueNames(first, names);
  const byKey = new Map(files.flatMap(({ signature }) => (signature === undefined ? [] : [[signature.publicKey, signature] as const])));
  const signers = list.signers.filter(({ publicKey }) => byKey.has(publicKey));
  for (const { path, signature } of files) {
    if (signature !== undefined && !signers.some(({ publicKey }) => publicKey === signature.publicKey))
      warn(`${path} is not signed by a current validator, and is left out`);
  }
  const keys = signers.map(({ publicKey }) => publicKey).sort();
  const signed = { plan: first.plan, signatures: keys.flatMap((key) => byKey.get(key) ?? []) };
  const [signedWeight, totalWeight] = [signers, list.signers].map((each) => each.reduce((sum, { weight }) => sum + weight, 0)) as [
    number,
    number,
  ];
  const missing = list.signers.filter(({ publicKey }) => !byKey.has(publicKey)).map(({ publicKey }) => publicKey);
  const neededWeight = Math.floor((2 * totalWeight) / 3) + 1;
  const signatures = { hasQuorum: isQuorum(signedWeight, totalWeight), signedWeight, neededWeight, totalWeight, signedBy: keys, missing };
  const described = describeFile(first, modules);
  const onNode = described.modules.map((module) => {
    const installed = list.installed.find(({ declarationHash }) => declarationHash === module.declarationHash);
    return { ...module, name: module.name ?? installed?.name ?? null, isInstalled: installed !== undefined };
  });
  return { signed, modules, report: { ...described, modules: onNode, signatures, ...(await checkPlan(signed, options)) } };
}

function warnOfMissing({ height, modules }: NonNullable<ModulesResponse["plan"]>): void {
  for (const { id, name, version } of modules.filter(({ isInstalled }) => !isInstalled)) {
    const module = name === null ? `module ${id}` : `"${name}"`;
    warn(
      printable(`this node lacks version ${version} of ${module} as the plan declares it, and stops before height ${height} without it`),
    );
  }
}

/** What the node runs, and the modules that a plan of `names` for it may concern. */
async function chainFor(names: readonly string[], options: NodeChoice & PlanOptions) {
  const list = await fetchModules(options);
  const running = [...list.modules, ...list.configured].map(({ name }) => name);
  return { list, modules: await plannableModules(options, [...running, ...names]) };
}

async function plannableModules(
  { application }: PlanOptions,
  names: readonly unknown[] | undefined,
): Promise<readonly PlannableModule<ModuleCommands>[]> {
  return plannableOf<ModuleCommands>(await modulesWithApplication(application, names));
}
