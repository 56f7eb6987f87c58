/** What the methods of `client.custody` share: the module's own client, its proven terms, and amounts with their symbol. */

import "../../../client/codecs.ts";

import type { AmountView } from "../../../client/modules/amounts.ts";
import type { Client } from "../../../client/modules/client.ts";
import { inputError, orThrow, show } from "../../../client/modules/errors.ts";
import type { ModuleClient, ReadOptions } from "../../../client/modules/interface.ts";
import type { Session } from "../../../client/modules/session.ts";
import { formatUnits } from "../../../types/assets/units.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { CustodyParameters, custody } from "../api.ts";
import { addressOf, quorumOf, type Witness } from "../wire/terms.ts";
import type { Deployment } from "../wire/typed_data.ts";

export interface CustodyContext {
  readonly client: Client;
  readonly session: Session;
  readonly raw: ModuleClient<typeof custody>;
}

export interface CustodyAsset {
  readonly asset: number;
  readonly symbol: string;
  readonly decimals: number;
}

export interface CustodyTerms extends Deployment, CustodyAsset {
  /** It is paid beside the amount of each withdrawal. */
  readonly withdrawalFee: AmountView;
  readonly feeAccount: AccountId;
  /** The most that one withdrawal may take. */
  readonly withdrawalMax: AmountView;
  readonly witnesses: readonly Witness[];
  readonly quorum: number;
}

export const UNREAD = { what: "Custody could not be read" } as const;

export const amountOf = ({ asset, symbol, decimals }: CustodyAsset, units: bigint): AmountView => ({
  asset,
  symbol,
  units,
  text: `${formatUnits(units, decimals)} ${symbol}`,
});

export async function termsOf(
  { client }: CustodyContext,
  stored: Omit<CustodyParameters, "witnesses" | "repair" | "repairCount" | "repairHash">,
  witnesses: readonly Witness[],
): Promise<CustodyTerms> {
  const asset = { asset: stored.asset, symbol: (await client.asset(stored.asset)).symbol, decimals: stored.decimals };
  return {
    ...asset,
    evmChainId: stored.evmChainId,
    contract: addressOf(stored.contract),
    withdrawalFee: amountOf(asset, stored.withdrawalFee),
    feeAccount: stored.feeAccount,
    withdrawalMax: amountOf(asset, stored.withdrawalMax),
    witnesses,
    quorum: quorumOf(witnesses.length),
  };
}

/** For a row or an output that exists as soon as the module is active. */
export function required<Value>(value: Value | undefined): Value {
  if (value !== undefined) return value;
  const advice = "The node has no state of the custody module yet. Try again, or ask another node.";
  return orThrow<never>({ ok: false, reason: "behind", advice }, UNREAD);
}

export async function stateOf({ raw }: CustodyContext, options: ReadOptions | undefined) {
  const { value, height } = orThrow(await raw.status({}, options), UNREAD);
  return { ...required(value), height };
}

/** Takes 32 bytes in hex, with or without "0x". Throws ClientError "badInput". */
export function hashOf(given: string, name: string): string {
  const [, digits] = (typeof given === "string" && /^\s*(?:0x)?([0-9a-f]{64})\s*$/i.exec(given)) || [];
  if (digits === undefined) throw inputError(`\`${name}\` must be 64 hex digits, not ${show(given)}.`);
  return digits.toLowerCase();
}
