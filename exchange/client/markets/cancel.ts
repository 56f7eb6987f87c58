/** CL44: a cancel is always sent, and the chain says whether there was anything to cancel. */

import { ClientError } from "../../../client/modules/errors.ts";
import type { ProvableReceipt, ReadOptions, Receipt, WaitOptions } from "../../../client/modules/interface.ts";
import type { MarketsContext } from "./context.ts";
import { withRetry } from "./retry.ts";

/** For the reads before a cancel. */
export const URGENT: ReadOptions = { urgent: true };

interface CancelById {
  /** The market of the order or trigger, if a node lists it. */
  find(how: ReadOptions): Promise<number | undefined>;
  send(market: number, retried?: WaitOptions): Promise<ProvableReceipt>;
  /** For the error "orderNotFound". */
  readonly advice: string;
}

/** For a caller who has not named the market, which the operation needs. A node that does not list the order may only lag. So the cancel
 *  is then sent for any market, and if it fails, the order is looked for in a state that includes that block. */
export async function cancelById(context: MarketsContext, { find, send, advice }: CancelById): Promise<ProvableReceipt> {
  const listed = await find(URGENT);
  if (listed !== undefined) return send(listed);
  const guessed = await context.lookUp(({ markets }) => markets[0]?.market ?? 1, URGENT);
  return onFailure(send(guessed), async (receipt, retried) => {
    const market = await find({});
    if (market !== undefined) return send(market, retried);
    throw new ClientError(advice, { type: "executed", reason: "orderNotFound", advice, receipt });
  });
}

/** `retried` replaces the options of the first call, whose signal may have aborted. */
type Recover<Result> = (receipt: Receipt, retried: WaitOptions | undefined, error: ClientError) => Promise<Result>;

/** Calls `recover` if the transaction fails in a block, also if only a `retry()` learns that. */
export async function onFailure<Result extends Receipt, Recovered extends Receipt>(
  sent: Promise<Result>,
  recover: Recover<Recovered>,
  retried?: WaitOptions,
): Promise<Result | Recovered> {
  try {
    return await sent;
  } catch (error) {
    if (!(error instanceof ClientError)) throw error;
    if (error.receipt !== undefined) return recover(error.receipt, retried, error);
    throw withRetry(error, (options) => onFailure(error.retry(options), recover, { ...options, signal: options?.signal }));
  }
}
