/** CS7: ranks idle accounts by how likely they are to return, by online logistic regression or by age, whichever did better on the last
 *  period. Nothing here is consensus. */

export interface Idle {
  readonly idleDays: number;
  /** On how many days the account was used. */
  readonly activeDays: number;
}

export interface Outcome extends Idle {
  readonly hasReturned: boolean;
}

/** A value, so that a keeper can save it. */
export interface Ranking {
  /** Of a constant, and of the logarithms of idle days and active days. */
  readonly weights: readonly number[];
  readonly method: "age" | "model";
}

export const FIRST_RANKING: Ranking = { weights: [0, 0, 0], method: "age" };
const RATE = 0.02;
/** Centres the input, so that the constant and its weight do not learn against each other. */
const USUAL_IDLE_DAYS = 180;

/** The least likely to return come first. */
export function rank<Account extends Idle>({ weights, method }: Ranking, accounts: readonly Account[]): readonly Account[] {
  const scored = accounts.map((account) => ({ account, score: method === "age" ? -account.idleDays : logOddsOf(weights, account) }));
  return scored.sort((left, right) => left.score - right.score).map(({ account }) => account);
}

/** The share of those who returned among the first `share` of the ranking. */
export function returnedShare(ranking: Ranking, outcomes: readonly Outcome[], share: number): number {
  const evicted = rank(ranking, outcomes).slice(0, Math.floor(share * outcomes.length));
  return evicted.filter(({ hasReturned }) => hasReturned).length / Math.max(1, evicted.length);
}

/** Compares the two methods on a period that the model has not seen, and only then learns from it. */
export function learn(ranking: Ranking, outcomes: readonly Outcome[]): Ranking {
  if (outcomes.length === 0) return ranking;
  const missesOf = (method: Ranking["method"]): number => returnedShare({ ...ranking, method }, outcomes, 1 / 2);
  const hasLearned = ranking.weights.some((weight) => weight !== 0);
  const method = hasLearned && missesOf("model") < missesOf("age") ? "model" : "age";
  let { weights } = ranking;
  for (const outcome of outcomes) {
    const error = Number(outcome.hasReturned) - 1 / (1 + Math.exp(-logOddsOf(weights, outcome)));
    const inputs = inputsOf(outcome);
    weights = weights.map((weight, index) => weight + RATE * error * (inputs[index] as number));
  }
  return { weights, method };
}

const inputsOf = ({ idleDays, activeDays }: Idle): readonly number[] => [
  1,
  Math.log(Math.max(1, idleDays) / USUAL_IDLE_DAYS),
  Math.log(Math.max(1, activeDays)),
];

const logOddsOf = (weights: readonly number[], account: Idle): number =>
  inputsOf(account).reduce((sum, input, index) => sum + input * (weights[index] as number), 0);
