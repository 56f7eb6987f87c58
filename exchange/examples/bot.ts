/** What the example bots share: their command line, their client, and a loop that survives errors. */

import process from "node:process";
import { setInterval } from "node:timers";
import { setTimeout as pause } from "node:timers/promises";
import { parseArgs } from "node:util";
import { type Client, ClientError, createClient, type MarginClient, margin, testnetAccount } from "../../client/index.ts";

const USAGE = "Options: --from INDEX (on a testnet; otherwise set SEALSTONE_SEED), --market SYMBOL, --deposit AMOUNT, --seconds N";
/** In the fee asset. Below it, the bot warns. */
const FEE_FUNDS_LOW = 10;
const FEE_CHECK_MS = 600_000;
const text = { type: "string" } as const;

/** Reads the command line, and makes the deposit if the margin account is new. The node is SEALSTONE_NODE, or else the local testnet. */
export async function startBot(): Promise<{ readonly perps: MarginClient; readonly market: string | undefined; readonly endMs: number }> {
  const { values } = parseArgs({ options: { from: text, market: text, deposit: text, seconds: text } });
  const account = values.from === undefined ? process.env.SEALSTONE_SEED : testnetAccount(Number(values.from));
  const seconds = Number(values.seconds ?? Number.POSITIVE_INFINITY);
  if (account === undefined || !(seconds > 0)) throw new Error(USAGE);
  const client = createClient({ url: process.env.SEALSTONE_NODE, account });
  const perps = client.use(margin).margin;
  if ((await perps.health()) === undefined) {
    if (values.deposit === undefined) throw new Error(`The margin account is empty. ${USAGE}`);
    console.log(`deposited ${(await perps.deposit({ amount: values.deposit, prove: false })).amount}`);
  }
  await checkFeeFunds(client).catch(logFailure);
  setInterval(() => void checkFeeFunds(client).catch(logFailure), FEE_CHECK_MS).unref();
  return { perps, market: values.market, endMs: Date.now() + 1_000 * seconds };
}

/** Fees never come from margin, and a bot without them can neither cancel nor withdraw an offer. */
async function checkFeeFunds(client: Client): Promise<void> {
  const balance = await client.balance();
  if (Number(balance.amount) < FEE_FUNDS_LOW) console.error(`warning: only ${balance.text} is left for fees; pay ${client.account}`);
}

/** Repeats `step` until `endMs` or a signal. A failed call is logged, since the next step starts from the chain's state anyway. */
export async function repeat(step: () => Promise<void>, { endMs, pauseMs }: Readonly<Record<"endMs" | "pauseMs", number>>): Promise<void> {
  const ending = new AbortController();
  for (const name of ["SIGINT", "SIGTERM"] as const) process.once(name, () => ending.abort());
  while (Date.now() < endMs && !ending.signal.aborted) {
    await step().catch(logFailure);
    await pause(pauseMs);
  }
}

export function logFailure(error: unknown): void {
  if (!(error instanceof ClientError)) throw error;
  console.log(error.message);
}

/** A number as a multiple of `step`, such as a tick of "0.5", in the decimal text that the SDK takes. */
export function inSteps(value: number, step: string, round = Math.floor): string {
  return (round(value / Number(step)) * Number(step)).toFixed(step.split(".")[1]?.length ?? 0);
}
