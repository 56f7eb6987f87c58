/** The keeper's ranking, on made-up periods and on real purchases. */

import { existsSync, readFileSync } from "node:fs";
import t from "tap";
import { vectorPath } from "../../../test/support/vectors.ts";
import { measureRanking } from "../commands/keeper/purchases.ts";
import { FIRST_RANKING, learn, rank } from "../commands/keeper/ranking.ts";

const periodOf = (returns) =>
  Array.from({ length: 1_000 }, (_, index) => ({ idleDays: 180 + (index % 97), activeDays: 1 + (index % 10) })).map((account) => ({
    ...account,
    hasReturned: returns(account),
  }));

t.test("CS7: the model is used only after it beat age on a period that it had not seen, and dropped when it does not", async (t) => {
  const byActivity = periodOf(({ activeDays }) => activeDays > 7);
  const first = learn(FIRST_RANKING, byActivity);
  t.equal(first.method, "age");
  t.equal(rank(first, byActivity)[0].idleDays, 276);
  const second = learn(first, byActivity);
  t.equal(second.method, "model");
  t.equal(rank(second, byActivity)[0].activeDays, 1);
  const byAge = periodOf(({ idleDays }) => idleDays < 200);
  t.equal(learn(second, byAge).method, "age");
  t.equal(learn(second, []), second);
});

const PURCHASES = vectorPath("scale/dormancy/CDNOW_sample.txt");
const skip = existsSync(PURCHASES) ? false : "the purchases are not beside this checkout";

t.test("CS7: on real purchases both rankings hit less than half as many who return as a blind choice", { skip }, async (t) => {
  const { idle, blind, half } = measureRanking(readFileSync(PURCHASES, "utf8"));
  t.equal(idle, 1_983);
  t.ok(blind > 0.07 && half.age < blind / 2 && half.model < blind / 2, JSON.stringify({ blind, half }));
});
