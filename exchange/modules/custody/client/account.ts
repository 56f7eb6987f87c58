/** An account cancels a withdrawal (CU16), names its exit address (CU18), or covers a deficit (CU22). */

import { asInput } from "../../../../client/modules/assets.ts";
import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions, ReadOptions, Receipt } from "../../../../client/modules/interface.ts";
import { accountOf } from "../../../../client/modules/session.ts";
import type { Decimal } from "../../../../types/assets/units.ts";
import { parseAddress } from "../crypto/address.ts";
import { lacksExits } from "../versions.ts";
import { addressBytesOf, addressOf, type EvmAddress } from "../wire/terms.ts";
import { type CustodyContext, hashOf, UNREAD, versionOf } from "./context.ts";
import { unitsOf } from "./customer.ts";
import { proveTerms } from "./reads.ts";

export async function cancel({ client, raw }: CustodyContext, id: string, options?: OperationOptions): Promise<Receipt> {
  return await client.send([raw.operations.cancel({ id: hashOf(id, "id") })], options);
}

export async function setExit({ client, raw }: CustodyContext, given: string | undefined, options?: OperationOptions): Promise<Receipt> {
  const address = given === undefined ? new Uint8Array(0) : addressBytesOf(asInput(() => parseAddress(given, "the exit address")));
  return await client.send([raw.operations.setExit({ address })], options);
}

export async function exit(
  context: CustodyContext,
  { account: named, ...options }: ReadOptions & { readonly account?: string | undefined } = {},
): Promise<EvmAddress | undefined> {
  const account = accountOf(context.session, named);
  if (lacksExits(await versionOf(context, options))) return undefined;
  const { value } = orThrow(await context.raw.exits.prove({ account }, options), UNREAD);
  return value && addressOf(value.address);
}

export async function cover(context: CustodyContext, given: Decimal | bigint, options?: OperationOptions): Promise<Receipt> {
  const terms = await proveTerms(context, { signal: options?.signal });
  const amount = unitsOf(terms, given);
  if (amount <= 0n) throw inputError("Cover more than 0.");
  return context.client.send([context.raw.operations.cover({ amount })], { ...options, debits: [terms.asset] });
}
