/** `sealstone upgrade plan|sign|submit|show`: validators sign a plan with their key files, and anybody submits it (docs/operate/upgrades.md). */

import { writeFileSync } from "node:fs";
import type { Command } from "commander";
import { createRouteCaller } from "../../client/route_caller.ts";
import { ed25519PublicKeyOf, signEd25519 } from "../../crypto/ed25519_sodium.ts";
import { chainIdOf, sha256 } from "../../crypto/hashes.ts";
import { withAllVersions } from "../../ledger/upgrades/known_modules.ts";
import { MODULES } from "../../modules/index.ts";
import { clientOf, executed, printable } from "../../node/cli/client.ts";
import type { Ending, ModuleCommands } from "../../node/cli/commands.ts";
import { answered, baseUrlOf, type NodeChoice, nodeOption, REQUEST_DEADLINE_MS } from "../../node/cli/node_option.ts";
import { warn } from "../../node/cli/outcome.ts";
import { fromOption, readSigner } from "../../node/cli/testnet_account.ts";
import { CommandFailure, EXIT_CODES, messageOf, systemCodeOf, usageFailure } from "../../node/command/failure.ts";
import { HELP_GROUPS } from "../../node/command/help_groups.ts";
import { integerOf } from "../../node/command/options.ts";
import { type JsonChoice, printResult } from "../../node/command/result.ts";
import { PASSPHRASE_ENV, readConfig } from "../../node/config/config.ts";
import { readGenesis } from "../../node/config/genesis_file.ts";
import { readKeyFile } from "../../node/config/key_store.ts";
import { type PlannableModule, plannableOf } from "../../node/config/named_modules.ts";
import { readPassphrase } from "../../node/config/passphrase.ts";
import { withApplication } from "../../node/modules/application_file.ts";
import { describePlan } from "../../node/rpc/modules/upgrades.ts";
import { toHex } from "../../types/bytes.ts";
import { planOperations, planSigningBytes, type SignedPlan, signedPlanCodec } from "../../types/modules/upgrade_plan.ts";
import { type ModulesResponse, planCheckRoute } from "../../types/rpc/module_routes.ts";
import { isQuorum } from "../../types/votes/validator_set.ts";
import { fetchModules } from "./module.ts";
import { draftPlan } from "./upgrade_draft.ts";
import { isSamePlan, type PlanFile, readPlanFile, signatureFileText } from "./upgrade_files.ts";
import { planText, upgradesText } from "./upgrade_text.ts";

interface PlanOptions extends JsonChoice {
  readonly application?: string;
}

interface SignOptions extends PlanOptions {
  readonly out: string;
  readonly config?: string;
  readonly keyFile?: string;
  readonly passphraseFile?: string;
}

interface SubmitOptions extends NodeChoice, PlanOptions {
  readonly seedFile?: string;
  readonly force?: boolean;
}

const APPLICATION = ["--application <file>", "your own application, if a plan file names it"] as const;

export function addUpgrade(program: Command, ending: Ending): void {
  const upgrade = program
    .command("upgrade")
    .helpGroup(HELP_GROUPS.network)
    .summary("activate or replace modules on a running chain")
    .description("Activate or replace modules on a running chain, by a plan that a quorum of validators signs.");
  upgrade
    .command("plan")
    .description("write the plan that activates these modules and those that they need, or takes them to their next version")
    .argument("<modules...>", "such as markets, or revision for the next revision of the rules")
    .requiredOption("--height <height>", "the first block that runs the new versions, or +N for so many blocks from now")
    .requiredOption("--out <file>", "the new plan file")
    .option(...APPLICATION)
    .addOption(nodeOption())
    .action(writePlan);
  upgrade
    .command("sign")
    .description("sign a plan with a validator's key; needs no node")
    .argument("<plan>", "a JSON file with chainId, name, sequence, height and modules")
    .requiredOption("--out <file>", "the new signature file")
    .option("--config <file>", "the validator's configuration, which names its key file and its genesis")
    .option("--key-file <file>", "the validator's key file, in place of --config")
    .option("--passphrase-file <file>", "a file with the key file's passphrase (default: the environment variable that the validator uses)")
    .option(...APPLICATION)
    .action(sign);
  upgrade
    .command("submit")
    .description("submit a plan with the signatures of a quorum, and wait until the chain has accepted it")
    .argument("<files...>", "the signature files, and optionally the plan file that they must match")
    .option("--seed-file <file>", "any account, which pays the fee (otherwise SEALSTONE_SEED)")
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

async function writePlan(names: readonly string[], options: NodeChoice & PlanOptions & Record<"height" | "out", string>): Promise<void> {
  const given = integerOf(options.height.replace(/^\+/, ""), { name: "--height", min: 1, max: 2 ** 52, fallback: 0 });
  const [list, modules] = await Promise.all([fetchModules(options), plannableModules(options)]);
  const height = options.height.startsWith("+") ? list.height + given : given;
  if (height <= list.height) throw usageFailure(`the chain is at height ${list.height} already; choose a later --height`);
  const plan = await draftPlan({ names, height, modules, list, choice: options });
  writeNewFile(options.out, `${JSON.stringify(plan, undefined, 2)}\n`);
  const open = plan.modules.flatMap(({ name, parameters }) =>
    Object.entries(parameters as object).flatMap(([field, value]) => (value === null ? `${name}.${field}` : [])),
  );
  const versions = plan.modules.map(({ name, version }) => `${name} (version ${version})`).join(", ");
  const next = open.length === 0 ? "" : `Fill in ${open.join(", ")}. `;
  // MK61: the plan file has no levels, since validators sign what it has.
  const levels = plan.modules.map(({ name, version }) => {
    const known = withAllVersions(modules).find(({ api }) => api.name === name && api.version === version);
    return [name, known?.api.maturity ?? null] as const;
  });
  const declared = levels.flatMap(([name, level]) => (level === null ? [] : `${name} is ${level}`)).join(", ");
  const caution = levels.some(([, level]) => level === "experimental") ? " Do not put money behind an experimental module." : "";
  const maturity = declared === "" ? "" : `Maturity: ${declared}.${caution}\n`;
  const text = `Wrote ${options.out}: ${versions} from height ${height}.\n${maturity}${next}Each validator signs it with: sealstone upgrade sign`;
  printResult({ ...plan, planFile: options.out, toFillIn: open, maturity: Object.fromEntries(levels) }, { json: options.json, text });
}

async function sign(path: string, options: SignOptions): Promise<void> {
  const config = options.config === undefined ? undefined : await readConfig(options.config, warn);
  const keyFile = options.keyFile ?? config?.keyFile;
  if (keyFile === undefined)
    throw usageFailure("whose key? Name the validator's configuration with --config, or its key file with --key-file");
  const modules = await plannableModules(options);
  const file = await readPlanFile(path, modules);
  // Signing a signature file would vouch for bytes that the operator has not read.
  if (file.signature !== undefined) throw usageFailure(`${path} is a signature; sign the plan file itself`);
  const ownChain = config && chainIdOf(await readGenesis(config.genesis, warn));
  if (ownChain !== undefined && ownChain !== file.chainId)
    throw usageFailure(`${path} is a plan for chain ${file.chainId}, and this validator runs chain ${ownChain}`);
  const { ed25519Seed } = await readKeyFile(
    keyFile,
    await readPassphrase(config?.passphraseEnv ?? PASSPHRASE_ENV, options.passphraseFile),
    warn,
  );
  const publicKey = toHex(ed25519PublicKeyOf(ed25519Seed));
  const signature = signEd25519(ed25519Seed, planSigningBytes(file.chainId, file.plan));
  writeNewFile(options.out, signatureFileText(file, { publicKey, signature }));
  const plan = describe(file, modules);
  const text = `${planText(plan)}\n\nWrote the signature to ${options.out}. All validators must see the same plan hash.`;
  printResult({ chainId: file.chainId, ...plan, publicKey, signatureFile: options.out }, { json: options.json, text });
}

function writeNewFile(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: "wx" });
  } catch (error) {
    if (systemCodeOf(error) === "EEXIST") throw usageFailure(`${path} exists and is not replaced; choose another file for --out`);
    throw new CommandFailure("environment", `${path} cannot be written: ${messageOf(error)}`);
  }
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
  const { signed, report } = await readProposal(files, list, options);
  const { signedWeight, neededWeight } = report.signatures;
  const count = report.result === "planQuorum" ? ` They have the weight ${signedWeight} of ${neededWeight} that is needed.` : "";
  if (report.result !== "ok") throw usageFailure(printable(`not submitted: ${report.result}: ${report.advice}${count}`));
  const { trial } = report;
  if (trial?.type === "dropped" && options.force !== true) {
    const advice = "Correct the plan and sign again, or pass --force if the state will change before its height.";
    throw usageFailure(printable(`not submitted: planWouldBeDropped: ${trial.reason}\n${advice}`));
  }
  if (trial?.type === "untried") warn(printable(`the node has not tried the plan's parameters: ${trial.reason}`));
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

async function checkPlan(signed: SignedPlan, choice: NodeChoice) {
  const call = createRouteCaller({ baseUrl: baseUrlOf(choice.node), deadlineMs: REQUEST_DEADLINE_MS });
  const body = { contentType: "application/octet-stream", bytes: signedPlanCodec.encode(signed) };
  return answered(await call(planCheckRoute, {}, { body }), choice);
}

/** The one plan that all files are about, with the signatures of current validators, and what the node would say to it. */
async function readProposal(paths: readonly string[], list: ModulesResponse, options: NodeChoice & PlanOptions) {
  const modules = await plannableModules(options);
  const files: PlanFile[] = [];
  for (const path of paths) files.push(await readPlanFile(path, modules));
  const first = files.find(({ signature }) => signature === undefined) ?? (files[0] as PlanFile);
  const other = files.find((file) => !isSamePlan(file, first));
  if (other !== undefined)
    throw usageFailure(
      `${other.path} and ${first.path} are of different plans; all validators must sign the same file with the same release`,
    );
  if (first.chainId !== list.chainId)
    throw usageFailure(`${first.path} is for chain ${first.chainId}, and the node runs chain ${list.chainId}`);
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
  const described = describe(first, modules);
  const onNode = described.modules.map((module) => {
    const installed = list.installed.find(({ declarationHash }) => declarationHash === module.declarationHash);
    return { ...module, name: module.name ?? installed?.name ?? null, isInstalled: installed !== undefined };
  });
  return { signed, report: { ...described, modules: onNode, signatures, ...(await checkPlan(signed, options)) } };
}

/** `planHash` lets operators compare what they sign. */
function describe({ chainId, plan }: PlanFile, modules: readonly PlannableModule[]) {
  const described = describePlan(
    plan,
    withAllVersions(modules).map(({ api }) => api),
  );
  return {
    planHash: toHex(sha256(planSigningBytes(chainId, plan))),
    ...described,
    modules: described.modules.map(({ isInstalled: _, ...module }) => module),
  };
}

function warnOfMissing({ height, modules }: NonNullable<ModulesResponse["plan"]>): void {
  for (const { id, name, version } of modules.filter(({ isInstalled }) => !isInstalled)) {
    const module = name === null ? `module ${id}` : `"${name}"`;
    warn(
      printable(`this node lacks version ${version} of ${module} as the plan declares it, and stops before height ${height} without it`),
    );
  }
}

async function plannableModules({ application }: PlanOptions): Promise<readonly PlannableModule<ModuleCommands>[]> {
  return plannableOf<ModuleCommands>(await withApplication(MODULES, application));
}
