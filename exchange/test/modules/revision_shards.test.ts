/** RV2: the markets have the chain's changes on the hub and on every shard. */

import t from "tap";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { revisionModuleOf } from "../../../modules/revision/api.ts";
import { changesOf } from "../../../types/revisions.ts";
import { ShardBooks } from "../../modules/markets/state/shards/shard_books.ts";
import { openFixture, sell } from "../../modules/shards/test/fixture.ts";

t.test("RV2: a shard runs and matches each block under the hub's revision, also after a snapshot", async (t) => {
  const fixture = openFixture({ revision: 0, hasTwin: true });
  fixture.moveNow(1, 1);
  fixture.fund(1);
  const raisedAt = fixture.ledger.height + 2;
  const seen = new Set();
  for (const step of ["run", "match"]) {
    const original = ShardBooks.prototype[step];
    t.capture(ShardBooks.prototype, step, function (request) {
      seen.add(`${step} ${request.height - raisedAt}: ${this.state.changes === changesOf(1)}`);
      return original.call(this, request);
    });
  }
  t.ok(fixture.upgrade(plannedModuleOf(revisionModuleOf(1))));
  fixture.must(["ann", sell(1, 1)]);
  const sorted = [...seen].sort();
  t.strictSame(sorted.slice(0, 3), ["match -1: false", "match 0: true", "match 1: true"]);
  t.strictSame(
    sorted.filter((each) => each.startsWith("run 1")),
    ["run 1: true"],
  );
});
