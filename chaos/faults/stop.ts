/** A clean shutdown. In a scenario it is a `restart` whose `for` defaults to the whole fault phase. */

import { declareFault } from "./define.ts";
import { restart } from "./restart.ts";
import { UNTIL_RESTART } from "./texts.ts";

const { formerly: _, ...shutdown } = restart;

export const stop = declareFault({
  ...shutdown,
  name: "stop",
  about: "Shut the validator down cleanly, until the fault ends.",
  command: { example: "2", details: UNTIL_RESTART },
  duration: "lasting",
});
