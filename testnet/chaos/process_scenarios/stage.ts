/** The actions of a process scenario on its testnet, and the conversion of its failures into findings. */

import { writeFile } from "node:fs/promises";
import { dirname } from "node:path";
import { CommandFailure, type FailureCode, failureOf } from "../../../node/command/failure.ts";
import type { Output } from "../../../node/command/output.ts";
import type { Finding } from "../../control/conclusion.ts";
import type { LiveTestnet } from "../../control/live_testnet.ts";
import type { LiveStatus } from "../../control/status.ts";
import { dyingWorkerFileOf } from "../../faults/dying_worker.ts";
import { sleepUntil } from "../waiting.ts";
import type { Stage } from "./scenario.ts";

const GO_ON_MS_MAX = 60_000;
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

function findingOf(error: unknown): readonly Finding[] {
  const { code, message: detail } = failureOf(error);
  const kinds: Partial<Record<FailureCode, Finding>> = {
    safety: { invariant: "signedOnce", kind: "safety", validators: [], detail },
    liveness: { invariant: "progress", kind: "liveness", validators: [], detail },
  };
  return [kinds[code] ?? { invariant: "noCrash", kind: "crash", validators: [], detail }];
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
  return {
    files: testnet.files,
    act: (label, validators, ...commands) =>
      named(label, validators, async () => {
        let answer: unknown;
        for (const command of commands) answer = await testnet.perform(command);
        return answer;
      }),
    pace: (perSecond) => testnet.perform({ type: "load", perSecond }),
    status,
    exits: async () => ((await testnet.perform({ type: "status" })) as { readonly ended: readonly string[] }).ended,
    killWorkerInMove: (validator) =>
      named(`a shard worker of validator ${validator} will die in the next move`, [validator], () =>
        writeFile(dyingWorkerFileOf(dirname(testnet.files.validators[validator]?.configPath ?? "")), ""),
      ),
    concludeWorkload: () => testnet.concludeWorkload(),
    async goOn() {
      const { finalHeight } = await status();
      const untilMs = performance.now() + GO_ON_MS_MAX;
      for (;;) {
        const now = await status();
        if (now.finalHeight > finalHeight && now.validators.every((row) => (row.finalHeight ?? 0) >= finalHeight)) return;
        const heights = now.validators.map((row) => `validator ${row.validator}: ${row.finalHeight ?? row.state}`).join(", ");
        const detail = `not all validators are above height ${finalHeight} after ${GO_ON_MS_MAX / 1_000} s. ${heights}`;
        if (performance.now() > untilMs) throw new CommandFailure("liveness", detail);
        await sleepUntil(performance.now() + LOOK_INTERVAL_MS, signal);
      }
    },
  };
}
