/** How full a table of the state is, for operators. */

export interface TableSize {
  readonly table: string;
  readonly count: number;
  /** At this count, operations that need another record fail. */
  readonly countMax: number;
}
