/** What answers are made of, as the description of the RPC tells it. */

import * as z from "zod";

const text = (pattern: string, description: string) => z.string().regex(new RegExp(pattern)).meta({ description });

/** 32 bytes. */
export const hash = (description: string) => text("^[0-9a-f]{64}$", description);
export const hex = (description: string) => text("^([0-9a-f]{2})*$", `${description}, in hex`);
export const amount = (description: string) => text("^-?(0|[1-9][0-9]*)$", `${description}, in the asset's smallest unit`);
export const count = (description: string) => z.int().min(0).meta({ description });
export const height = (description = "height in the chain; genesis is 0") => count(description);
export const ms = (description: string) => z.number().meta({ description: `${description}, in ms` });
export const flag = (description: string) => z.boolean().meta({ description });
export const validator = (description = "index in genesis") => count(description);
export const sentence = (description: string) => z.string().meta({ description });

export const builder = hash("account of whoever built all but the sealed lane; null: the proposer did").nullable();
export const paid = amount("what the builder paid for the block");

/** Every answer that is no success. */
export const failure = z
  .object({
    error: z.object({
      code: sentence("for programs"),
      message: sentence("what is wrong"),
      canRetry: flag("could the same request succeed later?"),
      advice: sentence("what to do"),
      retryAfterMs: ms("earlier it is no use").optional(),
      history: z
        .object({
          oldestHeight: height("the first height that this node still has"),
          holders: z
            .array(z.object({ oldestHeight: height("the first that it has"), addresses: z.array(sentence("multiaddr")) }))
            .meta({ description: "peers that have what was asked for" }),
          archives: z.array(sentence("URL")).meta({ description: "RPCs of archives, as the operator names them" }),
        })
        .optional()
        .meta({ description: "with `pruned`" }),
    }),
  })
  .meta({ id: "Failure" });

export const refusal = z
  .object({
    code: sentence("why, for programs"),
    canRetry: flag("may the same bytes be accepted later?"),
    advice: sentence("what to do"),
    retryAfterMs: ms("earlier it is no use").optional(),
  })
  .meta({ id: "Refusal" });

export const durations = z
  .object({
    count: count("how many were measured"),
    sumMs: ms("all together"),
    p50Ms: ms("half of them took no longer").optional(),
    p99Ms: ms("all but a hundredth took no longer").optional(),
    histogram: z.object({
      boundsMs: z.array(z.number()).meta({ description: "upper bounds, ascending" }),
      counts: z.array(z.int()).meta({ description: "how many lie between a bound and the one before" }),
    }),
  })
  .meta({ id: "Durations" });

export const lane = z.enum(["sealed", "bundle", "open"]).meta({ description: "which part of the block it stands in" });
