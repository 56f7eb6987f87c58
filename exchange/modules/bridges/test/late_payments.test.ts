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

t.test("BR64: lossMaxOf: a forgery that is repeated later meets only what the bucket has refilled since", async (t) => {
  const route = { size: 400n, ratePerSecond: 10n };
  const at = (...times: number[]) => times.map((timeMs) => ({ timeMs, fields: { amount: 3n } }));
  t.equal(lossMaxOf(route, [], at(0)), 400n);
  t.equal(lossMaxOf(route, at(7_000, 7_000), at(7_000)), 400n, "one block pays one bucket");
  t.equal(lossMaxOf(route, at(7_900, 7_900, 19_100), at(7_000, 8_000, 20_000)), 400n + 12n * 10n + 3n);
});
