/** Routes that submit transactions, report their status, and show their contents. */

import { TRANSACTION_BYTES_MAX, TRANSACTION_OPERATIONS_MAX } from "../limits.ts";
import { t } from "../schema/index.ts";
import { defineRoute, parameter } from "./route.ts";
import {
  accountParameter,
  blockHash,
  builtBy,
  component,
  count,
  documentedAs,
  hashParameter,
  height,
  LIST_MAX,
  lane,
  nextPage,
  pageSize,
  refusal,
  result,
  timestamp,
  transactionHash,
} from "./values.ts";

/** The longest that a node holds a request for a transaction's status. */
export const WAIT_MS_MAX = 60_000;
export const HISTORY_PAGE_MAX = 100;
/** W2: while admission control rejects transactions, a node does not read a longer submission. */
export const ALWAYS_READ_BYTES_MAX = 16 * 1024;

const OCTETS = { type: "string", format: "binary" };
const TOO_LARGE = "the body exceeds its limit";
const hash = transactionHash;
const index = count.describe("position in the block");
const accepted = t.object({ hash, status: t.literal("accepted") });

export const submitRoute = defineRoute({
  method: "POST",
  path: "/v1/transactions",
  summary: "Submit a transaction. A refused one gives the code of its refusal: with 503 if a retry may succeed, otherwise with 422",
  body: { "application/octet-stream": OCTETS, "application/json": component("SignedTransaction") },
  status: 202,
  response: accepted,
  errors: { tooLarge: TOO_LARGE, unsupportedType: "the content type is neither of the two" },
});

export const refusedInBatch = t.object({
  hash: t.optional(hash).describe("missing if the bytes could not be parsed"),
  status: t.literal("refused"),
  ...refusal.shape,
});

export const submitBatchRoute = defineRoute({
  method: "POST",
  path: "/v1/transactions/batch",
  summary: "Submit several transactions in the TransactionBatch encoding",
  body: { "application/octet-stream": OCTETS },
  response: t.object({ results: t.list(t.union("status", accepted, refusedInBatch), LIST_MAX).describe("in the order of the batch") }),
  errors: { tooLarge: TOO_LARGE },
});

export const finalTransaction = t.object({
  hash,
  status: t.literal("final"),
  height,
  index,
  blockHash,
  ...result,
  lane,
  position: count.describe("in the lane"),
  ...builtBy,
  advice: t.optional(t.string).describe("what to do about the first failure; only on chains with declared modules"),
});

const unknown = t.object({
  hash,
  status: t.literal("unknown"),
  dropped: t.optional(refusal),
  oldestHeight: t.optional(height).describe("on a node that has pruned blocks: the transaction may be final below this height"),
});
const pending = t.object({
  hash,
  status: t.literal("pending"),
  expiryHeight: t.optional(height).describe("the last height at which it may be ordered"),
});
const ordered = t.object({ hash, status: t.literal("ordered"), height, index });

/** CL35: the message of a "notFound" that may pass. Released clients need that code, and released nodes send this text. */
export const NOT_FINAL_MESSAGE = "this transaction is not final here";

export const transactionRoute = defineRoute({
  method: "GET",
  path: "/v1/transactions/:hash",
  summary: "The status of a transaction. With `waitMs` the node responds once it is final, or after that time",
  parameters: {
    hash: hashParameter,
    waitMs: parameter(t.integer(0, WAIT_MS_MAX).describe("how long to wait for the transaction to become final"), {
      default: 0,
      error: `waitMs is not a whole number from 0 to ${WAIT_MS_MAX}`,
    }),
  },
  advice: "send the hash that submit returned; waitMs may be left out",
  response: t.union("status", unknown, pending, ordered, finalTransaction).named("TransactionStatus"),
});

const term = documentedAs(t.json, { anyOf: [{ type: "string" }, { type: "integer" }, { enum: [true, false] }] });

export const operationFields = t.object({
  kind: t.string,
  flags: count.describe("1: linked to the next operation"),
  index: count.describe("of a pending transfer"),
  asset: count,
  account: t.account,
  amount: t.u128,
  reference: count.describe("of a pending transfer"),
  terms: t.optional(t.record(term, 256)).describe("the fields of an operation on markets, or of a declared module"),
  slots: t.optional(count).describe("of a declared module's operation, whose kind is MODULE.OPERATION: how many 64-byte slots it takes"),
});

export const executedOperation = t.object({
  position: count.describe("in its transaction"),
  ...operationFields.shape,
  code: t.nullable(count).describe("0 is success; null: it did not run"),
  codeName: t.nullable(t.string),
  advice: t.optional(t.string).describe("what to do about its failure; only on chains with declared modules"),
});

export const transactionContents = t.object({
  height,
  index,
  timeMs: timestamp,
  hash,
  lane,
  sender: t.nullable(t.account),
  code: result.code,
  codeName: result.codeName,
  operations: t
    .nullable(t.list(executedOperation, TRANSACTION_OPERATIONS_MAX))
    .describe("in a history: all if the account sent them, otherwise those that name it; null: not readable"),
  operationCount: t.nullable(count),
});

const time = t.nullable(t.number);
const times = t.object({
  accepted: time.describe("a client submitted it to this node"),
  listed: time.describe("this node first put the sealed transaction on an inclusion list"),
  proposed: time,
  certified: time.describe("its block had the votes of a quorum"),
  final: time.describe("its block had the commit votes of a quorum"),
  opened: time.describe("this node decrypted the sealed transaction"),
  executed: time,
});

export const detailsRoute = defineRoute({
  method: "GET",
  path: "/v1/transactions/:hash/details",
  summary: "The contents of a final transaction, and when it reached each stage",
  parameters: { hash: hashParameter },
  advice: "send the hash that submit returned",
  response: t
    .object({
      ...transactionContents.shape,
      encoded: t.nullable(t.hex(TRANSACTION_BYTES_MAX)).describe("as submitted; its SHA-256 is the hash; null: it came in a bundle"),
      times: times.describe("in ms since 1970; null: this node did not see it, or no longer remembers"),
    })
    .named("TransactionDetails"),
  errors: { notFound: "the transaction is not final on this node" },
});

export const historyRoute = defineRoute({
  method: "GET",
  path: "/v1/accounts/:id/history",
  summary: "The transactions that an account sent or that name it, the newest first",
  parameters: {
    id: accountParameter("an account is 64 lower-case hex digits"),
    before: parameter(t.matching(/^[1-9]\d{0,11}-\d{1,5}$/).describe("`next` of the previous page"), {
      isOptional: true,
      error: "before must be what `next` of an earlier page was",
    }),
    count: pageSize(HISTORY_PAGE_MAX, 50),
  },
  advice: "for example /v1/accounts/<key>/history?count=20",
  response: t
    .object({
      account: t.account,
      toHeight: height.describe("the last height that is indexed"),
      transactions: t.list(transactionContents, 1_024),
      next: nextPage,
    })
    .named("History"),
  errors: { notFound: "the node keeps no history" },
});
