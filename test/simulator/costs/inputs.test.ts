/** What the check of costs takes: its options, and the operations whose fields it changes. */

import t from "tap";
import { cheaperOf, idOf, inputOf, mutantsOf, readdress, vary } from "../../../simulator/costs/inputs.ts";
import { parseSimulateOptions } from "../../../simulator/options.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { encodePayload } from "../../../types/modules/layout.ts";
import { encodeLongOperation } from "../../../types/modules/long_operation.ts";
import { t as s } from "../../../types/schema/index.ts";

const api = defineModule({ id: 200, name: "notes", version: 1, operations: { write: { page: s.u8, owner: s.account, text: s.text(4) } } });
const [ADA, BOB] = [idOf("ada"), idOf("bob")];
const payload = encodePayload(api.operations.write, { page: 254, owner: ADA, text: "a" });
const input = inputOf(encodeLongOperation({ module: api.id, operation: 0, payload }), [api]);
const valuesOf = ({ slots }) => inputOf(slots, [api]).fields.map(({ value }) => value);

t.test("CO1: a mutant has one field at an extreme", async (t) => {
  t.strictSame(
    mutantsOf(input)
      .map(valuesOf)
      .filter(([, owner]) => owner === ADA),
    [...[0, 1, 255, 255].map((page) => [page, ADA, "a"]), ...["", "zzzz"].map((text) => [254, ADA, text])],
  );
});

t.test("CO2: a stranger's input names the stranger, varies within its type, and tries 1 for each number", async (t) => {
  t.strictSame(valuesOf(readdress(input, { from: ADA, to: BOB })), [254, BOB, "a"]);
  t.strictSame(valuesOf(vary(input, "page", 3)), [1, ADA, "a"]);
  t.equal(new Set(Array.from({ length: 272 }, (_, count) => valuesOf(vary(input, "text", count))[2])).size, 272);
  t.strictSame(cheaperOf(input), [{ page: 1 }]);
});

t.test("parseSimulateOptions: --costs takes a revision, and no option of other runs", async (t) => {
  t.strictSame(parseSimulateOptions(["--costs", "--revision", "0", "--json"]).options.costs, { revision: 0 });
  t.throws(() => parseSimulateOptions(["--revision", "0"]), /--revision goes with .* --costs/);
  t.throws(() => parseSimulateOptions(["--costs", "--revision", "99"]), /--revision/);
  t.throws(() => parseSimulateOptions(["--costs", "--seed", "3"]), /does not go with --seed/);
});
