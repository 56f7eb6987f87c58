/** CU132: the steps of a plan. Amounts are whole dollars. */

import { z } from "zod";

export const HONEST = ["ann", "bob"] as const;
export const THIEVES = ["thief", "mule"] as const;
export const PEOPLE = [...HONEST, ...THIEVES] as const;
export type Person = (typeof PEOPLE)[number];

/** The owner takes its money back from these at the end, and a wind-down knows whose it is. */
export const OPEN_PLACES = ["spot", "margin", "lending"] as const;
export const PLACES = [...OPEN_PLACES, "pending", "offer", "channel", "program", "rollup", "private", "hidden", "bridge"] as const;
export type Place = (typeof PLACES)[number];

export const LIES = ["deposit", "cover", "void", "payment", "forgedPayment", "move"] as const;
/** A new id; the id of an open withdrawal; or a whole record of a false log, with the hash of the true one. */
export const FORGERIES = ["fresh", "redirected", "restamped"] as const;
/** Where a stolen plan takes the log back to: nowhere, to the last true entry, or to before some true ones. */
export const REPAIRS = ["none", "true", "early"] as const;

const who = z.enum(PEOPLE);
const thief = z.enum(THIEVES);
const dollars = z.int().min(1).max(1_000_000_000);
const percent = z.int().min(1).max(100);
const step = <Move extends string, Shape extends z.ZodRawShape>(move: Move, shape: Shape) =>
  z.strictObject({ move: z.literal(move), ...shape });

export const stepSchema = z.discriminatedUnion("move", [
  // Customers, honest or not.
  step("deposit", { who, dollars }),
  step("withdraw", { who, dollars }),
  step("cancel", { who }),
  step("transfer", { who, to: who, percent }),
  step("buy", { who, from: who, market: z.enum(["spot", "perpetual"]), dollars: z.int().min(100).max(1_000) }),
  step("put", { who, into: z.enum(PLACES), percent }),
  step("gather", { who }),
  step("send", { who, operation: z.enum(["reopen", "reclaim", "repay"]) }),
  step("burn", { who: thief, dollars }),
  // The programs, the venue and time.
  step("report", {}),
  step("relay", {}),
  step("repair", {}),
  step("cover", { percent }),
  step("wait", { hours: z.int().min(1).max(240) }),
  // Stolen keys of witnesses.
  step("lie", { kind: z.enum(LIES), who, dollars }),
  step("flood", { entries: z.int().min(1).max(100_000) }),
  step("forge", { kind: z.enum(FORGERIES), dollars }),
  step("recycle", { who: thief, times: z.int().min(1).max(100) }),
  step("void", {}),
  step("stop", {}),
  step("approve", {}),
  step("makeTrue", {}),
  // Stolen keys of plans, and a failure of finality.
  step("plan", {
    repair: z.enum(REPAIRS),
    feeAccount: thief.optional(),
    witnesses: z.literal("own").optional(),
    contract: z.literal("own").optional(),
    limit: dollars.optional(),
    fee: z.int().min(0).max(100).optional(),
  }),
  step("revert", { entries: z.int().min(1).max(1_000) }),
]);

export type Step = z.infer<typeof stepSchema>;
export type StepOf<Move extends Step["move"]> = Extract<Step, { move: Move }>;

export const isThief = (person: Person): boolean => THIEVES.some((each) => each === person);

export const describeStep = ({ move, ...rest }: Step): string =>
  [move, ...Object.entries(rest).map(([name, value]) => `${name}=${value}`)].join(" ");
