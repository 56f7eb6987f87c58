/** What the commands say of the kinds of margin, and of a switch between them. */

import type { MarginAccountView, SegregationView } from "../../../../client/index.ts";
import { HEALTH_WORDS } from "../client/views.ts";
import { table, timeOf } from "./text.ts";

const PORTFOLIO_WARNING =
  "portfolio margin is experimental. Options, and collateral beside positions, can take a perpetual's insurance fund down to its " +
  "floor, which costs a quarter of the fund. The floor is set anew at each full hour, so one minute can take 43.75%, and a day nearly " +
  'all. Traders who have gained pay the rest. Set "margin" to "segregated" to rule that out';

/** X464: for a new chain with these modules, the most that portfolio margin can cost a fund. */
export const portfolioWarningOf = ({ margin }: { readonly margin?: unknown }, modules: readonly string[]): string | undefined =>
  margin !== "segregated" && modules.some((name) => name === "options" || name === "lending") ? PORTFOLIO_WARNING : undefined;

/** X463: what happens to whom, and when. */
export const describeSwitch = (lastDayMs: number): readonly string[] => [
  "There is no way back. When the announcement runs, no account's margin changes, but:",
  "- an account can add only one product: perpetuals, or futures and options, or collateral;",
  "- a debtor with positions can only reduce them, repay and post collateral;",
  "- new expiries get a ceiling and must be covered by cash, and the open interest of old ones cannot grow.",
  `From ${timeOf(lastDayMs)}, old expiries are settled early, and the positions of debtors are closed.`,
];

export function describeSegregation({ margin, lastDayMs, mixedAccounts, portfolioSeries }: SegregationView): string {
  if (margin === "portfolio") return "Portfolio margin: one account may hold perpetuals, futures, options and collateral.";
  const kind = "Segregated margin: an account holds perpetuals, or futures and options, or collateral.";
  if (lastDayMs === undefined) return kind;
  const left = `Accounts with collateral beside positions: ${mixedAccounts}. Series from before the switch: ${portfolioSeries}.`;
  return `${kind}\nThe last day of portfolio margin begins at ${timeOf(lastDayMs)}.\n${left}`;
}

export function describeOwned(accounts: readonly MarginAccountView[]): string {
  if (accounts.length === 0) return "no margin accounts";
  const rows = accounts.map((each) => {
    const { subaccount, status, positions, equity, withdrawable, asset } = each;
    return [subaccount, each.for, HEALTH_WORDS[status], positions.length, `${equity} ${asset}`, `${withdrawable} ${asset}`];
  });
  const listed = table(["subaccount", "for", "status", "perpetuals", "equity", "withdrawable"], rows, 3);
  return [listed, ...accounts.flatMap(describeLastDay)].join("\n");
}

/** X462: nothing unless the account still needs portfolio margin. */
export function describeLastDay({
  subaccount,
  products = [],
  lastDayMs,
}: Pick<MarginAccountView, "subaccount" | "products" | "lastDayMs">) {
  if (lastDayMs === undefined) return [];
  const from = `From ${timeOf(lastDayMs)}, the venue`;
  return [
    ...(products.includes("portfolioSeries") ? [`${from} settles the futures and options of subaccount ${subaccount} early.`] : []),
    ...(products.includes("collateral")
      ? [`${from} closes the positions of subaccount ${subaccount}, unless you release its collateral. They can only shrink.`]
      : []),
  ];
}
