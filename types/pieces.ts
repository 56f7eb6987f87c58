/** A long computation that its caller may interrupt. It yields after each piece, with that piece's cost in a unit that it names. */
export type Pieces<Result> = Generator<number, Result, void>;

/** Runs all pieces without a pause. */
export function runAll<Result>(pieces: Pieces<Result>): Result {
  let piece = pieces.next();
  while (piece.done !== true) piece = pieces.next();
  return piece.value;
}
