/** SL6 in the configuration of a node: which heights may be given back unopened, and when a node refuses to start with them. */

import t from "tap";
import { CommandFailure } from "../../../command/failure.ts";
import type { OperationEntry } from "../../../engine/replica/interface.ts";
import { configSchema } from "../../../node/config/config.ts";
import { requireUnopened } from "../../../node/operator/returned_lanes.ts";
import type { DecryptionResult } from "../../../types/sealing/sealing.ts";

const operations = (openings: Readonly<Record<number, readonly DecryptionResult[]>>) => (height: number) =>
  openings[height] === undefined ? undefined : ({ openings: openings[height] } as OperationEntry);

t.test("SL6: requireUnopened, what this node has read cannot be returned; what it has returned, or not reached, can", async (t) => {
  const seed: DecryptionResult = { type: "seed", seed: new Uint8Array(32) };
  const returned: DecryptionResult = { type: "failed", shares: [] };
  const range = { fromHeight: 5, toHeight: 7 };
  requireUnopened(undefined, operations({ 5: [seed] }));
  requireUnopened(range, operations({ 4: [seed], 5: [], 6: [returned], 8: [seed] }));
  t.throws(() => requireUnopened(range, operations({ 6: [returned, seed] })), new CommandFailure("usage", ""));
  t.throws(() => requireUnopened(range, operations({ 6: [seed] })), /names height 6, .* executedHeight of all nodes/);
});

t.test("SL6: returnedLanes of a configuration, up to 1,024 heights in order", async (t) => {
  const file = { genesis: "g", keyFile: "k", dataDirectory: "d", listen: ["/ip4/127.0.0.1/tcp/0"], rpc: { port: 0 } };
  const isTaken = (returnedLanes: unknown): boolean => configSchema.safeParse({ ...file, returnedLanes }).success;
  t.same([undefined, { fromHeight: 5, toHeight: 5 }, { fromHeight: 5, toHeight: 1_028 }].map(isTaken), [true, true, true]);
  t.same(
    [{ fromHeight: 5, toHeight: 4 }, { fromHeight: 5, toHeight: 1_029 }, { fromHeight: 0, toHeight: 4 }, { fromHeight: 5 }, 5].map(isTaken),
    [false, false, false, false, false],
  );
});
