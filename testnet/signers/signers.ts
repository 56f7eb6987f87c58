/** TN43: the signers and second nodes of a live testnet. A validator's index names whichever of its nodes was last seen active, so the
 *  load, the dashboard and the checks follow a takeover by themselves. */

import { mkdirSync } from "node:fs";
import type { ValidatorState } from "../../chaos/report/validator_state.ts";
import { type RuntimeChoice, runtimeOf } from "../../command/runtimes.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import { fetchStatus } from "../monitor/rpc_shapes.ts";
import type { Cluster, MoreProcesses } from "../processes/cluster.ts";
import { layoutOf, type SignedValidator, type SignerNode, signerPlanOf } from "./layout.ts";
import type { SignersPlan } from "./options.ts";
import type { SignerNodeRow, SignerRow } from "./rows.ts";

export interface Signers extends MoreProcesses {
  readonly layout: readonly SignedValidator[];
  /** Call it when the first nodes serve. They dial their signers already, and so get the leases. */
  start(cluster: Pick<Cluster, "restart">): Promise<void>;
  /** Asks the nodes for their roles, and updates `frontOf`. */
  look(cluster: Pick<Cluster, "rpcOf">): Promise<readonly SignerRow[]>;
  /** The validator's nodes, with that of `frontOf` first. */
  nodesOf(validator: SignedValidator): readonly SignerNode[];
}

interface SignersOptions {
  readonly directory: string;
  readonly validators: number;
  readonly builders: number;
  readonly runtime: RuntimeChoice;
  readonly client: RpcClient;
  /** By process. */
  readonly states: ValidatorState[];
  /** The validator's index names its other node from now on. */
  readonly onTakeover: (validator: number) => void;
}

const STATUS_MS_MAX = 2_000;

/** Undefined without a plan. */
export function createSigners(plan: SignersPlan | undefined, options: SignersOptions): Signers | undefined {
  if (plan === undefined) return undefined;
  const { states, client } = options;
  const layout = layoutOf(plan, options);
  const fronts = new Map<number, number>();
  const frontOf = (validator: number): number => fronts.get(validator) ?? validator;
  const nodesOf = ({ validator, nodes }: SignedValidator) => (frontOf(validator) === validator ? nodes : nodes.toReversed());
  let hasMoved = false;
  for (const { index, folder } of layout.flatMap(({ signer, nodes }) => [signer, ...nodes])) {
    states[index] ??= "starting";
    mkdirSync(folder, { recursive: true, mode: 0o700 });
  }

  async function lookAt({ index, name, folder }: SignerNode, rpc: string | undefined): Promise<SignerNodeRow> {
    const status = rpc === undefined ? undefined : await fetchStatus(client, rpc, STATUS_MS_MAX).catch(() => undefined);
    const seen = { role: status?.signer?.role ?? null, finalHeight: status?.finalHeight ?? null };
    return { name, state: states[index] ?? "absent", ...seen, rpc: rpc ?? null, config: `${folder}/config.json` };
  }

  async function rowOf(signed: SignedValidator, cluster: Pick<Cluster, "rpcOf">): Promise<SignerRow> {
    const { validator, signer } = signed;
    const nodes = nodesOf(signed);
    const rows = await Promise.all(nodes.map((node) => lookAt(node, cluster.rpcOf(node.index))));
    const [, other] = nodes;
    const hasTakenOver = other !== undefined && rows[1]?.role === "active" && rows[0]?.role !== "active";
    if (hasTakenOver && frontOf(validator) !== other.index) {
      fronts.set(validator, other.index);
      options.onTakeover(validator);
    }
    return { validator, signer: states[signer.index] ?? "absent", nodes: hasTakenOver ? rows.toReversed() : rows };
  }

  return {
    layout,
    frontOf,
    nodesOf,
    plansOf: (nodePlanOf) =>
      layout.flatMap((signed) => {
        const { validator, nodes } = signed;
        const seconds = nodes
          .slice(1)
          .map(({ index, folder }) => ({ ...nodePlanOf(validator, folder), index, name: `node b of validator ${validator}` }));
        return [signerPlanOf(signed, runtimeOf(options.runtime, validator)), ...seconds];
      }),
    async beforeStart(files) {
      const { linkNodes, moveToSigners } = await import("./files.ts");
      if (!hasMoved) await moveToSigners(files, layout, plan.leaseMs);
      hasMoved = true;
      await linkNodes(files, layout);
    },
    async start(cluster) {
      await Promise.all(layout.map(({ signer }) => cluster.restart(signer.index)));
      await Promise.all(layout.flatMap(({ nodes }) => nodes.slice(1).map(({ index }) => cluster.restart(index))));
    },
    look: (cluster) => Promise.all(layout.map((signed) => rowOf(signed, cluster))),
  };
}
