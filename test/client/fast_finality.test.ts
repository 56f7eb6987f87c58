/** FF3, FF14: which certificates the SDK takes for finality, and how it asks for them. */

import t from "tap";
import { findCertificateError } from "../../client/certified_header.ts";
import { createRpc } from "../../client/index.ts";
import { defineModule } from "../../types/modules/declaration.ts";
import { tableRoutesOf } from "../../types/rpc/module_routes.ts";
import { t as schema } from "../../types/schema/index.ts";
import { createFixture, payloadOf } from "../support/consensus_fixture.ts";
import { header } from "./fake_node.ts";

t.test("FF3: of seven validators, six fast votes prove a header final; five do not, nor does a QC or KC of all", async (t) => {
  const { certificate, domain, validators, bls } = createFixture([1, 1, 1, 1, 1, 1, 1], header().epoch);
  const signed = (kind, count: number) => certificate(payloadOf(kind, header()), [...new Array(count).keys()]);
  const cases = [
    [signed("fastVote", 6), undefined],
    [signed("commit", 5), undefined],
    [signed("fastVote", 5), "noQuorum"],
    [signed("vote", 7), "notCommit"],
    [signed("keep", 7), "notCommit"],
    [{ ...signed("keep", 7), ballot: payloadOf("fastVote", header()) }, "badSignature"],
  ];
  for (const [shown, error] of cases) t.equal(findCertificateError(shown, header(), { chainId: domain.chainId, validators, bls }), error);
});

/** A gateway whose node fails for `reason`. */
function gatewayOf(reason: string) {
  const queries: string[] = [];
  async function fetch(url: string): Promise<Response> {
    queries.push(new URL(url).search);
    return Response.json({ error: { code: "noProvenAnswer", nodes: [{ reason }] } }, { status: 502 });
  }
  return { queries, rpc: createRpc({ baseUrl: "http://gateway", deadlineMs: 5_000, fetch }) };
}

t.test("FF14: only a gateway that cannot read a certificate is asked without fast=1, and a key named fast stays", async (t) => {
  const [older, failing] = [gatewayOf("malformedCertificate"), gatewayOf("stale")];
  for (const { rpc } of [older, older, failing, failing]) await rpc.account({ account: "0a".repeat(32), asset: 1 });
  t.same(older.queries, ["?asset=1&fast=1", "?asset=1", "?asset=1"]);
  t.same(failing.queries, ["?asset=1&fast=1", "?asset=1&fast=1"]);
  const api = defineModule({
    id: 200,
    name: "averages",
    version: 1,
    tables: { pairs: { key: { fast: schema.u32 }, value: { slow: schema.u32 } } },
  });
  const { prove } = tableRoutesOf(api, api.tables.pairs);
  await older.rpc.call(prove, { fast: 1 });
  t.equal(older.queries.at(-1), "?fast=1");
  t.equal(prove.parameters.fast.parse("12"), 12);
});
