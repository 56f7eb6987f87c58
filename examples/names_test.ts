/** Tests of the name service. They run on the real ledger, in this process and without validators. */

import assert from "node:assert/strict";
import { test } from "node:test";
import { createTestChain } from "../scripts/entries/engine.ts";
import { application } from "./names.ts";

const url = "https://example.org";

await test("the first claim of a name wins", async () => {
  const chain = await createTestChain(application);
  assert.equal(chain.as("ada").claim({ name: "ada", url }), "ok");
  assert.equal(chain.as("bob").claim({ name: "ada", url }), "taken");
  assert.deepEqual(chain.tables.entries.get({ name: "ada" }), { owner: chain.account("ada"), url });
});

await test("only the owner releases a name", async () => {
  const chain = await createTestChain(application);
  chain.as("ada").claim({ name: "ada", url });
  assert.equal(chain.as("bob").release({ name: "ada" }), "notOwner");
  assert.equal(chain.as("ada").release({ name: "ada" }), "ok");
  assert.equal(chain.tables.entries.get({ name: "ada" }), undefined);
});
