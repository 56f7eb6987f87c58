/** Lets a message expire, so that it does not stand beside a later state that contradicts it. */

import { useEffect, useState } from "preact/hooks";

const FRESH_MS = 15_000;

/** True for a while after each change of `message`. */
export function useFresh(message: unknown): boolean {
  const [expired, setExpired] = useState<unknown>(undefined);
  useEffect(() => {
    const timer = setTimeout(() => setExpired(message), FRESH_MS);
    return () => clearTimeout(timer);
  }, [message]);
  return expired !== message;
}
