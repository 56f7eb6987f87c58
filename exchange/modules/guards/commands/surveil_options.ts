/** The options of `sealstone guard surveil`. */

import { integerOf } from "../../../../command/options.ts";
import type { JsonChoice } from "../../../../command/result.ts";
import type { TrustChoice } from "../../../../command/sdk/client.ts";
import type { Training } from "../detector/detector.ts";

export type SurveilOptions = TrustChoice &
  JsonChoice &
  Readonly<Partial<Record<"learn" | "window" | "since" | "duration" | "alarms" | "evaluate" | "accounts" | "seed", string>>>;

export const trainingOf = ({ seed, alarms }: SurveilOptions): Training => ({
  seed: integerOf(seed, { name: "--seed", min: 0, max: 1e9, fallback: 1 }),
  alarmPart: integerOf(alarms, { name: "--alarms", min: 0, max: 500, fallback: 0 }) / 1_000,
});
