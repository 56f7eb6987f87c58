/** Runs the simulator's searchers (`chaos/workload/searchers.ts`), which send groups of transactions to real builders. A builder need
 *  not include them, so their outcome is not followed. */

import type { Scenario } from "../../chaos/scenario/manifest.ts";
import type { WorkloadHooks } from "../../chaos/workload/module_workload.ts";
import { createSearchers, type Search } from "../../chaos/workload/searchers.ts";
import type { Order } from "../../chaos/workload/simulated_client.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { toHex } from "../../types/bytes.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import type { ServingBuilder } from "../processes/cluster.ts";
import { ED25519 } from "./chain.ts";

export interface BundleWorkload {
  /** Submits the groups that are due. Returns the transactions that searchers also submit publicly. */
  submitDue(nowUs: number, finalHeight: number): readonly Order[];
}

const REQUEST_DEADLINE_MS = 5_000;

export function createBundleWorkload(options: {
  readonly scenario: Scenario;
  readonly genesis: Genesis;
  readonly modules: readonly WorkloadHooks[];
  readonly rpc: RpcClient;
  /** Builders that serve now. */
  readonly serving: () => readonly ServingBuilder[];
}): BundleWorkload {
  const { scenario, genesis, modules, rpc } = options;
  const searchers = createSearchers({ scenario, chainId: chainIdOf(genesis), ed25519: ED25519, modules });

  function submit({ builders, transactions, heights: [fromHeight, toHeight], tip }: Search): void {
    const bundle = { transactions: transactions.map((bytes) => toHex(bytes)), fromHeight, toHeight, tip: tip.toString() };
    const body = new TextEncoder().encode(JSON.stringify(bundle));
    for (const target of options.serving()) {
      // A builder that is gone loses what it is given.
      if (builders.includes(target.builder)) rpc.post(target.rpc, "/v1/bundles", body, REQUEST_DEADLINE_MS).catch(() => undefined);
    }
  }

  return {
    submitDue(nowUs, finalHeight) {
      const due = searchers.due(nowUs, finalHeight);
      for (const search of due) submit(search);
      return due.flatMap(({ open }) => (open === undefined ? [] : [open]));
    },
  };
}
