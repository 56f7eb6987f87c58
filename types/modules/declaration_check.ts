/** Finds the mistakes in a declaration. It trusts no types, since a declaration may be written in JavaScript or come from a node. */

import { meantHint } from "../near.ts";
import { isTrailing } from "../schema/fields.ts";
import { type Field, fieldOfKind } from "../schema/index.ts";
import { COST_KEYS, DECLARED_GAS_MAX, HOOK_WORK_MAX } from "./costs.ts";
import { bytesOfFields, type Fields } from "./layout.ts";
import * as limits from "./limits.ts";
import { isMaturity, MATURITY_LEVELS } from "./maturity.ts";

/** A mistake in the declaration of an application or module. Thrown at load. Each of `mistakes` names its place in the declaration and says
 *  what to do. */
export class DeclarationError extends Error {
  override readonly name = "DeclarationError";
  readonly code = "invalidDeclaration";
  readonly mistakes: readonly string[];

  constructor(declaration: unknown, mistakes: readonly string[]) {
    const subject = isRecord(declaration) && isName(declaration.name) ? ` of "${declaration.name}"` : "";
    const count = mistakes.length === 1 ? "a mistake" : `${mistakes.length} mistakes`;
    super(`the declaration${subject} has ${count}:${mistakes.map((mistake) => `\n  - ${mistake}`).join("")}`);
    this.mistakes = mistakes;
  }
}

const HASHED_KEYS = ["id", "name", "version", "parameters", "tables", "operations", "events", "errors"] as const;
export const DECLARATION_KEYS = [...HASHED_KEYS, "queries", "maturity", ...COST_KEYS] as const;

type Unchecked = Readonly<Record<string, unknown>>;
type Report = (place: string, message: string) => void;

const NAME = new RegExp(`^[a-z][A-Za-z0-9]{0,${limits.NAME_LENGTH_MAX - 1}}$`);
const PATH = /^\/v1(\/(:[a-z][A-Za-z0-9]*|[a-z0-9][a-z0-9-]*)){1,8}$/;
/** JavaScript itself looks for these on objects: `await` for `then`, `JSON.stringify` for `toJSON`. */
const LANGUAGE_NAMES = [
  "then",
  "toJSON",
  "constructor",
  "toString",
  "toLocaleString",
  "valueOf",
  "hasOwnProperty",
  "isPrototypeOf",
  "propertyIsEnumerable",
];
/** Members of the client, beside which `use` puts a module. */
const CLIENT_NAMES = ["use", "send", "kernel"];
/** Members of a module's client, beside which its operations, tables and queries stand. */
const MODULE_CLIENT_NAMES = ["events", "operations"];
/** Results that every operation can have. */
const RESULT_NAMES = ["ok", "handlerFailed"];

export const isRecord = (value: unknown): value is Unchecked => typeof value === "object" && value !== null && !Array.isArray(value);
const isName = (value: unknown): value is string => typeof value === "string" && NAME.test(value);
const isField = (value: unknown): boolean => isSchema(value) && "encode" in value && fieldOfKind(value.kind) !== undefined;
const isSchema = (value: unknown): value is Unchecked => isRecord(value) && typeof value.match === "function";

/** `keys`: the keys that the declaration may have. */
export function findMistakes(
  declaration: unknown,
  keys: readonly string[] = [...DECLARATION_KEYS, "needs", "legacy", "added", "replaces", "database"],
  tablesMax = limits.TABLES_MAX,
): string[] {
  if (!isRecord(declaration)) return ["expected an object such as { name, tables, operations }"];
  const mistakes: string[] = [];
  const report: Report = (place, message) => void mistakes.push(`${place}: ${message}`);
  checkKeys(declaration, keys, "", report);
  checkInteger(declaration.id, 1, limits.MODULE_ID_MAX, "id", report);
  checkName(declaration.name, CLIENT_NAMES, "name", report);
  checkInteger(declaration.version, 1, limits.MODULE_VERSION_MAX, "version", report);
  if (declaration.maturity !== undefined && !isMaturity(declaration.maturity))
    report("maturity", `expected one of ${MATURITY_LEVELS.join(", ")}`);
  const { replaces = {} } = declaration;
  if (!isRecord(replaces) || Object.values(replaces).some((fate) => fate !== "migrated" && fate !== "rewritten" && fate !== "discarded"))
    report("replaces", 'expected an object that says "migrated", "rewritten" or "discarded" for each table of previous that changes');
  checkNeeds(declaration, report);
  checkFields(declaration.parameters ?? {}, limits.PARAMETERS_BYTES_MAX, "parameters", report);
  const section = (name: string, countMax: number, reserved: readonly string[] = []) =>
    entriesOf(declaration[name] ?? {}, countMax, reserved, name, report);
  for (const [number, [place, table]] of section("tables", tablesMax, MODULE_CLIENT_NAMES).entries())
    checkTable(table, place, report, limits.TABLE_DEPTH_MAX - (number < limits.FIRST_TABLES_MAX ? 0 : limits.FURTHER_DEPTH));
  for (const [place, fields] of section("operations", limits.OPERATIONS_MAX, MODULE_CLIENT_NAMES))
    checkFields(fields, limits.OPERATION_BYTES_MAX, place, report, { isOperation: true });
  for (const [place, fields] of section("events", limits.EVENTS_MAX)) checkFields(fields, limits.EVENT_BYTES_MAX, place, report);
  for (const [place, advice] of section("errors", limits.ERRORS_MAX, RESULT_NAMES)) checkHint(advice, place, report);
  for (const [place, query] of section("queries", limits.QUERIES_MAX, MODULE_CLIENT_NAMES)) checkQuery(query, place, report);
  checkDistinct(declaration, ["tables", "operations", "queries"], "", report);
  return [...mistakes, ...findCostMistakes(declaration)];
}

/** MK70: an earlier version needs only this check, since all but its costs is a part of the later declaration. */
export function findCostMistakes(given: object): string[] {
  const declaration = given as Unchecked;
  const mistakes: string[] = [];
  const report: Report = (place, message) => void mistakes.push(`${place}: ${message}`);
  const { hookWork, hasCache, alone = [] } = declaration;
  const entriesFor = (key: string, section: string): [string, unknown][] => {
    const legacy = key === "gas" && isRecord(declaration.legacy) ? declaration.legacy : {};
    const sections = [declaration[section], legacy.operationNames, legacy.transactionNames];
    const names = sections.flatMap((each) => (isRecord(each) ? Object.keys(each) : []));
    const entries = declaration[key] ?? {};
    if (!isRecord(entries)) report(key, `expected an object whose keys are names of ${section}`);
    const all = Object.entries(isRecord(entries) ? entries : {});
    for (const [name] of all) if (!names.includes(name)) report(`${key}.${name}`, `is none of the ${section}${meantHint(name, names)}`);
    return all.map(([name, entry]) => [`${key}.${name}`, entry]);
  };
  for (const [place, gas] of entriesFor("gas", "operations")) checkInteger(gas, 1, DECLARED_GAS_MAX, place, report);
  for (const [place, rule] of entriesFor("rows", "tables")) checkRowRule(rule, place, report);
  if (hookWork !== undefined) checkInteger(hookWork, 1, HOOK_WORK_MAX, "hookWork", report);
  if (!Array.isArray(alone) || alone.some((name) => typeof name !== "string")) report("alone", "expected a list of names of operations");
  if (hasCache !== undefined && typeof hasCache !== "boolean") report("hasCache", "expected true or false");
  return mistakes;
}

function checkRowRule(rule: unknown, place: string, report: Report): void {
  if (rule === "operator") return;
  if (isRecord(rule) && rule.max !== undefined) checkInteger(rule.max, 1, 2 ** limits.TABLE_DEPTH_MAX, `${place}.max`, report);
  if (isRecord(rule) && rule.deposit === true) checkKeys(rule, ["deposit", "max"], `${place}.`, report);
  else if (isRecord(rule) && typeof rule.follows === "string") checkKeys(rule, ["follows", "max"], `${place}.`, report);
  else if (isRecord(rule) && typeof rule.stake === "number" && rule.stake > 0) checkKeys(rule, ["stake", "max"], `${place}.`, report);
  else report(place, 'expected { deposit: true }, { follows: "table" }, { stake: dollars } or "operator"');
}

function checkKeys(value: Unchecked, keys: readonly string[], prefix: string, report: Report): void {
  for (const key of Object.keys(value)) {
    if (!keys.includes(key)) report(prefix + key, `unknown key${meantHint(key, keys) || `; the keys are ${keys.join(", ")}`}`);
  }
}

function checkInteger(value: unknown, min: number, max: number, place: string, report: Report): void {
  const isValid = typeof value === "number" && Number.isInteger(value) && value >= min && value <= max;
  if (!isValid) report(place, `expected a whole number from ${min} to ${max}`);
}

function checkName(name: unknown, reserved: readonly string[], place: string, report: Report): void {
  if (!isName(name))
    report(place, `write a name in camelCase: a small letter, then at most ${limits.NAME_LENGTH_MAX - 1} letters or digits`);
  else if (LANGUAGE_NAMES.includes(name)) report(place, `JavaScript gives "${name}" a meaning on every object; choose another name`);
  else if (reserved.includes(name)) report(place, `the client already uses "${name}"; choose another name`);
}

/** Checks the count and the names of a record, and returns its values with their places. */
function entriesOf(value: unknown, countMax: number, reserved: readonly string[], place: string, report: Report): [string, unknown][] {
  if (!isRecord(value) || isSchema(value)) {
    report(place, "expected an object whose keys are names, as in { name: … }");
    return [];
  }
  const entries = Object.entries(value);
  if (entries.length > countMax) report(place, `has ${entries.length} entries, and at most ${countMax} are allowed; merge or remove some`);
  for (const [name] of entries) checkName(name, reserved, `${place}.${name}`, report);
  return entries.map(([name, entry]) => [`${place}.${name}`, entry]);
}

function checkFields(fields: unknown, bytesMax: number, place: string, report: Report, { isOperation } = { isOperation: false }): void {
  const entries = entriesOf(fields, limits.FIELDS_MAX, [], place, report);
  const wrong = entries.filter(([, field]) => !isField(field));
  for (const [at, value] of wrong) report(at, whyNoField(value));
  if (entries.length === 0 || wrong.length > 0) return;
  for (const [at, field] of isOperation ? entries.slice(0, -1) : entries)
    if (isTrailing(field as Field<unknown>)) report(at, "t.trailingBytes(n) can only be the last field of an operation; use t.bytes(n)");
  const bytes = bytesOfFields(fields as Fields);
  if (bytes > bytesMax)
    report(place, `takes ${bytes} bytes, and at most ${bytesMax} are allowed; use shorter fields, or a t.hash of the data`);
}

function whyNoField(value: unknown): string {
  if (typeof value === "function") return 'is a function, not a field; call it, as in t.text(32) or t.enum("a", "b")';
  if (isSchema(value)) return "this type exists only in JSON and has no fixed size; use a field, and a table of its own for a list";
  return "is not a field; use t.bool, t.u8, t.u16, t.u32, t.u64, t.u128, t.account, t.hash, t.text(n), t.bytes(n) or t.enum(…)";
}

function checkTable(table: unknown, place: string, report: Report, depthMax: number): void {
  if (!isRecord(table)) {
    report(place, "expected { key: { … }, value: { … } }");
    return;
  }
  checkKeys(table, ["key", "value", "depth", "ordered"], `${place}.`, report);
  checkFields(table.key, limits.KEY_BYTES_MAX, `${place}.key`, report);
  checkFields(table.value, limits.VALUE_BYTES_MAX, `${place}.value`, report);
  checkDistinct(table, ["key", "value"], `${place}.`, report);
  if (table.depth !== undefined) checkInteger(table.depth, limits.TABLE_DEPTH_MIN, depthMax, `${place}.depth`, report);
  if (table.ordered !== undefined && typeof table.ordered !== "boolean") report(`${place}.ordered`, "expected true or false");
}

function checkHint(advice: unknown, place: string, report: Report): void {
  const isValid = typeof advice === "string" && advice !== "" && advice.length <= limits.HINT_LENGTH_MAX;
  if (!isValid) report(place, `expected a text of at most ${limits.HINT_LENGTH_MAX} characters that tells the sender what to do`);
}

function checkQuery(query: unknown, place: string, report: Report): void {
  if (!isRecord(query)) {
    report(place, "expected { input: { … }, output: { … } }");
    return;
  }
  checkKeys(query, ["path", "input", "output"], `${place}.`, report);
  checkFields(query.input, limits.EVENT_BYTES_MAX, `${place}.input`, report);
  for (const [at, schema] of entriesOf(query.output, limits.FIELDS_MAX, [], `${place}.output`, report)) {
    if (!isSchema(schema)) report(at, whyNoField(schema));
  }
  const { path, input } = query;
  if (path === undefined) return;
  if (typeof path !== "string" || !PATH.test(path)) {
    report(`${place}.path`, 'expected a path such as "/v1/lending/:owner"');
    return;
  }
  const inputs = isRecord(input) ? Object.keys(input) : [];
  for (const name of path.split("/").flatMap((part) => (part.startsWith(":") ? [part.slice(1)] : []))) {
    if (!inputs.includes(name)) report(`${place}.path`, `":${name}" is not a field of the input${meantHint(name, inputs)}`);
  }
}

/** The names in these sections stand side by side in the client and the explorer. */
function checkDistinct(owner: Unchecked, sections: readonly string[], prefix: string, report: Report): void {
  const firstPlaces = new Map<string, string>();
  for (const section of sections) {
    const entries = owner[section];
    for (const name of isRecord(entries) && !isSchema(entries) ? Object.keys(entries) : []) {
      const place = `${prefix}${section}.${name}`;
      if (firstPlaces.has(name)) report(place, `has the same name as ${firstPlaces.get(name)}; rename one of them`);
      else firstPlaces.set(name, place);
    }
  }
}

function checkNeeds({ needs = [], id }: Unchecked, report: Report): void {
  if (!Array.isArray(needs)) {
    report("needs", "expected a list of modules");
    return;
  }
  for (const [index, module] of (needs as unknown[]).entries()) {
    if (!isRecord(module) || !isName(module.name) || typeof module.id !== "number")
      report(`needs.${index}`, "expected what defineModule returns");
    else if (module.id === id) report(`needs.${index}`, `"${module.name}" has the id ${module.id} too; give this module another id`);
  }
}
