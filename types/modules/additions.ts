/** MK70: what each version has appended to a declaration. The earlier versions are derived from that, so a module is declared once. */

import { COST_KEYS, type CostDeclaration } from "./costs.ts";
import { isRecord } from "./declaration_check.ts";
import { isFirstVersion } from "./version_numbers.ts";

const RECORD_SECTIONS = ["parameters", "tables", "operations", "events", "errors"] as const;
const SECTIONS = [...RECORD_SECTIONS, "needs"] as const;
type Section = (typeof SECTIONS)[number];

/** The names that one version has appended to each section. */
export interface Addition extends Partial<Readonly<Record<Section, readonly string[]>>> {
  /** The costs that this version has changed, as the version before has them. */
  readonly costsBefore?: Omit<CostDeclaration, "hasCache">;
}

interface Versioned extends CostDeclaration, Partial<Readonly<Record<(typeof RECORD_SECTIONS)[number], object>>> {
  readonly version: number;
  readonly needs?: readonly { readonly name: string }[];
  readonly added?: Readonly<Record<number, Addition>>;
}

/** The declaration without what its version has added. Undefined if it is the first that `added` describes. */
export function previousDeclarationOf<D extends Versioned>(declaration: D): D | undefined {
  const { version } = declaration;
  const addition = declaration.added?.[version];
  if (addition === undefined) return undefined;
  const { gas, rows, ...otherCosts } = addition.costsBefore ?? {};
  return {
    ...declaration,
    ...Object.fromEntries(RECORD_SECTIONS.map((section) => [section, without(declaration[section], addition[section])])),
    ...otherCosts,
    version: version - 1,
    added: without(declaration.added, [String(version)]),
    needs: declaration.needs?.filter(({ name }) => addition.needs?.includes(name) !== true),
    gas: { ...without(declaration.gas, addition.operations), ...gas },
    rows: { ...without(declaration.rows, addition.tables), ...rows },
  };
}

/** The mistakes in what the declaration's own version has added. Its other keys have been checked. */
export function findAdditionMistakes(declaration: Versioned): string[] {
  const { version, added = {} } = declaration;
  if (isRecord(added) && Object.keys(added).length === 0) return [];
  const addition: unknown = isRecord(added) ? added[version] : undefined;
  if (isFirstVersion(version) || !isRecord(addition))
    return ["added: expected an entry for each version after the first, up to the declared one, as in { 2: { operations: [name] } }"];
  return Object.entries(addition).flatMap(([key, names]) => {
    const place = `added.${version}.${key}`;
    if (key === "costsBefore") return Object.keys(names ?? {}).flatMap((cost) => (isCostKey(cost) ? [] : `${place}.${cost}: unknown key`));
    const section = SECTIONS.find((each) => each === key);
    if (section === undefined) return [`${place}: unknown key; the keys are ${SECTIONS.join(", ")}, costsBefore`];
    const all = section === "needs" ? (declaration.needs ?? []).map(({ name }) => name) : Object.keys(declaration[section] ?? {});
    const areLast = Array.isArray(names) && all.slice(-names.length).filter((name) => names.includes(name)).length === names.length;
    return areLast ? [] : [`${place}: expected the names of the last ${section} of that version, since a version only appends`];
  });
}

const isCostKey = (key: string): boolean => COST_KEYS.some((each) => each === key);

const without = (record: object = {}, names: readonly string[] = []): object =>
  Object.fromEntries(Object.entries(record).filter(([name]) => !names.includes(name)));
