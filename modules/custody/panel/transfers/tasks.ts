/** What the transfers page runs in the site's worker. */

import { feeMoneyOf } from "../../../../client/dashboard/customers/agent_terms.ts";
import { clientOf, doneOf } from "../../../../client/dashboard/customers/signed_task.ts";
import type { Node, Tasks } from "../../../../client/dashboard/proof/worker.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { DepositView, WithdrawalView } from "../../client/history.ts";
import { custody } from "../../client/index.ts";

export interface TransfersTask {
  readonly type: "transfers";
  readonly account: AccountId;
}

/** One node's word. Amounts are in smallest units. */
export interface Transfers {
  readonly ok: true;
  /** The last entry of the contract's log that the chain has applied. */
  readonly count: number;
  readonly withdrawalFee: bigint;
  readonly withdrawalMax: bigint;
  /** What must stay in the account to pay for a withdrawal's transaction and for its record. */
  readonly reserve: bigint;
  readonly deposits: readonly DepositView[];
  readonly withdrawals: readonly WithdrawalView[];
}

export interface WithdrawalTask {
  readonly type: "withdrawToEvm";
  readonly seed: string;
  readonly to: string;
  readonly amount: bigint;
}

export const LISTED_MAX = 20;

let reader: { readonly node: Node; readonly client: ReturnType<typeof custodyClientOf> } | undefined;
const custodyClientOf = (node: Node, seed?: string) => clientOf(node, seed === undefined ? undefined : { type: "seed", seed }).use(custody);

export const tasks: Tasks = {
  transfers: (task: TransfersTask, node) => read(task, node),
  withdrawToEvm: (task: WithdrawalTask, node) => doneOf(withdraw(task, node)),
};

async function read({ account }: TransfersTask, node: Node): Promise<Transfers> {
  if (reader?.node !== node) reader = { node, client: custodyClientOf(node) };
  const { client } = reader;
  const { parameters } = (await client.chain()).genesis;
  const { asset, count, height, withdrawalFee, withdrawalMax } = await client.custody.status();
  const page = { account, count: LISTED_MAX, minHeight: height };
  const [{ deposits }, { withdrawals }] = await Promise.all([client.custody.deposits(page), client.custody.withdrawals(page)]);
  const reserve = asset === parameters.feeAsset ? feeMoneyOf(parameters) / 8n : 0n;
  return { ok: true, count, withdrawalFee: withdrawalFee.units, withdrawalMax: withdrawalMax.units, reserve, deposits, withdrawals };
}

async function withdraw({ seed, to, amount }: WithdrawalTask, node: Node): Promise<Done> {
  const receipt = await custodyClientOf(node, seed).custody.withdraw({ to, amount });
  return { isDone: true, text: `${receipt.amount.text} is on its way. You may close this page.` };
}
