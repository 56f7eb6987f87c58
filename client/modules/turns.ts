/** OL14: `buy`, `sell`, `close` and `quote` read from a node before they sign, and the responses come at different times. So a call that
 *  may be joined notes its turn of the event loop when it begins, and the calls of a turn go on to be signed together. */

import { isJoining } from "../joining.ts";
import { atTurnEnd } from "../submissions.ts";
import type { Session } from "./session.ts";

interface Turn {
  /** What lets each call go on, in the order of the calls. */
  readonly releases: (() => void)[];
  readonly reads: Map<string, Promise<unknown>>;
  /** The calls that still read, and the turn itself until it ends. */
  readonly awaited: Set<object>;
}

interface Call extends Pick<Turn, "reads"> {
  /** Notes that this call has read all it needs. Resolves when the turn's other calls have too, or have failed. */
  ready(): Promise<void>;
}

interface Request {
  readonly sealed?: boolean | undefined;
  readonly mode?: string | undefined;
}

/** A symbol, so that it travels with a request's options to `send`, and is no option that users can give. */
const CALL = /* @__PURE__ */ Symbol("call");
/** Encrypted orders have turns of their own, so that their reads delay no other. */
const TURNS = { open: /* @__PURE__ */ new WeakMap<Session, Turn>(), sealed: /* @__PURE__ */ new WeakMap<Session, Turn>() };

export const callOf = (options: object): Call | undefined => (options as { readonly [CALL]?: Call })[CALL];

/** Wraps a method that sends one order or quote. */
export function joinable<Given extends Request, Result>(
  session: Session | undefined,
  kind: "order" | "quote",
  method: (request: Given) => Promise<Result>,
): (request: Given) => Promise<Result> {
  if (session === undefined || !isJoining(session.options)) return method;
  return (request) => {
    if (typeof request !== "object" || request === null) return method(request);
    const turns = (request.sealed ?? (kind === "order" && request.mode !== "postOnly")) ? TURNS.sealed : TURNS.open;
    const call = enter(turns.get(session) ?? beginTurn(turns, session));
    return method({ ...request, [CALL]: call }).finally(() => void call.ready());
  };
}

/** The joinable calls of one turn make one request for each `key`. Any other call makes its own. */
export function sharedRead<Value>(request: object, key: string, read: () => Promise<Value>): Promise<Value> {
  const reads = callOf(request)?.reads;
  const value = (reads?.get(key) as Promise<Value> | undefined) ?? read();
  reads?.set(key, value);
  return value;
}

export const shareWithTurn =
  (request: object) =>
  <Value>(key: string, read: () => Promise<Value>): Promise<Value> =>
    sharedRead(request, key, read);

function beginTurn(turns: WeakMap<Session, Turn>, session: Session): Turn {
  const turn: Turn = { releases: [], reads: new Map(), awaited: new Set() };
  turn.awaited.add(turn);
  turns.set(session, turn);
  atTurnEnd(() => {
    turns.delete(session);
    stopAwaiting(turn, turn);
  });
  return turn;
}

function enter(turn: Turn): Call {
  const released = new Promise<void>((resolve) => turn.releases.push(resolve));
  turn.awaited.add(released);
  return {
    reads: turn.reads,
    ready() {
      stopAwaiting(turn, released);
      return released;
    },
  };
}

function stopAwaiting({ awaited, releases }: Turn, done: object): void {
  if (!awaited.delete(done) || awaited.size > 0) return;
  // Not at once: the slowest call does not await its promise yet, and would lose its position.
  for (const release of releases) queueMicrotask(release);
}
