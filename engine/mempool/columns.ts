/** Typed arrays that grow on demand, since the simulator runs many replicas in one process. */

/** The column itself if it has `length` entries, and otherwise a longer copy. */
export function withRoom<Column extends Float64Array | Int32Array | Uint8Array>(column: Column, length: number): Column {
  if (length <= column.length) return column;
  const longer = new (column.constructor as new (length: number) => Column)(2 * length);
  longer.set(column);
  return longer;
}
