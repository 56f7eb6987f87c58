/** The rows of `--against` that run steps of the benchmark `orders`, and their figures. It starts no process. */

import type { Row } from "../../../../scripts/bench/comparison.ts";
import { STEPS, type StepResults } from "./steps.ts";

export interface OrdersRow {
  readonly name: string;
  readonly about: string;
  /** The validators keep everything but signature checks on the main thread, whatever the machine. */
  readonly isWithoutThreads?: true;
  readonly figures: readonly OrdersFigure[];
}

interface OrdersFigure {
  readonly step: string;
  readonly field: keyof typeof LABELS;
  /** The ratio that it should keep. */
  readonly note: string;
  /** The other side runs this step instead. */
  readonly theirStep?: string;
  /** The figure is divided by that of this step, in the same run. */
  readonly over?: string;
  /** The other side does not run it. */
  readonly isOursAlone?: true;
}

const LABELS = {
  perSecond: "orders/s",
  medianMs: "median, ms",
  p99Ms: "p99, ms",
  blocks: "blocks for one",
  validatorUs: "a validator's µs for one",
  clientUs: "the client's µs for one",
} as const;

const TO_192E7369: readonly (readonly [step: string, field: keyof typeof LABELS, target: string])[] = [
  ["HTTP", "perSecond", "≥ 2.5"],
  ["links, no tables", "perSecond", "≥ 8"],
  ["links", "perSecond", "≥ 12"],
  ["links, 8 a turn", "perSecond", "≥ 50"],
  ["transfers in batches", "perSecond", "≥ 1.35"],
  ["link at 20/s", "medianMs", "≤ 0.75"],
  ["link at 200/s", "medianMs", "≤ 0.4"],
  ["link at 200/s", "p99Ms", "≤ 0.5"],
  ["buy() at 5/s", "medianMs", "≤ 0.5"],
  ["buy() when idle", "medianMs", "≤ 0.2"],
  ["buy()", "perSecond", "≥ 5"],
];

export const ORDERS_ROW: OrdersRow = {
  name: "orders",
  about: "64 keys through each side's SDK; a side without links uses HTTP in their place",
  figures: TO_192E7369.map(([step, field, target]) => ({ step, field, note: `to 192e7369: ${target}` })),
};

export const ENCRYPTED_ROW: OrdersRow = {
  name: "orders-encrypted",
  about: "encrypted orders through each side's SDK",
  figures: [
    { step: "encrypted links", field: "perSecond", note: "" },
    { step: "encrypted, 8 a turn", field: "perSecond", theirStep: "encrypted links", note: "to single ones of 7a88b491: ≥ 5" },
    { step: "encrypted, 32 a turn", field: "perSecond", over: "links", isOursAlone: true, note: "in this checkout: ≥ 0.8" },
    { step: "encrypted, 32 a turn", field: "perSecond", isOursAlone: true, note: "" },
    { step: "encrypted, four keys", field: "perSecond", note: "to 7a88b491: ≥ 2.5" },
    { step: "buy()", field: "perSecond", note: "to 7a88b491: ≥ 2" },
    { step: "buy() at 5/s", field: "medianMs", note: "to 7a88b491: ≤ 0.7" },
    { step: "buy() at 5/s", field: "blocks", note: "" },
    { step: "proven open buy()", field: "perSecond", isOursAlone: true, note: "" },
    { step: "proven open buy() at 5/s", field: "medianMs", isOursAlone: true, note: "" },
    { step: "link at 20/s", field: "medianMs", note: "" },
    { step: "link when idle", field: "medianMs", isOursAlone: true, note: "" },
    { step: "encrypted link when idle", field: "medianMs", isOursAlone: true, note: "" },
    { step: "encrypted link at 20/s", field: "medianMs", note: "" },
    { step: "encrypted link at 20/s", field: "medianMs", over: "link at 20/s", note: "in this checkout: ≤ 1.5" },
    { step: "encrypted link when idle", field: "medianMs", over: "link when idle", isOursAlone: true, note: "in this checkout: ≤ 1.5" },
  ],
};

const COST_ROW: OrdersRow = {
  name: "orders-cost",
  about: "processor time of an unencrypted order, on validators without further threads",
  isWithoutThreads: true,
  figures: ["HTTP", "links", "links, 8 a turn", "links, no tables"].flatMap((step) => [
    { step, field: "validatorUs", note: "to 2da39836: ≤ 1" },
    { step, field: "clientUs", note: "to 2da39836: ≤ 1" },
    { step, field: "perSecond", note: "" },
  ]),
};

export const ORDERS_ROWS: readonly OrdersRow[] = [ORDERS_ROW, ENCRYPTED_ROW, COST_ROW];

/** The rows that `--only` names. Without that option only `orders` runs. */
export const ordersRowsOf = (only: readonly string[]): readonly OrdersRow[] =>
  only.length === 0 ? [ORDERS_ROW] : ORDERS_ROWS.filter(({ name }) => only.includes(name));

/** The row as it is compared, with the figures of the `wanted` steps, or with all. */
export function rowOf({ name, about, figures: all }: OrdersRow, wanted?: readonly string[]): Row<StepResults> {
  const figures = all.filter(({ step }) => wanted?.includes(step) ?? true);
  const stepsOf = (...steps: (string | undefined)[]): string[] => steps.filter((step) => step !== undefined);
  const theirs = new Set(
    figures.flatMap(({ step, theirStep, over, isOursAlone }) => (isOursAlone ? [] : stepsOf(theirStep ?? step, over))),
  );
  const ourArgs = [...new Set(figures.flatMap(({ step, over }) => stepsOf(step, over)))].filter((step) => !theirs.has(step));
  return {
    name,
    about,
    args: [...theirs],
    ...(ourArgs.length > 0 && { ourArgs }),
    figures: figures.map(({ step, field, note, theirStep, over }) => ({
      name: `${step}: ${LABELS[field]}${over === undefined ? "" : `, over ${over}`}`,
      note,
      read(results) {
        const valueIn = (each: string) => (results[each] ?? results[theirStep ?? STEPS[each]?.withoutLinks ?? ""])?.[field] ?? Number.NaN;
        return over === undefined ? valueIn(step) : valueIn(step) / valueIn(over);
      },
    })),
  };
}
