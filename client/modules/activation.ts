/** CL14: checks that a module is active in a version that the program can use. */

import type { ModuleApi } from "../../types/modules/declaration.ts";
import { type ModulesResponse, modulesRoute } from "../../types/rpc/module_routes.ts";
import { isNotFound, lacksRoute } from "../http.ts";
import { type Failure, fail, unanswered } from "./failures.ts";
import type { Node } from "./nodes.ts";
import { usableDeclarationOf } from "./served_declaration.ts";

/** An operation, table or event, which an earlier version of its module may lack. */
export interface Member {
  readonly section: "operations" | "tables" | "events";
  readonly name: string;
}

type Use = { readonly api: ModuleApi } & (Member | { readonly section?: undefined; readonly name?: undefined });

/** Undefined if the node can be used for all of these modules, or members of modules. */
export type CheckModules = (
  node: Node,
  uses: readonly (ModuleApi | Use)[],
  signal: AbortSignal | undefined,
) => Promise<Failure | undefined>;

/** How long a node's list of modules is believed. While a plan is pending, it is fetched for every call. */
export const LIST_MS = 10_000;

export function createModuleCheck(): CheckModules {
  const lists = new Map<Node, { readonly list: ModulesResponse; readonly untilMs: number }>();
  const findFailure = (list: ModulesResponse, uses: readonly (ModuleApi | Use)[]): Failure | undefined =>
    uses.map((use) => findMismatch(list, "api" in use ? use : { api: use })).find((each) => each !== undefined);

  return async (node, uses, signal) => {
    if (uses.length === 0) return undefined;
    const known = lists.get(node);
    if (known !== undefined && performance.now() < known.untilMs && findFailure(known.list, uses) === undefined) return undefined;
    const answer = await node.call(modulesRoute, {}, { signal });
    if (!answer.ok) {
      const hasNone = isNotFound(answer) || lacksRoute(answer);
      return hasNone ? fail("moduleInactive", "The node runs a chain without modules.") : unanswered(answer.failure);
    }
    const list = answer.value;
    lists.set(node, { list, untilMs: list.plan === null ? performance.now() + LIST_MS : 0 });
    return findFailure(list, uses);
  };
}

function findMismatch({ modules, plan }: ModulesResponse, { api, section, name: member }: Use): Failure | undefined {
  const { id, name, version } = api;
  const active = modules.find((each) => each.id === id) ?? modules.find((each) => each.name === name);
  const usable = active && usableDeclarationOf(api, active);
  const hasMember = (each: ModuleApi): boolean => section === undefined || member in each[section];
  if (usable !== undefined && hasMember(usable)) return undefined;
  const isPlanned = plan?.modules.some((each) => each.id === id && each.version === version) === true;
  const planned = isPlanned ? `An upgrade plan activates version ${version} at height ${plan.height}.` : undefined;
  if (active === undefined) {
    const others = modules.map((each) => each.name).join(", ") || "none";
    return fail(
      "moduleInactive",
      `The module "${name}" is not active on this chain (active: ${others}). ${planned ?? "An upgrade plan can activate it."}`,
    );
  }
  if (usable !== undefined) {
    const lacks = `The chain runs "${name}" version ${active.version}, which has no "${member}" among its ${section}.`;
    return fail("otherDeclaration", `${lacks} ${planned ?? "Its validators can upgrade it with `sealstone upgrade plan --latest`."}`);
  }
  const runs = `The chain runs "${active.name}" version ${active.version}, whose declaration differs from this program's "${name}" version ${version}.`;
  return fail("otherDeclaration", `${runs} ${planned ?? "Use the declaration that the chain runs."}`);
}
