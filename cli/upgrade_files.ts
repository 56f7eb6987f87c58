/** The two files of an upgrade: the plan as an operator writes it, with names of modules, and one validator's signature of it. */

import { writeFileSync } from "node:fs";
import * as z from "zod";
import { CommandFailure, messageOf, systemCodeOf, usageFailure } from "../command/failure.ts";
import { verifyEd25519 } from "../crypto/ed25519_sodium.ts";
import { sha256 } from "../crypto/hashes.ts";
import { withAllVersions } from "../ledger/upgrades/known_modules.ts";
import { namesOfEntries } from "../modules/named.ts";
import { describeIssues } from "../node/config/json_file.ts";
import { readJson } from "../node/config/json_text.ts";
import { integer, namedModulesSchemaOf, type PlannableModule, strict } from "../node/config/named_modules.ts";
import { findNameConflict, NO_NAMES, type PlanNames, planNamesSchema } from "../node/config/plan_names.ts";
import { readTextFile } from "../node/config/text_file.ts";
import { describePlan } from "../node/rpc/modules/upgrades.ts";
import { fromHex, toHex } from "../types/bytes.ts";
import { FILE_BYTES_MAX } from "../types/file_limits.ts";
import type { ChainId } from "../types/ids.ts";
import { isRecord } from "../types/modules/declaration_check.ts";
import {
  PLAN_BYTES_MAX,
  PLAN_NAME_LENGTH_MAX,
  type PlanSignature,
  planSigningBytes,
  type UpgradePlan,
  upgradePlanCodec,
} from "../types/modules/upgrade_plan.ts";
import { Mismatch, t } from "../types/schema/index.ts";

export interface PlanFile {
  readonly path: string;
  readonly chainId: ChainId;
  readonly plan: UpgradePlan;
  /** Undefined for a plan as the operator wrote it. */
  readonly signature: PlanSignature | undefined;
  /** What the file says that its symbols stand for. */
  readonly names?: PlanNames;
}

/** A signature, or the JSON of a plan, which needs the modules that it names. */
type PlanSource = PlanFile | { readonly path: string; readonly json: unknown };

/** Reads a plan, or a signature, which carries its plan. `known` serves a plan that has no `names` of its own. Throws CommandFailure "usage" that names every mistake. */
export async function readPlanFile(path: string, modules: readonly PlannableModule[], known: PlanNames = NO_NAMES): Promise<PlanFile> {
  return planFileOf(await readPlanSource(path), modules, known);
}

export async function readPlanSource(path: string): Promise<PlanSource> {
  const json = readJson(await readTextFile(path, "file", FILE_BYTES_MAX));
  if (!json.ok) throw usageFailure(`${path} is not JSON: ${json.message}`);
  // Validators sign what they read, so a name that stands twice is a mistake here, not a warning.
  if (json.repeated.length > 0)
    throw usageFailure(`${path}: ${json.repeated.join("\n").replaceAll("the last one counts; remove the other", "remove one")}`);
  return isRecord(json.value) && "signature" in json.value ? readSignature(path, json.value) : { path, json: json.value };
}

/** The modules that these files name, by name or by id. Undefined if they may name any. */
export function namesIn(sources: readonly PlanSource[]): readonly unknown[] | undefined {
  const ids = sources.flatMap((source) => ("plan" in source ? source.plan.modules.map(({ id }) => id) : []));
  return namesOfEntries(sources.flatMap((source) => ("json" in source ? Object(source.json).modules : [])))?.concat(ids);
}

export function planFileOf(source: PlanSource, modules: readonly PlannableModule[], known: PlanNames = NO_NAMES): PlanFile {
  if ("plan" in source) return source;
  const { path, json } = source;
  const own = planNamesSchema.safeParse(isRecord(json) ? json.names : undefined).data;
  const parsed = planSchemaOf(modules, own ?? known).safeParse(json);
  if (!parsed.success) throw usageFailure(`plan ${path} has mistakes:\n${describeIssues(parsed.error).join("\n")}`);
  const { chainId, names, ...plan } = parsed.data;
  return { path, chainId, plan, signature: undefined, ...(names !== undefined && { names }) };
}

const signatureSchema = t.object({ chainId: t.id<ChainId>(), plan: t.hex(PLAN_BYTES_MAX), publicKey: t.hash, signature: t.hex(64) });

export function signatureFileText({ chainId, plan }: Pick<PlanFile, "chainId" | "plan">, signature: PlanSignature): string {
  return `${JSON.stringify(signatureSchema.write({ chainId, plan: upgradePlanCodec.encode(plan), ...signature }), undefined, 2)}\n`;
}

function readSignature(path: string, json: unknown): PlanFile {
  const damaged = (why: string) => usageFailure(`signature ${path} is damaged (${why}); have its validator sign again`);
  const read = signatureSchema.match(json);
  if (read instanceof Mismatch) throw damaged(read.message);
  const { chainId, publicKey, signature } = read;
  const plan = upgradePlanCodec.decode(read.plan);
  if (!plan.ok) throw damaged("its plan does not decode");
  if (signature.length !== 64 || !verifyEd25519(fromHex(publicKey), planSigningBytes(chainId, plan.value), signature))
    throw damaged("the signature does not verify");
  return { path, chainId, plan: plan.value, signature: { publicKey, signature } };
}

export const isSamePlan = (left: PlanFile, right: PlanFile): boolean =>
  toHex(planSigningBytes(left.chainId, left.plan)) === toHex(planSigningBytes(right.chainId, right.plan));

/** `planHash` lets operators compare what they sign. */
export function describeFile({ chainId, plan }: PlanFile, modules: readonly PlannableModule[]) {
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

/** UP13: a plan's own `names` decide its bytes, so a signer who reads "USD" must get the chain's USD. Throws CommandFailure "usage". */
export function requireTrueNames({ path, names }: PlanFile, chain: PlanNames): void {
  const conflict = names && findNameConflict(names, chain);
  if (conflict !== undefined) throw usageFailure(`${path}: "names" does not agree with the chain on ${conflict}; write the plan again`);
}

/** With one line for each entry of `names`, which nobody edits. */
export function planFileText({ names, ...plan }: { readonly names?: PlanNames | undefined; readonly [key: string]: unknown }): string {
  const text = JSON.stringify(plan, undefined, 2);
  if (names === undefined) return `${text}\n`;
  const listed = JSON.stringify({ names }, undefined, 2).replace(/\{[^{}[\]]*\}/g, (entry) => entry.replace(/\s+/g, " "));
  return `${text.slice(0, -2)},${listed.slice(1)}\n`;
}

export function writeNewFile(path: string, text: string): void {
  try {
    writeFileSync(path, text, { flag: "wx" });
  } catch (error) {
    if (systemCodeOf(error) === "EEXIST") throw usageFailure(`${path} exists and is not replaced; choose another file for --out`);
    throw new CommandFailure("environment", `${path} cannot be written: ${messageOf(error)}`);
  }
}

function planSchemaOf(modules: readonly PlannableModule[], names: PlanNames) {
  const chainError = "must be the chain's id, 64 hex digits; `sealstone upgrade show` prints it";
  const nameError = `must be 1 to ${PLAN_NAME_LENGTH_MAX} printable ASCII characters`;
  return strict({
    chainId: z
      .string({ error: chainError })
      .regex(/^(0x)?[0-9a-f]{64}$/i, { error: chainError })
      .transform((text) => text.slice(-64).toLowerCase() as ChainId),
    name: z.string({ error: nameError }).regex(new RegExp(`^[ -~]{1,${PLAN_NAME_LENGTH_MAX}}$`), { error: nameError }),
    sequence: integer(2 ** 32 - 1, "`nextSequence` of `sealstone upgrade show`"),
    height: integer(Number.MAX_SAFE_INTEGER, "the first block that runs these versions"),
    modules: namedModulesSchemaOf(modules, names),
    names: planNamesSchema.optional(),
  });
}
