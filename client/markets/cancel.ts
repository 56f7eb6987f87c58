/** CL44: a cancel is always sent, and the chain says whether there was anything to cancel. */

import { ClientError } from "../modules/errors.ts";
import type { ProvableReceipt, ReadOptions } from "../modules/interface.ts";
import type { MarketsContext } from "./context.ts";

/** For the reads before a cancel. */
export const URGENT: ReadOptions = { urgent: true };

interface CancelById {
  /** The market of the order or trigger, if a node lists it. */
  find(how: ReadOptions): Promise<number | undefined>;
  send(market: number): Promise<ProvableReceipt>;
  /** For the error "orderNotFound". */
  readonly advice: string;
}

/** For a caller who has not named the market, which the operation needs. A node that does not list the order may only lag. So the cancel
 *  is then sent for any market, and if it fails, the order is looked for in a state that includes that block. */
export async function cancelById(context: MarketsContext, { find, send, advice }: CancelById): Promise<ProvableReceipt> {
  const listed = await find(URGENT);
  if (listed !== undefined) return send(listed);
  try {
    return await send(await context.lookUp(({ markets }) => markets[0]?.market ?? 1, URGENT));
  } catch (error) {
    if (!(error instanceof ClientError) || error.receipt === undefined) throw error;
    const market = await find({});
    if (market !== undefined) return send(market);
    throw new ClientError(advice, { type: "executed", reason: "orderNotFound", advice, receipt: error.receipt });
  }
}
