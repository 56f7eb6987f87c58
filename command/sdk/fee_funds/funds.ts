/** The money with which a program pays its fees: how long it lasts, when the program warns (FM1), and its reserve (FM2). */

/** Amounts are in whole units of the asset. They only decide about warnings and the reserve, so they need not be exact. */
export interface FundsReading {
  readonly chain: string;
  readonly account: string;
  readonly asset: string;
  readonly balance: number;
  readonly reserve: number;
  /** A sentence that says how to add money. */
  readonly remedy: string;
}

/** Undefined if there is nothing to watch, or not yet. Throws ClientError. */
export type ReadFunds = (signal: AbortSignal | undefined) => Promise<FundsReading | undefined>;

export type FundsLevel = "enough" | "low" | "reserve";

const SEVERITIES = { enough: 0, low: 1, reserve: 2 };
const LOW_SECONDS = 7 * 86_400;
const LOW_RESERVES = 10;
const WINDOW_MS = 86_400_000;
const SAMPLE_MS = 60_000;
const REPEAT_MS = 3_600_000;

export class FeeFunds {
  /** The latest. */
  reading: FundsReading | undefined;
  readonly #read: ReadFunds;
  readonly #log: (line: string) => void;
  /** What was spent in each minute of the last day. */
  #samples: { readonly fromMs: number; spent: number }[] = [];
  #readMs = 0;
  #logged: { readonly level: FundsLevel; readonly balance: number; readonly atMs: number } = { level: "enough", balance: 0, atMs: 0 };

  constructor(read: ReadFunds, log: (line: string) => void) {
    this.#read = read;
    this.#log = log;
  }

  /** Until the reserve is reached. The costliest minute is left out, since a deposit or a bond is no fee. */
  get secondsLeft(): number {
    const spendings = this.#samples.map(({ spent }) => spent).sort((left, right) => right - left);
    const spent = spendings.slice(1).reduce((sum, each) => sum + each, 0);
    const { balance = 0, reserve = 0 } = this.reading ?? {};
    if (balance < reserve) return 0;
    const seconds = (this.#readMs - (this.#samples[0]?.fromMs ?? 0) - SAMPLE_MS) / 1_000;
    return spent > 0 && seconds > 0 ? ((balance - reserve) * seconds) / spent : Number.POSITIVE_INFINITY;
  }

  get level(): FundsLevel {
    const { balance = 0, reserve = 0 } = this.reading ?? {};
    if (balance < reserve) return "reserve";
    return balance < LOW_RESERVES * reserve || this.secondsLeft < LOW_SECONDS ? "low" : "enough";
  }

  /** Throws ClientError. */
  async refresh(signal?: AbortSignal): Promise<void> {
    const reading = await this.#read(signal);
    if (reading !== undefined) this.note(reading, performance.now());
  }

  note(reading: FundsReading, nowMs: number): void {
    const last = this.#samples.at(-1);
    if (last !== undefined) last.spent += Math.max(0, (this.reading?.balance ?? 0) - reading.balance);
    if (last === undefined || nowMs - last.fromMs >= SAMPLE_MS)
      this.#samples = [...this.#samples.filter(({ fromMs }) => nowMs - fromMs < WINDOW_MS), { fromMs: nowMs, spent: 0 }];
    this.reading = reading;
    this.#readMs = nowMs;
    const { level } = this;
    const worsening = SEVERITIES[level] - SEVERITIES[this.#logged.level];
    // The reserve moves with the prices and the pending orders, so only new money withdraws a warning.
    const isToppedUp = worsening < 0 && reading.balance > this.#logged.balance;
    const isRepeated = level !== "enough" && nowMs - this.#logged.atMs >= REPEAT_MS;
    if (worsening <= 0 && !isToppedUp && !isRepeated) return;
    this.#logged = { level, balance: reading.balance, atMs: nowMs };
    this.#log(level === "enough" ? `${reading.account} has enough ${reading.asset} for its fees again` : `warning: ${this.describe()}`);
  }

  /** For a warning or a refusal. */
  describe(): string {
    if (this.reading === undefined) return "The money for fees is unknown.";
    const { account, asset, balance, reserve, remedy } = this.reading;
    const hours = this.secondsLeft / 3_600;
    const lasting = Number.isFinite(hours) ? `, which lasts about ${hours.toFixed(1)} hours` : "";
    const outlook = balance < reserve ? `, less than its reserve of ${reserve}` : lasting;
    return `${account} has only ${balance} ${asset} for its fees${outlook}. ${remedy}`;
  }
}
