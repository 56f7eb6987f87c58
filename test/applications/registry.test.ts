/** The project of `sealstone init --sql`. The manual's page starts its four processes, and this runs its chaos test. */

import { execFile } from "node:child_process";
import { readFileSync } from "node:fs";
import { delimiter, join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { initProject } from "../../cli/init.ts";
import { SQL } from "../../cli/init_projects.ts";
import { findRuntime } from "../../command/runtimes.ts";
import { application } from "../../examples/permits.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import { linkPackage } from "../../scripts/docs/project.ts";
import { createTestChain } from "../../scripts/entries/engine.ts";
import { createFolder } from "./folder.ts";

t.setTimeout(900_000);

t.test("init --sql: roles decide who may write, and pages of 50 hold each of an owner's permits once", async (t) => {
  const chain = await createTestChain(application, { members: ["acme", "globex"] });
  chain.addWriter({ member: "acme", writer: "cy" });
  const [boat, account] = [{ owner: "ada", title: "boat" }, chain.account("cy")];
  const document = { ...boat, name: "plan", body: new Uint8Array(40_000).fill(7) };
  for (const [sender, operation, input, result] of [
    ["cy", "issue", boat, "forbidden"],
    ["cy", "grant", { account, role: "supervisor" }, "forbidden"],
    ["globex", "grant", { account, role: "supervisor" }, "ok"],
    ["cy", "issue", boat, "forbidden"],
    ["acme", "grant", { account, role: "clerk" }, "ok"],
    ["cy", "issue", boat, "ok"],
    ["globex", "attach", document, "forbidden"],
    ["cy", "attach", document, "ok"],
    ["cy", "revoke", boat, "forbidden"],
    ["acme", "grant", { account, role: "supervisor" }, "ok"],
    ["cy", "revoke", boat, "ok"],
    ["cy", "attach", document, "missing"],
  ])
    t.equal(chain.as(sender)[operation](input), result, `${sender} ${operation}`);
  const titles = Array.from({ length: 51 }, (_, at) => `${100 + at}`);
  for (const title of titles) chain.as("acme").issue({ owner: "bob", title });
  const pageAfter = (after) => chain.queries.list({ owner: "bob", after }).permits.map(({ title }) => title);
  t.same([pageAfter(""), pageAfter("149")], [titles.slice(0, 50), ["150"]]);
});

t.test("init --sql: a registry of under 200 lines is linearizable under faults, a migration and a change of members", async (t) => {
  const { path } = createFolder(t);
  const tools = linkPackage(path, findRuntime("node").executable);
  const { directory: cwd } = initProject(join(path, "registry"), SQL);
  const code = ["permits.ts", "api.ts", "start.ts", "next.ts"].map((name) => readFileSync(join(cwd, name), "utf8")).join("");
  t.ok(code.trimEnd().split("\n").length < 200);
  t.notMatch(code, /\b(fees?|assets?|deposits?)\b/i);
  const { text } = blocksOf("docs/build/sql.md").find((block) => block.text.includes("chaos.ts"));
  const env = { ...process.env, PATH: `${tools}${delimiter}${process.env.PATH}` };
  const { stdout } = await promisify(execFile)("sh", ["-c", `exec ${text}`], { cwd, env, timeout: 840_000 }).catch((error) => error);
  t.comment(stdout);
  for (const line of [/scenario\.yaml passed/, /history\.registry [1-9]/, /history\.numbers [1-9]/, /fail 0/]) t.match(stdout, line);
});
