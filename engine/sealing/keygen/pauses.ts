/** KG10 outside the replica's steps: groups the pieces of the DKG's work as a step does. */

import type { Pieces } from "../../../types/pieces.ts";
import { KEYGEN_STEP_POINTS_MAX } from "./interface.ts";

export function* withPauses<Result>(pieces: Pieces<Result>): Generator<"pause", Result, unknown> {
  let points = 0;
  let piece = pieces.next();
  for (; piece.done !== true; piece = pieces.next()) {
    points += piece.value;
    if (points < KEYGEN_STEP_POINTS_MAX) continue;
    points = 0;
    yield "pause";
  }
  return piece.value;
}
