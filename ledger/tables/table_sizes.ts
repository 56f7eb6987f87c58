/** How full a table of the state is, for operators. */

export interface TableSize {
  readonly table: string;
  readonly count: number;
  /** At this count, operations that need another record fail. */
  readonly countMax: number;
  /** RW2: what the next row locks. Left out if the table takes no such deposit. */
  readonly deposit?: bigint;
}

export const withDeposit = (size: TableSize, deposit: bigint): TableSize => (deposit === 0n ? size : { ...size, deposit });
