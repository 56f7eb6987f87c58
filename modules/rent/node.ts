/** Rent in a node. CS6: pages of cold leaves leave memory once a stored snapshot has them. Metrics show how much state is hot and cold. */

import type { ActiveModule, ModulesReader } from "../../ledger/modules/reader.ts";
import type { NodeModule } from "../../node/modules/interface.ts";
import type { ModuleService, ServiceContext } from "../../node/modules/service.ts";
import type { InferShape } from "../../types/schema/index.ts";
import { rent } from "./api.ts";

type Status = InferShape<typeof rent.queries.status.output>;

/** Listing the snapshots reads a directory, so it is done after every so many final blocks. */
const RELEASE_BLOCKS = 16;

export const node: NodeModule<ModuleService & { readonly feeAsset: number }> = {
  start: (context) => ({ ...startReleasing(context), feeAsset: context.genesis.parameters.feeAsset }),
  account: {
    read({ core, service }, account) {
      const result = service && activeOf(core.declared)?.query("lease", { account, asset: service.feeAsset });
      if (result?.ok !== true) return {};
      const { today, lease } = result.output as InferShape<typeof rent.queries.lease.output>;
      return { lease: lease === null ? "closed" : lease.lapseDay > today ? "paid" : "lapsed" };
    },
  },
  addMetrics({ gauge }, view) {
    const read = (pick: (status: Status) => number) => () => {
      const result = activeOf(view.core.declared)?.query("status", {});
      return result?.ok === true ? pick(result.output as Status) : undefined;
    };
    const metrics: readonly (readonly [name: string, help: string, pick: (status: Status) => number])[] = [
      ["cold_accounts", "Evicted accounts that have not been revived.", ({ evicted, revived }) => evicted - revived],
      ["cold_revived", "Accounts that have been revived since rent began.", ({ revived }) => revived],
      ["cold_pages", "Pages of 64 KiB with cold accounts that this node keeps.", ({ pagesKept }) => pagesKept],
      ["cold_pages_in_memory", "Pages with cold accounts that no stored snapshot has yet.", ({ pagesInMemory }) => pagesInMemory],
    ];
    for (const [name, help, pick] of metrics) gauge(name, help, read(pick));
  },
};

const activeOf = (modules: ModulesReader | undefined): ActiveModule | undefined =>
  modules?.active.find(({ api }) => api.id === rent.id && api.name === rent.name);

export function startReleasing({ ledger, store }: Pick<ServiceContext, "ledger" | "store">): ModuleService {
  const read = (name: string): Uint8Array | undefined => store.snapshots.part(name);
  let calls = 0;
  let last: { readonly archive: ActiveModule["archive"]; readonly height: number } | undefined;
  return {
    onFinal() {
      if (calls++ % RELEASE_BLOCKS !== 0) return;
      const archive = activeOf(ledger.modules)?.archive;
      const height = store.snapshots.heights.at(-1);
      if (archive === undefined || height === undefined || (last?.archive === archive && last.height === height)) return;
      last = { archive, height };
      archive.release(new Set(store.snapshots.at(height)?.names), read);
    },
  };
}
