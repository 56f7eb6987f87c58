/** The dashboard of a node: its files, and the headers that keep the page to itself. */

import { Hono } from "hono";
import t from "tap";
import { BUILT, loadPage } from "../../../node/dashboard/files.ts";
import { addDashboard } from "../../../node/dashboard/routes.ts";
import { requireSmallPage } from "../../../scripts/package/page_size.ts";

t.test("addDashboard: a page that runs its own scripts only and asks its own address only", async (t) => {
  const app = new Hono();
  addDashboard(app);
  const page = await app.request("/");
  t.equal(page.status, 200);
  const policy = page.headers.get("content-security-policy") ?? "";
  for (const part of ["default-src 'none'", "script-src 'self'", "connect-src 'self'", "frame-ancestors 'none'"])
    t.ok(policy.includes(part), part);
  t.notMatch(policy, /unsafe|\*|http/);
  const html = await page.text();
  const [, script = ""] = /src="\.(\/assets\/[^"]+\.js)"/.exec(html) ?? [];
  t.notMatch(html, /https?:/, "it loads nothing from elsewhere");
  const packed = await app.request(script, { headers: { "accept-encoding": "gzip" } });
  t.match(Object.fromEntries(packed.headers), { "content-encoding": "gzip", "cache-control": /immutable/, "content-type": /javascript/ });
  const again = await app.request(script, { headers: { "if-none-match": packed.headers.get("etag") ?? "" } });
  t.equal(again.status, 304);
  t.same(await (await app.request("/site.json")).json(), { nodes: ["."], testnet: null });
  t.equal((await app.request("/assets/other.js")).status, 404);
});

t.test("the built page: within its size limits, with the chart library in a lazy file", async (t) => {
  const files = [...(await loadPage())];
  t.doesNotThrow(() => requireSmallPage(BUILT));
  const withLibrary = files.filter(([, { bytes }]) => new TextDecoder().decode(bytes).includes("tv-lightweight-charts"));
  t.match(withLibrary.map(([name]) => name).join(), /^assets\/lazy-[\w-]+\.js$/);
});
