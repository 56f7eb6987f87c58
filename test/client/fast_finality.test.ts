/** FF3, FF14: which certificates the SDK takes for finality, and how it asks for them. */

import t from "tap";
import { findCertificateError } from "../../client/certified_header.ts";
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

t.test("FF14: a table may have a key named fast", async (t) => {
  const api = defineModule({
    id: 200,
    name: "averages",
    version: 1,
    tables: { pairs: { key: { fast: schema.u32 }, value: { slow: schema.u32 } } },
  });
  const { prove } = tableRoutesOf(api, api.tables.pairs);
  t.equal(prove.parameters.fast.parse("12"), 12);
});
