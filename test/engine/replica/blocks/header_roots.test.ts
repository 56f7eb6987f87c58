/** The validation result for a header's executed root, at a node that began with the snapshot of height 1,000 and has executed two more
 *  blocks. */

import t from "tap";
import { validateRoot } from "../../../../engine/replica/blocks/body_flow.ts";
import { ROOTS_KEPT } from "../../../../engine/replica/blocks/execution.ts";

const [SNAPSHOT, FINAL] = [1_000, 1_002];
const rootOf = (height) => `root ${height}`;

function resultOn(executedHeight, executedRoot = rootOf(executedHeight)) {
  const execution = {
    final: { height: FINAL },
    proven: { height: FINAL },
    rootAt: (height) => (height >= SNAPSHOT ? rootOf(height) : undefined),
  };
  const finalHeader = { executedHeight: SNAPSHOT - 2, executedRoot: rootOf(SNAPSHOT - 2) };
  const context = { blocks: { execution, bodies: new Map(), finalHeader } };
  return validateRoot(context, { proposal: { header: { parentHash: "final", executedHeight, executedRoot } } });
}

t.test("E31: validateRoot compares the roots that it knows, and leaves a recent one below its snapshot to others", async (t) => {
  const cases = [
    ["not yet executed", resultOn(FINAL + 1), "later"],
    ["our root", resultOn(SNAPSHOT), "valid"],
    ["another root", resultOn(SNAPSHOT, "other"), "invalid"],
    ["the parent's root", resultOn(SNAPSHOT - 2), "valid"],
    ["just below the snapshot", resultOn(SNAPSHOT - 1), "skipped"],
    ["the oldest root that others keep", resultOn(FINAL - ROOTS_KEPT + 1), "skipped"],
    ["a root that nobody keeps", resultOn(FINAL - ROOTS_KEPT), "invalid"],
  ];
  for (const [title, result, expected] of cases) t.equal(result, expected, title);
});
