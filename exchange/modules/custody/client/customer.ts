/** What a customer sends: a withdrawal (CU6), and the retry of a credit that waits (CU4). */

import type { AmountView } from "../../../../client/modules/amounts.ts";
import { asInput } from "../../../../client/modules/assets.ts";
import { checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type { OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { accountOf } from "../../../../client/modules/session.ts";
import { openAccount } from "../../../../client/operations.ts";
import { type Decimal, parseUnits } from "../../../../types/assets/units.ts";
import { parseAddress } from "../crypto/address.ts";
import { hasFeeLimits } from "../versions.ts";
import { addressBytesOf, type EvmAddress } from "../wire/terms.ts";
import { amountOf, type CustodyContext, type CustodyTerms, refusal, UNREAD } from "./context.ts";
import { proveTerms } from "./reads.ts";

export interface WithdrawalRequest {
  /** An EVM address. If it has both cases, its checksum must hold (EIP-55). */
  readonly to: string;
  /** What arrives there: a decimal such as "12.50" or "12.50 USD", or a bigint of smallest units. */
  readonly amount: Decimal | bigint;
  /** The withdrawal fails rather than pay a higher fee. Default: the present fee. */
  readonly feeMax?: Decimal | bigint | undefined;
}

export interface WithdrawalReceipt extends Receipt {
  /** One node's word. Undefined if no node gave it; `withdrawals` then lists it under the receipt's hash. */
  readonly id: string | undefined;
  readonly to: EvmAddress;
  readonly amount: AmountView;
  readonly fee: AmountView;
}

export async function withdraw(
  context: CustodyContext,
  request: WithdrawalRequest,
  options?: OperationOptions,
): Promise<WithdrawalReceipt> {
  checkKeys(request, ["to", "amount", "feeMax"], 'withdraw({ to: "0x…", amount: "100" })');
  const to = asInput(() => parseAddress(request.to, "the recipient"));
  const terms = await proveTerms(context, { signal: options?.signal });
  if (to === terms.contract) throw inputError("That is the address of the custody contract. Give the address of your wallet.");
  if (to === terms.token) throw inputError("That is the address of the token. Give the address of your wallet.");
  const amount = amountOf(terms, unitsOf(terms, request.amount));
  if (amount.units <= 0n) throw inputError("Withdraw more than 0.");
  if (amount.units > terms.withdrawalMax.units) throw inputError(`One withdrawal takes at most ${terms.withdrawalMax.text}. Split it.`);
  const feeMax = unitsOf(terms, request.feeMax ?? terms.withdrawalFee.units);
  if (feeMax < terms.withdrawalFee.units) throw refusal("feeAboveMax");
  const { operations } = context.raw;
  const fields = { to: addressBytesOf(to), amount: amount.units };
  const operation = hasFeeLimits(terms.version) ? operations.withdrawWithin({ ...fields, feeMax }) : operations.withdraw(fields);
  const receipt = await context.client.send([operation], { ...options, debits: [terms.asset] });
  const { id, fee = terms.withdrawalFee.units } = (await eventOf(context, receipt)) ?? {};
  return { ...receipt, id, to, amount, fee: amountOf(terms, fee) };
}

export async function retry(
  context: CustodyContext,
  { account: named, ...options }: OperationOptions & { readonly account?: string | undefined } = {},
): Promise<Receipt> {
  const { client, session, raw } = context;
  const { signal } = options;
  const account = accountOf(session, named);
  const { waiting = 0n } = orThrow(await raw.credits.get({ account }, { signal }), UNREAD).value ?? {};
  if (waiting === 0n) throw inputError(`No deposit waits for ${account}.`);
  const { asset } = await proveTerms(context, { signal });
  // In the fee asset the credit pays for the opening. In another one the sender does.
  const isOwnOpening = asset === (await client.chain()).genesis.parameters.feeAsset;
  const { available } = await client.read((rpc) => rpc.account({ account, asset }, { nonces: 0, signal }));
  const opening = available !== undefined || isOwnOpening ? [] : [openAccount({ account, asset })];
  return client.send([...opening, raw.operations.retry({ account })], options);
}

export function unitsOf({ symbol, decimals }: CustodyTerms, given: WithdrawalRequest["amount"]): bigint {
  if (typeof given === "bigint") return given;
  const [, decimal = given, named = symbol] = (typeof given === "string" && /^\s*(\S+)\s+(\S.*?)\s*$/.exec(given)) || [];
  if (named.toUpperCase() !== symbol.toUpperCase()) throw inputError(`Custody pays out ${symbol}, not ${show(named)}.`);
  return asInput(() => parseUnits(decimal, decimals));
}

/** The withdrawal has happened, so a failure of this read must not look like its own. */
async function eventOf({ raw, session }: CustodyContext, { hash, height }: Receipt) {
  const page = await raw.events.withdrawn({ where: { account: accountOf(session, undefined) }, height, count: 100 });
  return page.ok ? page.value.events.find(({ transaction }) => transaction === hash)?.fields : undefined;
}
