/** The books of a chaos scenario, while a payment that nobody waits for any more is executed. */

import t from "tap";
import { lossMaxOf } from "../sim/testnet/adversaries.ts";
import { readDrainedBooks } from "../sim/testnet/link.ts";

t.test("BR63: readDrainedBooks: an imbalance counts only if it stays, and packets without a result are reported", async (t) => {
  const drain = async () => true;
  const errors = ["a payment is under way"];
  t.same(await readDrainedBooks({ drain, findError: async () => errors.pop() }), { isDrained: true, error: undefined, unread: undefined });
  t.match(await readDrainedBooks({ drain, findError: async () => "paid twice" }), { error: "paid twice" });
  t.match(await readDrainedBooks({ drain: async () => false, findError: async () => undefined }), { isDrained: false });
});

t.test("BR64: lossMaxOf: a forgery that is repeated in a later block meets a refilled bucket, and one block pays one bucket", async (t) => {
  t.equal(lossMaxOf(400n, []), 400n);
  t.equal(lossMaxOf(400n, [{ height: 7 }, { height: 7 }]), 400n);
  t.equal(lossMaxOf(400n, [{ height: 7 }, { height: 7 }, { height: 19 }]), 800n);
});
