/** What the RPC of a running testnet is asked, for the test that starts one. */

import type { Test } from "tap";
import { createRpc } from "../../client/index.ts";
import type { Testnet } from "../../scripts/entries/testnet.ts";
import { description, findError } from "../node/rpc/described.ts";

/** Answered otherwise than with one piece of JSON. */
const OTHERS = ["/v1/events", "/v1/orders", "/v1/feed", "/v1/replay", "/metrics", "/v1/openapi.json"];
/** Of builders' nodes, of open markets, of chains whose validators change, of a venue with keys, and of beaten blocks. */
const NOT_THERE =
  /builder|bundles|markets|margin|subaccounts|agent|fills|proof|members|boundaries|venue|forecast|rent|bridges|namespaces|blobs|rollups|shards|beaten/;
/** A testnet has markets enabled, so it serves these before any market is open. */
const THERE = [
  "/v1/markets",
  "/v1/markets/proof",
  "/v1/marks/proof",
  "/v1/accounts/{id}/fills",
  "/v1/accounts/{id}/agents",
  "/v1/transactions/{hash}/proof",
];

const OF_MARKETS = { market: "1", place: "1.0", number: "0", order: "1", subaccount: "0", bridge: "venue" };

/** `paid`: an account that was paid. */
export async function checkResponses(t: Test, { urls }: Testnet, paid: string): Promise<void> {
  const url = urls[0] ?? "";
  const rpc = createRpc({ baseUrl: url, deadlineMs: 10_000 });
  const history = await rpc.history({ account: paid as Parameters<typeof rpc.history>[0]["account"] });
  if (!history.ok) throw new Error("the node keeps a history");
  const [payment] = history.value.transactions;
  const { height, hash } = payment ?? { height: 0, hash: "" };
  const samples: Readonly<Record<string, string>> = {
    hash,
    height: String(height),
    heightOrHash: String(height),
    id: paid,
    epoch: "0",
    view: "1",
    ...OF_MARKETS,
  };
  const asked = Object.entries(description.paths ?? {}).filter(([path, item]) => "get" in (item as object) && !OTHERS.includes(path));
  // Asked about the next height, a node may know no view yet.
  const queries = {
    "/v1/views": `?height=${height}`,
    "/v1/modules/namespaces/entries": "?name=rollup",
    "/v1/modules/rollups/batches": "?rollup=1",
    "/v1/modules/blobs/pieces": "?number=1",
    "/v1/modules/blobs/sample": "?number=1&indices=0",
  };
  for (const [path] of asked) {
    const address = path.replace(/\{(\w+)\}/g, (_, name: string) => samples[name] ?? "");
    const response = await fetch(`${url}${address}${queries[path] ?? ""}`);
    const error = findError({ method: "GET", path: address }, { status: response.status, body: await response.json() });
    t.equal(error, undefined, path);
    t.equal(response.status, NOT_THERE.test(path) && !THERE.includes(path) ? 404 : 200, path);
  }
}

/** Of a node that has executed one transfer, and nothing else that has an operation. */
export async function checkMetrics(t: Test, url: string): Promise<void> {
  const lines = (await (await fetch(`${url}/metrics`)).text()).split("\n");
  const read = (name: string): number => Number(lines.find((line) => line.startsWith(`sealstone_${name} `))?.split(" ")[1]);
  t.equal(read('ledger_operations_total{result="ok"}'), 1);
  t.equal(read('ledger_records{table="senders"}'), 1);
  const blocks = read("ledger_execution_seconds_count");
  t.ok(blocks > 0 && blocks <= read("final_height"), "blocks");
  for (const name of ["store_save_seconds_count", "store_sync_seconds_count", "store_written_bytes_total", "disk_free_bytes"])
    t.ok(read(name) > 0, name);
  t.ok(read("disk_free_bytes") < read("disk_size_bytes"));
}
