/** A hook that fetches a node's response when a component is first shown, and optionally polls it. */

import { useEffect, useState } from "preact/hooks";
import { ask } from "../ask.ts";
import { after, whileSeen } from "../attention.ts";

/** Returns undefined while loading, and null if the node has no such item or does not respond. */
export function useResponse<Value>(
  url: string | undefined,
  read: (json: unknown) => Value | undefined,
  everyMs?: number,
): Value | null | undefined {
  const [known, setKnown] = useState<{ readonly url: string; readonly value: Value | null } | undefined>(undefined);
  useEffect(() => {
    if (url === undefined) return undefined;
    const ending = new AbortController();
    let callOff: (() => void) | undefined;
    const look = async (): Promise<void> => {
      const json = await ask(url, ending.signal);
      if (ending.signal.aborted) return;
      setKnown({ url, value: read(json) ?? null });
      if (everyMs !== undefined) callOff = after(whileSeen(everyMs), () => void look());
    };
    void look();
    return () => {
      callOff?.();
      ending.abort();
    };
  }, [url, everyMs]);
  return known?.url === url ? known?.value : undefined;
}
