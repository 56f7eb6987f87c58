/** Blobs from outside, on real validators: the SDK, the light client, and sampling in a real browser. Lies are put into responses. */

import { randomBytes } from "node:crypto";
import t from "tap";
import { blobs, createLightClient, createRpc, namespace, testnetAccount } from "../../../../client/index.ts";
import { failureResponse } from "../../../../node/rpc/http/errors.ts";
import { openBrowser } from "../../../../scripts/bench/chromium.ts";
import { openPage } from "../../../../scripts/docs/open_page.ts";
import { startTestnet } from "../../../../scripts/entries/testnet.ts";
import { checkLayout } from "../../../../test/client/dashboard/layout.ts";
import { createNativeClient } from "../../../../test/support/native_client.ts";
import { findErasureCode, loadErasureCode } from "../node/erasure_code.ts";
import "../../../../test/support/native_routines.ts";
import { DESK, WAIT_MS_MAX, watchErrors } from "../../../../test/testnet/dashboard_journeys.ts";
import { executable, hasNoBrowser } from "../../../../test/testnet/example_page.ts";

t.setTimeout(240_000);

const isPieces = (url, init) => init.method === "GET" && /blobs\/(sample|pieces)/.test(url);
const flipped = (bytes) => bytes.map((byte, at) => (at === bytes.length - 1 ? byte ^ 1 : byte));
const refusing = (code) => failureResponse({ status: 503, code, message: code, advice: "ask again", canRetry: true });

/** `change` gets the bytes of each response with chunks, and its address. */
const changing = (change) => async (url, init) => {
  const response = await fetch(url.replace("/liar", ""), init);
  if (!isPieces(url, init) || !response.ok) return response;
  const changed = change(new Uint8Array(await response.arrayBuffer()), url);
  return changed instanceof Response ? changed : new Response(changed);
};

t.test("blobs on four validators", { skip: findErasureCode() === undefined && "the erasure code is not installed" }, async (t) => {
  const [net, code] = await Promise.all([startTestnet({ module: "blobs" }), loadErasureCode()]);
  t.teardown(() => net.stop());
  const connect = (options, given = code) =>
    createNativeClient({ url: net.url, ...options })
      .use(namespace)
      .use(blobs(given));
  const writer = connect({ account: testnetAccount(1) });
  await writer.namespace.open({ name: "batches" }, { sealed: false, prove: false });
  const data = randomBytes(2 ** 20);
  const stored = await writer.blobs.put("batches", data);

  await t.test("DA2, DA3: a blob stands in its namespace, and bad input is refused before anything is paid", async (t) => {
    t.has(stored, { number: 1, name: "batches", sender: writer.account, size: data.length, pieces: 2_048 });
    t.has(await writer.blobs.show(1), { root: stored.root, isCertified: true });
    const [entry] = await Array.fromAsync(writer.namespace.follow("batches", { isLive: false }));
    t.ok(data.equals((await writer.blobs.get(writer.blobs.ofEntry(entry))).data));
    for (const bad of ["", 5, new Uint8Array(2 ** 20 + 1)]) await t.rejects(writer.blobs.put("batches", bad), { reason: "badInput" });
    await t.rejects(writer.blobs.put("unopened", "x", { prove: false }), { reason: "namespaceNotFound" });
    await t.rejects(writer.blobs.get(2), { reason: "blobNotFound" });
    await t.rejects(connect({}, {}).blobs.get(1), { reason: "badInput", message: /@typeberry\/native/ });
  });

  await t.test("DA4: a reader of a badly encoded blob gets void", async (t) => {
    const bad = { ...code, parityOf: (shape, padded) => flipped(code.parityOf(shape, padded)) };
    const { number } = await connect({ account: testnetAccount(2) }, bad).blobs.put("batches", "one parity bit is wrong");
    t.has(await connect().blobs.get(number, { minHeight: 0 }), { isVoid: true, data: { length: 0 } });
  });

  await t.test("DA5: a wrong or missing chunk fails, the next node gets the same indices, and busy is no verdict", async (t) => {
    for (const lie of [flipped, (bytes) => bytes.subarray(0, bytes.length / 2), () => new Uint8Array(0)]) {
      const asked = [];
      const fetch = changing((bytes, url) => {
        asked.push(url.replace(/.*\?/, ""));
        return url.includes("/liar") ? lie(bytes) : bytes;
      });
      const [alone, both] = [[], [net.url]].map((others) => connect({ url: [`${net.url}/liar`, ...others], fetch }).blobs);
      await t.rejects(alone.sample(stored), { reason: "wrongPiece" });
      await t.rejects(alone.get(stored), { reason: "wrongPiece" });
      asked.length = 0;
      t.equal((await both.sample(stored)).indices.length, 30);
      t.same([asked.length, new Set(asked).size], [2, 1]);
    }
    let busy = 2;
    const patient = connect({ fetch: changing((bytes) => (busy-- > 0 ? refusing("busy") : bytes)) });
    t.equal((await patient.blobs.sample(stored)).indices.length, 30);
    await t.rejects(connect({ fetch: changing(() => refusing("unavailable")) }).blobs.sample(stored), { reason: "unavailable" });
  });

  await t.test("DA5: the light client proves the root, and reports each sample", async (t) => {
    const lightOf = (fetch) => createLightClient({ rpc: createRpc({ baseUrl: net.url, deadlineMs: 20_000, fetch }), chainId: net.chainId });
    const seen = [];
    const { value } = await lightOf().sample(1, { onSample: (sample) => seen.push(sample) });
    t.same(
      seen,
      value.indices.map((index) => ({ index, isValid: true })),
    );
    t.ok(value.bytes < 45_000, `${value.bytes} bytes`);
    t.notSame((await lightOf().sample(1)).value.indices, value.indices);
    t.has(await lightOf(changing(flipped)).sample(1), { reason: "wrongPiece" });
    t.has(await lightOf(changing(() => refusing("busy"))).sample(1), { reason: "unanswered" });
    t.has(await lightOf().sample(99), { reason: "blobNotFound" });
  });

  await t.test("DA5: a browser samples, and shows a wrong chunk", { skip: hasNoBrowser }, async (t) => {
    await using browser = await openBrowser(executable ?? "");
    browser.setDefaultTimeout(WAIT_MS_MAX);
    const errors = watchErrors(browser);
    const page = await browser.newPage();
    await page.setViewportSize(DESK);
    await page.goto(await net.openDashboard());
    await openPage(page, "Blobs");
    await page.getByRole("button", { name: "Sample 1" }).click();
    await page.locator(".sampling", { hasText: /blob 1Available\. 30 of 30 pieces, drawn from 2,048/ }).waitFor();
    t.equal(await page.locator(".sampling li.proven").count(), 30);
    await checkLayout(t, page);
    await page.route(/blobs\/sample/, async (route) => route.fulfill({ body: Buffer.from(flipped(await (await route.fetch()).body())) }));
    await page.getByRole("button", { name: "Draw again" }).click();
    await page.getByText(/Invalid data from this node: it did not send piece/).waitFor();
    t.same([await page.locator(".sampling li.proven").count(), await page.locator(".sampling li.false").count()], [29, 1]);
    await openPage(page, "Namespaces");
    await page.getByRole("heading", { name: "Newest entries of batches" }).waitFor();
    await checkLayout(t, page);
    t.same(errors, []);
  });
});
