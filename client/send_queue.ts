/** CL25: the queue in which transactions without priority wait to be signed. */

import type { Operation } from "../types/transactions/transaction.ts";
import { createLimiter } from "./modules/limiter.ts";
import { createNonceSpan } from "./nonces.ts";
import { createOrderAges } from "./order_age.ts";
import { isTrading } from "./sender_state.ts";

/** Well below what nonces.ts reserves ahead. Further transactions wait their turn, since they could get a nonce that is taken. */
export const IN_FLIGHT_MAX = 64;

interface QueueOptions<Result> {
  readonly deadlineMs: number;
  readonly inFlightMax: number;
  /** The result of an order that has waited through an outage. */
  readonly tooOld: () => Result;
}

export function createSendQueue<Result extends { readonly type: string }>({ deadlineMs, inFlightMax, tooOld }: QueueOptions<Result>) {
  const inTurn = createLimiter(inFlightMax);
  const inSpan = createNonceSpan();
  const ages = createOrderAges(deadlineMs);
  return (slots: readonly Operation[], send: () => Promise<Result>): Promise<Result> => {
    const isTooOld = ages.enter(slots);
    async function sendIfRecent(): Promise<Result> {
      const result = isTooOld() ? tooOld() : await send();
      if (result.type === "executed") ages.noteExecuted();
      return result;
    }
    return isTrading(slots) ? inSpan(() => inTurn(sendIfRecent)) : inTurn(sendIfRecent);
  };
}
