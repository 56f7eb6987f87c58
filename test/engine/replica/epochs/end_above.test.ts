/** The epoch end in the headers above a closing block. */

import t from "tap";
import { endAbove } from "../../../../engine/replica/epochs/epoch_end.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";

t.test("E5: every block above a closing block names that block and its next set", async (t) => {
  const [nextSetHash, closingHash, tailHash] = ["11", "22", "33"].map((byte) => byte.repeat(32));
  const first = endAbove({ nextSetHash, closingHash: ZERO_HASH }, closingHash);
  t.strictSame(first, { nextSetHash, closingHash });
  t.strictSame(endAbove(first, tailHash), { nextSetHash, closingHash });
});
