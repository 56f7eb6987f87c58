/** An observable value for components. */

import { useEffect, useState } from "preact/hooks";

export interface Store<Value> {
  readonly value: Value;
  set(value: Value): void;
  /** Returns a function that unsubscribes. */
  follow(onChange: () => void): () => void;
}

export function createStore<Value>(first: Value): Store<Value> {
  const followers = new Set<() => void>();
  let value = first;
  return {
    get value() {
      return value;
    },
    set(next) {
      value = next;
      for (const follower of [...followers]) follower();
    },
    follow(onChange) {
      followers.add(onChange);
      return () => followers.delete(onChange);
    },
  };
}

export function useStore<Value>(store: Store<Value>): Value {
  const [, renew] = useState(0);
  const { value } = store;
  useEffect(() => {
    const onChange = (): void => renew((count) => count + 1);
    // Effects run a frame after rendering, so the value may have changed already.
    if (store.value !== value) onChange();
    return store.follow(onChange);
  }, [store]);
  return value;
}
