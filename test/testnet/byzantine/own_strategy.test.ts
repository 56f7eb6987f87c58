/** A user's strategy on a running testnet. */

import { existsSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { startTestnet } from "../../../scripts/entries/testnet.ts";
import { findNames, readState, testnetDirectoryOf } from "../../../testnet/control/directories.ts";
import { ask } from "../../../testnet/control/wire.ts";
import { createFolder } from "../../applications/folder.ts";
import { strategyText } from "../../support/attack_guide.ts";
import { useOwnRegistry } from "../own_registry.ts";

t.setTimeout(300_000);
useOwnRegistry(t);

const noting = (text) => strategyText(`onView(_, { note }) { note("${text}"); }`);

t.test("TN54: the dashboard runs the testnet's own file, and no command loads another file", async (t) => {
  const [own, other] = [createFolder(t), createFolder(t)];
  const mark = join(other.path, "loaded");
  const marking = `import { writeFileSync } from "node:fs"; writeFileSync(${JSON.stringify(mark)}, "");\n${noting("other")}`;
  const [stranger, namesake] = [other.write("other.mjs", marking), other.write("own.mjs", marking)];
  const net = await startTestnet({ strategy: own.write("own.mjs", noting("first")), load: 5 });
  t.teardown(() => net.stop());
  const { origin, hash } = new URL(await net.openDashboard());
  const headers = { origin, "content-type": "application/json", authorization: `Bearer ${hash.split("=")[1]}` };
  const type = async (command) => (await fetch(`${origin}/control`, { method: "POST", headers, body: JSON.stringify({ command }) })).json();
  const untilLogged = async (text) => {
    while (!(await net.logs(3)).some((line) => line.includes(text))) await pause(100);
  };
  const refusal = /loads only the strategy files that it was started with, and this one has own\.mjs/;

  t.match(await (await fetch(`${origin}/site.json`)).json(), { strategies: ["own.mjs"] });
  t.match(await type(`byzantine 3 ${stranger}`), { error: { code: "usage", message: refusal } });
  await t.rejects(net.inject({ type: "byzantine", validator: 3, strategy: stranger }), refusal);
  const directory = testnetDirectoryOf(net.name);
  const command = { type: "fault", slot: "any", label: "any", actions: [{ type: "byzantine", validator: 3, strategy: stranger }] };
  await t.rejects(ask({ path: directory.socket, token: readState(directory).token }, command, 30_000), refusal);

  t.same(await type(`byzantine 3 ${namesake}`), { done: "byzantine 3 own.mjs: in force" });
  await untilLogged(": first");
  own.write("own.mjs", "export const strategy = (;");
  t.match(await type("byzantine 3 own.mjs"), { error: { code: "usage", message: /own\.mjs: it does not load/ } });
  own.write("own.mjs", noting("second"));
  await net.command("byzantine 3 own.mjs");
  await untilLogged(": second");
  t.notOk(existsSync(mark));
});

t.test("TN25, TN54: a testnet does not start with a file that is no strategy", async (t) => {
  const [folder, names] = [createFolder(t), findNames()];
  for (const [strategy, message] of [
    [join(folder.path, "missing.ts"), /there is no such strategy file/],
    [folder.write("empty.mjs", ""), /it has no export strategy/],
    ["doubleVote", /takes a file that ends in \.ts/],
    [["a/one.ts", "b/one.ts"], /two files named one\.ts/],
    [{ onSend() {} }, /strategy must name a file/],
  ])
    await t.rejects(startTestnet({ strategy, validators: 1 }), { code: "usage", message });
  t.same(findNames(), names);
});
