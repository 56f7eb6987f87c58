/** FF6: a stored proof that a block could not be fast-finalized, from the route through the SDK to the command. */

import { once } from "node:events";
import { serve } from "@hono/node-server";
import t from "tap";
import { timeoutPayload } from "../../../types/votes/vote.ts";
import { certify } from "../../client/fake_node.ts";
import { chainId, FIRST, genesis } from "../../client/shown_chain.ts";
import { runSealstone } from "../../support/run_sealstone.ts";
import { appOf } from "./fake_core.ts";

const { epoch, view } = FIRST;
const { ballot } = certify(genesis, FIRST, { signers: [0], ballot: { kind: "fastVote" } });
const votes = [3, 1, 2].map((validator) => ({
  ...certify(genesis, FIRST, { signers: [validator], ballot: timeoutPayload(epoch, view) }),
  validator,
}));

t.test("FF6: query beaten shows a valid proof, and refuses one that is too light or of another view", async (t) => {
  const proof = { ballot, votes, headers: [] };
  const { fetch } = appOf({ chainId, genesis, beatenProof: (asked) => (asked === epoch ? proof : undefined) });
  const server = serve({ fetch, hostname: "127.0.0.1", port: 0, overrideGlobalObjects: false });
  t.teardown(() => server.close());
  await once(server, "listening");
  const query = (name: string) => runSealstone("query", "beaten", name, "--node", `127.0.0.1:${server.address().port}`);
  t.hasStrict(await query(`${epoch}:${view}`), { code: 0, json: { chainId, blockHash: ballot.blockHash, against: [1, 2, 3] } });
  t.match(await query(`${epoch}:${view + 1}`), { stderr: /beats no block/ });
  t.match(await query(`${epoch + 1}:${view}`), { stderr: /has no proof/ });
  t.match(await query("12"), { stderr: /needs EPOCH:VIEW/ });
  proof.votes = votes.slice(1);
  t.match(await query(`${epoch}:${view}`), { stderr: /beats no block/ });
});
