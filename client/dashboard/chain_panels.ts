/** Which panels a chain has. A module without a panel of its own gets the page that is derived from its declaration. */

import type { NodeStatus } from "./feed/node_status.ts";
import { lazyPanel } from "./lazy_panel.tsx";
import type { Panel } from "./panel.ts";

/** Returns a function that takes the nodes' statuses. A panel stays once it was active, so it does not disappear while the nodes are
 *  down. The user's application is the one without a group. */
export function createChainPanels(panels: readonly Panel[]): (statuses: readonly NodeStatus[]) => readonly Panel[] {
  const active = new Set<Panel>();
  const derived = new Map<string, Panel>();
  return (statuses) => {
    for (const { modules = [], applicationModule, json } of statuses) {
      // An application replaces the built-in module of its name.
      const builtIn = modules.filter((name) => name !== applicationModule);
      for (const panel of panels) if (panel.isActive?.(json) ?? builtIn.includes(panel.module ?? "")) active.add(panel);
      for (const name of modules) {
        const isApplication = name === applicationModule;
        if (derived.has(name) || (!isApplication && panels.some(({ module }) => module === name))) continue;
        const load = () => import("./module/module_page.tsx");
        derived.set(name, lazyPanel({ name, group: isApplication ? undefined : "Modules", pages: [`module/${name}`], load }));
      }
    }
    return [...panels.filter((panel) => active.has(panel)), ...derived.values()];
  };
}
