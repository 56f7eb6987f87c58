/** The two files of an upgrade: the plan as an operator writes it, with names of modules, and one validator's signature of it. */

import * as z from "zod";
import { verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { declarationHashOf } from "../../crypto/table_proof.ts";
import { withAllVersions } from "../../ledger/upgrades/known_modules.ts";
import type { ModuleCommands } from "../../node/cli/commands.ts";
import { usageFailure } from "../../node/command/failure.ts";
import { describeIssues } from "../../node/config/json_file.ts";
import { readJson } from "../../node/config/json_text.ts";
import { readTextFile } from "../../node/config/text_file.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import type { ChainId } from "../../types/ids.ts";
import type { Layout, ModuleApi, Values } from "../../types/modules/declaration.ts";
import { isRecord } from "../../types/modules/declaration_check.ts";
import { PLAN_MODULES_MAX } from "../../types/modules/limits.ts";
import {
  PLAN_BYTES_MAX,
  PLAN_NAME_LENGTH_MAX,
  type PlannedModule,
  type PlanSignature,
  planSigningBytes,
  type UpgradePlan,
  upgradePlanCodec,
} from "../../types/modules/upgrade_plan.ts";
import { meantHint } from "../../types/near.ts";
import { Mismatch, t } from "../../types/schema/index.ts";

/** What a plan file needs of one entry of the module list. */
export interface PlannableModule {
  readonly api: ModuleApi;
  readonly planParameters?: ModuleCommands["planParameters"];
  readonly planDraft?: ModuleCommands["planDraft"];
}

export interface PlanFile {
  readonly path: string;
  readonly chainId: ChainId;
  readonly plan: UpgradePlan;
  /** Undefined for a plan as the operator wrote it. */
  readonly signature: PlanSignature | undefined;
}

/** Reads a plan, or a signature, which carries its plan. Throws CommandFailure "usage" that names every mistake. */
export async function readPlanFile(path: string, modules: readonly PlannableModule[]): Promise<PlanFile> {
  const json = readJson(await readTextFile(path, "file"));
  if (!json.ok) throw usageFailure(`${path} is not JSON: ${json.message}`);
  // Validators sign what they read, so a name that stands twice is a mistake here, not a warning.
  if (json.repeated.length > 0)
    throw usageFailure(`${path}: ${json.repeated.join("\n").replaceAll("the last one counts; remove the other", "remove one")}`);
  if (isRecord(json.value) && "signature" in json.value) return readSignature(path, json.value);
  const parsed = planSchemaOf(modules).safeParse(json.value);
  if (!parsed.success) throw usageFailure(`plan ${path} has mistakes:\n${describeIssues(parsed.error).join("\n")}`);
  const { chainId, ...plan } = parsed.data;
  return { path, chainId, plan: { ...plan, modules: plan.modules.toSorted((left, right) => left.id - right.id) }, signature: undefined };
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

function strict<Shape extends z.ZodRawShape>(shape: Shape) {
  const keys = Object.keys(shape);
  const unknown = (key: string): string => `unknown key ${JSON.stringify(key)}${meantHint(key, keys)}`;
  const error = (issue: z.core.$ZodRawIssue): string =>
    issue.code === "unrecognized_keys" ? issue.keys.map(unknown).join(", ") : `must be an object with ${keys.join(", ")}`;
  return z.strictObject(shape, { error });
}

function integer(max: number, hint: string) {
  const error = `must be a whole number from 1 to ${max}, without quotes: ${hint}`;
  return z.int({ error, abort: true }).min(1, { error }).max(max, { error });
}

function planSchemaOf(modules: readonly PlannableModule[]) {
  const chainError = "must be the chain's id, 64 hex digits; `sealstone upgrade show` prints it";
  const nameError = `must be 1 to ${PLAN_NAME_LENGTH_MAX} printable ASCII characters`;
  const listError = `must be a list of at most ${PLAN_MODULES_MAX} modules, each { "name", "version", "parameters" }; [] cancels a pending plan`;
  const entry = strict({
    name: z.string({ error: "must be the name of a module" }),
    version: integer(0xffff, "the version that is to run"),
    parameters: z.unknown().optional(),
  }).transform((given, context) => {
    const planned = plannedModuleFrom(given, modules);
    if (!Array.isArray(planned)) return planned as PlannedModule;
    for (const { path, message } of planned as Mistakes) context.issues.push({ code: "custom", input: given, path: [...path], message });
    return z.NEVER;
  });
  return strict({
    chainId: z
      .string({ error: chainError })
      .regex(/^(0x)?[0-9a-f]{64}$/i, { error: chainError })
      .transform((text) => text.slice(-64).toLowerCase() as ChainId),
    name: z.string({ error: nameError }).regex(new RegExp(`^[ -~]{1,${PLAN_NAME_LENGTH_MAX}}$`), { error: nameError }),
    sequence: integer(2 ** 32 - 1, "`nextSequence` of `sealstone upgrade show`"),
    height: integer(Number.MAX_SAFE_INTEGER, "the first block that runs these versions"),
    modules: z
      .array(entry, { error: listError })
      .max(PLAN_MODULES_MAX, { error: listError })
      .refine((list) => new Set(list.map(({ id }) => id)).size === list.length, { error: "names a module twice" }),
  });
}

type Mistakes = readonly { readonly path: readonly PropertyKey[]; readonly message: string }[];

function plannedModuleFrom(
  given: { readonly name: string; readonly version: number; readonly parameters?: unknown },
  modules: readonly PlannableModule[],
): PlannedModule | Mistakes {
  const { name, version } = given;
  const named = withAllVersions(modules).filter(({ api }) => api.name === name);
  if (named.length === 0) {
    const names = [...new Set(modules.map(({ api }) => api.name))];
    const known = `this release has ${names.join(", ") || "none"}, and --application FILE adds your own`;
    return [{ path: ["name"], message: `there is no module ${JSON.stringify(name)}${meantHint(name, names)}; ${known}` }];
  }
  const module = named.find(({ api }) => api.version === version);
  if (module === undefined)
    return [{ path: ["version"], message: `this release has version ${named.map(({ api }) => api.version).join(", ")} of "${name}"` }];
  const { api, planParameters = (json) => encodeParameters(api.parameters, json) } = module;
  const parameters = planParameters(given.parameters === undefined ? {} : given.parameters);
  if (parameters instanceof Uint8Array) return { id: api.id, version, declaration: declarationHashOf(api), parameters };
  return parameters.map(({ path, message }) => ({ path: ["parameters", ...path], message }));
}

/** Every parameter must be given and none may be unknown: a mistyped name must not pass for a default. */
function encodeParameters(layout: Layout, json: unknown): Uint8Array | Mistakes {
  const names = Object.keys(layout.fields);
  if (!isRecord(json)) return [{ path: [], message: `must be an object with ${names.join(", ") || "no keys"}` }];
  const unknown = Object.keys(json).filter((key) => !names.includes(key));
  const mistakes = unknown.map((key) => ({ path: [key], message: `unknown parameter${meantHint(key, names)}` }));
  const values: Record<string, unknown> = {};
  for (const [name, field] of Object.entries(layout.fields)) {
    const given = json[name];
    // People write an amount as a number too. `readJson` keeps large ones exact.
    const isAmount = field.kind.type === "u128" && (typeof given === "bigint" || Number.isSafeInteger(given));
    values[name] = field.read(isAmount ? String(given) : given);
    if (values[name] === undefined) mistakes.push({ path: [name], message: `must be ${field.expected}` });
  }
  if (mistakes.length > 0) return mistakes;
  const bytes = new Uint8Array(layout.bytes);
  layout.encode(values as Values, bytes, 0);
  return bytes;
}
