/** The rows `warm-orders` and `warm-payloads` of `--against`. Each side brings its validators and its SDK, and this checkout gives both
 *  the load and the warm-up (SP25). */

import type { Checkout } from "../../../scripts/bench/checkout.ts";
import type { ComparedRow, Row } from "../../../scripts/bench/comparison.ts";
import type { MeasuredCluster } from "../../../scripts/bench/measured_cluster.ts";
import { processorFiguresOf } from "../../../scripts/bench/processor_figures.ts";
import { createProcessorLoad, PACKS_PLAN, PAYLOADS_PLAN, type ProcessorPlan } from "../../../scripts/bench/processor_time.ts";
import type { Figure } from "../../../scripts/bench/report.ts";
import { compareWarm, type WarmPairsPlan, type WarmSide } from "../../../scripts/bench/warm_pairs.ts";
import { runStep, type Target, targetOf, warmUpStep } from "./orders/measure.ts";
import { STEPS, type Step, type StepResult } from "./orders/steps.ts";
import { importFrom, withVenue } from "./orders/venue.ts";

type Both<Each> = Readonly<Record<"ours" | "theirs", Each>>;

export interface WarmRowsPlan extends WarmPairsPlan {
  readonly warmUpMsMax: number;
  /** The steps of `--step`; undefined for all. */
  readonly wanted: readonly string[] | undefined;
  readonly signal: AbortSignal;
}

export const WARM_ORDERS = "warm-orders";
export const WARM_PAYLOADS = "warm-payloads";

type StepFigure = Row<StepResult>["figures"][number];

const RATE: StepFigure = { name: "orders/s", read: ({ perSecond }) => perSecond };
const MEDIAN: StepFigure = { name: "median, ms", read: ({ medianMs }) => medianMs };
const VIEW: StepFigure = { name: "a validator's ms for a view", read: ({ viewMs }) => viewMs };
const ORDER: StepFigure = { name: "a validator's µs for an order", read: ({ validatorUs }) => validatorUs };
const FAILED: StepFigure = { name: "failed orders", read: ({ failed }) => failed };

/** The closed loops come first, since they warm the code up fastest. */
export const WARM_STEPS: Readonly<Record<string, readonly StepFigure[]>> = {
  "encrypted links": [{ ...RATE, note: "to 0.6.0: ≥ 1.1" }, ORDER],
  "buy()": [{ ...RATE, note: "to 0.6.0: ≥ 1.3" }, ORDER],
  "encrypted link at 20/s": [{ ...MEDIAN, note: "to 0.6.0: ≤ 0.7" }, VIEW],
  "link at 20/s": [{ ...VIEW, note: "to 0.6.0: ≤ 0.95" }, MEDIAN],
};

const named = (wanted: string) => (figures: readonly Figure[]) => figures.find(({ name }) => name === wanted)?.value;

const payloadsRowOf = (about: string, floor: number): Row<readonly Figure[]> => ({
  name: WARM_PAYLOADS,
  about,
  args: [],
  figures: [
    { name: "payloads/s", note: `to 0.7.0: ≥ ${floor}`, read: named("final, on shared cores") },
    { name: "a validator's µs for a payload", read: named("a transaction, one validator") },
    { name: "of those, main thread", read: named("a transaction, main thread") },
    { name: "the clients' µs for a payload", read: named("a transaction, generator") },
  ],
});

/** Each row with the load of this checkout. The other side always gets separate payloads. */
const PAYLOAD_ROWS = [
  [payloadsRowOf(`separate ${PAYLOADS_PLAN.about} in a closed loop`, 1.15), PAYLOADS_PLAN],
  [payloadsRowOf(`${PACKS_PLAN.about}, against separate ones`, 2.5), PACKS_PLAN],
] as const;

export function compareWarmOrders(checkouts: Both<Checkout>, plan: WarmRowsPlan): Promise<ComparedRow[]> {
  const { signal, wanted } = plan;
  const warmUps = { msMax: plan.warmUpMsMax, onEnd: () => undefined };

  function withTarget<Result>({ name, root }: Checkout, work: (target: Target) => Promise<Result>): Promise<Result> {
    plan.say(`starting a venue of ${name}`);
    return withVenue({ root, isWithoutTables: false }, (venue) => work(targetOf(venue, AbortSignal.any([signal, venue.signal]))));
  }

  async function compareSteps(targets: Both<Target>): Promise<ComparedRow[]> {
    const rows: ComparedRow[] = [];
    for (const [name, figures] of Object.entries(WARM_STEPS).filter(([name]) => wanted?.includes(name) ?? true)) {
      signal.throwIfAborted();
      const step = STEPS[name] as Step;
      const sideOf = (side: keyof typeof targets): WarmSide<StepResult> => ({
        name: checkouts[side].name,
        warmUp: () => warmUpStep(targets[side], step, warmUps),
        measure: (window) => runStep(targets[side], step, window),
      });
      const row = { name: WARM_ORDERS, about: name, args: [name], figures: [...figures, FAILED] };
      const seconds = (step.times ?? 1) * plan.seconds;
      rows.push(await compareWarm(row, { ours: sideOf("ours"), theirs: sideOf("theirs") }, { ...plan, seconds }));
    }
    return rows;
  }

  return withTarget(checkouts.theirs, (theirs) => withTarget(checkouts.ours, (ours) => compareSteps({ ours, theirs })));
}

export function compareWarmPayloads(checkouts: Both<Checkout>, plan: WarmRowsPlan): Promise<ComparedRow[]> {
  async function sideOf(name: string, cluster: MeasuredCluster, of: ProcessorPlan): Promise<WarmSide<readonly Figure[]>> {
    const load = await createProcessorLoad(of, cluster);
    return {
      name,
      warmUp: () => load.warmUp({ msMax: plan.warmUpMsMax, onEnd: () => undefined }),
      measure: async ({ seconds }) => processorFiguresOf(await load.measure(1_000 * seconds)),
    };
  }

  async function withCluster<Result>({ name, root }: Checkout, work: (cluster: MeasuredCluster) => Promise<Result>): Promise<Result> {
    plan.signal.throwIfAborted();
    plan.say(`starting a cluster of ${name}`);
    const { withMeasuredCluster } = (await importFrom(
      root,
      "scripts/bench/measured_cluster.ts",
    )) as typeof import("../../../scripts/bench/measured_cluster.ts");
    return withMeasuredCluster({ validators: 4, application: "null", accounts: 4 }, work);
  }

  async function compareRows(clusters: Both<MeasuredCluster>): Promise<ComparedRow[]> {
    const theirs = await sideOf(checkouts.theirs.name, clusters.theirs, PAYLOADS_PLAN);
    const rows: ComparedRow[] = [];
    for (const [row, of] of PAYLOAD_ROWS) {
      plan.signal.throwIfAborted();
      rows.push(await compareWarm(row, { ours: await sideOf(checkouts.ours.name, clusters.ours, of), theirs }, plan));
    }
    return rows;
  }

  return withCluster(checkouts.theirs, (theirs) => withCluster(checkouts.ours, (ours) => compareRows({ ours, theirs })));
}
