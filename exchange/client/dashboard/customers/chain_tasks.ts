/** The page's side of the session's tasks: it hands them to the worker, with the node that the page reads through. */

import { runTask } from "../../../../client/dashboard/proof/prove.ts";
import type { Verdict } from "../../../../client/dashboard/proof/questions.ts";
import { sendTask } from "../../../../client/dashboard/sending.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import type { Store } from "../../../../client/dashboard/store.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { VenueJson } from "../../venue_site.ts";
import type { AccountTask } from "./account_tasks.ts";
import type { AgentTask } from "./agent_tasks.ts";
import { type Connection, chosenNode } from "./connection.ts";
import { LoginError } from "./login_error.ts";

export function chainTasksOf({ modules, catalog }: VenueJson, connection: Store<Connection>) {
  const hasRent = modules.includes("rent");
  const assets = catalog.assets.map(({ asset }) => asset);
  const node = (): Promise<string> => chosenNode(connection);
  const read = async <Result>(task: AccountTask | AgentTask) => runTask<Result>(await node(), task);
  // LG16: these tasks change who may sign, or revive the account.
  const send = async <Result extends Done>(task: AccountTask | AgentTask) => sendTask<Result>(await node(), task, { mayRunLate: true });

  async function accountOfKey(key: AccountId) {
    const found = await read<{ readonly account: AccountId; readonly isRetired: boolean }>({ type: "accountOfKey", key });
    // LG9: a guess could send a deposit to an id that nobody can spend from.
    if (!("account" in found)) throw new LoginError("No node can prove which account is yours. Try again in a moment.");
    return found;
  }

  return {
    node,
    read,
    send,
    accountOfKey: modules.includes("rekey") ? accountOfKey : undefined,
    async isKnown(account: AccountId): Promise<boolean> {
      const balance = await read<Verdict<bigint | undefined>>({ type: "mainBalance", account, asset: catalog.feeAsset, hasRent });
      return balance.ok && balance.value !== undefined;
    },
    revive: async (seed: string): Promise<Done> => (hasRent ? send({ type: "revive", seed, assets }) : { isDone: true, text: "" }),
  };
}
