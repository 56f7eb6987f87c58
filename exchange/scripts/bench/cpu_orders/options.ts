/** The options of `--only cpu-orders`. */

import { resolve } from "node:path";
import process from "node:process";
import { usageFailure } from "../../../../command/failure.ts";
import { choiceOf, integerOf } from "../../../../command/options.ts";
import { THREAD_NAMES } from "../../../../node/threads/count.ts";

export const CPU_ORDERS = "cpu-orders";
const LOAD_CHOICES = ["mix", "spot", "light", "votes"] as const;
const SHAPES = ["real", "server"] as const;
const THREADS = { name: "--threads", min: 0, max: THREAD_NAMES.length, fallback: THREAD_NAMES.length };
const ORDERS = { name: "--orders", min: 1_000, max: 200_000, fallback: 70_000 };
const SECONDS = { name: "--seconds", min: 1, max: 300, fallback: 6 };

export const CPU_ORDERS_OPTIONS = {
  load: { type: "string", multiple: true, value: "NAME", about: `cpu-orders: ${LOAD_CHOICES.join(", ")}; may be repeated (all)` },
  shape: { type: "string", value: "NAME", about: "cpu-orders: real signature checks, or server, whose verifiers accept all (both)" },
  threads: {
    type: "string",
    multiple: true,
    value: "N",
    about: `cpu-orders: the validators' setting (${THREADS.fallback}); given twice, it compares the two`,
  },
  orders: { type: "string", value: "N", about: `cpu-orders: orders of the warm-up, and again of the measurement (${ORDERS.fallback})` },
  profile: {
    type: "string",
    value: "DIR",
    about: "cpu-orders: writes a CPU profile of each thread of one validator; for light, of lone orders",
  },
} as const;

type Values = { readonly [Name in "shape" | "orders" | "profile" | "seconds" | "against"]?: string | undefined } & {
  readonly [Name in "load" | "threads" | "only"]?: readonly string[] | undefined;
};

export type CpuOrdersOptions = NonNullable<ReturnType<typeof readCpuOrdersOptions>>;

/** Package managers run a script in the project's root, and INIT_CWD is where the user is. */
export const userPath = (path: string | undefined): string | undefined =>
  path === undefined ? path : resolve(process.env.INIT_CWD ?? "", path);

/** Undefined if that part is not wanted. Throws CommandFailure "usage". */
export function readCpuOrdersOptions(values: Values) {
  if (values.only?.includes(CPU_ORDERS) !== true) {
    const stray = Object.keys(CPU_ORDERS_OPTIONS).find((name) => values[name as keyof Values] !== undefined);
    if (stray !== undefined) throw usageFailure(`--${stray} needs --only ${CPU_ORDERS}`);
    return undefined;
  }
  if (values.only.length > 1) throw usageFailure(`--only ${CPU_ORDERS} runs alone`);
  const [threads = THREADS.fallback, otherThreads, third] = (values.threads ?? []).map((text) => integerOf(text, THREADS));
  if ((values.against === undefined ? third : otherThreads) !== undefined)
    throw usageFailure("give --threads once, or twice without --against");
  return {
    loads: (values.load ?? LOAD_CHOICES).map((text): (typeof LOAD_CHOICES)[number] =>
      choiceOf(text, { name: "--load", allowed: LOAD_CHOICES, fallback: "mix" }),
    ),
    shapes: values.shape === undefined ? SHAPES : [choiceOf(values.shape, { name: "--shape", allowed: SHAPES, fallback: "real" })],
    threads,
    otherThreads,
    orders: integerOf(values.orders, ORDERS),
    seconds: integerOf(values.seconds, SECONDS),
    profile: userPath(values.profile),
  };
}
