/** What the transfers page runs in the site's worker. */

import type { Node, Tasks } from "../../../../../client/dashboard/proof/worker.ts";
import type { Done } from "../../../../../client/dashboard/session.ts";
import type { AccountId } from "../../../../../types/ids.ts";
import { feeMoneyOf } from "../../../../client/dashboard/customers/agent_terms.ts";
import { clientOf, plainDoneOf, readerOf } from "../../../../client/dashboard/customers/signed_task.ts";
import type { DepositView, WithdrawalView } from "../../client/history.ts";
import { custody } from "../../client/index.ts";
import type { CustodyStatus } from "../../client/reads.ts";
import { checksummed } from "../../crypto/address.ts";
import { hasExits } from "../../versions.ts";

export interface TransfersTask {
  readonly type: "transfers";
  readonly account: AccountId;
}

/** One node's word. Amounts are in smallest units. */
export interface Transfers extends Pick<CustodyStatus, "version" | "token" | "canVoid" | "isUnderRepair" | "hasDeficit"> {
  readonly ok: true;
  readonly areCreditsStopped: boolean;
  /** The last entry of the contract's log that the chain has applied. */
  readonly count: number;
  readonly withdrawalFee: bigint;
  readonly withdrawalMax: bigint;
  /** What must stay in the account to pay for a withdrawal's transaction and for its record. */
  readonly reserve: bigint;
  readonly deposits: readonly DepositView[];
  readonly withdrawals: readonly WithdrawalView[];
}

/** Proven. */
export interface Deficit {
  readonly ok: true;
  readonly hasDeficit: boolean;
}

export interface WithdrawalTask {
  readonly type: "withdrawToEvm";
  readonly seed: string;
  readonly to: string;
  readonly amount: bigint;
  /** The fee that the customer was shown. */
  readonly feeMax: bigint;
}

export interface CancelTask {
  readonly type: "cancelWithdrawal";
  readonly seed: string;
  readonly id: string;
}

export interface ExitTask {
  readonly type: "exit";
  readonly account: AccountId;
}

/** Proven. */
export interface Exit {
  readonly ok: true;
  readonly address: string | undefined;
}

export interface SetExitTask {
  readonly type: "setExit";
  readonly seed: string;
  readonly address: string | undefined;
  /** False leaves an address that is already set. */
  readonly mayReplace: boolean;
}

export const LISTED_MAX = 20;

const custodyOf = (node: Node, seed: string) => clientOf(node, { type: "seed", seed }).use(custody).custody;

export const tasks: Tasks = {
  transfers: (task: TransfersTask, node) => read(task, node),
  deficit: async (_: object, node): Promise<Deficit> => {
    const { askDeficit } = await readerOf(node).use(custody).custody.terms();
    return { ok: true, hasDeficit: await askDeficit() };
  },
  withdrawToEvm: (task: WithdrawalTask, node) => plainDoneOf(withdraw(task, node)),
  cancelWithdrawal: (task: CancelTask, node) => plainDoneOf(cancel(task, node)),
  exit: async ({ account }: ExitTask, node): Promise<Exit> => ({
    ok: true,
    address: await readerOf(node).use(custody).custody.exit({ account }),
  }),
  setExit: (task: SetExitTask, node) => plainDoneOf(setExit(task, node)),
};

async function read({ account }: TransfersTask, node: Node): Promise<Transfers> {
  const client = readerOf(node).use(custody);
  const { parameters } = (await client.chain()).genesis;
  const status = await client.custody.status();
  const page = { account, count: LISTED_MAX, minHeight: status.height };
  const [{ deposits }, { withdrawals }] = await Promise.all([client.custody.deposits(page), client.custody.withdrawals(page)]);
  return {
    ...status,
    ok: true,
    areCreditsStopped: status.stoppedBy.length > 0,
    withdrawalFee: status.withdrawalFee.units,
    withdrawalMax: status.withdrawalMax.units,
    reserve: status.asset === parameters.feeAsset ? feeMoneyOf(parameters) / 8n : 0n,
    deposits,
    withdrawals,
  };
}

async function withdraw({ seed, to, amount, feeMax }: WithdrawalTask, node: Node): Promise<Done> {
  await custodyOf(node, seed).withdraw({ to, amount, feeMax });
  return { isDone: true, text: "Your withdrawal was submitted. You may close this page." };
}

async function cancel({ seed, id }: CancelTask, node: Node): Promise<Done> {
  await custodyOf(node, seed).cancel(id);
  return { isDone: true, text: "" };
}

async function setExit({ seed, address, mayReplace }: SetExitTask, node: Node): Promise<Done> {
  const client = custodyOf(node, seed);
  const [{ version }, present] = await Promise.all([client.terms(), client.exit()]);
  if (!hasExits(version) || (!mayReplace && (present !== undefined || address === undefined))) return { isDone: true, text: "" };
  if (present !== address?.toLowerCase()) await client.setExit(address);
  const text = address === undefined ? "Set a new exit address under Transfers." : `Your exit address is now ${checksummed(address)}.`;
  return { isDone: true, text };
}
