/** The cluster's client stands alone, and the client of `startNode` loads the markets when a program asks for them. */

import t from "tap";
import { createNodeClient } from "../../scripts/entries/node_client.ts";
import { alwaysLoadedFrom, loadedFrom } from "../support/loaded_files.ts";
import { showChain } from "./shown_chain.ts";

const ofExchange = (files: Iterable<string>): readonly string[] => [...files].filter((file) => file.startsWith("exchange/"));

t.test("the cluster's client, the gateway and replicate can load no file of the exchange", async (t) => {
  for (const entry of ["client/modules/client.ts", "client/gateway.ts", "replicate/index.ts"])
    t.same(ofExchange(loadedFrom(entry)), [], entry);
  t.same(ofExchange(alwaysLoadedFrom(["scripts/entries/node_client.ts"])), []);
  t.ok(ofExchange(alwaysLoadedFrom(["client/index.ts"])).length > 0, "one would be found");
});

t.test("the client of startNode: also after `use`, it reads the routes and events of the markets", async (t) => {
  const chain = showChain();
  const depth = { height: 1, index: 0, timeMs: 1, market: 1, bids: [], asks: [] };
  async function fetch(url: string, init: RequestInit): Promise<Response> {
    if (url.includes("/v1/markets/1/book")) return Response.json(depth);
    if (!url.includes("/v1/events")) return chain(url, init);
    return new Response(`event: depth\ndata: ${JSON.stringify(depth)}\n\n`, { headers: { "content-type": "text/event-stream" } });
  }
  // With a password, no WebSocket is tried.
  const client = createNodeClient({ url: "http://user:password@node.invalid", fetch }).use({ name: "own", extend: () => ({}) });
  t.match(await client.read((rpc) => rpc.book({ market: 1 })), { market: 1, bids: [] });
  const events = client.watch({ types: ["depth"], from: 1, signal: AbortSignal.timeout(10_000) });
  t.match((await events.next()).value, { type: "depth", market: 1 });
  await events.return();
});
