/** When a program warns about its money for fees, on a clock that the test sets. */

import t from "tap";
import { FeeFunds } from "../../command/sdk/fee_funds/funds.ts";

/** Reads `balanceAt` each minute. Returns the lines with their minutes. */
function follow(minutes: number, balanceAt: (minute: number) => number, reserveAt = (_minute: number) => 1) {
  const lines = [];
  let minute = 0;
  const funds = new FeeFunds(undefined, (line) => lines.push(`${minute} ${line}`));
  for (; minute <= minutes; minute++)
    funds.note(
      { chain: "c", account: "a", asset: "USD", balance: balanceAt(minute), reserve: reserveAt(minute), remedy: "Pay." },
      minute * 60_000,
    );
  return lines;
}

t.test("FM1: it warns seven days ahead, then hourly, until a top-up", async (t) => {
  t.same(
    follow(200, (minute) => 7 * 1_440 + 30 - minute + (minute >= 100 ? 5_000 : 0)),
    [
      "30 warning: a has only 10080 USD for its fees, which lasts about 168.0 hours. Pay.",
      "90 warning: a has only 10020 USD for its fees, which lasts about 167.0 hours. Pay.",
      "100 a has enough USD for its fees again",
    ],
  );
});

t.test("FM1: neither one large payment nor a chain without fees causes a warning", async (t) => {
  t.same(
    [
      follow(30, (minute) => (minute < 5 ? 50_100 : 100) - minute / 1_000),
      follow(
        30,
        () => 0,
        () => 0,
      ),
    ],
    [[], []],
  );
});

t.test("FM1, FM2: an idle program warns at ten reserves, and again at one", async (t) => {
  t.same(
    follow(5, (minute) => (minute < 3 ? 9 : 0.5)),
    ["0 warning: a has only 9 USD for its fees. Pay.", "3 warning: a has only 0.5 USD for its fees, less than its reserve of 1. Pay."],
  );
});

t.test("FM1: a reserve that moves around a threshold causes one warning, until money arrives", async (t) => {
  const reserveAt = (minute: number): number => 1 + (minute % 2);
  const minutesAt = (balance: number) =>
    follow(9, (minute) => (minute < 8 ? balance : 50), reserveAt).map((line) => Number.parseInt(line, 10));
  t.same(minutesAt(15), [1, 8]);
  t.same(minutesAt(1.5), [0, 1, 8]);
});
