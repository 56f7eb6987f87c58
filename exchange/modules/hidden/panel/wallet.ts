/** Decrypts the user's account, and proves and sends its operations, in the dashboard's worker. The seed comes with each task. */

import type { Node } from "../../../../client/dashboard/proof/worker.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import { createClient } from "../../../../client/modules/client.ts";
import { ClientError } from "../../../../client/modules/errors.ts";
import type { HiddenAccountView, HiddenMove } from "../client/accounts.ts";
import { type HiddenClient, hidden } from "../client/index.ts";
import type { HiddenLimit } from "../client/orders.ts";

export type HiddenAct =
  | { readonly name: "read" | "renew" | "take" }
  | ({ readonly name: "move" } & Pick<HiddenMove, "direction" | "amount" | "asset">)
  | ({ readonly name: "order" } & HiddenLimit);

export interface HiddenTask {
  readonly type: "hidden";
  readonly url: string;
  readonly seed: string;
  readonly pool: number;
  readonly act: HiddenAct;
}

export type HiddenDone = Done & { readonly account?: HiddenAccountView | undefined };

export async function perform({ url, seed, pool, act }: HiddenTask, { chainId, checkpoint }: Node): Promise<HiddenDone> {
  try {
    const wallet = createClient({ url, chainId, account: seed, checkpoint }).use(hidden).hidden;
    if (act.name === "read") return { isDone: true, text: "", account: await wallet.account(pool) };
    return { isDone: true, text: await send(wallet, pool, act) };
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    return { isDone: false, text: error.message };
  }
}

async function send(wallet: HiddenClient, pool: number, act: HiddenAct): Promise<string> {
  if (act.name === "move") {
    const { direction, amount, asset } = act;
    return `Moved ${(await wallet.move({ pool, direction, amount, asset })).amount} ${direction}.`;
  }
  if (act.name === "order") {
    const { side, size, price } = act;
    return `Your order is in auction ${(await wallet.order({ pool, limits: [{ side, size, price }] })).auction}.`;
  }
  if (act.name === "renew") return `Renewed at ${(await wallet.renew({ pool })).rate}.`;
  return `Took over ${(await wallet.take({ pool })).positions.map(({ size, price }) => `${size} at ${price}`).join(", ")}.`;
}
