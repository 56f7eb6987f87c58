/** Reports each call of an application's own functions, so that a test can name one that never returns (DM13). */

import { type ApplicationHandlers, mapValues } from "../../ledger/modules/application.ts";
import type { Named, Values } from "../../types/modules/declaration.ts";

export interface ObservedCall {
  /** Such as "the operation names.claim". */
  readonly what: string;
  /** Of an operation or a query. */
  readonly input?: Values | undefined;
  readonly context?: { readonly height?: number; readonly sender?: string } | undefined;
}

/** Must return what `run` returns. */
export type CallObserver = <Result>(call: ObservedCall, run: () => Result) => Result;

type Handler = (...args: never[]) => unknown;

/** Its last argument is its context, which may follow an input. */
export function observed<Own extends Handler | undefined>(what: string, handler: Own, observe: CallObserver): Own {
  if (handler === undefined) return handler;
  return ((...args: never[]) => observe({ what, input: args.at(-2), context: args.at(-1) }, () => handler(...args))) as Own;
}

/** `prefix` is such as "the invariant names". */
export const allObserved = <Own extends Handler>(prefix: string, handlers: Named<Own> | undefined, observe: CallObserver): Named<Own> =>
  mapValues(handlers ?? {}, (handler, name) => observed(`${prefix}.${name}`, handler, observe));

export function observedHandlers(name: string, handlers: ApplicationHandlers, observe: CallObserver): ApplicationHandlers {
  const { execute, respond, invariants, activate, beginBlock, endBlock, liabilities } = handlers;
  // An iterator may never end either.
  const listLiabilities: ApplicationHandlers["liabilities"] = liabilities && ((context) => [...liabilities(context)]);
  return {
    ...handlers,
    execute: allObserved(`the operation ${name}`, execute, observe),
    respond: allObserved(`the query ${name}`, respond, observe),
    invariants: allObserved(`the invariant ${name}`, invariants, observe),
    ...(activate && { activate: observed(`the hook ${name}.activate`, activate, observe) }),
    ...(beginBlock && { beginBlock: observed(`the hook ${name}.beginBlock`, beginBlock, observe) }),
    ...(endBlock && { endBlock: observed(`the hook ${name}.endBlock`, endBlock, observe) }),
    ...(listLiabilities && { liabilities: observed(`the function ${name}.liabilities`, listLiabilities, observe) }),
  };
}
