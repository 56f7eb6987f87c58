/** The measured part of a run: it waits until the end, and kills a validator or the builders if asked. */

import { killBuildersHalfway } from "../builders/builders_run.ts";
import { fetchOwnIndex } from "../monitor/rpc_shapes.ts";
import { awaitParticipation, watchActivity } from "../verdict/participation.ts";
import { killOne, restartKilled } from "./kill_one.ts";
import { buildersContext, otherOpenOf, type Parts, type RunContext, takenOf, type Watched } from "./parts.ts";
import { pause } from "./pauses.ts";

const REQUEST_DEADLINE_MS = 60_000;

/** Rejects with RunEnded when the user ends the run. */
export async function followSchedule(context: RunContext, parts: Parts, watched: Watched): Promise<void> {
  const { durationMs, killBuilders, killOne: killsOne } = context.options;
  if (durationMs !== undefined && killsOne) return killAndRestart(context, parts, { ...watched, thirdMs: durationMs / 3 });
  if (durationMs === undefined || !killBuilders || parts.builders === undefined) return pause(context, durationMs);
  await killBuildersHalfway(buildersContext(context, parts, watched), parts.builders, {
    durationMs,
    onKilled(run, count) {
      parts.builders = run;
      parts.evidence.buildersKilled = count;
    },
  });
}

async function killAndRestart(
  context: RunContext,
  parts: Parts,
  { thirdMs, ...watched }: Watched & { readonly thirdMs: number },
): Promise<void> {
  const { output, nowMs } = context;
  const chaosRun = { ...watched, nowMs, sleep: (ms: number) => pause(context, ms) };
  await pause(context, thirdMs);
  await watched.monitor.takeBlocks();
  const finalBefore = watched.monitor.agreement.transactions;
  const report = await killOne(chaosRun);
  parts.killOne = report;
  parts.load?.resubmit(report.validator);
  parts.sealed?.load.resubmit(report.validator);
  output.say(`killed validator ${report.validator} at height ${report.heightAtKill}`);
  output.event({ type: "killed", validator: report.validator, height: report.heightAtKill });
  // TN3: the load sends again what the victim had accepted, and not every module's workload does.
  if (parts.moduleRuns.size > 0) parts.lostMax = Math.max(0, takenOf(parts.load) + otherOpenOf(parts) - finalBefore);
  await pause(context, thirdMs);
  const restartAtMs = nowMs();
  output.say(`restarting validator ${report.validator}`);
  await restartKilled(chaosRun, report);
  const { catchUp, ...rest } = report;
  output.say(`validator ${report.validator} caught up ${report.caughtUpMs} ms after its restart`);
  output.event({ type: "caughtUp", ...rest, catchUp });
  await awaitVictim(context, parts, { ...watched, victim: report.validator });
  await pause(context, Math.max(0, thirdMs - (nowMs() - restartAtMs)));
}

/** TV3. On a resumed network whose set has changed, a node's index in the set may be another, or none. */
async function awaitVictim(
  context: RunContext,
  { client, evidence }: Parts,
  { cluster, victim }: Watched & { readonly victim: number },
): Promise<void> {
  const nodes = await Promise.all(
    cluster
      .serving()
      .map(async ({ validator: node, rpc }) => ({ node, rpc, index: await fetchOwnIndex(client, rpc, REQUEST_DEADLINE_MS) })),
  );
  const targets = nodes.flatMap(({ rpc, index }) => (index === null ? [] : [{ validator: index, rpc }]));
  const index = nodes.find(({ node }) => node === victim)?.index ?? null;
  if (index === null) return context.output.say(`validator ${victim} is not in the validator set, so it cannot vote`);
  const look = watchActivity(client, () => targets);
  const unchecked = await awaitParticipation([index], {
    size: targets.length,
    look,
    nowMs: context.nowMs,
    sleep: (ms) => pause(context, ms),
  });
  if (unchecked !== undefined) return context.output.say(unchecked);
  evidence.hasParticipated = true;
  context.output.say(`validator ${victim} has voted and led a final block again`);
}
