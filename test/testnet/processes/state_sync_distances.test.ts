/** What a real node gets from a scenario's distances, around parts that only record. */

import t from "tap";
import { withDistances } from "../../../testnet/processes/state_sync_distances.ts";

t.test("E30: withDistances: a node that is far behind gets no blocks until it has started again from a snapshot", async (t) => {
  const parts = withDistances({}, { commonHeightsApart: 32, joiningLead: 64 });
  const start = () => parts.wrapMachine({ replica: { status: { executedHeight: 10 }, step: () => undefined } }).replica;
  const perform = parts.wrapPerform(() => undefined);
  const heldAt = (replica, finalHeight: number) => {
    replica.step({ type: "peerStatus", status: { finalHeight } });
    return ["headers", "blocks", "block"].filter((type) => perform({ type: "request", requestId: 1, request: { type } }) !== undefined);
  };
  const first = start();
  t.same(heldAt(first, 73), []);
  t.same(heldAt(first, 74), ["headers", "blocks"]);
  t.same(heldAt(start(), 200), []);
});

t.test("E33: withDistances: with prunes, one call prunes all that may go, whatever the configured size", async (t) => {
  const steps = [5, 9];
  const openStore = async () => ({ prune: async (bytesMax: number) => (bytesMax === 0 ? steps.shift() : undefined) });
  const store = await withDistances({ openStore }, { commonHeightsApart: 32, prunes: true }).openStore({});
  t.same([await store.prune(1e9), await store.prune(1e9)], [9, undefined]);
});

t.test("CF5: withDistances: blocks are held back longer only for a validator that must load a snapshot", async (t) => {
  const given = { joiningLead: 64, farBlocksMs: 0, expected: { validators: [2], farBlocksMs: 600_000 } };
  for (const validator of [1, 2]) {
    const parts = withDistances({ openStore: async () => ({}) }, given);
    await parts.openStore({ directory: `network/v${validator}/data` });
    const { replica } = parts.wrapMachine({ replica: { status: { executedHeight: 0 }, step: () => undefined } });
    replica.step({ type: "peerStatus", status: { finalHeight: 64 } });
    const refused = parts.wrapPerform(() => undefined)({ type: "request", requestId: 1, request: { type: "blocks" } });
    t.equal(refused !== undefined, validator === 2);
  }
});
