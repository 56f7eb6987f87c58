/** `sealstone guard surveil` on a node's events: it learns first, and then prints one line for each alarm (X128). */

import process from "node:process";
import type { WatchedEvent } from "../../../../client/index.ts";
import { durationOf } from "../../../../command/duration.ts";
import { integerOf } from "../../../../command/options.ts";
import { clientOf, printable } from "../../../../command/sdk/client.ts";
import { startWhenUp } from "../../../../command/sdk/restart.ts";
import { MARKET_EVENTS } from "../../../client/events.ts";
import type { Alarm } from "../detector/detector.ts";
import type { FlowMessage } from "../detector/flow.ts";
import { Surveillance } from "../detector/surveillance.ts";
import { type SurveilOptions, trainingOf } from "./surveil_options.ts";

const SPAN = { plainUnit: "s", minMs: 100, maxMs: 7 * 86_400_000 } as const;

export async function surveilNode(options: SurveilOptions): Promise<void> {
  const { learn = "30m", window = "1m", since, duration } = options;
  const [learnMs, windowMs] = [durationOf(learn, { ...SPAN, name: "--learn" }), durationOf(window, { ...SPAN, name: "--window" })];
  const durationMs = duration === undefined ? undefined : durationOf(duration, { ...SPAN, name: "--duration" });
  const from = since === undefined ? undefined : integerOf(since, { name: "--since", min: 1, max: Number.MAX_SAFE_INTEGER, fallback: 1 });
  const surveillance = new Surveillance({ ...trainingOf(options), learnMs, windowMs });
  const client = clientOf(options);
  const connect = () => client.read((rpc) => rpc.status());
  await (duration === undefined ? startWhenUp(connect) : connect());
  const stopping = new AbortController();
  const stop = (): void => stopping.abort();
  const timer = durationMs === undefined ? undefined : setTimeout(stop, durationMs);
  process.once("SIGINT", stop).once("SIGTERM", stop);
  // A reader such as `head` ends the command by closing the pipe.
  process.stdout.on("error", stop);
  log(`learning from ${learn} of trading; alarms are advice, and nobody is paused`);
  try {
    // A block's header closes a window in which nothing more happens.
    for await (const event of client.watch({ types: ["block", "fill", "rested", "gone"], from, signal: stopping.signal }, MARKET_EVENTS)) {
      const wasLearning = surveillance.detector === undefined;
      for (const alarm of "timeMs" in event ? surveillance.advance(event.timeMs) : []) print(alarm, options);
      if (wasLearning && surveillance.detector !== undefined)
        log(`scoring; the threshold is ${surveillance.detector.threshold.toFixed(3)}`);
      const message = messageOf(event);
      if (message !== undefined) surveillance.windows.add(message);
    }
  } finally {
    clearTimeout(timer);
    process.off("SIGINT", stop).off("SIGTERM", stop);
    process.stdout.off("error", stop);
  }
  const { counts, windows, detector } = surveillance;
  log(detector === undefined ? `ended while learning, after ${counts.learned} rows` : `${counts.alarms} alarms in ${counts.scored} scores`);
  if (windows.skipped > 0) log(`${windows.skipped} updates were left out, because a window held too many accounts`);
}

const log = (line: string): void => void process.stderr.write(`${line}\n`);

function print(alarm: Alarm, { json }: SurveilOptions): void {
  const short = (value: number): number => Number(value.toPrecision(3));
  const reasons = alarm.reasons.map(({ feature, value, highest }) => `${feature}: ${short(value)} (at most ${short(highest)} in training)`);
  const text = `${new Date(alarm.startMs).toISOString()} ${alarm.account} score ${alarm.score.toFixed(3)}; ${reasons.join("; ")}`;
  process.stdout.write(`${printable(json === true ? JSON.stringify(alarm) : text)}\n`);
}

/** An account is "OWNER/SUBACCOUNT". Events of a subaccount that the node cannot name are left out. */
export function messageOf(event: WatchedEvent): FlowMessage | undefined {
  if (event.type !== "fill" && event.type !== "rested" && event.type !== "gone") return undefined;
  const { timeMs, height, market, price, size } = event;
  const common = { timeMs, height, market, price, size };
  const nameOf = ({ owner, subaccount }: { readonly owner: string | undefined; readonly subaccount: number | undefined }) =>
    owner && `${owner}/${subaccount}`;
  if (event.type === "fill") {
    const [buyer, seller] = [nameOf(event.buyer), nameOf(event.seller)];
    return buyer && seller ? { ...common, type: "fill", buyer, seller, taker: event.taker } : undefined;
  }
  const account = nameOf(event);
  if (!account || (event.type === "gone" && event.why !== "cancelled")) return undefined;
  // X238: a reduction is a partial cancel. Its event has the size that stays, which is harmless since no feature reads a cancel's size.
  const isOrder = event.type === "rested" && event.isReduced !== true;
  return { ...common, type: isOrder ? "order" : "cancel", account, side: event.side };
}
