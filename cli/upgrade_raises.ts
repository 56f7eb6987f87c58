/** UP16: what separates a chain from the latest revision and versions of this release, and how to tell its operators. */

import type { ModuleCommands } from "../command/sdk/commands.ts";
import { declarationHashOf } from "../crypto/table_proof.ts";
import { withAllVersions } from "../ledger/upgrades/known_modules.ts";
import type { PlannableModule } from "../node/config/named_modules.ts";
import { VERSIONS_ADVICE } from "../node/operator/revision_text.ts";
import type { ModuleApi } from "../types/modules/declaration.ts";
import { successorOf } from "../types/modules/replacement.ts";
import { RAISE_HEIGHTS_APART, REVISION_MODULES, revision } from "../types/modules/revision.ts";
import { openAt } from "../types/revisions.ts";
import type { ModulesResponse } from "../types/rpc/module_routes.ts";

export type Modules = readonly PlannableModule<ModuleCommands>[];
type Listed = Pick<ModulesResponse, "modules" | "configured" | "plan">;

/** One step of one module, or of the revision. */
export interface Raise {
  readonly name: string;
  readonly from: number;
  readonly to: number;
  readonly latest: number;
  readonly changes: readonly string[];
}

/** The versions that do more than append, with their sections of the upgrade guide. */
const CHANGED_RULES: Readonly<Record<string, string>> = {
  "markets 2": "Markets, version 2",
  "validity 2": "Private transfers, version 1",
  "hidden 2": "From 0.3.0",
};

/** In the order of the module list. An application that has taken the id or the name of a built-in module is not mistaken for it. */
export function raisesOf(list: Listed, modules: Modules): readonly Raise[] {
  const known = withAllVersions(modules).map(({ api }) => api);
  const running = [...list.modules, ...list.configured];
  return known.flatMap((next) => {
    const { id, name, version } = next;
    const active = running.find((each) => each.id === id || each.name === name);
    const versions = known.filter((each) => each.id === id);
    const present = versions.find((each) => declarationHashOf(each) === active?.declarationHash);
    const isRevision = REVISION_MODULES.includes(next);
    const from = isRevision && active === undefined ? 0 : present?.version;
    if (from === undefined || (isRevision ? from !== version - 1 : successorOf(from, versions) !== next)) return [];
    const changes =
      isRevision || present === undefined
        ? fixesOf(version, ["kernel", ...running.map((each) => each.name)])
        : [...changedRulesOf(next), ...additionsOf({ present, next })];
    return { name, from, to: version, latest: Math.max(...versions.map((each) => each.version)), changes };
  });
}

export const raisesText = (raises: readonly Raise[]): string =>
  raises
    .flatMap(({ name, from, to, changes }) => [`  ${name}: ${from} -> ${to}`, ...changes.map((change) => `      ${change}`)])
    .join("\n");

/** What the operators must know before they sign. */
export function cautionsOf(raises: readonly Raise[], { plan }: Listed): readonly string[] {
  const cautions = [
    "This step is one-way: no plan lowers a version or the revision, and a node of an earlier release stops before the plan's height.",
  ];
  if (raises.some(({ name }) => name !== revision.name))
    cautions.push("First upgrade every node, and the programs around the chain: witnesses, watchers, reporters, gateways, bots and sites.");
  const behind = raises.flatMap(({ name, to, latest }) => (to < latest ? name : []));
  if (behind.length > 0) {
    const wait = behind.includes(revision.name) ? `, for a height at least ${RAISE_HEIGHTS_APART} blocks after this one` : "";
    cautions.push(
      `A plan goes up by one, so ${behind.join(" and ")} will still be behind. When it is applied, run this command again${wait}.`,
    );
  }
  if (plan !== null) cautions.push(replacementText(plan));
  return cautions;
}

export const replacementText = ({ name, height }: NonNullable<Listed["plan"]>): string =>
  `This plan replaces the pending plan ${JSON.stringify(name)} for height ${height}.`;

/** The caution for a plan that raises the revision without some of `all` raises. Empty for any other plan. */
export function leftBehindOf(planned: readonly { readonly name: string }[], all: readonly Raise[]): readonly string[] {
  const names = planned.map(({ name }) => name);
  const left = all.flatMap(({ name }) => (names.includes(name) ? [] : name));
  if (!names.includes(revision.name) || left.length === 0) return [];
  return [`This plan leaves ${left.join(", ")} behind. ${VERSIONS_ADVICE}`];
}

/** Why a plan for `height` must not repeat the present parameters. It stays valid if the pending plan runs while it is being signed,
 *  and would then apply them again, such as reporters that have been replaced. */
export function findPendingConflict(raises: readonly Raise[], { plan }: Listed, height: number): string | undefined {
  if (plan === null || height <= plan.height) return undefined;
  const shared = raises.flatMap(({ name }) => (plan.modules.some((each) => each.name === name) ? name : []));
  if (shared.length === 0) return undefined;
  return (
    `the pending plan ${JSON.stringify(plan.name)} also names ${shared.join(", ")}, and this one could put old parameters back after it; ` +
    `wait for height ${plan.height}, or first cancel it by a plan with "modules": []`
  );
}

function changedRulesOf({ name, version }: ModuleApi): readonly string[] {
  const section = CHANGED_RULES[`${name} ${version}`];
  return section === undefined ? [] : [`changes rules: see "${section}" in the manual's page "Upgrading to a new release"`];
}

function fixesOf(raisedTo: number, modules: readonly string[]): readonly string[] {
  const stillOpen = openAt(raisedTo, modules);
  return openAt(raisedTo - 1, modules).flatMap((problem) => (stillOpen.includes(problem) ? [] : `fixes: ${problem}`));
}

function additionsOf({ present, next }: Readonly<Record<"present" | "next", ModuleApi>>): readonly string[] {
  return (["operations", "tables", "events", "parameters"] as const).flatMap((section) => {
    const namesIn = (api: ModuleApi): readonly string[] => Object.keys(section === "parameters" ? api.parameters.fields : api[section]);
    const added = namesIn(next).filter((name) => !namesIn(present).includes(name));
    return added.length === 0 ? [] : `new ${section}: ${added.join(", ")}`;
  });
}
