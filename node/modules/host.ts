/** Starts the node parts of modules when the chain needs them, and passes execution on to them. */

import type { ModulesReader } from "../../ledger/modules/reader.ts";
import { assert } from "../../types/assert.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { KERNEL_ID } from "../../types/modules/upgrade_plan.ts";
import { kernelNode } from "../rpc/modules/index.ts";
import { isDeferred, type ListedEntry } from "./entry.ts";
import type { HostedModule, NodeModule } from "./interface.ts";
import type { ModuleService, ServiceContext } from "./service.ts";

export interface NodePart {
  readonly api: Pick<ModuleApi, "id" | "name" | "legacy">;
  readonly node: NodeModule;
  /** The module is not loaded yet. */
  readonly isStandIn?: boolean;
}

export interface ModuleHost extends Required<Omit<ModuleService, "changedAccounts" | "gaps">> {
  /** In list order. */
  readonly hosted: readonly HostedModule[];
  /** Starts the parts whose module has become active or planned. Call it after a snapshot was restored; executing a block calls it too. */
  startDue(): void;
  /** NM2: stops what stood in for the part, and starts that when it is due. The hosted module stays the same object. */
  replace(part: NodePart): void;
}

const KERNEL_PART: NodePart = { api: { id: KERNEL_ID, name: "kernel", legacy: undefined }, node: kernelNode as NodeModule };

/** NM2: imports the node parts, and for a deferred entry what stands in for it. Where the list has several versions of a module, the last
 *  node part serves them all. The kernel's part comes last, so that the path of a declared query hides no other route. */
export async function loadNodeParts(entries: readonly ListedEntry[]): Promise<readonly NodePart[]> {
  const loaded = await Promise.all(entries.flatMap((entry) => loadPart(entry) ?? []));
  return [...new Map(loaded.map((part) => [part.api.name, part])).values(), KERNEL_PART];
}

function loadPart(entry: ListedEntry): Promise<NodePart> | undefined {
  if (!isDeferred(entry)) return entry.node?.().then(({ node }) => ({ api: entry.api, node }));
  const api = { ...entry.api, legacy: entry.placed?.legacy };
  return (entry.standIn?.() ?? Promise.resolve({})).then((node) => ({ api, node, isStandIn: true }));
}

/** `contextOf` is undefined where the application is no ledger. No part is started then. */
export function createModuleHost(parts: readonly NodePart[], contextOf: ((name: string) => ServiceContext) | undefined): ModuleHost {
  const modules = parts.map((part) => ({ ...part, name: part.api.name, service: undefined as ModuleService | undefined }));
  const waiting = new Map(modules.flatMap((hosted) => (contextOf && hosted.node.start ? [[hosted, contextOf(hosted.name)] as const] : [])));
  let isStopped = false;
  const each = (call: (service: ModuleService) => void): void => {
    for (const { service } of modules) if (service !== undefined) call(service);
  };

  function startDue(): void {
    for (const [hosted, context] of waiting) {
      if (hosted.api.legacy === undefined && !isActiveOrPlanned(hosted.api, context.ledger.modules)) continue;
      waiting.delete(hosted);
      hosted.service = hosted.node.start?.(context);
    }
  }

  startDue();
  return {
    hosted: modules,
    startDue,
    replace({ api, node }) {
      const hosted = modules.find(({ name }) => name === api.name);
      assert(hosted?.isStandIn === true, "NM2: a deferred module is loaded once");
      if (isStopped) return;
      hosted.service?.stop?.();
      Object.assign(hosted, { api, node, isStandIn: false, service: undefined });
      if (contextOf !== undefined && node.start !== undefined) waiting.set(hosted, contextOf(api.name));
      startDue();
    },
    beforeBlock(height) {
      startDue();
      each((service) => service.beforeBlock?.(height));
    },
    onExecuted(block, result) {
      each((service) => service.onExecuted?.(block, result));
      startDue();
    },
    beforeSnapshot: () => each((service) => service.beforeSnapshot?.()),
    onFinal: () => each((service) => service.onFinal?.()),
    get bytes() {
      return modules.reduce((sum, { service }) => sum + (service?.bytes ?? 0), 0);
    },
    expectedUrgentPerSecond: () => modules.find(({ service }) => service?.expectedUrgentPerSecond)?.service?.expectedUrgentPerSecond?.(),
    isNeeded: () => modules.some(({ service }) => service?.isNeeded?.() === true),
    stop() {
      isStopped = true;
      each((service) => service.stop?.());
    },
  };
}

export function isActiveOrPlanned({ id }: NodePart["api"], { active, upgrades }: ModulesReader): boolean {
  if (id === KERNEL_ID) return true;
  return active.some(({ api }) => api.id === id) || upgrades.pending?.modules.some((planned) => planned.id === id) === true;
}
