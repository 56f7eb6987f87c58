/** What the methods of `client.custody` share: the module's own client, its proven terms, and amounts with their symbol. */

import { hasControls } from "../versions.ts";
import "../../../../client/codecs.ts";

import type { AmountView } from "../../../../client/modules/amounts.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { ModuleClient, ReadOptions } from "../../../../client/modules/interface.ts";
import type { Session } from "../../../../client/modules/session.ts";
import { moduleVersion } from "../../../../client/modules/versions.ts";
import { formatUnits } from "../../../../types/assets/units.ts";
import type { AccountId, Height } from "../../../../types/ids.ts";
import { type CustodyParameters, type CustodyState, custody } from "../api.ts";
import { NO_CONTROLS, presentFeeOf } from "../wire/books.ts";
import { AMOUNT_LIMIT, addressOf, type EvmAddress, quorumOf, type Witness } from "../wire/terms.ts";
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
  /** Of the module on this chain. */
  readonly version: number;
  /** Undefined unless a plan has named it. */
  readonly token: EvmAddress | undefined;
  /** Whether the contract can void a withdrawal. */
  readonly canVoid: boolean;
  /** What a withdrawal pays beside its amount at present. It follows the cost of gas between the next two. */
  readonly withdrawalFee: AmountView;
  readonly withdrawalFeeMin: AmountView;
  readonly withdrawalFeeMax: AmountView;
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
  stored: Omit<CustodyParameters, "witnesses" | "repair" | "repairCount" | "repairHash"> &
    Pick<CustodyState, "version" | "quotedFee" | "canVoid">,
  witnesses: readonly Witness[],
): Promise<CustodyTerms> {
  const asset = { asset: stored.asset, symbol: (await client.asset(stored.asset)).symbol, decimals: stored.decimals };
  return {
    ...asset,
    evmChainId: stored.evmChainId,
    contract: addressOf(stored.contract),
    version: stored.version,
    token: stored.token.length === 0 ? undefined : addressOf(stored.token),
    canVoid: stored.canVoid,
    withdrawalFee: amountOf(asset, presentFeeOf(stored, stored.quotedFee)),
    withdrawalFeeMin: amountOf(asset, stored.withdrawalFee),
    withdrawalFeeMax: amountOf(asset, presentFeeOf(stored, AMOUNT_LIMIT)),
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

export const versionOf = ({ client }: CustodyContext, options: ReadOptions | undefined): Promise<number> =>
  moduleVersion(client, custody, { signal: options?.signal });

export async function stateOf(
  context: CustodyContext,
  options: ReadOptions | undefined,
): Promise<CustodyState & { readonly height: Height }> {
  const { raw } = context;
  if (hasControls(await versionOf(context, options))) {
    const { value, height } = orThrow(await raw.overview({}, options), UNREAD);
    return { ...required(value), height };
  }
  // Version 1 has no other query.
  const { value, height } = orThrow(await raw.status({}, options), UNREAD);
  const { feeAsset } = (await context.client.chain()).genesis.parameters;
  const witnesses = required(value).witnesses.map((each) => ({ ...each, quote: 0n, quotedAtMs: 0 }));
  return { ...NO_CONTROLS, ...required(value), witnesses, version: 1, feeAsset, heldCount: 0, withheld: 0n, height };
}

/** Takes 32 bytes in hex, with or without "0x". Throws ClientError "badInput". */
export function hashOf(given: string, name: string): string {
  const [, digits] = (typeof given === "string" && /^\s*(?:0x)?([0-9a-f]{64})\s*$/i.exec(given)) || [];
  if (digits === undefined) throw inputError(`\`${name}\` must be 64 hex digits, not ${show(given)}.`);
  return digits.toLowerCase();
}

/** The error with which the module would answer. */
export function refusal(reason: keyof typeof custody.errors): ClientError {
  const { advice } = custody.errors[reason];
  return new ClientError(`Nothing was sent (${reason}). ${advice}`, { type: "notSent", reason, advice });
}
