/** HO4 Requests to open sums of ciphertexts, the validators' shares, and the check of the amounts. HO10 The chain's record of the key. */

import { sha256 } from "../../../../crypto/hashes.ts";
import { bytesEqual, concatBytes, fromHex, toHex } from "../../../../types/bytes.ts";
import { type AccountId, ValidatorIndex } from "../../../../types/ids.ts";
import { VALIDATORS_MAX } from "../../../../types/limits.ts";
import { disputeTimeOf } from "../../../../types/modules/dispute_time.ts";
import type { KeySharing } from "../../../../types/sealing/key_holder.ts";
import type { HiddenInput, RequestRecord } from "../api.ts";
import { amountPoint, subtractPoints } from "../crypto/commitments.ts";
import { isIdentity } from "../crypto/points.ts";
import { combineShares, verifyShares } from "../crypto/shares.ts";
import { decodeIntegers, INTEGER_BYTES, POINT_BYTES, partsOf } from "../wire/lists.ts";
import { type AccountKey, count, entryOf, type HiddenContext, NO_BYTES, ONLY, type Outcome, WORK } from "./context.ts";

type Sums = Pick<RequestRecord, "commitments" | "points">;

const PAGE = 1_000;

/** The caller has checked HO3 for every ciphertext in the sums. Returns the request's number. */
export function requestOpening(context: HiddenContext, key: AccountKey, { commitments, points }: Sums): number {
  const { tables, block } = context;
  const request = count(context, "requests");
  const times = { height: block.height, sinceMs: disputeTimeOf(tables.clock) };
  tables.requests.put({ request }, { ...key, ...times, isCombined: isIdentity(points), commitments, points });
  context.emit.requested({ request, ...key, sums: commitments.length / POINT_BYTES });
  return request;
}

/** Does nothing if there is no such request. */
export function dropRequest(context: HiddenContext, request: number): void {
  if (context.tables.requests.delete({ request })) dropShares(context, request);
}

/** The points of which validators make shares. */
export const sharedPointsOf = ({ points }: Sums): Uint8Array[] => partsOf(points, POINT_BYTES).filter((point) => !isIdentity(point));

/** Records a new sharing, and returns whether its key is another one. Shares of the old sharing lie on another polynomial. */
export function noteSharing(context: HiddenContext, { key, holders }: KeySharing): boolean {
  const { tables } = context;
  const known = tables.keys.get(ONLY);
  const digest = toHex(sha256(concatBytes([key.publicKey, ...key.shareKeys, ...holders.map((holder) => fromHex(holder))])));
  if (known?.digest === digest) return false;
  const isSameKey = known?.key === toHex(key.publicKey);
  const sharing = { sharing: (known?.sharing ?? 0) + 1, digest, threshold: key.threshold };
  tables.keys.put(ONLY, { key: toHex(key.publicKey), ...sharing, listed: isSameKey ? known.listed : 0 });
  for (const entry of tables.holders.list({ limit: PAGE }).entries) tables.holders.delete(entry.key);
  for (const [index, holder] of holders.entries()) {
    tables.holders.put({ validator: holder as AccountId }, { index, shareKey: toHex(key.shareKeys[index] as Uint8Array) });
  }
  while (tables.shares.count > 0) for (const entry of tables.shares.list({ limit: PAGE }).entries) tables.shares.delete(entry.key);
  return !isSameKey;
}

/** A validator pays nothing, so false shares use up its one try, and are reported by an event instead of a code. */
export function share(context: HiddenContext, input: HiddenInput<"share">): Outcome {
  const { tables, sender } = context;
  const request = tables.requests.get({ request: input.request });
  if (request === undefined || request.isCombined) return "requestNotFound";
  const holder = tables.holders.get({ validator: sender.id });
  const keys = tables.keys.get(ONLY);
  if (holder === undefined || keys?.sharing !== input.sharing) return "notHolder";
  const key = { request: input.request, index: holder.index };
  if (tables.shares.has(key)) return "notHolder";
  const claimed = { shareKey: fromHex(holder.shareKey), points: sharedPointsOf(request), shares: partsOf(input.shares, POINT_BYTES) };
  const isTrue = input.shares.length % POINT_BYTES === 0 && verifyShares({ ...claimed, proof: input.proof });
  tables.shares.put(key, { shares: isTrue ? input.shares : NO_BYTES });
  if (!isTrue) context.emit.falseMessage({ request: input.request, validator: sender.id });
  const given = sharesOf(context, input.request).filter(({ value }) => value.shares.length > 0);
  if (given.length < keys.threshold) return "ok";
  const masks = combineShares(
    given.map(({ key, value }) => ({ validator: ValidatorIndex.of(key.index), shares: partsOf(value.shares, POINT_BYTES) })),
  );
  context.work.chargeAfter(WORK.combining * given.length * masks.length);
  const points = partsOf(request.points, POINT_BYTES);
  const unmasked = partsOf(request.commitments, POINT_BYTES).map((commitment, index) =>
    isIdentity(points[index] as Uint8Array) ? commitment : subtractPoints(commitment, masks.shift() as Uint8Array),
  );
  tables.requests.put({ request: input.request }, { ...request, isCombined: true, commitments: concatBytes(unmasked) });
  dropShares(context, input.request);
  return "ok";
}

/** Calls `use` if the amounts are those of the request. False ones from a validator use up its one free try. */
export function reveal(context: HiddenContext, input: HiddenInput<"reveal">, use: (key: AccountKey, amounts: number[]) => void): Outcome {
  const { tables, sender } = context;
  const request = tables.requests.get({ request: input.request });
  if (request?.isCombined !== true) return "requestNotFound";
  const points = partsOf(request.commitments, POINT_BYTES);
  const amounts = decodeIntegers(input.amounts);
  const isWhole = input.amounts.length === points.length * INTEGER_BYTES;
  if (isWhole && amounts.every((amount, index) => bytesEqual(amountPoint(amount), points[index] as Uint8Array))) {
    dropRequest(context, input.request);
    count(context, "opened", amounts.length);
    use({ pool: request.pool, owner: request.owner }, amounts.map(Number));
    return "ok";
  }
  if (!tables.holders.has({ validator: sender.id })) return "wrongAmounts";
  tables.shares.put({ request: input.request, index: entryOf(tables.holders, { validator: sender.id }).index }, { shares: NO_BYTES });
  context.emit.falseMessage({ request: input.request, validator: sender.id });
  return "ok";
}

function sharesOf({ tables }: HiddenContext, request: number): ReturnType<HiddenContext["tables"]["shares"]["list"]>["entries"] {
  return tables.shares.list({ from: { request, index: 0 }, limit: VALIDATORS_MAX }).entries.filter(({ key }) => key.request === request);
}

function dropShares(context: HiddenContext, request: number): void {
  const shares = sharesOf(context, request);
  for (const { key } of shares) context.tables.shares.delete(key);
  context.work.chargeAfter(2 * WORK.row * shares.length);
}
