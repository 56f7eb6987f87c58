/** Remote signers on loopback against local keys, on real validators at low load, in alternating runs. RS8 aims at a ratio of at most 1.15.
 *  All signers share the machine's cores and its disk with the validators. */

import type { ClusterBench } from "./cluster.ts";
import { medianOf } from "./harness.ts";
import { measureProcessorTime, VIEWS_PLAN } from "./processor_time.ts";
import { figure } from "./report.ts";

const VALIDATORS = 4;
const PAIRS = 3;
/** With shorter runs, one pair gives a first impression. */
const FULL_SECONDS_MIN = 10;
const COMPARED = "from submission to final, p50";

export const SIGNERS_BENCH: ClusterBench = {
  name: "signers",
  about: `remote signers over local keys: ${VALIDATORS} validators, ${VIEWS_PLAN.about}, median of ${PAIRS} pairs, or one pair below ${FULL_SECONDS_MIN} s`,
  async run(seconds, _, warmUps) {
    const medianMsOf = async (hasSigners: boolean): Promise<number> => {
      const run = { validators: VALIDATORS, hasSigners, receipts: true, warmUps, measuredMs: 1_000 * seconds };
      return (await measureProcessorTime(VIEWS_PLAN, run)).find(({ name }) => name === COMPARED)?.value ?? Number.NaN;
    };
    const [local, remote]: [number[], number[]] = [[], []];
    for (let pair = 0; pair < (seconds < FULL_SECONDS_MIN ? 1 : PAIRS); pair++)
      for (const hasSigners of pair % 2 === 0 ? [false, true] : [true, false])
        (hasSigners ? remote : local).push(await medianMsOf(hasSigners));
    const ratios = remote.map((value, pair) => value / (local[pair] as number));
    return [
      figure(`${COMPARED}: local keys`, medianOf(local), "ms"),
      figure(`${COMPARED}: signers`, medianOf(remote), "ms"),
      figure(`${COMPARED}: ratio`, medianOf(ratios), ""),
      figure(`${COMPARED}: least ratio`, Math.min(...ratios), ""),
      figure(`${COMPARED}: greatest ratio`, Math.max(...ratios), ""),
    ];
  },
};
