/** KN1: runs a plan of ordinary chaos with each node on a machine of its own. Clients, checks and verdict stay as they are. */

import type { ChaosRun } from "../control/chaos_run.ts";
import { topologyCommandsOf } from "../scenarios/parts/topology.ts";
import { type ProcessRunOptions, runProcesses } from "../scenarios/process_run.ts";
import { type Hosts, type KernelCommand, openHosts } from "./hosts.ts";
import { dropOf, type LossAction } from "./kinds.ts";
import { isPacketLoss } from "./packet_loss.ts";

/** Throws CommandFailure "environment" if the kernel refuses something, which says nothing about the validators. */
export async function runOnHosts(options: ProcessRunOptions): ReturnType<typeof runProcesses> {
  const { plan } = options;
  const opened = await openHosts(plan.validators + (plan.scenario.builders?.length ?? 0));
  const refused = new AbortController();
  const hosts: Hosts = { ...opened, perform: (command) => opened.perform(command).catch((error: unknown) => refused.abort(error)) };
  const chaos = { ...withoutRelay(plan.chaos, plan.validators), smallDisks: [], hosts };
  try {
    for (const command of dropsAtStart(chaos)) await hosts.perform(command);
    return await runProcesses({ ...options, plan: { ...plan, chaos }, signal: AbortSignal.any([options.signal, refused.signal]) });
  } finally {
    await hosts.close();
  }
}

/** Colluding validators need their partition before any of them starts. */
const dropsAtStart = ({ begin }: ChaosRun): readonly KernelCommand[] =>
  begin.flatMap(({ slot, actions }) =>
    actions.flatMap((action) => (action.type !== "byzantine" && isPacketLoss(action) ? dropOf(slot, action as LossAction) : [])),
  );

/** Connections are direct, so the delays between regions apply to messages. */
function withoutRelay({ breaksConnections: _, distances, ...chaos }: ChaosRun, validators: number): ChaosRun {
  return distances === undefined ? chaos : { ...chaos, begin: [...chaos.begin, ...topologyCommandsOf(distances, validators)] };
}
