/** Turns operations into the arguments of `announce` and back, and lists of keys into the field `keys` and back. */

import { concatBytes, fromHex, toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import { markets } from "../../../types/markets/declaration.ts";
import {
  decodeMarketOperation,
  encodeMarketOperation,
  MARKET_OPERATION_KINDS,
  type MarketOperation,
} from "../../../types/markets/market_operation.ts";
import type { ModuleApi, Values } from "../../../types/modules/declaration.ts";
import { OPERATION_BYTES, operationFromSsz, operationToSsz, operationType } from "../../../types/transactions/transaction.ts";

/** The arguments of `announce`. */
export interface Announced {
  readonly module: number;
  readonly operation: number;
  readonly payload: Uint8Array;
}

/** X13: the operations on markets that only the venue may send. */
export const VENUE_OPERATIONS = ["assetAdmit", "marketOpen", "marketSet"] as const;
export type VenueOperation = Extract<MarketOperation, { readonly type: (typeof VENUE_OPERATIONS)[number] }>;

/** The announcement of a declared module's operation. Throws a TypeError for arguments that do not fit its declaration. */
export function announcementOf<A extends ModuleApi, Name extends keyof A["operations"] & string>(
  api: A,
  name: Name,
  input: Values<A["operations"][Name]["fields"]>,
): Announced {
  const layout = api.operations[name];
  if (layout === undefined) throw new TypeError(`${api.name} has no operation "${name}"`);
  const error = layout.check(input);
  if (error !== undefined) throw new TypeError(`${api.name}.${name}: ${error}`);
  const payload = new Uint8Array(layout.bytes);
  layout.encode(input, payload, 0);
  return { module: api.id, operation: layout.number, payload };
}

/** The announcement of one of the venue's operations on markets. */
export function venueAnnouncementOf(operation: VenueOperation): Announced {
  const slot = encodeMarketOperation(operation);
  return { module: markets.id, operation: slot.kind, payload: operationType.serialize(operationToSsz(slot)) };
}

/** The reverse of `venueAnnouncementOf`. Undefined for any other announcement. */
export function venueOperationOf(announced: Announced): VenueOperation | undefined {
  // The last field of a slot is a safe integer, which a key's own bytes need not be.
  if (
    !isVenueSlot(announced) ||
    new DataView(Uint8Array.from(announced.payload).buffer).getBigUint64(OPERATION_BYTES - 8, true) >> 53n !== 0n
  )
    return undefined;
  return decodeMarketOperation(operationFromSsz(operationType.deserialize(announced.payload))) as VenueOperation | undefined;
}

/** Whether these are the bytes of one slot of a venue's operation, without flags. The markets check its fields when it runs. */
export function isVenueSlot({ module, operation, payload }: Announced): boolean {
  const isVenues = module === markets.id && VENUE_OPERATIONS.some((name) => MARKET_OPERATION_KINDS[name] === operation);
  return isVenues && payload.length === OPERATION_BYTES && payload[0] === operation && payload[1] === 0;
}

export const encodeKeys = (keys: readonly AccountId[]): Uint8Array => concatBytes(keys.map(fromHex));

export const decodeKeys = (bytes: Uint8Array): readonly AccountId[] =>
  Array.from({ length: Math.floor(bytes.length / 32) }, (_, index) => toHex<AccountId>(bytes.subarray(32 * index, 32 * index + 32)));

export const approversOf = ({ approvals }: { readonly approvals: number }, { keys }: { readonly keys: Uint8Array }): readonly AccountId[] =>
  decodeKeys(keys).filter((_, position) => ((approvals >> position) & 1) === 1);

/** X64: one to nine different keys, a threshold that they can reach, and a guardian. */
export function areSigners({
  keys,
  threshold,
  guardian,
}: {
  readonly keys: Uint8Array;
  readonly threshold: number;
  readonly guardian: string;
}): boolean {
  const ids = decodeKeys(keys);
  const areIds = keys.length === 32 * ids.length && [...ids, guardian].every((id) => /[^0]/.test(id));
  return areIds && new Set(ids).size === ids.length && threshold >= 1 && threshold <= ids.length;
}
