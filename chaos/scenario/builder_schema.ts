/** The schema of one entry of a scenario's `builders`. */

import * as z from "zod";
import { DEFAULT_BUILDER } from "./defaults.ts";
import { integer, oneOf, optionalFlag, strict, withIsOptional } from "./fields.ts";
import { BUILDER_STRATEGIES } from "./manifest.ts";
import { durationRange, probability } from "./quantities.ts";

const BOND_MAX = 10 ** 9;

export const builderSchema = strict({
  strategy: oneOf(BUILDER_STRATEGIES)
    .default(DEFAULT_BUILDER.strategy)
    .describe("plain and aggressive are honest. The others are Byzantine."),
  file: z
    .string({ error: "must be a path" })
    .min(1, { error: "must be a path" })
    .exactOptional()
    .describe("Your own builder, relative to this file. The strategy then bids only where that names no bid."),
  fails: z
    .literal(true, { error: "must be true, or left out" })
    .exactOptional()
    .describe("Runs a builder's file that throws, builds invalid blocks and hangs."),
  bond: integer(1, BOND_MAX).default(DEFAULT_BUILDER.bond).describe("The bond that it registers with, in smallest units."),
  bundlesPerSecond: integer(0, 1_000).default(DEFAULT_BUILDER.bundlesPerSecond).describe("The bundles that searchers submit to it."),
  buildMs: durationRange(10_000)
    .default([...DEFAULT_BUILDER.buildMs])
    .describe("The time that a bid takes."),
  chance: probability.default(DEFAULT_BUILDER.chance).describe("The probability that a Byzantine builder misbehaves when it could."),
  optional: optionalFlag,
}).transform(withIsOptional);
