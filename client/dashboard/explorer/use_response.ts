/** A hook that fetches a node's response when a component is first shown, and optionally polls it. A request that fails never looks like
 *  an item that is absent: it is reported to `source.tsx`, and repeated. */

import { useEffect, useState } from "preact/hooks";
import { lookUp, UNREADABLE } from "../ask.ts";
import { after, whileSeen } from "../attention.ts";
import { noteFailure } from "../source.tsx";

/** For a request that has failed, and for an item that may exist soon, such as the next block. */
const AGAIN_MS = 1_000;

/** Returns null only if the node says that it has no such item, or if `read` does. Returns undefined until the node has responded. An item
 *  that was found stays while the node does not respond. `again` is the period of polling in milliseconds, or a constant function that
 *  says whether an item is still incomplete. */
export function useResponse<Value>(
  url: string | undefined,
  read: (json: unknown) => Value | null | undefined,
  again?: number | ((value: Value) => boolean),
): Value | null | undefined {
  const [known, setKnown] = useState<{ readonly url: string; readonly value: Value | null | undefined } | undefined>(undefined);
  useEffect(() => {
    if (url === undefined) return undefined;
    const ending = new AbortController();
    let callOff: (() => void) | undefined;
    let value: Value | null | undefined;
    let failures = 0;
    const look = async (): Promise<void> => {
      const found = await lookUp(url, ending.signal);
      if (ending.signal.aborted) return;
      const fresh = found.type === "found" ? read(found.json) : found.type === "absent" ? null : undefined;
      failures = fresh === undefined ? failures + 1 : 0;
      value = fresh === undefined ? (value ?? undefined) : fresh;
      setKnown({ url, value });
      // One failure may be a busy node.
      const isLost = failures > (value === undefined ? 0 : 1);
      noteFailure(ending, isLost ? (found.type === "failed" ? found.why : UNREADABLE) : undefined);
      const isAwaited = fresh === undefined || fresh === null || (typeof again === "function" && again(fresh));
      const againMs = typeof again === "number" ? again : isAwaited ? AGAIN_MS : undefined;
      if (againMs !== undefined) callOff = after(whileSeen(againMs), () => void look());
    };
    void look();
    return () => {
      callOff?.();
      ending.abort();
      noteFailure(ending, undefined);
    };
  }, [url, again]);
  return known?.url === url ? known?.value : undefined;
}
