/** The reads and syncs of a simulated validator that fail with EIO, for the fault `diskError`. It counts them for each fault (EF2). */

import type { Store } from "../../storage/interface.ts";

interface DiskError {
  readonly operation: "read" | "sync";
  readonly once: boolean;
  readonly reboot: boolean;
}

export interface DiskErrors {
  begin(id: number, error: DiskError): void;
  end(id: number): void;
  countOf(id: number): number;
  /** Call it once as each write ends. If its sync fails, this says what the next start finds: the page cache keeps the write, and a
   *  reboot loses it. */
  failSync(): "kept" | "lost" | undefined;
  /** The store, whose reads of blocks and results throw FailedRead while they are to fail. */
  around(store: Store): Store;
}

export class FailedRead extends Error {
  override readonly name = "FailedRead";
}

const READS: readonly (keyof Store)[] = ["finality", "blockAt", "blockByHash", "heightOf", "operation", "locate"];

/** Without `mayFail`, stores are not wrapped, which would slow every run. */
export function createDiskErrors({ mayFail }: { readonly mayFail: boolean }): DiskErrors {
  const active = new Map<number, DiskError>();
  const counts = new Map<number, number>();

  function fail(operation: DiskError["operation"]): readonly DiskError[] {
    const failing = [...active].filter(([, error]) => error.operation === operation);
    for (const [id, { once }] of failing) {
      counts.set(id, (counts.get(id) ?? 0) + 1);
      if (once) active.delete(id);
    }
    return failing.map(([, error]) => error);
  }

  function get(store: Store, name: keyof Store): unknown {
    const value: unknown = store[name];
    if (typeof value !== "function") return value;
    return (...args: readonly unknown[]): unknown => {
      if (READS.includes(name) && fail("read").length > 0) throw new FailedRead("EIO: i/o error, read");
      return Reflect.apply(value, store, args);
    };
  }

  return {
    begin: (id, error) => void active.set(id, error),
    end: (id) => void active.delete(id),
    countOf: (id) => counts.get(id) ?? 0,
    failSync() {
      const errors = active.size === 0 ? [] : fail("sync");
      if (errors.length === 0) return undefined;
      return errors.some(({ reboot }) => reboot) ? "lost" : "kept";
    },
    around: (store) => (mayFail ? new Proxy(store, { get }) : store),
  };
}

/** As on a node, a peer whose request meets a failed read gets no response, and the validator goes on (V14). */
export function unlessReadFails<Request, Response>(answer: (request: Request) => Response): (request: Request) => Response | undefined {
  return (request) => {
    try {
      return answer(request);
    } catch (error) {
      if (error instanceof FailedRead) return undefined;
      throw error;
    }
  };
}
