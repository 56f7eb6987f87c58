/** OR28: has the chain pay an account's outbox entries, with the sequencer's proofs. It spends no fee on a proof that it has not checked. */

import { describeUnits } from "../../../../client/modules/assets.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { ClientError, orThrow } from "../../../../client/modules/errors.ts";
import type { OperationOptions } from "../../../../client/modules/interface.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { rollups as api } from "../api.ts";
import { provenExit } from "../crypto/keys.ts";
import { type ExitsPage, exitsRoute } from "../wire/routes.ts";
import { READ_ROLLUP } from "./input.ts";
import type { AskSequencer } from "./sequencer.ts";

/** The account's outbox entries that were unpaid, with amounts such as "12.5 USD". */
export interface RollupPayments {
  readonly paid: readonly { readonly entry: number; readonly amount: string }[];
  /** The sequencer's word: it has shown no proof of these under the final root yet. */
  readonly pending: readonly { readonly entry: number; readonly amount: string }[];
  /** Final, but refused, as with "payeeNotFound" if the account in the asset is not open. They can be collected later. */
  readonly failed: readonly { readonly entry: number; readonly amount: string; readonly reason: string; readonly advice: string }[];
}

interface Collector {
  readonly client: Client;
  readonly ask: AskSequencer;
  readonly account: AccountId;
  readonly rollup: number;
}

type Refusal = Pick<RollupPayments["failed"][number], "reason" | "advice">;

export async function collect(collector: Collector, options: OperationOptions): Promise<RollupPayments> {
  const { client, account, rollup } = collector;
  const raw = client.use(api).rollups;
  const payments: { [Name in keyof RollupPayments]: RollupPayments[Name][number][] } = { paid: [], pending: [], failed: [] };
  // Anybody can fill the outbox with entries in an asset that the account cannot receive, so only the first of them costs a fee.
  const refusals = new Map<number, Refusal>();
  for await (const { entry, proof, ...reported } of listExits(collector, options)) {
    if (orThrow(await raw.isPaid({ rollup, entry }), READ_ROLLUP).value?.isPaid === true) continue;
    const root = proof === null ? undefined : orThrow(await raw.rollups.get({ rollup }), READ_ROLLUP).value?.finalRoot;
    const proven = proof === null || root === undefined ? undefined : provenExit(proof, entry, root);
    if (proven !== undefined && proven.to !== account) continue;
    const { asset, amount } = proven ?? reported;
    const payment = { entry, amount: describeUnits(amount, await client.asset(asset)) };
    if (proof === null || proven === undefined) {
      payments.pending.push(payment);
      continue;
    }
    const refusal = refusals.get(asset) ?? (await refusalOf(client.send([raw.operations.exit({ rollup, entry, proof })], options)));
    // Anybody may have sent the same exit in the meantime.
    if (refusal === undefined || refusal.reason === "alreadyPaid") payments.paid.push(payment);
    else {
      refusals.set(asset, refusal);
      payments.failed.push({ ...payment, ...refusal });
    }
  }
  return payments;
}

/** Each entry once, whatever the sequencer repeats. */
async function* listExits({ ask, account }: Collector, { signal }: OperationOptions): AsyncGenerator<ExitsPage["exits"][number]> {
  let last = -1;
  for (let from: number | null = 0; from !== null;) {
    const page: ExitsPage = await ask(exitsRoute, { account, from }, { signal });
    for (const exit of page.exits) {
      if (exit.entry <= last) continue;
      last = exit.entry;
      yield exit;
    }
    from = page.next !== null && page.next > from ? page.next : null;
  }
}

/** Undefined after a success. Throws unless the transaction was executed. */
async function refusalOf(sending: Promise<unknown>): Promise<Refusal | undefined> {
  try {
    await sending;
    return undefined;
  } catch (error) {
    if (error instanceof ClientError && error.type === "executed") return { reason: error.reason, advice: error.advice };
    throw error;
  }
}
