/** E25: a node does not start on blocks that contradict its checkpoint. */

import t from "tap";
import { requireCheckpoint } from "../../../node/config/checkpoint.ts";
import { type BlockHash, Height } from "../../../types/ids.ts";

t.test("E25: requireCheckpoint: another block at its height is refused; none, or no checkpoint, is not", async (t) => {
  const [ours, other] = ["aa".repeat(32) as BlockHash, "bb".repeat(32) as BlockHash];
  const hashAt = (height: Height): BlockHash | undefined => (height === 5 ? ours : undefined);
  const at = (height: number, hash: BlockHash) => ({ height: Height.of(height), hash });
  for (const fitting of [undefined, "genesis", at(5, ours), at(6, other)] as const)
    t.doesNotThrow(() => requireCheckpoint(fitting, hashAt));
  t.throws(() => requireCheckpoint(at(5, other), hashAt), /block 5 is a{64} here.*sealstone checkpoint/);
});
