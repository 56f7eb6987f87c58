/** CL14: checks that a module is active with the declaration that the program was written against. */

import { declarationHashOf } from "../../crypto/table_proof.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { type ModulesResponse, modulesRoute } from "../../types/rpc/module_routes.ts";
import { type Failure, fail, unanswered } from "./failures.ts";
import type { Node } from "./nodes.ts";

/** Undefined if the node can be used for all of these modules. */
export type CheckModules = (node: Node, apis: readonly ModuleApi[], signal: AbortSignal | undefined) => Promise<Failure | undefined>;

/** How long a node's list of modules is believed. While a plan is pending, it is fetched for every call. */
const LIST_MS = 10_000;

export function createModuleCheck(): CheckModules {
  const lists = new Map<Node, { readonly list: ModulesResponse; readonly untilMs: number }>();
  const findFailure = (list: ModulesResponse, apis: readonly ModuleApi[]): Failure | undefined =>
    apis.map((api) => findMismatch(list, api)).find((each) => each !== undefined);

  return async (node, apis, signal) => {
    if (apis.length === 0) return undefined;
    const known = lists.get(node);
    if (known !== undefined && performance.now() < known.untilMs && findFailure(known.list, apis) === undefined) return undefined;
    const answer = await node.call(modulesRoute, {}, { signal });
    if (!answer.ok) {
      const isOlder = answer.failure.type === "refused" && answer.failure.code === "notFound";
      return isOlder ? fail("moduleInactive", "The node runs a release without modules.") : unanswered(answer.failure);
    }
    const list = answer.value;
    lists.set(node, { list, untilMs: list.plan === null ? performance.now() + LIST_MS : 0 });
    return findFailure(list, apis);
  };
}

const hashes = new WeakMap<ModuleApi, string>();

function findMismatch({ modules, plan }: ModulesResponse, api: ModuleApi): Failure | undefined {
  const { id, name, version } = api;
  const usable = [api, ...(api.includes ?? [])];
  for (const each of usable) if (!hashes.has(each)) hashes.set(each, declarationHashOf(each));
  const active = modules.find((each) => each.id === id) ?? modules.find((each) => each.name === name);
  if (usable.some((each) => active?.declarationHash === hashes.get(each))) return undefined;
  const isPlanned = plan?.modules.some((each) => each.id === id && each.version === version) === true;
  const planned = isPlanned ? `An upgrade plan activates version ${version} at height ${plan.height}.` : undefined;
  if (active === undefined) {
    const others = modules.map((each) => each.name).join(", ") || "none";
    return fail(
      "moduleInactive",
      `The module "${name}" is not active on this chain (active: ${others}). ${planned ?? "An upgrade plan can activate it."}`,
    );
  }
  const runs = `The chain runs "${active.name}" version ${active.version}, whose declaration differs from this program's "${name}" version ${version}.`;
  return fail("otherDeclaration", `${runs} ${planned ?? "Use the declaration that the chain runs."}`);
}
