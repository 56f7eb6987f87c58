/** ZK24: the owner and the tag of each id, which never change. With them an operator refuses a stranger from memory. */

import { createLimiter } from "../../../../client/modules/limiter.ts";
import type { AccountRecord } from "../api.ts";

export type Identity = Pick<AccountRecord, "owner" | "tag">;

export interface IdentitySource {
  account(id: number): Promise<Identity | undefined>;
  lastId(): Promise<number>;
}

const STRANGER_READS_MAX = 8;

/** Requests share reads, so at most one waits for each id. With `hasKnownKey` a request passes those of strangers. */
export function createIdentities(source: IdentitySource) {
  const known = new Map<number, Identity>();
  const [inTurn, forStrangers, forOwners] = [createLimiter(STRANGER_READS_MAX), shared<void>(), shared<void>()];
  const forLastId = shared<number>();
  let lastId = 0;

  async function read(id: number): Promise<void> {
    const found = await source.account(id);
    if (found !== undefined) known.set(id, { owner: found.owner, tag: found.tag });
  }

  return async (id: number, { hasKnownKey }: { readonly hasKnownKey: boolean }): Promise<Identity | undefined> => {
    if (known.has(id)) return known.get(id);
    if (!hasKnownKey && id > lastId) lastId = await forLastId(0, source.lastId);
    if (hasKnownKey) await forOwners(id, () => read(id));
    else if (id <= lastId) await forStrangers(id, () => inTurn(() => read(id)));
    return known.get(id);
  };
}

/** Calls with one key share the task that runs. */
export function shared<T>(): (key: number, task: () => Promise<T>) => Promise<T> {
  const running = new Map<number, Promise<T>>();
  return (key, task) => {
    const result = running.get(key) ?? task().finally(() => running.delete(key));
    running.set(key, result);
    return result;
  };
}
