/** MK44: a statement with its proof as bytes, for the verifier. Jobs are made by the handlers and never stored or sent to a peer. */

import { asciiBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { decodeUtf8 } from "../../../../types/schema/utf8.ts";
import type { Statement } from "../crypto/statements.ts";
import { verifyStatement } from "../crypto/verify.ts";

export interface Job {
  readonly statement: Statement;
  readonly proof: Uint8Array;
}

export const encodeJob = (job: Job): Uint8Array => asciiBytes(JSON.stringify(job, tagValue));

export const decodeJob = (bytes: Uint8Array): Job => JSON.parse(decodeUtf8(bytes) ?? "", untagValue) as Job;

export function verifyJob(bytes: Uint8Array): boolean {
  const { statement, proof } = decodeJob(bytes);
  return verifyStatement(statement, proof);
}

/** No text of a statement has a colon. */
function tagValue(_: string, value: unknown): unknown {
  if (typeof value === "bigint") return `n:${value}`;
  return value instanceof Uint8Array ? `x:${toHex(value)}` : value;
}

function untagValue(_: string, value: unknown): unknown {
  if (typeof value !== "string" || value[1] !== ":") return value;
  return value[0] === "n" ? BigInt(value.slice(2)) : fromHex(value.slice(2));
}
