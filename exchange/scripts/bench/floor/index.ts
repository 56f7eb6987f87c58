/** SP24: the benchmark `floor` compares this project's cluster with a bare HotStuff loop, under the same orders. */

import { PROJECT_ROOT } from "../../../../command/runtimes.ts";
import type { ClusterBench } from "../../../../scripts/bench/cluster.ts";
import { untilInterrupted } from "../../../../scripts/bench/harness.ts";
import { numberOf } from "../../../../scripts/bench/report.ts";
import { runStep, type Target, targetOf, warmUpStep } from "../orders/measure.ts";
import { STEPS, type Step } from "../orders/steps.ts";
import { withVenue } from "../orders/venue.ts";
import { withBareCluster } from "./cluster.ts";
import { FINALITIES, floorFiguresOf, type Sample } from "./figures.ts";

const STEP = STEPS["link at 20/s"] as Step;

export const FLOOR_BENCH: ClusterBench = {
  name: "floor",
  about: "a validator's processor time for a view, and the median, at 20 orders a second: a bare HotStuff loop, and both finalities",
  run(seconds, say, warmUps) {
    async function sample(name: string, target: Target): Promise<Sample> {
      const { viewMs, medianMs, failed, firstFailure } = await runStep(target, STEP, { seconds, seed: 0 });
      if (failed > 0) throw new Error(`${name}: ${failed} orders failed, the first with ${firstFailure}`);
      say(`  ${name}: a view ${numberOf(viewMs ?? Number.NaN)} ms, median ${medianMs} ms`);
      return { viewMs, medianMs };
    }
    // The bare loop does nothing while it is idle, so it stays. A real cluster makes heartbeats, so each runs alone.
    return untilInterrupted((signal) =>
      withBareCluster(signal, async (bare) => {
        await warmUpStep(bare, STEP, warmUps);
        const samples = { floor: [await sample("floor", bare)], ours: [] as Sample[] };
        for (const finality of FINALITIES) {
          await withVenue({ root: PROJECT_ROOT, isWithoutTables: false, finality }, async (venue) => {
            const target = targetOf(venue, AbortSignal.any([signal, venue.signal]));
            await warmUpStep(target, STEP, warmUps);
            samples.ours.push(await sample(`${finality} finality`, target));
          });
          samples.floor.push(await sample("floor", bare));
        }
        return floorFiguresOf(samples);
      }),
    );
  },
};
