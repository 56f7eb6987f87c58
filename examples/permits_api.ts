/** One organisation's HTTP API. It signs with that organisation's account and has no authentication, so it listens on loopback. */

import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import { buffer } from "node:stream/consumers";
import type { Client, ModuleClient, OperationResult, ReadResult } from "../client/index.ts";
import { whyForeignHost } from "../scripts/entries/node.ts";
import type { application as Permits } from "./permits.ts";

type Registry = ModuleClient<typeof Permits>;
type Result = OperationResult | ReadResult<object | undefined>;
const STATUS: Record<string, number> = { badInput: 400, forbidden: 403, missing: 404, taken: 409, full: 409 };

export async function serve({ client, application, port }: { client: Client; application: typeof Permits; port: number }) {
  // Until the plan of an upgrade takes effect, the chain runs the previous version.
  const versions = [application, application.previous ?? []].flat().map((version) => client.use(version as typeof Permits).permits);

  async function route(permits: Registry, { method, url = "" }: IncomingMessage, body: Uint8Array): Promise<Result | undefined> {
    // `new URL` would resolve "%2e%2e", and so lead from /permits to /roles behind a proxy that guards those.
    const [path = "", ...query] = url.split("?");
    const [, kind, ...names] = path.split("/").map(decodeURIComponent);
    if (names.includes("")) return undefined;
    const [owner = "", title = "", name = ""] = names;
    const request = `${method} ${kind} ${names.length}`;
    if (request === "GET permits 1")
      return permits.list({ owner, after: new URLSearchParams(query.join("?")).get("after") ?? "" }, { linearizable: true });
    if (request === "PUT permits 2") return permits.issue({ owner, title });
    if (request === "DELETE permits 2") return permits.revoke({ owner, title });
    if (request === "PUT permits 3") return permits.attach({ owner, title, name, body });
    if (request === "GET permits 3") return permits.document({ owner, title, name }, { linearizable: true });
    return request === "PUT roles 2" ? permits.grant({ account: owner, role: title as "none" }) : undefined;
  }

  async function respond(request: IncomingMessage): Promise<[status: number, body: unknown]> {
    if (whyForeignHost(request) !== undefined) return [403, { error: "Use 127.0.0.1 or localhost. Another name may be a web page's." }];
    const length = request.headers["transfer-encoding"] ? Infinity : Number(request.headers["content-length"] ?? 0);
    if (length > 40_000) return [413, { error: "Give a Content-Length of at most 40,000." }];
    const body = length === 0 ? new Uint8Array(0) : await buffer(request);
    let result: Result | undefined;
    for (const permits of versions)
      if (!result || (!result.ok && result.reason === "otherDeclaration")) result = await route(permits, request, body);
    if (result?.ok && "type" in result) return [200, result.reply ?? {}];
    if (result?.ok && result.value) return [200, "body" in result.value ? result.value.body : result.value];
    if (result === undefined || result.ok) return [404, { error: "missing" }];
    // After 504 the write may have happened, or still may. After any other error it never will.
    const status = "type" in result && result.type === "unfinished" ? 504 : (STATUS[result.reason] ?? 503);
    return [status, { error: result.reason, advice: result.advice }];
  }

  async function answer(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const failure = (error: Error) => [error instanceof URIError ? 400 : 504, { error: error.message }] as const;
    const [status, body] = await respond(request).catch(failure);
    const [type, data] = body instanceof Uint8Array ? ["octet-stream", body] : ["json", `${JSON.stringify(body)}\n`];
    response.writeHead(status, { "Content-Type": `application/${type}`, "X-Content-Type-Options": "nosniff" }).end(data);
  }

  const server = createServer((request, response) => void answer(request, response));
  await once(server.listen(port, "127.0.0.1"), "listening");
  return { url: `http://127.0.0.1:${(server.address() as { port: number }).port}`, stop: () => server.close().closeAllConnections() };
}
