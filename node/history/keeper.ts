/** HK1: a keeper owns the files of one history, and runs on the history thread if the node has one. Its module reads from the ledger what
 *  the next block would overwrite, and passes that on as plain data. Calls are handled in order, so a read sees all earlier blocks. */

import type { AccountId, BlockHash, Height } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { HistoryGap } from "../../types/rpc/status.ts";
import type { Logger } from "../operator/logger.ts";
import { fullDiskFailureOf } from "./background.ts";

/** A plain object. Its other methods and getters are its own interface. */
export interface Keeper {
  /** The size of its files. */
  readonly bytes: number;
  /** HK7: left out if its files can be derived again. */
  readonly gaps?: readonly HistoryGap[];
  stop(): void;
}

export interface KeeperContext {
  readonly dataDirectory: string;
  readonly store: { readonly oldestHeight: Height; finality(height: Height): { readonly blockHash: BlockHash } | undefined };
  readonly log: Pick<Logger, "warn">;
  /** HK5: ends the node. */
  readonly fail: (error: unknown) => void;
  readonly ledger: { readonly modules: { readonly known: readonly ModuleApi[] } };
}

/** What a module's entry exports as `history`. The thread finds it by its name. */
export interface KeeperKind<Setup = never, K extends Keeper = Keeper, Context = KeeperContext> {
  readonly name: string;
  readonly open: (setup: Setup, context: Context) => K;
}

/** Each result and property must be awaited. */
export type Asked<T> = {
  readonly [Name in keyof T]: T[Name] extends (...args: infer Args) => infer Result
    ? (...args: Args) => Result | Promise<Result>
    : T[Name] | Promise<T[Name]>;
};

export type Told<T> = { readonly [Name in keyof T]: T[Name] extends (...args: infer Args) => unknown ? (...args: Args) => void : never };

export interface Kept<K extends Keeper> {
  /** For the path of execution: calls that wait only at a full queue. `bytes` is about what their arguments hold. */
  tell(bytes: number): Told<K>;
  /** For routes. */
  readonly ask: Asked<K>;
  /** Calls that hold up this thread until the keeper has answered, such as the write before a snapshot (HK3).
   *  A property is read again only after the next `tell`. */
  readonly call: K;
  /** These two may be a second old. */
  readonly bytes: number;
  readonly gaps: readonly HistoryGap[];
}

export interface HistoryThread {
  open<Setup, K extends Keeper>(kind: KeeperKind<Setup, K, never>, setup: Setup): Kept<K>;
}

/** What the history thread asks the ledger. */
export interface LedgerReads {
  accountsOfKeys(keys: readonly AccountId[]): readonly AccountId[];
}

/** Throws what the kind's `open` throws. HK5: a full disk also ends the node. */
export function openKeeper<Setup, K extends Keeper, Context>(
  kind: KeeperKind<Setup, K, Context>,
  setup: Setup,
  context: NoInfer<Context> & Pick<KeeperContext, "dataDirectory" | "fail"> & { readonly historyThread?: HistoryThread | undefined },
): Kept<K> {
  try {
    return context.historyThread?.open(kind, setup) ?? keptHere(kind.open(setup, context));
  } catch (error) {
    const full = fullDiskFailureOf(error, context.dataDirectory);
    if (full !== undefined) context.fail(full);
    throw error;
  }
}

function keptHere<K extends Keeper>(keeper: K): Kept<K> {
  return {
    tell: () => keeper as unknown as Told<K>,
    ask: keeper as unknown as Asked<K>,
    call: keeper,
    get bytes() {
      return keeper.bytes;
    },
    get gaps() {
      return keeper.gaps ?? [];
    },
  };
}
