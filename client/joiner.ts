/** CL67: decides which calls share a transaction, and when it is sent. It signs nothing, and knows nothing of what a call holds. */

import { atTurnEnd } from "./submissions.ts";

export interface Joinable {
  /** In the unit of `sizeMax`, such as slots or bytes. */
  readonly size: number;
  /** Calls of one turn with the same group are never parted, even above `sizeMax`. */
  readonly group?: object | undefined;
  /** It waits no longer than the end of its turn of the event loop. */
  readonly isPrompt?: boolean | undefined;
}

export interface JoinerOptions<Call, Result> {
  readonly sizeMax: number;
  /** While so many transactions have no result, all calls wait, also if they fill another. */
  readonly underWayMax: number;
  /** Sends the calls as one transaction. `canPart` is false for a single call or group. */
  send(calls: readonly Call[], how: { readonly canPart: boolean }): Promise<Result>;
  /** True if nothing was sent, and each half of the calls may succeed. */
  needsParting?(result: Result): boolean;
}

interface Waiting<Call, Result> {
  readonly call: Call;
  readonly sent: PromiseWithResolvers<Result>;
}

/** Calls gather behind so many transactions that have no result, but at most until GAP_MS after the last one was sent. */
const GATHERING_FROM = 2;
const GAP_MS = 50;

/** Returns a function that gives each call the result of the transaction in which it was sent. The caller bounds how many wait. */
export function createJoiner<Call extends Joinable, Result>(options: JoinerOptions<Call, Result>): (call: Call) => Promise<Result> {
  const { sizeMax, underWayMax, send, needsParting } = options;
  type Unit = readonly Waiting<Call, Result>[];
  let waiting: Waiting<Call, Result>[] = [];
  let waitingSize = 0;
  let hasPrompt = false;
  let underWay = 0;
  let sentMs = 0;
  let timer: ReturnType<typeof setTimeout> | undefined;
  let isChecking = false;

  /** Never rejects. */
  async function sendUnits(units: readonly Unit[]): Promise<void> {
    const all = units.flat();
    const calls = all.map(({ call }) => call);
    const half = Math.floor(units.length / 2);
    underWay += 1;
    try {
      const result = await send(calls, { canPart: half > 0 });
      if (half > 0 && needsParting?.(result) === true) for (const some of [units.slice(0, half), units.slice(half)]) void sendUnits(some);
      else for (const { sent } of all) sent.resolve(result);
    } catch (error) {
      for (const { sent } of all) sent.reject(error);
    } finally {
      underWay -= 1;
      if (waiting.length > 0) checkAtTurnEnd();
    }
  }

  function flush(): void {
    clearTimeout(timer);
    timer = undefined;
    if (underWay >= underWayMax) return;
    const packed = pack(waiting, sizeMax);
    const due = packed.splice(0, underWayMax - underWay);
    waiting = packed.flat(2);
    waitingSize = sizeOf(waiting);
    hasPrompt = waiting.some(({ call }) => call.isPrompt);
    sentMs = performance.now();
    for (const units of due) void sendUnits(units);
  }

  function check(): void {
    isChecking = false;
    if (waiting.length === 0) return;
    const waitMs = underWay < GATHERING_FROM || hasPrompt || waitingSize >= sizeMax ? 0 : sentMs + GAP_MS - performance.now();
    if (waitMs > 0) timer ??= setTimeout(flush, waitMs);
    else flush();
  }

  function checkAtTurnEnd(): void {
    if (!isChecking) atTurnEnd(check);
    isChecking = true;
  }

  return (call) => {
    const sent = Promise.withResolvers<Result>();
    waiting.push({ call, sent });
    waitingSize += call.size;
    hasPrompt ||= call.isPrompt === true;
    checkAtTurnEnd();
    return sent.promise;
  };
}

const sizeOf = (items: readonly { readonly call: Joinable }[]): number => items.reduce((sum, { call }) => sum + call.size, 0);

/** Returns the groups of each transaction, in the order of their first calls. */
function pack<Item extends { readonly call: Joinable }>(items: readonly Item[], sizeMax: number): Item[][][] {
  const transactions: Item[][][] = [];
  let free = 0;
  for (const group of groupsOf(items, ({ call }) => call.group)) {
    const size = sizeOf(group);
    if (size > free || transactions.length === 0) {
      transactions.push([]);
      free = sizeMax;
    }
    transactions.at(-1)?.push(group);
    free -= size;
  }
  return transactions;
}

/** An item without a group is one by itself. */
export function groupsOf<Item extends object>(items: readonly Item[], groupOf: (item: Item) => object | undefined): Item[][] {
  const groups = new Map<object, Item[]>();
  for (const item of items) {
    const key = groupOf(item) ?? item;
    if (groups.get(key)?.push(item) === undefined) groups.set(key, [item]);
  }
  return [...groups.values()];
}
