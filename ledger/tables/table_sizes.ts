/** How full a table of the state is, for operators. */

export interface TableSize {
  readonly table: string;
  readonly count: number;
  /** With so many, operations that need one more fail. */
  readonly countMax: number;
}
