/** What a leader assumes about the spending of blocks that it has not executed yet (M6). */

import t from "tap";
import { BatchRows } from "../../../../engine/mempool/batch_rows.ts";
import { PrecheckCache } from "../../../../engine/mempool/precheck_cache.ts";
import { createSolvency } from "../../../../engine/replica/builders/promises.ts";
import { precheck } from "../../../../engine/replica/ledger/precheck.ts";
import { ZERO_HASH } from "../../../../types/ids.ts";
import { ALICE, BOB, LedgerFixture, transfer } from "../../../ledger/ledger_fixture.ts";
import { hashNamed } from "../../../support/named_hash.ts";

const bodyThatIs = (state: string) => ({ state, transactions: { withSenders: () => [] }, proposal: { header: { parentHash: ZERO_HASH } } });

t.test("M6: behind a block that the leader has not read in full, a sender gets one transaction into the block", async (t) => {
  for (const [body, second] of [
    [bodyThatIs("valid"), "pays"],
    [bodyThatIs("incomplete"), "unclear"],
    [undefined, "unclear"],
  ]) {
    const fixture = new LedgerFixture();
    const parentHash = hashNamed("parent");
    const blocks = { execution: { final: { blockHash: ZERO_HASH } }, bodies: new Map([[parentHash, body]]) };
    const rows = new BatchRows();
    const prechecks = new PrecheckCache({
      ask: (request, reply) => reply(precheck(fixture.ledger, request)),
      height: () => fixture.ledger.height,
      rows,
    });
    const context = { prechecks, batches: { rows }, application: fixture.ledger, urgent: { isProtected: () => false }, blocks };
    const solvency = createSolvency(context, { parentHash, lane: [] });
    const both = [1n, 2n].map((amount) => fixture.parse(fixture.payload(ALICE, [transfer(BOB, amount)])));
    prechecks.fetch(both, { claims: "none", source: "self" });
    t.same(both.map(solvency.check), ["pays", second], body?.state ?? "missing");
  }
});
