/** What the commands of a consortium ask their node, against a server that stands in for it. */

import { once } from "node:events";
import { createServer } from "node:http";
import t from "tap";
import { fetchMembers } from "../../../command/sdk/consortium.ts";
import { EPOCH, FOUNDER, ID } from "./listed.ts";

t.test("fetchMembers: before the first block the table is empty, so it asks again", async (t) => {
  const tables = [[], [FOUNDER]];
  const server = createServer((_, response) => {
    response.writeHead(200, { "content-type": "application/json", connection: "close" });
    response.end(JSON.stringify({ ...EPOCH, members: tables.shift() }));
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  t.teardown(() => server.close());
  t.match((await fetchMembers({ node: `http://127.0.0.1:${server.address().port}` })).members, [{ member: ID }]);
});
