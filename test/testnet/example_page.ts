/** The web page of docs/build/client.md, taken from its text, in a real browser against a running testnet. */

import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { buildSync } from "esbuild";
import type { Test } from "tap";
import { createRpc, parseUnits } from "../../client/index.ts";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { findChromium, openBrowser } from "../../scripts/bench/chromium.ts";
import { blocksOf } from "../../scripts/docs/blocks.ts";
import type { Testnet, TestnetAccount } from "../../scripts/entries/testnet.ts";
import { toHex } from "../../types/bytes.ts";

const HTML = `<!doctype html><meta charset="utf-8"><output id="balance"></output>
<form><input name="to"><input name="amount"><button>Pay</button></form>
<output id="result"></output><script type="module" src="wallet.js"></script>`;

/** The program, as whoever copies and bundles it has it. */
function buildExample(): { readonly page: string; readonly program: string } {
  const source = blocksOf("docs/build/client.md").find(({ text }) => text.includes("document."))?.text;
  if (source === undefined) throw new Error("the manual has the program of the page");
  const folder = mkdtempSync(join(tmpdir(), "sealstone-page-"));
  try {
    writeFileSync(join(folder, "wallet.ts"), source.replaceAll('"sealstone"', JSON.stringify(join(PROJECT_ROOT, "client", "index.ts"))));
    const built = buildSync({
      entryPoints: [join(folder, "wallet.ts")],
      bundle: true,
      format: "esm",
      minify: true,
      write: false,
      logLevel: "silent",
    });
    return { page: HTML, program: built.outputFiles[0]?.text ?? "" };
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
  await page.locator("#balance", { hasText: "USD" }).waitFor();
  const before = (await balance.textContent()) ?? "";
  await page.fill("[name=to]", payee.id);
  await page.fill("[name=amount]", "250");
  await page.click("button");
  await page.locator("#result", { hasText: "Paid in block" }).waitFor();
  const changed = page.locator("#balance", { hasNotText: before });
  const amountOf = (text: string | null): bigint => parseUnits((text ?? "").replace(" USD", ""), 6);
  t.ok(amountOf(await changed.textContent()) <= amountOf(before) - amountOf("250"), "the certified balance has the payment");
  t.same(faults, []);
  if (process.env.SCREENSHOT !== undefined) await page.screenshot({ path: process.env.SCREENSHOT });
}
