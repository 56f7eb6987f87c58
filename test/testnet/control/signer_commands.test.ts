/** What typed commands mean on a testnet with signers. */

import t from "tap";
import { testnetStatusOf } from "../../../client/dashboard/feed/testnet.ts";
import { commandOf } from "../../../testnet/control/words.ts";
import { resolveCommand } from "../../../testnet/signers/commands.ts";
import { layoutOf } from "../../../testnet/signers/layout.ts";
import { signersOf } from "../../../testnet/signers/options.ts";
import { describeSignerRow } from "../../../testnet/signers/rows.ts";

/** Validator 0 has the signer 2 and the nodes 0 and 3. Node a was killed, and b has taken over. */
const layout = layoutOf({ hasStandby: true, validators: [0] }, { directory: "net", validators: 2, builders: 0 });
const context = { signers: { layout, nodesOf: ({ nodes }) => nodes.toReversed() }, validators: 2, states: ["killed", "up", "up", "up"] };
const resolve = (line: string, change = {}) =>
  resolveCommand(commandOf(line.split(" "), { validators: 2, kinds: [] }), { ...context, ...change });

t.test("TN43: roles and indices name processes", async (t) => {
  const lines = { "kill active0": 3, "kill 0": 3, "restart standby0": 0, "restart 0": 0, "pause Signer0": 2, "kill 1": 1 };
  for (const [line, index] of Object.entries(lines)) t.equal(resolve(line).validator, index, line);
  t.same(resolve("freeze active0:signer0,1").ways, [{ from: [3], to: [2, 1] }]);
  t.same(resolve("freeze active0-all").ways.at(-1), { from: [0, 1, 2, 3], to: [3] });
  t.same(resolve("reset 0:1").ways, [{ from: [3, 0], to: [1] }]);
});

t.test("TN43: what cannot be done is refused with the reason", async (t) => {
  const lines = {
    "kill signer1": /validator 1 has no signer/,
    "kill standby7": /there is no validator "7"/,
    "delay active0-1 5ms": /go with kill/,
    "freeze active0": /is no link/,
    "twin 0": /needs the keys of validator 0/,
    "byzantine 0 doubleVote": /needs the keys of validator 0/,
    "wipe 0": /reach only node a/,
  };
  for (const [line, message] of Object.entries(lines)) t.throws(() => resolve(line), { code: "usage", message }, line);
  t.throws(() => resolve("kill active0", { signers: undefined }), /has no signers/);
  t.throws(() => signersOf({ standby: true }), /--standby needs --signers/);
});

t.test("TN43: the status and the dashboard show both nodes", async (t) => {
  const nodes = [
    { name: "b", state: "up", role: "active" },
    { name: "a", state: "killed", role: null },
  ];
  const row = { validator: 0, signer: "up", nodes };
  t.equal(describeSignerRow(row), "signer0 is up: node b is active, node a is killed");
  t.same(testnetStatusOf({ name: "local", validators: [], signers: [row] })?.standbys, { 0: "node a killed" });
});
