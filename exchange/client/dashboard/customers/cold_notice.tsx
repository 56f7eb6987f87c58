/** LG10: shows money in cold storage above every page, since the trading pages count only open accounts. */

import { runTask } from "../../../../client/dashboard/proof/prove.ts";
import { useOnAccount } from "../../../../client/dashboard/watch_account.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { VenueJson } from "../../venue_site.ts";
import type { AccountTask } from "./account_tasks.ts";
import type { CustomerSession } from "./customer_session.ts";
import { useAction } from "./use_action.tsx";

interface NoticeProps {
  readonly venue: VenueJson;
  readonly node: string;
  readonly session: CustomerSession;
  readonly account: AccountId;
}

const EVERY_MS = 15_000;

export function ColdNotice({ venue, node, session, account }: NoticeProps) {
  const { run, isBusy, outcome } = useAction();
  const task: AccountTask = { type: "coldMoney", account, assets: venue.catalog.assets.map(({ asset }) => asset) };
  const load = () => runTask<readonly string[]>(node, task).then((result) => ("ok" in result ? undefined : result));
  const amounts = useOnAccount(account, load, EVERY_MS).value ?? [];
  if (amounts.length === 0) return null;
  return (
    <section class="cold-notice" aria-label="Cold storage">
      <p>Your account was idle, so {amounts.join(" and ")} went to cold storage. You can withdraw it, or bring it back to trade.</p>
      <button type="button" aria-disabled={isBusy} onClick={() => run(session.revive)}>
        Bring it back
      </button>
      {outcome}
    </section>
  );
}
