/** The dashboard of a validator whose chain has none of the exchange's modules, in a browser. */

import t from "tap";
import { OWN_RUNTIME } from "../../../command/runtimes.ts";
import { openBrowser } from "../../../scripts/bench/chromium.ts";
import { HASH } from "../../node/rpc/fake_core.ts";
import { executable, hasNoBrowser } from "../../testnet/example_page.ts";
import { nodeAfter } from "./still_node.ts";

t.setTimeout(240_000);

const CLUSTER_ROUTE = /^\/v1\/(status|views\/latest|assets|deposits|(blocks|certificates)(\/\w+)?|genesis|accounts\/\w+(\/history)?)$/;
const skip = OWN_RUNTIME === "deno" ? "the browser is the same for both runtimes" : hasNoBrowser;

t.test("without the exchange's modules, the dashboard has no menu, page or request of the exchange", { skip }, async (t) => {
  const node = nodeAfter(1);
  // The first request builds the page.
  await node.request("/");
  await using browser = await openBrowser(executable ?? "");
  browser.setDefaultTimeout(60_000);
  const paths = new Set<string>();
  // No request reaches a socket.
  await browser.route("**", async (route) => {
    const url = route.request().url();
    paths.add(new URL(url).pathname);
    const response = await node.request(url);
    const body = Buffer.from(await response.arrayBuffer());
    await route.fulfill({ status: response.status, headers: Object.fromEntries(response.headers), body });
  });
  const page = await browser.newPage();
  await page.goto("http://node.invalid/#/markets");
  await t.resolves(page.locator(".height dd").waitFor(), "the address of the markets shows the overview");
  const history = page.waitForResponse(/\/v1\/accounts\//);
  await page.goto(`http://node.invalid/#/account/${HASH}`);
  await history;
  t.same(await page.locator("header nav a").allTextContents(), ["Overview", "Explorer"]);
  t.ok(paths.has("/v1/assets"), "requests are recorded");
  t.same(
    [...paths].filter((path) => (path.startsWith("/v1/") ? !CLUSTER_ROUTE.test(path) : /\/lazy-(?!explorer)/.test(path))),
    [],
  );
  await page.close();
  await browser.unrouteAll({ behavior: "ignoreErrors" });
});
