/** DM8: checks after each block that the entries which a node would serve are whole bundles (SQ4), and hash to the heads in the state (SQ2). */

import { activeOf } from "../../../chaos/modules/reading.ts";
import type { TestOracle } from "../../../chaos/workload/module_model.ts";
import type { Ledger } from "../../../ledger/ledger.ts";
import { namespaces } from "../api.ts";
import { entriesOf } from "../node/recorder.ts";
import { type ModelPart, modelBundleHash, modelHead, ZERO } from "./model.ts";

export function createTestOracle({ ledger }: { readonly ledger: Ledger }): TestOracle {
  const logs = new Map<string, { readonly count: number; readonly head: string }>();
  const logOf = (name: string) => logs.get(name) ?? { count: 0, head: ZERO };
  return {
    follow({ height, timeMs }, { moduleEvents = [] }) {
      let bundle: ModelPart[] = [];
      for (const entry of entriesOf(moduleEvents)) {
        const { name, index, previous } = entry;
        const { count, head } = logOf(name);
        if (index !== count || previous !== head) return `SQ2: entry ${index} of "${name}" does not follow the ${count} before it`;
        logs.set(name, { count: count + 1, head: modelHead(head, { ...entry, height, timeMs }) });
        // An entry that another module appends is part of no bundle.
        if (entry.bundleHash === ZERO) continue;
        bundle.push(entry);
        if (modelBundleHash(bundle) === entry.bundleHash) bundle = [];
      }
      if (bundle.length > 0) return `SQ4: a bundle with a part for "${bundle[0]?.name}" is not whole`;
      const table = activeOf(ledger, namespaces)?.tables.logs;
      for (const { key, value } of table?.list({ limit: 1_000 }).entries ?? []) {
        const { count, head } = logOf(key.name as string);
        if (value.count !== count || value.head !== head) return `SQ3: the record of "${key.name}" is not that of its ${count} entries`;
      }
      return undefined;
    },
  };
}
