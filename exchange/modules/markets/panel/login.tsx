/** The dashboard's login: the form for a seed, and the title of the account that it opens. */

import { runTask } from "../../../../client/dashboard/proof/prove.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import { shortHash } from "../../../../client/dashboard/words.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { type Activity, fieldsOf } from "./activity.tsx";
import type { IdentifyTask } from "./tasks.ts";
import { forgetTrader, type Trader, trader } from "./trader.ts";

export function AccountTitle({ who }: { readonly who: Trader | undefined }) {
  return (
    <header class="title">
      <h2 id="account-title">Your account</h2>
      {who !== undefined && (
        <>
          <a href={`#/account/${who.account}`}>{shortHash(who.account)}</a>
          <button type="button" class="forget" onClick={forgetTrader}>
            Forget the key
          </button>
        </>
      )}
    </header>
  );
}

export function SeedForm({ node, activity }: { readonly node: string; readonly activity: Activity }) {
  const identify = async (seed: string): Promise<Done> => {
    const task: IdentifyTask = { type: "identify", seed };
    const account = await runTask<AccountId | undefined>(node, task);
    if (typeof account !== "string") return { isDone: false, text: account ? `Failed: ${account.text}.` : "A seed has 64 hex digits." };
    trader.set({ account, seed });
    return { isDone: true, text: "" };
  };
  const onSubmit = (event: SubmitEvent): void => {
    const seed = fieldsOf(event)("seed").toLowerCase();
    activity.run("", () => identify(seed));
  };
  return (
    <>
      <form class="fields" onSubmit={onSubmit}>
        <label>
          Seed of your account <input name="seed" type="password" required autocomplete="off" placeholder="64 hex digits" />
        </label>
        <button type="submit">Use this seed</button>
      </form>
      <p class="soft">
        The seed stays in this tab's memory. The node serves this page and could change it, so enter a seed only at a node that you run.
      </p>
    </>
  );
}
