/** Answers about transactions and bundles. */

import * as z from "zod";
import { amount, builder, count, flag, hash, height, lane, paid, refusal, sentence, validator } from "./values.ts";

export const acceptedAnswer = z.object({ hash: hash("the transaction's"), status: z.literal("accepted") });

export const batchAnswer = z.object({
  results: z
    .array(
      z.union([
        acceptedAnswer,
        z.object({ hash: hash("missing where the bytes could not be read").optional(), status: z.literal("refused"), ...refusal.shape }),
      ]),
    )
    .meta({ description: "one for each transaction, in order" }),
});

const ofTransaction = { hash: hash("the transaction's") };

export const transactionAnswer = z
  .union([
    z.object({
      ...ofTransaction,
      status: z.literal("unknown"),
      dropped: refusal.optional().meta({ description: "why it left the pool" }),
      oldestHeight: height("where history was pruned: it may be final below this one").optional(),
    }),
    z.object({
      ...ofTransaction,
      status: z.literal("pending"),
      expiryHeight: height("the last one at which it may be ordered").optional(),
    }),
    z.object({ ...ofTransaction, status: z.literal("ordered"), height: height(), index: count("place in the block") }),
    z.object({
      ...ofTransaction,
      status: z.literal("final"),
      ...{ height: height(), index: count("place in the block"), blockHash: hash("the block's") },
      ...{ code: count("0: success"), operationCodes: z.array(z.int()), codeName: z.string(), operationCodeNames: z.array(z.string()) },
      ...{ lane, position: count("place in the lane"), builder, paid },
    }),
  ])
  .meta({ id: "TransactionStatus" });

export const acceptedBundleAnswer = z.object({ id: hash("the bundle's"), status: z.literal("accepted") });

/** Beside `type` and `message`, what that reason knows. */
const reason = z.looseObject({ type: sentence("for programs"), message: sentence("for people") });

export const bundleAnswer = z
  .union([
    z.object({ id: hash("the bundle's"), status: z.literal("pending"), last: reason.optional() }),
    z.object({
      ...{ id: hash("the bundle's"), status: z.literal("offered"), height: height() },
      ...{ sequence: count("of the bid"), value: amount("value of the bid") },
    }),
    z.object({
      ...{ id: hash("the bundle's"), status: z.literal("included"), height: height(), blockHash: hash("the block's") },
      group: count("in the block's bundle"),
    }),
    z.object({ id: hash("the bundle's"), status: z.literal("notIncluded"), reason }),
  ])
  .meta({ id: "BundleStatus" });

export const builderAnswer = z
  .object({
    account: hash("the builder's"),
    reason: reason.meta({ description: "why it builds, or does not" }),
    registered: z
      .object({
        ...{ bond: amount("bond"), feeRecipient: hash("account that gets its fees"), isActive: flag("may it build?") },
        endpoint: z.object({ address: z.string(), port: z.int() }).nullable(),
      })
      .nullable(),
    strategy: sentence("how it bids"),
    links: count("validators that take its bids"),
    ...{ bids: count("made"), resent: count("sent to another leader"), open: count("bids for blocks that are not final") },
    ...{ wins: count("blocks that it built"), losses: count("blocks that others built"), failed: count("bundles that did not open"), paid },
    bundles: z.object({ count: count("that wait"), bytes: count("their size") }),
    lastBid: z
      .object({
        ...{ height: height(), sequence: count("number"), value: amount("value"), leader: validator() },
        ...{ tailCount: count("open transactions"), bundleBytes: count("size of the bundle") },
      })
      .nullable(),
  })
  .meta({ id: "Builder" });
