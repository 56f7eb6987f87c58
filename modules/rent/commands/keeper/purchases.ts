/** Measures the keeper's ranking on the purchases of a shop's customers, as in CDNOW_sample.txt: each line has two numbers of the customer and
 *  a date such as 19970101. A customer is idle after 90 days without a purchase, and returns if one follows within the next 90. */

import { DAY_MS } from "../../../../types/rent/leaf.ts";
import { FIRST_RANKING, learn, type Outcome, type Ranking, returnedShare } from "./ranking.ts";

export interface RankingFigures {
  readonly idle: number;
  /** The shares of the evicted who returned. */
  readonly blind: number;
  readonly half: { readonly age: number; readonly model: number };
  readonly threeQuarters: { readonly age: number; readonly model: number };
  /** What the keeper had chosen before it saw the last period. */
  readonly chosen: Ranking["method"];
}

const PERIOD_DAYS = 90;
const LEARNING_DAYS = [180, 270, 360];
const TEST_DAY = 450;

export function measureRanking(text: string): RankingFigures {
  const purchases = [...text.matchAll(/^\s*(\d+)\s+\d+\s+(\d{4})(\d\d)(\d\d)\s/gm)].map(([, customer, year, month, day]) => ({
    customer,
    day: Date.UTC(Number(year), Number(month) - 1, Number(day)) / DAY_MS,
  }));
  const firstDay = purchases.reduce((first, { day }) => Math.min(first, day), Number.POSITIVE_INFINITY);
  const customers = [...Map.groupBy(purchases, ({ customer }) => customer).values()].map((own) => own.map(({ day }) => day - firstDay));
  const ranking = LEARNING_DAYS.reduce((before, day) => learn(before, outcomesOn(day, customers)), FIRST_RANKING);
  const outcomes = outcomesOn(TEST_DAY, customers);
  const at = (share: number) => ({
    age: returnedShare({ ...ranking, method: "age" }, outcomes, share),
    model: returnedShare({ ...ranking, method: "model" }, outcomes, share),
  });
  return { idle: outcomes.length, blind: at(1).age, half: at(1 / 2), threeQuarters: at(3 / 4), chosen: ranking.method };
}

function outcomesOn(today: number, customers: readonly (readonly number[])[]): readonly Outcome[] {
  return customers.flatMap((days) => {
    const past = new Set(days.filter((day) => day <= today));
    const idleDays = today - Math.max(...past);
    const hasReturned = days.some((day) => day > today && day <= today + PERIOD_DAYS);
    return past.size === 0 || idleDays < PERIOD_DAYS ? [] : [{ idleDays, activeDays: past.size, hasReturned }];
  });
}
