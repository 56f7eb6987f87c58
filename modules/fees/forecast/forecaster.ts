/** Forecasts the mean of a count over the next steps. It is outside consensus, and keeps nothing on disk.
 *  FE8 a linear model on moving averages of the count's square root. FE9 it is used only while it beats the last value. */

const AVERAGE_WEIGHTS = [1, 1 / 2, 1 / 8, 1 / 32, 1 / 128, 1 / 1024] as const;
const BASELINE = 3;
/** FE8: the first weight of the input for sparse counts. */
const SPARSE_WEIGHT = 0.5;
const LEARNING_RATE = 0.01;
const INPUT_POWER_STEPS = 256;
/** The bound's step, as a part of the baseline or of its own margin, whichever is more. */
const BOUND_STEP_PART = 0.005;
const STEPS_UP_ON_MISS = 9;
const OPENING_RATIO = 0.95;
export const GATE_STEPS = 600;

/** All values are counts per step, as a mean over the window. */
export interface Forecast {
  /** The model's, whether or not the gate is open. */
  readonly mean: number;
  /** Holds about 9 times in 10. */
  readonly upperBound: number;
  /** Of the window just past. */
  readonly lastValue: number;
  /** FE9: whether the model has lately beaten the last value. */
  readonly isOn: boolean;
}

/** Sums over all forecasts whose window has ended. */
export interface Score {
  readonly count: number;
  /** Absolute errors of the model, and of the last value. */
  readonly error: number;
  readonly lastValueError: number;
  /** Forecasts whose bound held, and those made while the gate was open. */
  readonly covered: number;
  readonly on: number;
}

export const NO_SCORE: Score = { count: 0, error: 0, lastValueError: 0, covered: 0, on: 0 };

interface Pending {
  readonly inputs: readonly number[];
  readonly baseline: number;
  readonly forecast: Forecast;
}

export class Forecaster {
  latest: Forecast = { mean: 0, upperBound: 0, lastValue: 0, isOn: false };
  /** The forecast that was made for the window just past. */
  due: Forecast | undefined;
  score = NO_SCORE;
  readonly #windowSteps: number;
  readonly #counts: number[] = [];
  readonly #pending: Pending[] = [];
  #steps = 0;
  #averages = AVERAGE_WEIGHTS.map(() => 0);
  #meanCount = 0;
  #weights = [...AVERAGE_WEIGHTS.map(() => 0), SPARSE_WEIGHT];
  #inputPower = 0;
  #margin = 0;
  #error = 0;
  #lastValueError = 0;
  #isOn = false;

  constructor(windowSteps: number) {
    this.#windowSteps = windowSteps;
  }

  /** The model's recent error over that of the last value. Null while the last value has made none. */
  get errorRatio(): number | null {
    return this.#lastValueError > 1e-9 ? this.#error / this.#lastValueError : null;
  }

  /** Takes the count of the step just past, which is finite and not negative, and forecasts the next window. */
  observe(count: number): Forecast {
    if (this.#counts.push(count) > this.#windowSteps) this.#counts.shift();
    const lastValue = this.#counts.reduce((sum, each) => sum + each, 0) / this.#counts.length;
    const due = this.#pending.length === this.#windowSteps ? this.#pending.shift() : undefined;
    if (due !== undefined) {
      this.#learn(due, lastValue);
      this.#grade(due.forecast, lastValue);
    }
    const root = Math.sqrt(count);
    // Until an average has had its span of steps it is a plain mean, so that the first count does not linger in it.
    const weightMin = 1 / ++this.#steps;
    this.#averages = this.#averages.map((average, at) => average + (root - average) * Math.max(weightMin, AVERAGE_WEIGHTS[at] ?? 1));
    const baseline = this.#averages[BASELINE] ?? root;
    const inputs = this.#averages.map((average, at) => (at === BASELINE ? baseline / 8 : average - baseline));
    this.#meanCount += (count - this.#meanCount) * Math.max(weightMin, AVERAGE_WEIGHTS[BASELINE]);
    inputs.push(Math.sqrt(this.#meanCount) - baseline);
    const expected = Math.max(0, this.#rootOf({ inputs, baseline }));
    this.latest = { mean: expected ** 2, upperBound: (expected + this.#margin) ** 2, lastValue, isOn: this.#isOn };
    this.#pending.push({ inputs, baseline, forecast: this.latest });
    return this.latest;
  }

  #rootOf({ inputs, baseline }: Omit<Pending, "forecast">): number {
    return inputs.reduce((sum, input, at) => sum + input * (this.#weights[at] ?? 0), baseline);
  }

  /** FE8: normalised least mean squares. The inputs' usual power in the divisor keeps a quiet step from moving the weights far. */
  #learn(due: Pending, actual: number): void {
    const { inputs, baseline, forecast } = due;
    const step = BOUND_STEP_PART * Math.max(1, baseline, this.#margin);
    if (actual > forecast.upperBound) this.#margin += STEPS_UP_ON_MISS * step;
    else this.#margin = Math.max(0, this.#margin - step);
    const power = inputs.reduce((sum, input) => sum + input * input, 0);
    this.#inputPower += (power - this.#inputPower) / INPUT_POWER_STEPS;
    const rate = (LEARNING_RATE * (Math.sqrt(actual) - this.#rootOf(due))) / (power + this.#inputPower + 1e-9);
    this.#weights = this.#weights.map((weight, at) => weight + rate * (inputs[at] ?? 0));
  }

  /** FE9: scores the forecast as it was given, before the model saw any of its window. */
  #grade(forecast: Forecast, actual: number): void {
    const [error, lastValueError] = [Math.abs(actual - forecast.mean), Math.abs(actual - forecast.lastValue)];
    const { score } = this;
    this.due = forecast;
    this.score = {
      count: score.count + 1,
      error: score.error + error,
      lastValueError: score.lastValueError + lastValueError,
      covered: score.covered + Number(actual <= forecast.upperBound),
      on: score.on + Number(forecast.isOn),
    };
    this.#error += (error - this.#error) / GATE_STEPS;
    this.#lastValueError += (lastValueError - this.#lastValueError) / GATE_STEPS;
    this.#isOn = this.score.count >= GATE_STEPS && (this.errorRatio ?? 1) < (this.#isOn ? 1 : OPENING_RATIO);
  }
}
