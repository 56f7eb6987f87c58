/** `sealstone settlement dividend pay` and `dividends` (X53). */

import type { Command } from "commander";
import { clientOf, orFail, sent, type TrustChoice, withTrustOptions } from "../../../node/cli/client.ts";
import { printReceipt, type SendOptions, withSigner } from "../../../node/cli/sending.ts";
import { formatDuration, parseDuration } from "../../../node/command/duration.ts";
import { usageFailure } from "../../../node/command/failure.ts";
import { formatTable, type JsonChoice, printResult } from "../../../node/command/result.ts";
import { settlement } from "../client/index.ts";
import { signingClientOf, timeText } from "./sending.ts";

export function addDividends(parent: Command): void {
  withSigner(parent.command("pay"))
    .description("for an issuer: pay a dividend to whoever holds an asset at a record time")
    .argument("<asset>", "a symbol or a number")
    .requiredOption("--amount <amount>", 'for all holders together, such as "50000 USD"')
    .requiredOption("--record <time>", "such as 2027-03-31T16:00Z, or from now on, such as 2d")
    .option("--partial", "pay although cold accounts, shards or other modules hold some of the asset, and get nothing")
    .action(
      async (asset: string, options: SendOptions & Readonly<Record<"amount" | "record", string>> & { readonly partial?: boolean }) => {
        const [{ amount }, recordMs] = [options, recordMsOf(options.record, Date.now())];
        const receipt = await sent((await signingClientOf(options)).dividend({ asset, amount, recordMs, isPartial: options.partial }));
        printReceipt(receipt, `the holders of ${asset} at ${timeText(recordMs)} share ${amount}`, options, { recordMs, asset, amount });
      },
    );
  withTrustOptions(parent.command("list"))
    .description("list the dividends that are not paid out yet")
    .action((options: TrustChoice & JsonChoice) => orFail(list(options)));
}

/** A time without a zone is refused, since the issuer and the holders might read it differently. Throws CommandFailure "usage". */
export function recordMsOf(given: string, nowMs: number): number {
  const text = given.trim().toUpperCase().replace(" ", "T");
  const [, day] = /^(\d{4}-\d\d-\d\d)T\d\d:\d\d(?::\d\d(?:\.\d{1,3})?)?(?:Z|[+-]\d\d:\d\d)$/.exec(text) ?? [];
  // Date.parse would turn 30 February into a day in March.
  const isDay = day !== undefined && new Date(`${day}T00:00Z`).getUTCDate() === Number(day.slice(-2));
  const ms = isDay ? Date.parse(text) : /[a-z]$/.test(given.trim()) ? nowMs + parseDuration(given.trim(), "s") : Number.NaN;
  if (!(ms > nowMs))
    throw usageFailure(`--record takes a later time with its zone, such as 2027-03-31T16:00Z, or a span such as 2d, not "${given}"`);
  return Math.ceil(ms);
}

async function list(options: TrustChoice & JsonChoice): Promise<void> {
  const listed = await clientOf(options).use(settlement).settlement.dividends();
  const rows = listed.dividends.map((each) => [
    each.symbol,
    each.amount.text,
    timeText(each.recordMs),
    `${each.isRecorded ? "paying" : "announced"}${each.isPartial ? ", not for cold or margin accounts, shards or other modules" : ""}`,
  ]);
  const table =
    rows.length === 0 ? "No dividend is announced." : formatTable([["asset", "amount", "record time", "status"], ...rows], { right: [1] });
  const text = `${table}\nA record time needs a notice of ${formatDuration(listed.noticeMs)}.`;
  printResult(listed, { json: options.json, text, pipe: "text" });
}
