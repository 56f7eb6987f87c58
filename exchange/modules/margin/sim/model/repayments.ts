/** The model of repayments from an insurance fund (X283), and of its withdrawal (X335). */

import { sha256 } from "../../../../../crypto/hashes.ts";
import { decodePayments } from "../../wire/repayments.ts";
import { divideUp, equityOf, MILLION, notionalOf, openInterestValueOf, sum } from "./amounts.ts";
import { addHeld, credit } from "./changes.ts";
import type { Input, Model, Result } from "./store.ts";

export function repayFromFund(model: Model, { market, asset, payments }: Input<"repayFromFund">): Result {
  const { store, context } = model;
  if (!context.venue.isApproved()) return "notApproved";
  const contract = store.contractOf(market);
  if (contract === undefined) return "contractNotFound";
  const { fund, pool } = contract;
  if (pool.asset !== asset) return "wrongAsset";
  const listed = decodePayments(payments);
  if (listed === undefined) return "badAmount";
  if (contract.status !== "live") return "contractNotActive";
  const traders = store.accounts.filter((account) => account.pool === pool && account.mode !== "fund");
  const payable = listed.flatMap(({ owner, subaccount, grains }) =>
    traders.filter(({ id }) => id.owner === owner && id.subaccount === subaccount).map((account) => ({ account, grains: BigInt(grains) })),
  );
  if (payable.length === 0) return "noMarginAccount";
  const isRepaid = ({ account: { id }, grains }: (typeof payable)[number]): boolean =>
    store.repayments.some((each) => each.owner === id.owner && each.subaccount === id.subaccount && each.grains === grains);
  const paid = payable.filter((each) => !isRepaid(each));
  if (paid.length === 0) return "alreadyRepaid";

  const { timeMs } = context.block;
  const running = fund.repayments && fund.repayments.repaidUntilMs > timeMs ? fund.repayments : undefined;
  const renewed = { repaid: running?.repaid ?? 0n, repaidUntilMs: timeMs + 604_800_000 };
  const week = context.changes.repaymentsRenewWeek ? renewed : (running ?? renewed);
  const total = sum(paid, ({ grains }) => grains);
  const left = equityOf(fund) - total;
  const rate = BigInt(contract.terms.initialPpm);
  const needed = divideUp(openInterestValueOf(contract) * rate, 5n * MILLION) + divideUp(notionalOf(fund.positions) * rate, MILLION);
  if (left < needed || left < week.repaid + total) return "repaymentTooHigh";
  const digest = [...sha256(payments)].slice(0, 8);
  const { paidLists = [] } = fund;
  if (paidLists.some((each) => each.join() === digest.join())) return "alreadyRepaid";
  store.set(fund, { paidLists: [...paidLists.slice(-127), digest], repayments: { ...week, repaid: week.repaid + total } });
  store.set(contract, { floor: (contract.floor * left) / (left + total) });
  credit(model, fund, -total);
  for (const { account, grains } of paid) {
    credit(model, account, grains);
    if (context.api.version >= 5 && !isRepaid({ account, grains }))
      store.set(store, { repayments: [...store.repayments, { ...account.id, grains, market }] });
    context.emit.repaid({ ...account.id, market, grains });
  }
  return "ok";
}

export function withdrawFund(model: Model, { feed, asset }: Input<"withdrawFund">): Result {
  const { store, context } = model;
  if (!context.venue.isApproved()) return "notApproved";
  const numbers = context.oracles.numbersOf(feed);
  const fund = store.funds.find((each) => numbers.includes(each.feed) && each.account.pool.asset === asset)?.account;
  if (fund === undefined) return "contractNotFound";
  if (store.contracts.some((contract) => contract.fund === fund)) return "contractExists";
  const grains = equityOf(fund);
  if (grains <= 0n || grains > fund.pool.held) return "badAmount";
  const to = context.markets.parameters.venue;
  credit(model, fund, -grains);
  addHeld(model, fund.pool, -grains);
  context.bank.pay({ to, asset, amount: grains * fund.pool.grain });
  context.emit.fundWithdrawn({ feed, asset, to, grains });
  return "ok";
}
