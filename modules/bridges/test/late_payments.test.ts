/** The books of a chaos scenario, while a payment that nobody waits for any more is executed. */

import t from "tap";
import { readDrainedBooks } from "../sim/testnet/link.ts";

t.test("BR63: readDrainedBooks: an imbalance counts only if it stays, and packets without a result are reported", async (t) => {
  const drain = async () => true;
  const errors = ["a payment is under way"];
  t.same(await readDrainedBooks({ drain, findError: async () => errors.pop() }), { isDrained: true, error: undefined, unread: undefined });
  t.match(await readDrainedBooks({ drain, findError: async () => "paid twice" }), { error: "paid twice" });
  t.match(await readDrainedBooks({ drain: async () => false, findError: async () => undefined }), { isDrained: false });
});
