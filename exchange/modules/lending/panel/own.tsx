/** The user's part of a pool: shares, collateral and debt, and the forms that change them. */

import { useEffect } from "preact/hooks";
import { SendButton, SendingNote } from "../../../../client/dashboard/look/send_button.tsx";
import { sendTask } from "../../../../client/dashboard/sending.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import { useStore } from "../../../../client/dashboard/store.ts";
import { useQuery } from "../../../../client/dashboard/use_query.ts";
import { capitalized, grouped } from "../../../../client/dashboard/words.ts";
import { InputError } from "../../../../client/units.ts";
import { t } from "../../../../types/schema/index.ts";
import { type Catalog, formatGrains, type MarketInfo, parseGrains, parseSize, type TradedAsset } from "../../../client/catalog.ts";
import { useSubaccountOf } from "../../margin/panel/screen/use_accounts.ts";
import { Figures, fundsIn } from "../../margin/panel/shown.tsx";
import { fieldsOf, Status, useActivity } from "../../markets/panel/activity.tsx";
import { AccountTitle, SeedForm } from "../../markets/panel/login.tsx";
import { borrowTrader, restoreTrader, trader } from "../../markets/panel/trader.ts";
import { lending } from "../api.ts";
import { loanViewOf, type Output } from "../client/views.ts";
import type { LendingAct, LendingTask } from "./signing.ts";

interface OwnProps {
  readonly node: string;
  readonly catalog: Catalog;
  readonly quote: TradedAsset;
  readonly spots: readonly MarketInfo[];
  /** Undefined on chains that lend no accounts. */
  readonly testnetId: string | undefined;
}

const readLender = t.object(lending.queries.lender.output).read;
const readLoan = t.object(lending.queries.account.output).read;

export function Own({ node, catalog, quote, spots, testnetId }: OwnProps) {
  const who = useStore(trader);
  useEffect(() => (testnetId === undefined ? undefined : restoreTrader(testnetId)), [testnetId]);
  const activity = useActivity();
  const subaccount = useSubaccountOf({ node, owner: who?.account }, "collateral");
  const lender = useQuery(node, who && `lending/queries/lender?owner=${who.account}&asset=${quote.asset}`, readLender);
  const stored = useQuery(node, who && `lending/queries/account?owner=${who.account}&subaccount=${subaccount}`, readLoan);
  const loan = stored?.asset === quote.asset ? loanViewOf(catalog, stored) : undefined;
  const money = (grains: number): string => fundsIn(quote, formatGrains(quote, grains));
  const send = (actOf: () => LendingAct) => who && activity.run("Sending…", () => perform(node, who.seed, actOf));
  const borrow = async (id: string): Promise<Done> => {
    const lent = await borrowTrader(id);
    if (typeof lent !== "string") trader.set(lent);
    return typeof lent === "string" ? { isDone: false, text: `Failed: ${lent}` } : { isDone: true, text: "" };
  };
  return (
    <section class="panel account" aria-label={`Your account in the ${quote.symbol} pool`}>
      <AccountTitle who={who} />
      {who === undefined && <SeedForm node={node} activity={activity} />}
      {who === undefined && testnetId !== undefined && (
        <button type="button" onClick={() => activity.run("Funding a test account…", () => borrow(testnetId))}>
          Use a test account
        </button>
      )}
      {who !== undefined && (
        <>
          <Figures
            figures={[
              ["Lent", money(lender?.value ?? 0)],
              ["Waiting to be paid", money(lender?.redemptions.reduce((sum, { value }) => sum + value, 0) ?? 0)],
              [
                `Collateral of subaccount ${subaccount}`,
                loan?.collateral.map((each) => `${grouped(each.amount)} ${each.asset}`).join(", ") || "None",
              ],
              ["Debt", fundsIn(quote, loan?.debt ?? "0")],
              ["Equity", fundsIn(quote, loan?.equity ?? "0")],
              ["Maintenance margin", fundsIn(quote, loan?.maintenanceMargin ?? "0")],
            ]}
          />
          <Forms quote={quote} spots={spots} lender={lender} subaccount={subaccount} send={send} />
        </>
      )}
      <Status done={activity.done} />
    </section>
  );
}

interface FormsProps extends Pick<OwnProps, "quote" | "spots"> {
  readonly lender: Output<"lender"> | null | undefined;
  readonly subaccount: number;
  readonly send: (actOf: () => LendingAct) => void;
}

function Forms({ quote, spots, lender, subaccount, send }: FormsProps) {
  const { asset, symbol } = quote;
  const redeem = (amount: string): LendingAct => {
    if (!lender || lender.shares === 0n) throw new InputError("you have no shares of this pool");
    return { name: "redeem", fields: { asset, grains: parseGrains(quote, amount) } };
  };
  const supply = (amount: string): LendingAct => ({ name: "supply", fields: { asset, grains: parseGrains(quote, amount) } });
  const move = (name: "deposit" | "withdraw") => (amount: string) => ({
    name,
    fields: { subaccount, asset, grains: parseGrains(quote, amount) },
  });
  const moveLots = (name: "post" | "release", spot: MarketInfo) => (amount: string) => ({
    name,
    fields: { subaccount, market: spot.market, lots: parseSize(spot, amount) },
  });
  const form = (label: string, acts: Readonly<Record<string, (amount: string) => LendingAct>>) => {
    const submit = (event: SubmitEvent): void => {
      const field = fieldsOf(event);
      send(() => ((acts[field("act")] ?? Object.values(acts)[0]) as (amount: string) => LendingAct)(field("amount")));
    };
    return (
      <form key={label} class="fields" onSubmit={submit}>
        <label>
          {label} <input name="amount" required inputMode="decimal" autocomplete="off" />
        </label>
        {Object.keys(acts).map((verb) => (
          <SendButton key={verb} act={verb}>
            {verb}
          </SendButton>
        ))}
      </form>
    );
  };
  return (
    <>
      {form(`Lend (${symbol})`, { Supply: supply, Redeem: redeem })}
      {spots.map((spot) => form(`Collateral (${spot.base.symbol})`, { Post: moveLots("post", spot), Release: moveLots("release", spot) }))}
      {form(`Loan (${symbol})`, { Borrow: move("withdraw"), Repay: move("deposit") })}
      <SendingNote />
    </>
  );
}

/** `actOf` may throw InputError, which becomes the result. */
async function perform(node: string, seed: string, actOf: () => LendingAct): Promise<Done> {
  try {
    const task: LendingTask = { type: "lending", seed, ...actOf() };
    return await sendTask(node, task);
  } catch (error) {
    if (!(error instanceof InputError)) throw error;
    return { isDone: false, text: `${capitalized(error.message)}.` };
  }
}
