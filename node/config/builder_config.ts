/** The key `builder` of a node's configuration. */

import * as z from "zod";
import { STRATEGIES, type StrategyName } from "../../engine/builder/strategies.ts";
import type { BuilderEndpoint } from "../../types/blocks/builder.ts";
import { integer, strict } from "./schema_parts.ts";

export interface BuilderConfig {
  readonly strategy: StrategyName;
  /** Absolute: the user's file that composes the blocks. */
  readonly file?: string | undefined;
  /** Where searchers reach the RPC; published when the builder registers. */
  readonly endpoint: BuilderEndpoint | undefined;
}

const STRATEGY_NAMES = Object.keys(STRATEGIES) as [StrategyName, ...StrategyName[]];
const IPV4 = /^((25[0-5]|2[0-4]\d|1\d\d|[1-9]?\d)(\.(?!$)|$)){4}$/;

export const builderSchema = strict({
  strategy: z
    .enum(STRATEGY_NAMES, { error: `must be one of ${STRATEGY_NAMES.join(", ")}` })
    .default("plain")
    .describe("`plain` bids 80% of its gain on a block. `aggressive` bids 90 to 99%, and more after each loss."),
  file: z
    .string({ error: "must be a path to your builder" })
    .min(1, { error: "must be a path to your builder" })
    .optional()
    .describe("Your own builder, a .ts or .js file that composes the blocks. `strategy` then bids only where the file names no bid."),
  endpoint: strict({
    address: z
      .string({ error: "must be an IPv4 address" })
      .regex(IPV4, { error: "must be an IPv4 address such as 203.0.113.7" })
      .describe("A public IPv4 address."),
    port: integer(1, 65_535).describe("The RPC port at that address."),
  })
    .optional()
    .describe("Where searchers reach this builder's RPC. It is published when the builder registers."),
});
