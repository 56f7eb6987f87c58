/** HO11 The free messages of validators: which ones the chain takes (MK41), and which ones a validator owes (MK42). */

import type { Duty } from "../../../../ledger/modules/interface.ts";
import { concatBytes, toHex } from "../../../../types/bytes.ts";
import { createBoundedMap } from "../../../../types/collections/bounded_map.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { KeyHolder } from "../../../../types/sealing/key_holder.ts";
import type { RequestRecord } from "../api.ts";
import { findAmount } from "../crypto/discrete_log.ts";
import { encodeIntegers, POINT_BYTES, partsOf } from "../wire/lists.ts";
import { POOL_ACCOUNTS_MAX, POSITION_LOTS_LIMIT } from "../wire/terms.ts";
import { countersOf, type HiddenContext, ONLY } from "./context.ts";
import { sharedPointsOf } from "./openings.ts";

/** A validator works on so many requests at a time, the oldest first. */
const REQUESTS_AT_ONCE = 16;
const AMOUNT_RANGE = { min: -BigInt(POSITION_LOTS_LIMIT), max: BigInt(POSITION_LOTS_LIMIT) };

const sequenceOf = (request: number, step: "share" | "reveal"): number => 2 * request + (step === "share" ? 0 : 1);

/** The sequence number under which the sender's message is free. A validator may be a few blocks ahead of the node that is asked, so a
 *  message for a step that has not begun here is free too. */
export function freeSequenceOf(
  context: HiddenContext,
  message: { readonly request: number; readonly sharing?: number },
): number | undefined {
  const { tables, sender } = context;
  const { request, sharing } = message;
  const step = sharing === undefined ? "reveal" : "share";
  const holder = tables.holders.get({ validator: sender.id });
  if (holder === undefined || (step === "share" && sharing !== tables.keys.get(ONLY)?.sharing)) return undefined;
  const record = tables.requests.get({ request });
  const ahead = request - countersOf(context).requests;
  if (record === undefined) return ahead > 0 && ahead <= POOL_ACCOUNTS_MAX ? sequenceOf(request, step) : undefined;
  if (step === "reveal" && !record.isCombined) return sequenceOf(request, step);
  const isOver = (step === "share" && record.isCombined) || tables.shares.has({ request, index: holder.index });
  return isOver ? undefined : sequenceOf(request, step);
}

/** Reads only the table of requests, so a validator keeps nothing that a crash could lose or bring back. */
export function createDuties(context: HiddenContext): (holder: KeyHolder) => readonly Duty[] {
  const { tables } = context;
  const found = createBoundedMap<string, { readonly amount: bigint | undefined }>(1_024);

  function amountsOf({ commitments }: RequestRecord): bigint[] | undefined {
    const amounts = partsOf(commitments, POINT_BYTES).map((point) => {
      if (!found.has(toHex(point))) found.set(toHex(point), { amount: findAmount(point, AMOUNT_RANGE) });
      return found.get(toHex(point))?.amount;
    });
    return amounts.every((amount) => amount !== undefined) ? amounts : undefined;
  }

  return ({ validator, shareOf }) => {
    const index = tables.requests.count === 0 ? undefined : tables.holders.get({ validator: validator as AccountId })?.index;
    if (index === undefined) return [];
    const sharing = tables.keys.get(ONLY)?.sharing ?? 0;
    const { entries } = tables.requests.list({ limit: REQUESTS_AT_ONCE });
    const owed = entries.filter(({ key }) => !tables.shares.has({ ...key, index }));
    return owed.map(({ key: { request }, value }): Duty => {
      const operation = value.isCombined ? "reveal" : "share";
      const make: Duty["make"] = () => {
        if (value.isCombined) {
          const amounts = amountsOf(value);
          return amounts && { request, amounts: encodeIntegers(amounts) };
        }
        const { shares, proof } = shareOf(sharedPointsOf(value));
        return { request, sharing, proof, shares: concatBytes(shares) };
      };
      return { operation, sequence: sequenceOf(request, operation), height: value.height, make };
    });
  };
}
