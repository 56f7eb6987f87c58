/** ZK25: money leaves a rollup only into an open account of its owner. A withdrawal that finds none stays in the rollup. */

import { orThrow } from "../../../../client/modules/errors.ts";
import { fail } from "../../../../client/modules/failures.ts";
import { ownOpening } from "../../../../client/modules/own_opening.ts";
import { type Context, type OwnAccount, type Rollup, rawOf } from "./context.ts";

/** Which of the account's `withdrawn` events will be that of a transfer batch: the one with this index among those above the height. */
export interface WithdrawalMark {
  readonly afterHeight: number;
  readonly index: number;
}

const EVENTS_MAX = 100;
const UNREAD = { what: "The withdrawal is settled, but whether it was paid out could not be read" } as const;

/** Somebody who was only ever paid inside the rollup has no account in its asset. This is a transaction of its own, as a claim is. */
export async function openPayout({ client }: Context, { asset }: Rollup, signal: AbortSignal | undefined): Promise<void> {
  const opening = await ownOpening(client, { asset: asset.asset, signal });
  if (opening.length > 0) await client.send(opening, { sealed: false, signal });
}

/** Whether a settled withdrawal was not paid out. It is one node's word. Throws ClientError if no node has the events. */
export async function wasKept(context: Context, own: OwnAccount, mark: WithdrawalMark, signal: AbortSignal | undefined): Promise<boolean> {
  const filter = { where: { owner: own.record.owner }, count: EVENTS_MAX };
  const page = await rawOf(context, own.rollup).events.withdrawn(filter, { minHeight: own.height, signal });
  const { events, next, fromHeight } = orThrow(page, UNREAD).value;
  const later = events.filter(({ height }) => height > mark.afterHeight);
  const isComplete = later.length < events.length || (next === undefined && fromHeight <= mark.afterHeight + 1);
  if (!isComplete) orThrow(fail("behind", "The node's latest events do not reach back to it. Check your balances."), UNREAD);
  const ours = later.filter(({ fields }) => fields.rollup === own.scope.rollup && fields.id === own.scope.id).reverse();
  return ours[mark.index]?.fields.isPaid === false;
}
