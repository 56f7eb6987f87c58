/** The validators of the projects of `sealstone init` run in a process of their own, whose imports are traced. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import t, { type Test } from "tap";
import { initNetwork } from "../../../cli/network_init.ts";
import { isOfExchange } from "../../../command/mirror.ts";
import { PROJECT_ROOT } from "../../../command/paths.ts";
import { LISTED_MODULES } from "../../../modules/list.ts";
import { isDeferred } from "../../../node/modules/entry.ts";
import { createReplicaNetwork } from "../../../scripts/entries/node.ts";
import { createFolder } from "../../applications/folder.ts";
import { runTraced } from "../../support/traced_run.ts";

t.setTimeout(400_000);

const OF_EXCHANGE = [...LISTED_MODULES.filter(isDeferred).map(({ api }) => api.name), "subaccounts", "fills", "trades", "tickers"];

function requireAlone(t: Test, network: string, { threads, words, path }: { threads: number; words: string[]; path: string }): void {
  const folder = join(network, "127.0.0.1/v0");
  const config = JSON.parse(readFileSync(join(folder, "config.json"), "utf8"));
  const local = { listen: ["/ip4/127.0.0.1/tcp/0"], announce: [], rpc: { ...config.rpc, port: 0 } };
  writeFileSync(join(folder, "config.json"), JSON.stringify({ ...config, ...local, threads }));
  const { status, stdout, stderr, files, filesOfThreads } = runTraced(t, "test/node/modules/cluster_alone_program.ts", [folder, ...words]);
  if (!t.equal(status, 0, "it runs", { stderr })) return;
  t.ok(filesOfThreads.includes(threads === 0 ? "node/ledger/local.ts" : "node/history/thread/part.ts"), "its threads are traced");
  t.strictSame(filesOfThreads.filter(isOfExchange), [], "the validator");
  t.strictSame(files.filter(isOfExchange), [], "the program around it, with its client");
  t.notOk(files.includes("client/index.ts"));
  const paths: string[] = JSON.parse(stdout);
  t.ok(paths.some((each) => each.startsWith(path)));
  t.strictSame(
    paths.filter((each) => each.split("/").some((word) => OF_EXCHANGE.includes(word))),
    [],
  );
}

t.test("NM2: a validator of `init --replica` loads no file of the exchange, and documents none of its routes", async (t) => {
  const network = join(createFolder(t).path, "network");
  await createReplicaNetwork(network, { hosts: ["127.0.0.1"] });
  requireAlone(t, network, { threads: 3, words: [], path: "/v1/modules/namespaces/" });
});

t.test("NM2: nor does a validator of the application of `init`", async (t) => {
  const { path } = createFolder(t);
  const application = join(PROJECT_ROOT, "examples/names.ts");
  await initNetwork(join(path, "network"), { hosts: "127.0.0.1", application });
  requireAlone(t, join(path, "network"), { threads: 0, words: [application], path: "/v1/modules/names/" });
});
