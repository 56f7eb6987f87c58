/** Validator sets change on the simulated cluster, while members crash, sleep and do not hear each other. */

import t from "tap";
import { PLAYBILL } from "../../../simulator/epochs/playbill.ts";

t.test("E5, E6, E7, E8, E9, E10, E11, E12, E35: playStory: one chain, whatever happens around the end of an epoch", async (t) => {
  for (const story of PLAYBILL) t.equal((await story.run()).violation, undefined, `${story.name}: ${story.about}`);
});
