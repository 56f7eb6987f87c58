/** The actions of a process scenario on its testnet, and the conversion of its failures into findings. */

import { writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { type Check, checkOf } from "../../../chaos/verdict/verdict.ts";
import { CommandFailure, failureOf } from "../../../command/failure.ts";
import type { Output } from "../../../command/output.ts";
import type { LiveCommand } from "../../control/commands.ts";
import type { Finding } from "../../control/conclusion.ts";
import type { LiveTestnet } from "../../control/live_testnet.ts";
import type { LiveStatus } from "../../control/status.ts";
import { dyingWorkerFileOf } from "../../faults/dying_worker.ts";
import { checksIn } from "../../modules/shutdown.ts";
import { createRpcClient } from "../../monitor/rpc_client.ts";
import { violationsOf } from "../../verdict/failures.ts";
import { awaitParticipation, watchActivity } from "../../verdict/participation.ts";
import { sleepUntil } from "../waiting.ts";
import { createScriptEffects } from "./effects.ts";
import type { Stage } from "./scenario.ts";

/** The longest time in which the slowest validator may stay at one height. */
const STILL_MS_MAX = 120_000;
const LOOK_INTERVAL_MS = 200;

/** Runs the script and returns its violations. */
export async function describeScenario(notify: (stage: Stage) => Promise<void>, stage: Stage): Promise<readonly Finding[]> {
  try {
    await notify(stage);
    return [];
  } catch (error) {
    return findingOf(error);
  }
}

/** A command that the testnet refuses is a fault of the script, and so counts as a crash. */
function findingOf(error: unknown): readonly Finding[] {
  const failure = failureOf(error);
  const [violation = { invariant: "noCrash", kind: "crash", detail: failure.message }] = violationsOf(failure);
  return [{ ...violation, invariant: violation.invariant as Finding["invariant"], validators: [] }];
}

export function stageOf(testnet: LiveTestnet, output: Output, signal: AbortSignal): Stage {
  const status = async (): Promise<LiveStatus> => (await testnet.perform({ type: "status" })) as LiveStatus;
  const named = async <T>(label: string, validators: readonly number[], work: () => Promise<T>): Promise<T> => {
    output.say(label);
    output.event({ type: "fault", edge: "begin", fault: label, validators });
    const result = await work();
    output.event({ type: "fault", edge: "end", fault: label, validators });
    return result;
  };
  const effects = createScriptEffects(testnet);
  const checks: Check[] = [];
  return {
    files: testnet.files,
    countFaults: effects.count,
    checks,
    count: effects.add,
    check: (observation) => void checks.push(checkOf(observation)),
    act: (label, validators, ...commands) =>
      named(label, validators, async () => {
        let answer: unknown;
        for (const command of commands) {
          answer = await testnet.perform(command);
          effects.addCommand(label, command as LiveCommand);
        }
        return answer;
      }),
    pace: (perSecond) => testnet.perform({ type: "load", perSecond }),
    status,
    exits: async () => ((await testnet.perform({ type: "status" })) as { readonly ended: readonly string[] }).ended,
    killWorkerInMove: (validator) =>
      named(`a shard worker of validator ${validator} will die in the next move`, [validator], () =>
        writeFile(dyingWorkerFileOf(dirname(testnet.files.validators[validator]?.configPath ?? "")), ""),
      ),
    async concludeWorkload() {
      const reports = await testnet.concludeWorkload();
      checks.push(...Object.values(reports).flatMap(checksIn));
      return reports;
    },
    async goOn() {
      const sleep = (ms: number): Promise<void> => sleepUntil(performance.now() + ms, signal);
      const size = await untilLevel(status, sleep);
      const client = createRpcClient();
      const context = { size, look: watchActivity(client, () => testnet.serving), sleep, nowMs: () => performance.now() };
      const incomplete = await awaitParticipation(
        Array.from({ length: size }, (_, validator) => validator),
        context,
      ).finally(() => client.close());
      if (incomplete !== undefined)
        checks.push(checkOf({ name: "participation", count: 0, unit: "validators", incomplete, isRequired: true }));
    },
  };
}

/** Waits for as long as the slowest validator gains height. Returns the number of validators. */
async function untilLevel(status: Stage["status"], sleep: (ms: number) => Promise<void>): Promise<number> {
  const { finalHeight } = await status();
  for (let best = { height: -1, atMs: 0 }; ; await sleep(LOOK_INTERVAL_MS)) {
    const { validators } = await status();
    const height = Math.min(...validators.map((row) => row.finalHeight ?? 0));
    if (height >= finalHeight) return validators.length;
    if (height > best.height) best = { height, atMs: performance.now() };
    if (performance.now() - best.atMs <= STILL_MS_MAX) continue;
    const heights = validators.map((row) => `validator ${row.validator}: ${row.finalHeight ?? row.state}`).join(", ");
    throw new CommandFailure(
      "liveness",
      `a validator has come no closer to height ${finalHeight} for ${STILL_MS_MAX / 1_000} s. ${heights}`,
    );
  }
}
