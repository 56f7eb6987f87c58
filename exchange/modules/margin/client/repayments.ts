/** After a wrong index: who lost what (X284), and the repayment from an insurance fund (X283). */

import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../../client/modules/interface.ts";
import { idOf } from "../../../../client/modules/session.ts";
import { formatGrains, type TradedAsset } from "../../../client/catalog.ts";
import { type MarketName, SEND_KEYS } from "../../../client/markets/context.ts";
import { governAll } from "../../venue/client/govern.ts";
import type { AnnounceResult } from "../../venue/client/index.ts";
import { readState } from "../../venue/client/views.ts";
import { margin } from "../api.ts";
import { lacksFundPayments, storesRepayments } from "../versions.ts";
import { decodePayments, encodePayments, PAYMENTS_MAX, type Payment } from "../wire/repayments.ts";
import { grainsOf, type MarginContext, subaccountOf } from "./context.ts";
import { type LossesView, type LossQuery, readLosses } from "./losses.ts";

/** So many fit into one transaction, and take half of a key's announcements. */
const ACCOUNTS_MAX = 32 * PAYMENTS_MAX;
const READING = { what: "Earlier repayments could not be read" };
const ON_TOP = "To pay the row on top of that, add --allow-repaid, or allowRepaid: true in the SDK.";

export interface Repayment {
  /** The perpetual whose fund pays. */
  readonly market: MarketName;
  readonly payments: readonly { readonly owner: string; readonly subaccount: number; readonly amount: string }[];
  /** Also pays accounts that were repaid another amount before, or for which one is announced. Default: such a row is refused. */
  readonly allowRepaid?: boolean | undefined;
}

export interface RepaymentsClient {
  /** What each account lost or gained between two heights, against the true prices. */
  losses(query: LossQuery): Promise<LossesView>;
  /** The most that a perpetual's insurance fund can repay now. */
  repayable(market: MarketName): Promise<string>;
  /** For a key of the venue: pays up to 768 margin accounts from an insurance fund, or announces that, 24 in each announcement.
   *  The chain makes no payment twice. `total` is without those that it has made or that are announced, which `skipped` counts. */
  repay(repayment: Repayment & OperationOptions): Promise<AnnounceResult & { readonly total: string; readonly skipped: number }>;
}

type Comparison = Pick<Repayment, "allowRepaid"> & { readonly quote: TradedAsset };

export function repaymentsClientOf(context: MarginContext): RepaymentsClient {
  async function fundOf(name: MarketName) {
    const { market, quote, symbol } = (await context.contract(name)).market;
    const { value } = orThrow(await context.module.repayable({ market }), { what: "The insurance fund could not be read" });
    return { market, quote, symbol, repayable: value?.grains ?? 0 };
  }
  return {
    losses: (query) => readLosses(context, query),
    repayable: (name) => fundOf(name).then(({ quote, repayable }) => formatGrains(quote, repayable)),
    async repay(request) {
      checkKeys(
        request,
        ["market", "payments", "allowRepaid", ...SEND_KEYS],
        'repay({ market: "BTC-PERP", payments: [{ owner, subaccount, amount }] })',
      );
      const { market: name, payments: given, allowRepaid, ...how } = request;
      if (lacksFundPayments(await context.version()))
        throw inputError("A repayment needs version 2 of margin. Bring the chain up to date first.");
      const { market, quote, symbol, repayable } = await fundOf(name);
      const payments = await paymentsOf(context, given, quote);
      // The announcements come first, so that one which runs meanwhile is found as paid.
      const fresh = await unannouncedOf(context, payments, { quote, allowRepaid });
      const open = await unpaidOf(context, fresh, { quote, allowRepaid });
      if (open.size === 0) {
        const done = fresh.length < payments.length ? "announced or made" : "made";
        throw inputError(`These payments were ${done} already. To make one again on purpose, change its amount and add --allow-repaid.`);
      }
      const grains = [...open].reduce((sum, payment) => sum + BigInt(payment.grains), 0n);
      const total = formatGrains(quote, grains);
      if (grains > repayable)
        throw inputError(`The payments add up to ${total}, and the fund of ${symbol} can repay ${formatGrains(quote, repayable)} now.`);
      // A list keeps its paid rows, since the chain knows what it paid before version 5 only by the bytes of whole lists.
      const operations = Array.from({ length: Math.ceil(payments.length / PAYMENTS_MAX) }, (_, index) => index * PAYMENTS_MAX)
        .map((first) => payments.slice(first, first + PAYMENTS_MAX).filter((payment) => fresh.includes(payment)))
        .filter((list) => list.some((payment) => open.has(payment)))
        .map((list) => context.module.operations.repayFromFund({ market, asset: quote.asset, payments: encodePayments(list) }));
      return { ...(await governAll(context.client, operations, how)), total, skipped: payments.length - open.size };
    },
  };
}

/** Leaves out the payments that wait in an announcement for any fund, approved or not. */
async function unannouncedOf(context: MarginContext, payments: readonly Payment[], { quote, allowRepaid }: Comparison) {
  const { repayFromFund } = margin.operations;
  const waiting = (await readState(context.client)).announcements.flatMap(({ announcement, module, operation, payload }) => {
    const input = module === margin.id && operation === repayFromFund.number ? repayFromFund.decode(payload, 0) : undefined;
    return input?.asset === quote.asset ? (decodePayments(input.payments) ?? []).map((each) => ({ ...each, announcement })) : [];
  });
  return payments.filter(({ owner, subaccount, grains }) => {
    const own = waiting.filter((each) => each.owner === owner && each.subaccount === subaccount);
    if (own.some((each) => each.grains === grains)) return false;
    const [other] = own;
    if (other === undefined || allowRepaid === true) return true;
    throw inputError(
      `Announcement ${other.announcement} repays ${formatGrains(quote, other.grains)} to subaccount ${subaccount} of ${owner}. ` +
        `Have it struck, or remove the row. ${ON_TOP}`,
    );
  });
}

async function unpaidOf(
  context: MarginContext,
  payments: readonly Payment[],
  { quote, allowRepaid }: Comparison,
): Promise<ReadonlySet<Payment>> {
  const unpaid = new Set(payments);
  if (!storesRepayments(await context.version())) {
    if (allowRepaid === true || payments.length === 0 || !(await hasRepaid(context, quote))) return unpaid;
    throw inputError(
      "A fund has repaid before, and this version of margin does not record whom, so the rows cannot be compared. " +
        "Remove the paid rows, and add --allow-repaid, or allowRepaid: true in the SDK.",
    );
  }
  const { repayments } = context.module;
  for (const payment of payments) {
    const { owner, subaccount } = payment;
    const [earlier] = orThrow(await repayments.list({ prefix: { owner, subaccount }, count: 1 }), READING).value.entries;
    if (earlier === undefined) continue;
    if (orThrow(await repayments.get(payment), READING).value !== undefined) unpaid.delete(payment);
    else if (allowRepaid !== true)
      throw inputError(
        `Subaccount ${subaccount} of ${owner} was repaid ${formatGrains(quote, earlier.key.grains)} before. Remove its row. ${ON_TOP}`,
      );
  }
  return unpaid;
}

/** Whether the fund of any contract in this asset remembers a list. */
async function hasRepaid(context: MarginContext, { asset }: TradedAsset): Promise<boolean> {
  const { listings, fundStates } = context.module;
  for (const { market } of (await context.contracts()).filter((each) => each.asset === asset)) {
    const listing = orThrow(await listings.get({ market }), READING).value;
    const state = listing && orThrow(await fundStates.get({ subaccount: listing.fund }), READING).value;
    if (state !== undefined && state.paidLists.length > 0) return true;
  }
  return false;
}

async function paymentsOf(context: MarginContext, given: Repayment["payments"], quote: TradedAsset): Promise<readonly Payment[]> {
  if (!Array.isArray(given) || given.length === 0 || given.length > ACCOUNTS_MAX)
    throw inputError(`Give 1 to ${ACCOUNTS_MAX} payments at a time.`);
  const payments = new Map<string, Payment>();
  for (const payment of given) {
    checkKeys(payment, ["owner", "subaccount", "amount"], '{ owner, subaccount: 1, amount: "250" }');
    const id = { owner: idOf(payment.owner, "owner"), subaccount: subaccountOf(payment.subaccount, "subaccount") };
    const name = `subaccount ${id.subaccount} of ${id.owner}`;
    if (payments.has(name)) throw inputError(`There are two payments to ${name}.`);
    payments.set(name, { ...id, grains: grainsOf(quote, payment.amount, `amount for ${name}`) });
    // The chain would skip it.
    if ((await context.health(id))?.asset !== quote.asset) throw inputError(`There is no margin account in ${quote.symbol} at ${name}.`);
  }
  // The chain knows a list that it has paid by its bytes, so the order of the rows must not matter.
  return [...payments.keys()].sort().map((name) => payments.get(name) as Payment);
}
