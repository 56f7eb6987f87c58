/** The end of a measured run: stops the load, waits for accepted transactions, compares all validators at every height, and runs the
 *  checks of the modules and the application. */

import { type Check, checkOf } from "../../chaos/verdict/verdict.ts";
import { withBids } from "../builders/builders_run.ts";
import { concludeModules, stopModules } from "../modules/shutdown.ts";
import { fetchAccountProof } from "../monitor/rpc_shapes.ts";
import { compareUpTo } from "../verdict/compare_heights.ts";
import { checkNoneRepeated } from "../verdict/repeated.ts";
import { otherOpenOf, type Parts, type RunContext, takenOf, type Watched } from "./parts.ts";
import { settle } from "./settle.ts";

/** Stops all traffic but the open load. */
export async function stopWorkload({ sealed, builders, moduleRuns, evidence, failure }: Parts): Promise<void> {
  sealed?.stop();
  builders?.traffic.stop();
  const violations = await stopModules(moduleRuns);
  // After a failure they may only be its consequences.
  if (failure === undefined) evidence.violations.push(...violations);
}

/** Throws CommandFailure. */
export async function conclude(context: RunContext, parts: Parts, { cluster, monitor }: Watched): Promise<void> {
  const { evidence, measuredFrom } = parts;
  if (measuredFrom !== undefined) {
    const { atMs, transactions, sealed } = measuredFrom;
    const ms = context.nowMs() - atMs;
    await monitor.takeBlocks();
    parts.measured = { ms, transactions: monitor.agreement.transactions - transactions, sealed: monitor.sealed.executed - sealed };
  }
  await stopWorkload(parts);
  if (parts.builders !== undefined) parts.builders = await withBids({ cluster, client: parts.client }, parts.builders);
  parts.builders?.sayFailures();
  evidence.excused = await settle({
    loads: [parts.load, parts.sealed?.load].filter((load) => load !== undefined),
    monitor,
    executed: () => monitor.agreement.transactions - otherOpenOf(parts) + monitor.sealed.executed,
    heightSeen: () => monitor.agreement.height,
    lostMax: parts.lostMax,
    hasFailed: () => parts.failure !== undefined,
    nowMs: context.nowMs,
    sleep: (ms) => new Promise((resolve) => setTimeout(resolve, ms)),
  });
  if (parts.failure !== undefined) return;
  const compare = async (): Promise<number> => {
    const { finalHeight } = await monitor.sample();
    await compareUpTo(context, cluster, monitor, finalHeight);
    return finalHeight;
  };
  if (measuredFrom !== undefined && parts.moduleRuns.size > 0) {
    // TV4: whichever validator a module reads has then executed all that was final.
    await compare();
    const { checks, violations } = await concludeModules(parts.moduleRuns, parts.moduleReports);
    evidence.checks.push(...checks);
    evidence.violations.push(...violations);
  }
  const finalHeight = await compare();
  await checkExecutedOnce(parts, { cluster, monitor }, finalHeight);
  if (sendsTransfers(context.options)) evidence.checks.push(await readSupply(parts, cluster, finalHeight));
  const { applicationFile } = context.options;
  if (applicationFile !== undefined && parts.failure === undefined) {
    const { probeDeterminism } = await import("../verdict/application_probe.ts");
    const { checks, counterexample } = await probeDeterminism(applicationFile, context.modules, parts.audit);
    evidence.checks.push(...checks);
    parts.counterexample = counterexample;
  }
  await finishAudit(parts, finalHeight);
  evidence.isConcluded = true;
}

/** Without a height it ends the audit where it is. */
export async function finishAudit(parts: Parts, height?: number): Promise<void> {
  const { audit } = parts;
  delete parts.audit;
  if (audit === undefined) return;
  const { checks, operations, counterexample } = await audit.finish(height);
  parts.evidence.checks.push(...checks);
  parts.operations = operations;
  parts.counterexample ??= counterexample;
}

/** TN6: the counts show a transaction that is in two blocks, unless a lost one makes up for it. */
async function checkExecutedOnce(parts: Parts, { cluster, monitor }: Watched, finalHeight: number): Promise<void> {
  const [witness] = cluster.serving();
  const { agreement, sealed } = monitor;
  const isMoreFinal = agreement.transactions - otherOpenOf(parts) > takenOf(parts.load) || sealed.ordered > takenOf(parts.sealed?.load);
  const total = agreement.transactions + sealed.ordered;
  if (total === 0 || witness === undefined) return;
  const counted = checkOf({ name: "executedOnce", count: total, unit: "final transactions" });
  parts.evidence.checks.push(isMoreFinal || parts.lostMax > 0 ? await checkNoneRepeated(parts.client, witness.rpc, finalHeight) : counted);
}

/** The loads of modules move money too. */
const sendsTransfers = ({ application, load, sealed, bundles, modulePlans }: RunContext["options"]): boolean =>
  application === "ledger" && load + sealed + bundles + modulePlans.length > 0;

/** TV10: each attempt asks another validator. */
async function readSupply({ client }: Parts, cluster: Watched["cluster"], height: number): Promise<Check> {
  const { checkSupply } = await import("../verdict/supply.ts");
  const rpcOf = (attempt: number): string => cluster.serving()[attempt % cluster.serving().length]?.rpc ?? "";
  return checkSupply({ height, prove: (key, attempt) => fetchAccountProof(client, rpcOf(attempt), key) });
}
