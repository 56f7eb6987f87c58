/** How often a node repeats its messages. */

import t from "tap";
import { resendMsFor } from "../../consensus/distance.ts";

t.test("resendMsFor: four times the least Δ, which distance raises up to the largest, and at least 500 ms", async (t) => {
  const bounds = [{ deltaMsMin: 50 }, { deltaMsMin: 200 }, { deltaMsMin: 50, roundTripMs: 5_000 }];
  t.strictSame(
    bounds.map((each) => resendMsFor({ deltaMsMax: 1_000, ...each })),
    [500, 800, 4_000],
  );
});
