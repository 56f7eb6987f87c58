/** Connects clusters 0 and 1 of a scenario that has a `bridge` (SIM9): it starts the venue, the clients and the relayers, and audits both
 *  ends. */

import type { ClusterHooks, ConnectedClusters } from "../../../../chaos/module_sim.ts";
import type { WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { EndAudit } from "./audit.ts";
import { ChainView } from "./chain_view.ts";
import { startClients } from "./clients.ts";
import { startForger } from "./forger.ts";
import { startTraders } from "./pledges.ts";
import { startRelayers } from "./relayers.ts";
import { startSetup } from "./setup.ts";
import { type Pair, Side } from "./side.ts";

export interface SimulatedBridge {
  /** By cluster. Empty until the run begins. */
  readonly audits: readonly EndAudit[];
  readonly hooks: readonly ClusterHooks[];
}

/** Undefined if the scenario has no bridge. */
export function connectBridge({ fixtures, scheduler }: ConnectedClusters): SimulatedBridge | undefined {
  if (fixtures[0]?.scenario.bridge === undefined) return undefined;
  const sides: Side[] = [];
  const audits: EndAudit[] = [];
  let outstanding: readonly (() => readonly string[])[] = [];
  const hooks = fixtures.slice(0, 2).map((fixture, cluster): ClusterHooks => {
    let context: WorkloadContext | undefined;
    return {
      startWorkload(given) {
        context = given;
        return { observe: (event) => sides[cluster]?.view.observe(event), outstanding: () => outstanding[cluster]?.() ?? [] };
      },
      createTestOracle(given) {
        const side = new Side({ context: context as WorkloadContext, view: new ChainView(fixture, given), scheduler });
        const audit = new EndAudit(side);
        sides.push(side);
        audits.push(audit);
        if (cluster === 1) outstanding = start(sides as [Side, Side], audits as [EndAudit, EndAudit]);
        return {
          follow(block, result) {
            side.view.noteExecuted(block);
            return audit.follow(block, result);
          },
        };
      },
    };
  });
  return { audits, hooks };
}

/** Returns for each end what its clients still wait for. */
function start([home, peer]: readonly [Side, Side], audits: readonly [EndAudit, EndAudit]): readonly (() => readonly string[])[] {
  const pairs = [
    { here: home, there: peer },
    { here: peer, there: home },
  ] as const;
  const { forkAtMs, mix } = home.plan;
  const hasForged = forkAtMs === undefined ? undefined : startForger(pairs[0], forkAtMs);
  if (mix.pledge > 0) startTraders(peer);
  return pairs.map((pair, cluster) => {
    const audit = audits[cluster] as EndAudit;
    audit.connect(audits[1 - cluster] as EndAudit);
    const isSetUp = startSetup(pair);
    startClients(pair);
    startRelayers(pair, audit.accepted);
    return () => {
      if (!isSetUp()) return ["the opening of the bridge"];
      if (hasForged === undefined) return openAt(pair);
      if (!hasForged()) return ["a relay of the second chain"];
      return home.view.record?.frozenMs === 0 ? ["the freeze of the bridge"] : [];
    };
  });
}

/** BR59: without a fork, every packet gets its result, and every claim is paid. */
function openAt({ here }: Pair): readonly string[] {
  const { sent = 0, settled = 0, openClaims = 0, height = 0 } = here.view.record ?? {};
  return [
    ...(here.isBusy ? ["the end of the bridge's workload"] : []),
    ...(height === 0 ? ["the first relay"] : []),
    ...(settled < sent ? [`the results of packets ${settled} to ${sent - 1}`] : []),
    ...(openClaims > 0 ? [`the payment of ${openClaims} claims`] : []),
  ];
}
