/** The row `browser-encryption` of `--against`: how long each side's SDK takes in Chromium to encrypt one order, without signing it. */

import { build } from "esbuild";
import type { Checkout } from "./checkout.ts";
import { findChromium, openBrowser } from "./chromium.ts";
import { type ComparedRow, compareRow, type Row, type Side } from "./comparison.ts";

type Times = Readonly<Record<"medianMs" | "leastMs" | "firstMs", number>>;

export const ENCRYPTION_ROW: Row<Times> = {
  name: "browser-encryption",
  about: "`sealTransaction` of one order in a new page of Chromium",
  args: [],
  figures: [
    { name: "median, ms", note: "to 7a88b491: ≤ 0.5", read: ({ medianMs }) => medianMs },
    { name: "least, ms", read: ({ leastMs }) => leastMs },
    { name: "a page's first, ms", read: ({ firstMs }) => firstMs },
  ],
};

const PAGE = `
import { accountFromSeed, placeOrder, sealTransaction } from "./client/index.ts";
import { nobleGroup } from "./crypto/sealing/noble_group.ts";
const account = { ...accountFromSeed(new Uint8Array(32).fill(1)), sign: () => new Uint8Array(64) };
const key = { keyId: "22".repeat(32), publicKey: nobleGroup.encodePoint(nobleGroup.pointFromHash(new Uint8Array(64).fill(2))) };
const operations = [placeOrder({ market: 1, side: "buy", price: 100, size: 1, id: 1 })];
const times = [];
for (let nonce = 0; nonce < 100; nonce++) {
  const startMs = performance.now();
  const sealed = sealTransaction({ account, chainId: "11".repeat(32), key, nonce, expiryHeight: 9, gasLimit: 3, fee: 5, operations });
  times.push(performance.now() - startMs);
  if (!sealed.ok) throw new Error(sealed.reason);
}
globalThis.times = { firstMs: times[0], leastMs: Math.min(...times), medianMs: times.slice(40).sort((left, right) => left - right)[30] };`;

export async function compareEncryption(
  checkouts: Readonly<Record<"ours" | "theirs", Checkout>>,
  { pairs, say }: { readonly pairs: number; readonly say: (line: string) => void },
): Promise<ComparedRow> {
  const executable = findChromium();
  if (executable === undefined) {
    const failure = "no Chromium on the PATH: install Debian's package chromium";
    return { ...ENCRYPTION_ROW, pairs: 0, figures: [], failure };
  }
  await using browser = await openBrowser(executable);

  async function sideOf({ name, root }: Checkout): Promise<Side<Times>> {
    const stdin = { contents: PAGE, resolveDir: root, loader: "ts" } as const;
    // The package imports these only outside a browser.
    const external = ["fs", "path", "crypto", "node:*"];
    const { outputFiles } = await build({ stdin, bundle: true, minify: true, write: false, external, logLevel: "silent" });
    return {
      name,
      async run() {
        await using page = await browser.newPage();
        await page.evaluate(outputFiles[0]?.text ?? "");
        return await page.evaluate<Times>("globalThis.times");
      },
    };
  }

  const sides = { ours: await sideOf(checkouts.ours), theirs: await sideOf(checkouts.theirs) };
  return await compareRow(ENCRYPTION_ROW, { sides, pairs, say });
}
