/** The page of client/EXAMPLES.md, taken from its text, in a real browser against a running testnet. */

import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildSync } from "esbuild";
import type { Test } from "tap";
import { createRpc } from "../../client/index.ts";
import { PROJECT_ROOT } from "../../node/command/runtimes.ts";
import { findChromium, openBrowser } from "../../scripts/bench/chromium.ts";
import type { Testnet, TestnetAccount } from "../../scripts/entries/testnet.ts";
import { toHex } from "../../types/bytes.ts";

/** Page and program, as whoever copies them has them. */
function buildExample(): { readonly page: string; readonly program: string } {
  const examples = readFileSync(join(PROJECT_ROOT, "client", "EXAMPLES.md"), "utf8");
  const [, page = ""] = /```html\n([\s\S]*?)```/.exec(examples) ?? [];
  const source = [...examples.matchAll(/```ts\n([\s\S]*?)```/g)].map(([, code = ""]) => code).find((code) => code.includes("document."));
  if (source === undefined) throw new Error("EXAMPLES.md has the program of the page");
  const folder = mkdtempSync(join(tmpdir(), "sealstone-page-"));
  try {
    writeFileSync(join(folder, "wallet.ts"), source.replaceAll('"./index.ts"', JSON.stringify(join(PROJECT_ROOT, "client", "index.ts"))));
    const built = buildSync({
      entryPoints: [join(folder, "wallet.ts")],
      bundle: true,
      format: "esm",
      minify: true,
      write: false,
      logLevel: "silent",
    });
    return { page, program: built.outputFiles[0]?.text ?? "" };
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

export const executable = findChromium();
/** Why it cannot be checked here; false: it can. */
export const hasNoBrowser = executable === undefined && "no Chromium on the PATH: install Debian's package chromium";

export async function checkPage(
  t: Test,
  testnet: Testnet,
  accounts: { readonly payer: TestnetAccount; readonly payee: TestnetAccount },
): Promise<void> {
  const { page: html, program } = buildExample();
  const server = createServer((request, response) => {
    const isProgram = request.url === "/wallet.js";
    response.writeHead(200, { "content-type": isProgram ? "text/javascript" : "text/html" }).end(isProgram ? program : html);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  t.teardown(() => server.close());
  const node = testnet.urls[0] ?? "";
  const genesis = await createRpc({ baseUrl: node, deadlineMs: 10_000 }).genesis();
  if (!genesis.ok) throw new Error("the node answers");

  await using browser = await openBrowser(executable ?? "");
  const { payer, payee } = accounts;
  await browser.addInitScript((seed) => localStorage.setItem("seed", seed), toHex(payer.seed));
  const page = await browser.newPage();
  const faults: string[] = [];
  page.on("pageerror", (error) => faults.push(String(error)));
  const { port } = server.address() as AddressInfo;
  await page.goto(`http://127.0.0.1:${port}/?node=${encodeURIComponent(node)}&chain=${genesis.value.chainId}`);
  const balance = page.locator("#balance");
  await page.locator("#proof", { hasText: "certified" }).waitFor();
  const before = (await balance.textContent()) ?? "";
  await page.fill("[name=to]", payee.id);
  await page.fill("[name=amount]", "250");
  await page.click("button");
  await page.locator("#result", { hasText: "Paid in block" }).waitFor();
  const changed = page.locator("#balance", { hasNotText: before });
  const amountOf = (text: string | null): bigint => BigInt((text ?? "").replaceAll(",", ""));
  t.ok(amountOf(await changed.textContent()) <= amountOf(before) - 250n, "the certified balance has the payment");
  t.same(faults, []);
  if (process.env.SCREENSHOT !== undefined) await page.screenshot({ path: process.env.SCREENSHOT });
}
