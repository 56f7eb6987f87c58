/** How the explorer gets from the slots of a transaction to text. The node and the page's worker both use `shownOperations`. */

import t from "tap";
import { operationOf } from "../../../client/dashboard/explorer/responses.ts";
import { transfer } from "../../../client/index.ts";
import { encodeOperations } from "../../../client/modules/transactions.ts";
import { application as names } from "../../../examples/names.ts";
import type { AccountId } from "../../../types/ids.ts";
import { operationFields } from "../../../types/rpc/transactions.ts";
import { shownOperations } from "../../../types/transactions/operation_json.ts";

const claim = { api: names, name: "claim", input: { name: 'a", url "x', url: "<img src=x>" } };
const payment = transfer({ to: "ab".repeat(32) as AccountId, asset: 1, amount: 5n });
const { slots } = encodeOperations([claim, payment], { isAtomic: true });
const kindsOf = (...given: Parameters<typeof shownOperations>) =>
  [...shownOperations(...given)].map(({ position, fields }) => `${position} ${fields.kind}`);

t.test("a long operation is one item, and a user's text cannot pass for another field", async (t) => {
  t.strictSame(kindsOf(slots, [names]), ["0 names.claim", "2 transfer"]);
  const [{ fields }] = shownOperations(slots, [names]);
  t.hasStrict(fields, { slots: 2, flags: 1, terms: claim.input });
  t.equal(operationOf(operationFields.write(fields))?.terms, 'name "a\\", url \\"x", url "<img src=x>"');
});

t.test("slots that no declaration decodes are shown one by one, as on a chain without plans", async (t) => {
  for (const apis of [undefined, []]) t.strictSame(kindsOf(slots, apis), ["0 128", "1 129", "2 transfer"]);
  t.strictSame(kindsOf([slots[0], payment, slots[1]], [names]), ["0 128", "1 transfer", "2 129"], "a short run and a stray slot");
});
