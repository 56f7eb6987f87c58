/** CL53: programs with a proxy in their environment. Both the proxy and the node are mocks on loopback. */

import { execFile } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { join } from "node:path";
import process from "node:process";
import { promisify } from "node:util";
import t from "tap";
import { WebSocketServer } from "ws";
import { commandLineOf, PROJECT_ROOT } from "../../command/runtimes.ts";
import { RpcRequest } from "../../node/rpc/http/server.ts";
import { loopbackExemptionOf } from "../../types/loopback.ts";

t.setTimeout(240_000);

async function serve(from: string) {
  const seen: string[] = [];
  const server = createServer({ IncomingMessage: RpcRequest }, (request, response) => {
    seen.push(request.url);
    response.writeHead(200, { connection: "close" }).end(JSON.stringify({ from }));
  }).listen(0, "127.0.0.1");
  await once(server, "listening");
  t.teardown(() => void server.close());
  return { server, seen, url: `http://127.0.0.1:${server.address().port}` };
}

const [node, proxy] = [await serve("node"), await serve("proxy")];
new WebSocketServer({ server: node.server }).on("connection", (socket, { url }) => socket.send(url));
const variables = { HTTP_PROXY: proxy.url, http_proxy: proxy.url, NO_PROXY: "", no_proxy: "", NODE_USE_ENV_PROXY: "1" };

function run({ command, args, env }) {
  const options = { cwd: PROJECT_ROOT, env: { ...process.env, ...env, ...variables } };
  return promisify(execFile)(command, args, options).catch((error) => error);
}

t.test("CL53: the SDK reaches loopback without the proxy, and the program's own requests still use it", async (t) => {
  const program = "test/client/proxy_program.ts";
  const deno = commandLineOf("deno", program, [node.url]);
  const lines = {
    Node: commandLineOf("node", program, [node.url]),
    Deno: deno,
    "Deno with only --allow-net": { ...deno, args: ["run", "--allow-net", join(PROJECT_ROOT, program), node.url] },
  };
  for (const [name, line] of Object.entries(lines)) {
    const { stdout, stderr } = await run(line);
    t.same(JSON.parse(stdout || "{}"), { before: "proxy", sdk: "node", link: "/v1/orders", after: "proxy" }, name, { stderr });
  }
});

t.test("CL53: a command reaches loopback without the proxy", async (t) => {
  for (const runtime of ["node", "deno"]) {
    for (const { seen } of [node, proxy]) seen.length = 0;
    await run(commandLineOf(runtime, "scripts/sealstone.ts", ["query", "status", "--node", node.url]));
    t.same([node.seen[0], proxy.seen], ["/v1/status", []], runtime);
  }
});

t.test("CL53: loopbackExemptionOf: keeps the user's entries, and sets nothing without a proxy", async (t) => {
  t.same(loopbackExemptionOf({ NO_PROXY: "a.test" }), {});
  t.match(loopbackExemptionOf({ https_proxy: "p", NO_PROXY: "a.test", no_proxy: "b.test" }), { no_proxy: /^a\.test,b\.test,localhost,/ });
  t.same(loopbackExemptionOf({ ALL_PROXY: "p", no_proxy: "*" }), { NO_PROXY: "*", no_proxy: "*" });
});
