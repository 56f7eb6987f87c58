/** OM16: the calls whose trigger waits for an encrypted order. A cancel of that trigger ends the call, and so does its signal. */

import { notSent } from "../../../client/markets/orders.ts";
import type { MarginContext } from "./context.ts";

interface TriggerName {
  readonly subaccount: number;
  readonly id: number;
}

interface Waiting extends TriggerName {
  drop(): void;
}

const WAITING = /* @__PURE__ */ new WeakMap<MarginContext, Set<Waiting>>();

/** Throws ClientError "notSent" if the trigger is cancelled meanwhile. Returns early if `signal` aborts, which `send` then reports. */
export async function awaitEntries(context: MarginContext, name: TriggerName, signal: AbortSignal | undefined): Promise<void> {
  if (context.entries.isEmpty || signal?.aborted === true) return;
  const { promise: stopped, resolve, reject } = Promise.withResolvers<void>();
  const stop = (): void => resolve();
  const drop = (): void => reject(notSent("orderNotFound", `Trigger ${name.id} was cancelled while this call waited for an order.`));
  const waiting = { ...name, drop };
  const all = WAITING.get(context) ?? new Set<Waiting>();
  signal?.addEventListener("abort", stop);
  WAITING.set(context, all.add(waiting));
  try {
    await Promise.race([context.entries.ended(), stopped]);
  } finally {
    all.delete(waiting);
    signal?.removeEventListener("abort", stop);
  }
}

export const isWaiting = (context: MarginContext, { subaccount, id }: TriggerName): boolean =>
  [...(WAITING.get(context) ?? [])].some((each) => each.subaccount === subaccount && each.id === id);

export function dropWaiting(context: MarginContext, { subaccount, id }: TriggerName): void {
  for (const each of WAITING.get(context) ?? []) if (each.subaccount === subaccount && each.id === id) each.drop();
}
