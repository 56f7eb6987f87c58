/** Finds the account of a login (LG2), its cold money (LG10), and moves it to a new key (LG9). It runs in the worker. */

import type { Verdict } from "../../../../client/dashboard/proof/questions.ts";
import type { Node, Tasks } from "../../../../client/dashboard/proof/worker.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { rekey } from "../../rekey/index.ts";
import { clientOf, plainDoneOf, readerOf } from "./signed_task.ts";

export type AccountTask =
  | { readonly type: "accountOfKey"; readonly key: AccountId }
  | { readonly type: "mainBalance"; readonly account: AccountId; readonly asset: number; readonly hasRent: boolean }
  | { readonly type: "coldMoney"; readonly account: AccountId; readonly assets: readonly number[] }
  | { readonly type: "revive"; readonly seed: string; readonly assets: readonly number[] }
  | { readonly type: "changeKey"; readonly seed: string; readonly to: string; readonly force: boolean };

/** `canForce`: the change was refused by AK14, and the customer may insist. */
export type Moved = Done & { readonly canForce?: boolean };

type Task<Type> = Extract<AccountTask, { readonly type: Type }>;

export const tasks: Tasks = {
  accountOfKey: ({ key }: Task<"accountOfKey">, node) => readerOf(node).use(rekey).rekey.accountOf(key),
  mainBalance,
  coldMoney,
  revive: (task: Task<"revive">, node) => plainDoneOf(revive(task, node)),
  changeKey: (task: Task<"changeKey">, node) => plainDoneOf(changeKey(task, node)),
};

/** The open account and its cold money together. Undefined if there is neither. */
async function mainBalance({ account, asset, hasRent }: Task<"mainBalance">, node: Node): Promise<Verdict<bigint | undefined>> {
  const open = await node.light.balance({ account, asset });
  if (!open.ok || !hasRent) return open;
  const { amounts } = await readerOf(node).cold({ account, asset, minHeight: open.header.executedHeight });
  return amounts.length === 0 ? open : { ...open, value: amounts.reduce((sum, { units }) => sum + units, open.value ?? 0n) };
}

/** Texts such as "12.5 USD". Strangers can add cold money in assets of their own, so only the given ones count. */
async function coldMoney({ account, assets }: Task<"coldMoney">, node: Node): Promise<readonly string[]> {
  const { amounts } = await readerOf(node).cold({ account });
  return amounts.filter(({ asset, units }) => assets.includes(asset) && units > 0n).map(({ text }) => text);
}

/** It sends nothing if nothing is cold. */
async function revive({ seed, assets }: Task<"revive">, node: Node): Promise<Done> {
  const client = clientOf(node, { type: "seed", seed });
  const leaves = (await client.cold()).amounts.filter(({ asset }) => assets.includes(asset)).map(({ leaf }) => leaf);
  if (leaves.length > 0) await client.revive({ leaves });
  return { isDone: true, text: "Your money is back in your main account." };
}

async function changeKey({ seed, to, force }: Task<"changeKey">, node: Node): Promise<Moved> {
  try {
    await clientOf(node, { type: "seed", seed }).use(rekey).rekey.change({ to, force });
  } catch (error) {
    if (error instanceof ClientError && error.reason === "oldKeyNeeded") return { isDone: false, text: error.message, canForce: true };
    throw error;
  }
  return { isDone: true, text: "Your account has its new key. The old login, its recovery key and all other sessions no longer work." };
}
