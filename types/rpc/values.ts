/** Values that several RPC routes share, and the body of every error. */

import { type AccountId, type BlockHash, Height, type TimestampMs, type TransactionHash } from "../ids.ts";
import { TRANSACTION_OPERATIONS_MAX, VALIDATORS_MAX } from "../limits.ts";
import { type JsonSchema, type Schema, t } from "../schema/index.ts";
import { MISSING_NAMES } from "./missing.ts";
import { parameter } from "./route.ts";

/** Bounds a list whose length the protocol does not limit, such as peers or open orders. */
export const LIST_MAX = 65_536;
/** The highest height, view or time that a request may name. */
export const HEIGHT_MAX = 999_999_999_999_999;
const ENCODING_BYTES_MAX = 4_096;
/** The holdings of a subaccount have the longest proofs. */
const PROOF_BYTES_MAX = 2 * 1024 * 1024;

/** The same schema, with another description in the OpenAPI document. */
export const documentedAs = <S extends Schema<unknown>>(schema: S, jsonSchema: JsonSchema): S => ({ ...schema, jsonSchema });
/** Says in the OpenAPI document that an object has further fields, which depend on its `type`. */
export const extensible = <S extends Schema<unknown>>(schema: S): S =>
  documentedAs(schema, { ...schema.jsonSchema, additionalProperties: {} });
/** A schema that the node adds to the components of its OpenAPI document. */
export const component = (name: string): JsonSchema => ({ $ref: `#/components/schemas/${name}` });

export const count = t.integer();
export const height = t.integer<Height>();
export const validator = count.describe("validator index");
export const validators = t.list(validator, VALIDATORS_MAX);
export const blockHash = t.id<BlockHash>();
export const transactionHash = t.id<TransactionHash>();
/** Times are documented as numbers, also those that are always whole. */
export const wholeMs = documentedAs(count, { type: "number" });
export const timestamp = documentedAs(t.integer<TimestampMs>(), { type: "number", description: "ms since 1970" });

export const encodedHeader = t.hex(ENCODING_BYTES_MAX).describe("encoded block header");
export const encodedCertificate = t.hex(ENCODING_BYTES_MAX).describe("encoded commit certificate over that header");
/** FF14: the parameter `fast` of the routes that can show a fast certificate. */
export const fast = parameter(t.integer(0, 1).describe("1: a fast certificate may stand in for the commit certificate"), {
  isOptional: true,
  error: "fast must be 0 or 1",
});
/** The input of such a route. */
export interface FastChoice {
  readonly fast?: number | undefined;
  /** CL32: 1 asks for no header. Only the route of an account has it. */
  readonly stale?: number | undefined;
}
/** A proof against the state root in a header, and the certificate that makes the header final. */
export const certifiedProof = t.object({ proof: t.hex(PROOF_BYTES_MAX), header: encodedHeader, certificate: encodedCertificate });

export const lane = t.literal("sealed", "bundle", "open").describe("the part of the block that holds the transaction");
export const builtBy = {
  builder: t.nullable(t.account).describe("who built all of the block but its sealed lane; null: the proposer"),
  paid: t.u128.describe("what the builder paid for the block"),
};
export const result = {
  code: count.describe("result code; 0 is success"),
  codeName: t.string,
  operationCodes: t.list(count, TRANSACTION_OPERATIONS_MAX).describe("one for each operation; empty if none ran"),
  operationCodeNames: t.list(t.string, TRANSACTION_OPERATIONS_MAX),
};

export const accountParameter = (error: string) => parameter(t.id<AccountId>().describe("an account id"), { error });
export const hashParameter = parameter(transactionHash.describe("the hash of the transaction"), {
  error: "the hash is not 64 lower-case hex digits",
});
export const pageSize = (maximum: number, byDefault: number, name = "count") =>
  parameter(t.integer(1, maximum).describe("how many to return at most"), {
    default: byDefault,
    error: `${name} must be a number from 1 to ${maximum}`,
  });
export const nextPage = t.nullable(t.string).describe("`before` of the next page; null: this is the last one");

export const refusal = t
  .object({
    code: t.string.describe("the reason, for programs"),
    canRetry: t.bool.describe("whether the same request may succeed later"),
    advice: t.string.describe("what to do"),
    retryAfterMs: t.optional(wholeMs).describe("how long to wait before a retry"),
  })
  .named("Refusal");

const historyHint = t.object({
  oldestHeight: height.describe("the lowest height that this node still has"),
  holders: t.list(t.object({ oldestHeight: height, addresses: t.list(t.string, LIST_MAX) }), LIST_MAX).describe("peers that have it"),
  archives: t.list(t.string, LIST_MAX).describe("RPC URLs of the archive nodes that the operator names"),
});

export const failure = t
  .object({
    error: t.object({
      ...refusal.shape,
      message: t.string,
      missing: t.optional(t.string).describe(`with \`notFound\`: what does not exist, one of ${MISSING_NAMES.join(", ")}`),
      history: t.optional(historyHint).describe("with `pruned`"),
    }),
  })
  .named("Failure");

export const PRUNED = "the node has pruned that height; `error.history` says who may still have it";

/** A height and the index of an event in it. */
export const eventPositionParameter = parameter(
  t.matching(/^(0|[1-9]\d{0,14})\.(0|[1-9]\d{0,6})$/).describe("height.index, as in 1200.3"),
  {
    error: "a place is a height and the number of an event in it, such as 1200.3",
  },
);

export interface EventPosition {
  readonly height: Height;
  /** Among the events of that height. */
  readonly index: number;
}

/** `text` is a value of `eventPositionParameter`. */
export function parseEventPosition(text: string): EventPosition {
  const [height = 0, index = 0] = text.split(".").map(Number);
  return { height: Height.of(height), index };
}
