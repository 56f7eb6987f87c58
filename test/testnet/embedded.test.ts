/** A testnet inside another program, and the small commands of `sealstone` against it, as a user runs them. */

import { execFile } from "node:child_process";
import { mkdtempSync, rmSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import t from "tap";
import { accountFromSeed, type ChainId, createGateway, createRpc, type Fetch } from "../../client/index.ts";
import { OWN_RUNTIME, PROJECT_ROOT, scriptArgs } from "../../command/runtimes.ts";
import { startTestnet } from "../../scripts/entries/testnet.ts";
import { toHex } from "../../types/bytes.ts";
import { checkDashboard } from "./dashboard_journeys.ts";
import { checkPage, hasNoBrowser } from "./example_page.ts";
import { checkMetrics, checkResponses } from "./live_rpc.ts";

interface Ended {
  readonly exitCode: number;
  readonly stdout: string;
  readonly stderr: string;
}

function sealstone(...words: readonly string[]): Promise<Ended> {
  const args = scriptArgs(OWN_RUNTIME, join(PROJECT_ROOT, "scripts", "sealstone.ts"), words);
  return new Promise((resolve) => {
    execFile(process.execPath, args, { encoding: "utf8", timeout: 60_000 }, (error, stdout, stderr) => {
      resolve({ exitCode: typeof error?.code === "number" ? error.code : error === null ? 0 : -1, stdout, stderr });
    });
  });
}

/** Until the next block is overdue, everything that there is is final, and what was under way may still become it. */
async function untilStuck(url: string): Promise<void> {
  const look = async () =>
    (await (await fetch(`${url}/v1/status`)).json()) as { readonly height: number; readonly whyNotFinal: string | null };
  for (let before = await look(), isStuck = false; !isStuck;) {
    await pause(500);
    const now = await look();
    isStuck = now.height === before.height && before.whyNotFinal !== null && now.whyNotFinal !== null;
    before = now;
  }
}

t.test("startTestnet: payments, questions and a partition, from a program and from the command line", async (t) => {
  await using testnet = await startTestnet({ validators: 4 });
  const folder = mkdtempSync(join(tmpdir(), "sealstone-embedded-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const [payer, payee] = testnet.accounts;
  const url = testnet.urls[0] ?? "";
  if (payer === undefined || payee === undefined) throw new Error("a testnet has funded accounts");
  t.equal(accountFromSeed(payer.seed)?.id, payer.id);
  const seedFile = join(folder, "payer");
  // As an editor on another system saves it.
  writeFileSync(seedFile, `\uFEFF${toHex(payer.seed).toUpperCase()}\r\n`);
  const pay = ["pay", "--to", payee.id, "--seed-file", seedFile, "--node", url];

  const open = await sealstone(...pay, "--amount", "5");
  t.match(open, { exitCode: 0, stdout: /"code": 0/ }, "paid");
  const { available } = JSON.parse((await sealstone("query", "account", payee.id, "--node", url)).stdout) as { available: string };
  const watched = await sealstone("watch", "--from", "1", "--count", "2", "--node", url);
  t.match(watched, { exitCode: 0, stdout: /^1 .*\n2 .*\n$/ });
  t.equal(BigInt(available) % 10n, 5n);
  t.match(await sealstone("why", "--node", url), { exitCode: 0, stdout: /"isFinal": true/ });
  // A node knows only the latest views, and none from before it joined the others.
  const { height } = await (await fetch(`${url}/v1/status`)).json();
  const explained = new RegExp(`proposed height ${height} .* was final after`);
  const why = await sealstone("why", "--height", `${height}`, "--node", url);
  t.match(why, { exitCode: 0, stdout: explained }, "why a height took its time", { stderr: why.stderr });

  const history = await sealstone("query", "history", payee.id, "--count", "1", "--node", url);
  t.match(JSON.parse(history.stdout), {
    transactions: [{ sender: payer.id, operations: [{ kind: "transfer", account: payee.id, amount: "5" }] }],
  });
  await t.test("every response of a node fits the description", (t) => checkResponses(t, testnet, payee.id));
  await t.test("the metrics tell of the payment, and of the disk", (t) => checkMetrics(t, url));

  await t.test("the page of docs/build/client.md: pays and verifies in Chromium", { skip: hasNoBrowser }, (t) =>
    checkPage(t, testnet, { payer, payee }),
  );
  await t.test("the dashboard: shows, proves and breaks the testnet in Chromium", { skip: hasNoBrowser }, (t) =>
    checkDashboard(t, testnet, payee.id),
  );

  const newcomer = ["pay", "--to", "cd".repeat(32), "--seed-file", seedFile, "--node", url, "--amount", "7"];
  t.match(await sealstone(...newcomer), { exitCode: 1, stderr: /The payee has no account.*--open/s });
  t.match(await sealstone(...newcomer, "--open"), { exitCode: 0, stdout: /"operationCodes": \[\s*0,\s*0\s*\]/ }, "opened and paid");
  t.match(await sealstone(...newcomer, "--open"), { exitCode: 0, stdout: /"operationCodes": \[\s*0\s*\]/ }, "open already");

  await t.test("createGateway: passes on what is proven, and finds out a node that lies", async (t) => {
    // The liar answers like the first validator, but with another balance in the record and in its proof.
    const liar: Fetch = async (address, init) => {
      const isLiar = address.startsWith("http://liar/");
      const response = await fetch(isLiar ? address.replace("http://liar", url) : address, init as RequestInit);
      const text = await response.text();
      const changed = isLiar && address.includes("/accounts/") ? text.replace(/"proof":"(..)/, '"proof":"ff') : text;
      return new Response(changed, { status: response.status, headers: { "content-type": "application/json" } });
    };
    const genesis = await createRpc({ baseUrl: url, deadlineMs: 5_000 }).genesis();
    if (!genesis.ok) throw new Error("the node answers");
    const { chainId } = genesis.value;
    const gateway = createGateway({ nodes: ["http://liar", ...testnet.urls], chainId, fetch: liar });
    const ask = async (path: string) => (await gateway.fetch(new Request(`http://edge/v1/${path}`))).json() as Promise<unknown>;
    t.match(await ask("status"), { chainId, proven: { height: Number } });
    t.match(await ask(`accounts/${payer.id}?asset=1`), { account: payer.id, proven: { available: /^\d+$/ } });
    const alone = createGateway({ nodes: ["http://liar"], chainId, fetch: liar });
    const refused = await alone.fetch(new Request(`http://edge/v1/accounts/${payer.id}?asset=1`));
    t.equal(refused.status, 502);
    t.match(await refused.json(), { error: { code: "noProvenAnswer", nodes: [{ node: "http://liar" }] } });
    const foreign = createGateway({ nodes: testnet.urls, chainId: "11".repeat(32) as ChainId });
    t.equal((await foreign.fetch(new Request("http://edge/v1/genesis"))).status, 502, "another chain");
    t.equal((await gateway.fetch(new Request("http://edge/v1/blocks"))).status, 404);
  });

  await testnet.partition([
    [0, 1],
    [2, 3],
  ]);
  t.same(
    (await testnet.status()).faults.map(({ fault }) => fault),
    ["partition"],
    "the name that release 0.2.0 reports",
  );
  await untilStuck(url);
  t.match(await sealstone("why", "--node", url), { exitCode: 128, stdout: /"isFinal": false[\s\S]*"why": "\S/ });
  await testnet.heal();
  await testnet.kill(3);
  await testnet.restart(3);
  t.match(await sealstone("why", "--node", url), { exitCode: 0 });
  t.same(
    (await testnet.status()).validators.map(({ state }) => state),
    ["up", "up", "up", "up"],
  );
});

t.test("sealstone account create: a seed that only its owner can read, and is never replaced", async (t) => {
  const folder = mkdtempSync(join(tmpdir(), "sealstone-keys-"));
  t.teardown(() => rmSync(folder, { recursive: true, force: true }));
  const out = join(folder, "account");
  t.match(await sealstone("account", "create", "--out", out), { exitCode: 0, stdout: /"account": "[0-9a-f]{64}"/ });
  t.equal(statSync(out).mode & 0o777, 0o600);
  t.match(await sealstone("account", "create", "--out", out), { exitCode: 1, stderr: /exists, and keys are never replaced/ });
});

t.test("sealstone: mistakes are named with what is allowed", async (t) => {
  const id = "ab".repeat(32);
  const cases: readonly (readonly [words: readonly string[], stderr: RegExp])[] = [
    [["pya"], /unknown command 'pya'[\s\S]*Did you mean pay\?/],
    [["pay", "--to", id], /required option '--amount <units>' not specified/],
    [["pay", "--to", "bob", "--amount", "1"], /--to must be an account's 64 hex digits, not "bob"/],
    [["pay", "--to", id, "--amount", "1.5"], /--amount must be a whole number above 0/],
    [["query", "block", "--node", "127.0.0.1:9"], /query block needs a height or a hash/],
    [["query", "blocks"], /Allowed choices are status, /],
    [["why", "--node", "http://"], /--node must be an address such as/],
  ];
  for (const [words, stderr] of cases) t.match(await sealstone(...words), { exitCode: 1, stderr }, words.join(" "));
});
