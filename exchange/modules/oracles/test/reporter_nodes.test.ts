/** `sealstone feed report` against a real validator, which it reaches through proxies that fail. */

import { once } from "node:events";
import { readFileSync, writeFileSync } from "node:fs";
import { createServer, request } from "node:http";
import { join } from "node:path";
import t from "tap";
import { loadBlsBackend } from "../../../../node/machine/bls_backend.ts";
import { loadSealingBackend } from "../../../../node/machine/sealing_backend.ts";
import { createFolder } from "../../../../test/applications/folder.ts";
import { delayProofs } from "../../../../test/support/late_proofs.ts";
import { jsonOf, startLocal, until } from "../../../../test/support/local_nodes.ts";
import { MODULES } from "../../../../test/support/modules.ts";
import { runSealstone } from "../../../../test/support/run_sealstone.ts";
import { writeNetworkFiles } from "../../../../testnet/network/network_files.ts";
import { parametersFor, TESTNET_PASSPHRASE } from "../../../../testnet/network/parameters.ts";
import { toHex } from "../../../../types/bytes.ts";

t.setTimeout(240_000);

/** A block takes at least 100 ms. */
const LEAD_HEIGHTS = 80;

/** From its report number `hangsFrom` on, it answers nothing. */
async function openProxy(t, target, hangsFrom) {
  const proxy = { url: "", reports: 0 };
  const server = createServer((incoming, response) => {
    const { method, url, headers } = incoming;
    if (method === "POST" && url.startsWith("/v1/transactions")) proxy.reports++;
    if (proxy.reports >= hangsFrom) return;
    const outgoing = request(`${target}${url}`, { method, headers }, (answer) =>
      answer.pipe(response.writeHead(answer.statusCode, answer.headers)),
    );
    incoming.pipe(outgoing.on("error", () => response.destroy()));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close().closeAllConnections());
  return Object.assign(proxy, { url: `http://127.0.0.1:${server.address().port}` });
}

t.test("X186: a reporter waits for the plan's height, and goes on at the next node when its own hangs", async (t) => {
  const { write } = createFolder(t);
  const passphrase = write("passphrase", TESTNET_PASSPHRASE);
  const directory = join(passphrase, "..");
  const [{ suite: bls }, sealing] = await Promise.all([loadBlsBackend(), loadSealingBackend()]);
  const parameters = { ...parametersFor("ledger", 0), heartbeatMs: 100 };
  const network = { validators: 1, builders: 0, accounts: 4, takesBids: false, application: "ledger" } as const;
  const { validators, accounts } = await writeNetworkFiles({ directory, ...network, parameters, bls, sealing });
  const node = await startLocal(t, validators[0].configPath, { modules: MODULES });
  const seed = ["--seed-file", write("reporter.seed", toHex(accounts[0].seed))];
  write("prices.csv", "time,price\n0,4010.2\n");
  const sources = { sources: { a: { csv: "prices.csv", repeat: true } }, feeds: { "XAU/USD": { a: "price" } }, sourcesMin: 1 };
  const reporter = ["feed", "report", write("sources.json", JSON.stringify(sources)), ...seed];
  t.match(await runSealstone(...reporter, "--node", node.rpcUrl), { code: 1, stderr: /moduleInactive/ }, "no plan, no wait");

  const [planFile, signature] = ["plan.json", "v0.sig.json"].map((name) => join(directory, name));
  await runSealstone("upgrade", "plan", "oracles", "--height", "+1", "--out", planFile, "--node", node.rpcUrl);
  const plan = JSON.parse(readFileSync(planFile, "utf8"));
  const parametersOf = (name) => plan.modules.find((each) => each.name === name).parameters;
  Object.assign(parametersOf("oracles"), { feeds: "XAU/USD:2", reporters: accounts.map(({ account }) => account).join("") });
  Object.assign(parametersOf("venue"), { keys: [accounts[1].account], threshold: 1, guardian: accounts[2].account });
  Object.assign(parametersOf("markets"), { venue: accounts[1].account });
  const height = (await jsonOf(node, "status")).executedHeight + LEAD_HEIGHTS;
  writeFileSync(planFile, JSON.stringify({ ...plan, height }));
  const key = ["--config", validators[0].configPath, "--passphrase-file", passphrase];
  t.match(await runSealstone("upgrade", "sign", planFile, ...key, "--out", signature), { code: 0, stderr: /^$/ });
  t.match(await runSealstone("upgrade", "submit", signature, ...seed, "--node", node.rpcUrl), { code: 0 });

  const [first, second] = [await openProxy(t, node.rpcUrl, 3), await openProxy(t, node.rpcUrl, Infinity)];
  const { code, stdout, stderr } = await runSealstone(
    ...reporter,
    "--node",
    first.url,
    "--other-node",
    second.url,
    "--duration",
    "30",
    "--json",
  );
  t.equal(code, 0, stderr);
  t.match(stderr, new RegExp(`waiting for height ${height},[^]*reporting XAU/USD`));
  const { accepted, failed } = JSON.parse(stdout);
  t.ok(first.reports >= 3 && second.reports >= 10 && accepted >= 12 && failed <= 5, JSON.stringify({ first, second, accepted, failed }));

  await t.test("feed list --prove: the proven index is no older than the one shown without it", async (t) => {
    delayProofs(t);
    const prove = async () => (await runSealstone("feed", "list", "XAU/USD", "--prove", "--node", node.rpcUrl, "--json")).json;
    const earlier = await prove();
    await until("a later block is executed", async () => (await jsonOf(node, "status")).executedHeight > earlier.height);
    t.ok((await prove()).height > earlier.height);
  });
});
