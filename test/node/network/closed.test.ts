/** Whom a closed node admits while the set changes, and what it says without its own nodes. */

import t from "tap";
import { configOfObject, configSchema } from "../../../node/config/config.ts";
import type { Machine } from "../../../node/machine/machine.ts";
import { closedOptionsOf } from "../../../node/network/closed.ts";
import { whyNoOwnNodes } from "../../../node/rpc/diagnostics/why_no_own_nodes.ts";

t.test("CN1: the present and the next set are admitted, and the previous one until a block of this epoch is final", async (t) => {
  const sets = ["previous", "present", "next"].map((ed25519PublicKey) => ({ validators: [{ ed25519PublicKey }] }));
  const admittedAt = (executedHeight: number): readonly string[] => {
    const machine = { epochs: { links: { sets }, machine: { state: { startHeight: 10 } } }, replica: { status: { executedHeight } } };
    const options = closedOptionsOf({ closed: { ownNodes: [] } }, { ...machine, identity: { genesis: {} } } as unknown as Machine);
    return ["previous", "present", "next", "other"].filter((key) => options?.isValidatorKey?.(key));
  };
  t.same(admittedAt(10), ["previous", "present", "next"]);
  t.same(admittedAt(11), ["present", "next"]);
});

t.test("CN1: a node of raw bytes is closed unless its configuration opens it", async (t) => {
  const optionsOf = (config, application) => closedOptionsOf(config, { identity: { genesis: { application } } } as unknown as Machine);
  t.same(optionsOf({}, "null"), { ownNodes: [] });
  t.same(optionsOf({ closed: { ownNodes: ["own"] } }, "null"), { ownNodes: ["own"] });
  t.strictSame([optionsOf({ open: true }, "null"), optionsOf({}, "ledger")], [undefined, undefined]);
  t.throws(
    () =>
      configOfObject({
        genesis: "g",
        keyFile: "k",
        dataDirectory: "d",
        listen: ["/ip4/127.0.0.1/tcp/0"],
        rpc: { port: 0 },
        open: true,
        closed: {},
      }),
    /"open" or "closed"/,
  );
});

t.test("CN2: a node warns only if it lists own nodes and reaches none", async (t) => {
  const down = { address: "/ip4/10.0.0.2/tcp/4001", isConnected: false, reason: "refused" };
  const whyOf = (...ownNodes: (typeof down)[]) => whyNoOwnNodes({ ownNodes, refusedCount: 0 });
  t.same([whyNoOwnNodes(undefined), whyOf(), whyOf(down, { ...down, isConnected: true })], [undefined, undefined, undefined]);
  t.match(whyOf(down), "none of its own nodes (/ip4/10.0.0.2/tcp/4001: refused)");
});

t.test("closed: own nodes are multiaddrs that can be dialed, and may be left out", async (t) => {
  const { closed } = configSchema.shape;
  t.same(closed.parse({}), { ownNodes: [] });
  for (const wrong of [true, { ownNodes: ["10.0.0.2:4001"] }, { ownNodes: ["/ip4/host/tcp/1"] }, { nodes: [] }])
    t.notOk(closed.safeParse(wrong).success);
});
