/** What can leave a margin account now and later (X160), the venue's waiting time, and the guardian's freeze (X161). */

import { checkKeys, inputError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions, Receipt } from "../../../../client/modules/interface.ts";
import { findTradedAsset, formatGrains } from "../../../client/catalog.ts";
import { SEND_KEYS } from "../../../client/markets/context.ts";
import { type Governed, govern } from "../../venue/client/govern.ts";
import { PROFIT_WAIT_SECONDS } from "../wire/contracts.ts";
import type { MarginContext, OfAnyAccount } from "./context.ts";
import { READ } from "./reads.ts";
import type { MarginAccountId, Output } from "./views.ts";

export interface ProfitTermsView {
  /** Profit waits for once to twice this time. Undefined on a chain of revision 0, where all share an allowance instead. */
  readonly waitSeconds: number | undefined;
  /** Until then no profit is released. */
  readonly frozenUntilMs: number | undefined;
}

export interface WithdrawalsView extends MarginAccountId, ProfitTermsView {
  readonly asset: string;
  /** What can leave now. */
  readonly withdrawable: string;
  /** The profit that waits, the earliest first. Each amount can leave from `atMs` on, unless it is lost, frozen or needed as margin. */
  readonly releases: readonly { readonly amount: string; readonly atMs: number }[];
}

type Timed = { readonly seconds: number } & OperationOptions;

export interface ProfitsClient {
  /** What can leave an account now, and when its profit follows. Undefined if the subaccount is no margin account. */
  withdrawals(account?: OfAnyAccount): Promise<WithdrawalsView | undefined>;
  profitTerms(): Promise<ProfitTermsView>;
  /** For a key of the venue: sets the time that profit waits, from an hour to 7 days in whole minutes, or announces that. */
  setProfitWait(wait: Timed): Promise<Governed>;
  /** For the guardian: no profit is released for so long, at most 7 days. 0 ends a freeze. What was paid in can still leave. */
  freezeProfits(freeze: Timed): Promise<Receipt>;
}

export function profitsClientOf(context: MarginContext): ProfitsClient {
  const { module } = context;
  const profitTerms = async (): Promise<ProfitTermsView> => termsViewOf(orThrow(await module.profitTerms({}), READ).value);
  const requireRevision = async (): Promise<void> => {
    if ((await profitTerms()).waitSeconds === undefined)
      throw inputError("Profit waits only from revision 1 on. Raise the revision first.");
  };
  const { min, max } = PROFIT_WAIT_SECONDS;
  return {
    profitTerms,
    async withdrawals(account = {}) {
      checkKeys(account, ["owner", "subaccount"], "withdrawals({ subaccount: 2 })");
      const id = await context.accountOf(account);
      const stored = orThrow(await module.withdrawals(id), READ).value;
      if (stored === undefined) return undefined;
      const asset = await context.lookUp((catalog) => findTradedAsset(catalog, stored.asset));
      const releases = stored.releases.map(({ grains, atMs }) => ({ amount: formatGrains(asset, grains), atMs }));
      return { ...id, asset: asset.symbol, withdrawable: formatGrains(asset, stored.withdrawable), releases, ...termsViewOf(stored) };
    },
    async setProfitWait(request) {
      checkKeys(request, ["seconds", ...SEND_KEYS], "setProfitWait({ seconds: 7200 })");
      const { seconds, ...how } = request;
      if (!Number.isInteger(seconds) || seconds < min || seconds > max || seconds % 60 !== 0)
        throw inputError(`Profit waits from an hour to 7 days, in whole minutes: give \`seconds\` from ${min} to ${max}.`);
      await requireRevision();
      return govern(context.client, await context.operation({ name: "setProfitWait", input: { seconds } }), how);
    },
    async freezeProfits(request) {
      checkKeys(request, ["seconds", ...SEND_KEYS], "freezeProfits({ seconds: 86400 })");
      const { seconds, ...how } = request;
      if (!Number.isInteger(seconds) || seconds < 0 || seconds > max)
        throw inputError(`A freeze lasts at most 7 days: give whole \`seconds\` from 0 to ${max}.`);
      await requireRevision();
      return context.send([await context.operation({ name: "freezeProfits", input: { seconds } })], { urgent: seconds > 0, ...how });
    },
  };
}

const termsViewOf = (stored: Output<"profitTerms"> | undefined): ProfitTermsView => ({
  waitSeconds: stored?.waitSeconds || undefined,
  frozenUntilMs: stored?.frozenUntilMs || undefined,
});
