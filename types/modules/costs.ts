/** What a module declares about its work and its rows. These keys stay outside the declaration's hash and JSON (RV5), and count from
 *  revision 1 on. */

type Named<T> = Readonly<Record<string, T>>;

/** Who pays for the rows of a table. `max` is the module's own bound, if that is below the table's. */
export type RowRule =
  /** The sender locks a deposit that rises as the table fills. */
  | { readonly deposit: true; readonly max?: number }
  /** A row of another table pays, which fills first. Another module's table is named as in "ledger.accounts". */
  | { readonly follows: string; readonly max?: number }
  /** The module holds so many dollars for each row. */
  | { readonly stake: number; readonly max?: number }
  /** No stranger adds rows. */
  | "operator";

export interface CostDeclaration {
  /** By operation: the gas of its worst ordinary case. Left out: 128, or 1 for a kind that `legacy` names. */
  readonly gas?: Named<number>;
  /** By table. A table that is left out takes deposits, unless it has a single row. */
  readonly rows?: Named<RowRule>;
  /** The work after which the module's hooks start no further step in a block. */
  readonly hookWork?: number;
  /** What its handlers read depends on a cache in memory, so only `work.charge` counts. */
  readonly hasCache?: boolean;
  /** CL66: the operations that the SDK never joins with other calls, since a rule or a client needs them to have their own transaction. */
  readonly alone?: readonly string[];
}

export const COST_KEYS = ["gas", "rows", "hookWork", "hasCache", "alone"] as const satisfies readonly (keyof CostDeclaration)[];

export const DECLARED_GAS_MAX = 16_384;
export const HOOK_WORK_MAX = 2 ** 18;

export interface Costs {
  readonly gas: Named<number>;
  readonly rows: Named<RowRule>;
  readonly hookWork: number | undefined;
  readonly hasCache: boolean;
  readonly alone?: readonly string[];
}

export function costsOf({ gas, rows, hookWork, hasCache = false, alone }: CostDeclaration): Costs {
  const withoutPrototype = <T>(record: Named<T> | undefined): Named<T> => Object.setPrototypeOf({ ...record }, null) as Named<T>;
  return { gas: withoutPrototype(gas), rows: withoutPrototype(rows), hookWork, hasCache, ...(alone && { alone }) };
}

const NO_COSTS = costsOf({});

/** An application that was defined with an older copy of this package has no `costs`. */
export const costsIn = (api: { readonly costs?: Costs | undefined }): Costs => api.costs ?? NO_COSTS;
