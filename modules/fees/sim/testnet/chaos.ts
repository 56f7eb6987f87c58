/** FE9: the load teaches the validators' forecasts one pattern, and then turns against it. */

import { setTimeout as sleep } from "node:timers/promises";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { createRpc } from "../../../../client/rpc.ts";
import { CommandFailure } from "../../../../command/failure.ts";
import type { ProcessScenario, Stage } from "../../../../testnet/scenarios/process_scenarios/scenario.ts";

const STEP_MS = 20;
/** Noise around a constant mean, which the model averages out and the last value does not. */
const CALM = { perSecond: 30, drawMs: 100, drawsPerLook: 5, msMax: 60_000 };
/** The last value follows a jump in 10 steps, and the model needs several times as many. */
const WAVE = { perSecond: 600, halfMs: 1_000, countMax: 30 };
const DEADLINE_MS = 60_000;
const MISSED = "load turns against the forecast";

const poisonedForecast: ProcessScenario = {
  name: "poisoned_forecast",
  purpose: "Load turns against the learned forecast: every validator switches it off, and all agree on the chain throughout.",
  validators: 4,
  takesCheckout: false,
  loadedModule: "fees",
  prepare: () => ({
    chaos: { forecastStepMs: STEP_MS },
    async tell(stage) {
      const stream = createStream(0, "noise");
      const noise = async (): Promise<void> => {
        for (let draw = 0; draw < CALM.drawsPerLook; draw++) {
          await stage.pace(stream.chance(0.5) ? 2 * CALM.perSecond : 0);
          await sleep(CALM.drawMs);
        }
      };
      await stage.act("a noisy load, which the model learns", [], { type: "load", perSecond: CALM.perSecond });
      for (const untilMs = performance.now() + CALM.msMax; (await gatesOf(stage)).includes(false); await noise())
        if (performance.now() > untilMs) return stage.count(MISSED, { count: 0, unit: "learned forecasts" });
      for (let wave = 0; (await gatesOf(stage)).includes(true); wave++) {
        // A slow machine flattens the waves. The forecast is then rightly on, since `gatesOf` finds it better than the last value.
        if (wave === WAVE.countMax) return stage.count(MISSED, { count: 0, unit: "forecasts that became worse" });
        for (const perSecond of [WAVE.perSecond, 0]) {
          await stage.act(`${perSecond} transactions a second`, [], { type: "load", perSecond });
          await sleep(WAVE.halfMs);
        }
      }
      stage.check({ name: "fees.forecastSwitchedOff", count: (await gatesOf(stage)).length, unit: "validators" });
      await stage.act("a thin load", [], { type: "load", perSecond: CALM.perSecond });
      await stage.goOn();
    },
  }),
};

/** Whether each validator uses its forecast. Throws CommandFailure if one does although it is no better than the last value. */
async function gatesOf(stage: Stage): Promise<readonly boolean[]> {
  const { validators } = await stage.status();
  return Promise.all(
    validators.map(async ({ validator, rpc }) => {
      const answer = rpc === null ? undefined : await createRpc({ baseUrl: rpc, deadlineMs: DEADLINE_MS }).forecast();
      if (answer?.ok !== true) throw new CommandFailure("liveness", `validator ${validator} does not report its forecast`);
      const { isOn, errorRatio } = answer.value.near;
      if (isOn && (errorRatio ?? 1) >= 1)
        throw new CommandFailure("liveness", `validator ${validator} uses a forecast with ${errorRatio} times the last value's error`);
      return isOn;
    }),
  );
}

export const chaos: readonly ProcessScenario[] = [poisonedForecast];
