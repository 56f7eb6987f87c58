/** The state of a validator, as the status and the reports show it.
 *  absent: not started yet. ended: exited by itself. refused: does not start, because its store is damaged or an old copy. byzantine: up,
 *  with an active strategy. */
export type ValidatorState = "up" | "byzantine" | "paused" | "stopped" | "killed" | "ended" | "refused" | "starting" | "absent";
