/** `sealstone settlement dividend pay` and `list` (X53). */

import { formatDuration, parseDuration } from "../../../../command/duration.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { formatTable } from "../../../../command/result.ts";
import { KEY, required, TRUST } from "../../../../command/sdk/command_input.ts";
import type { CommandTable } from "../../../../command/sdk/commands.ts";
import type { SettlementClient } from "../client/index.ts";
import { read, send, timeText } from "./sending.ts";

export const DIVIDEND_COMMANDS: CommandTable = {
  "settlement dividend": { about: "pay and list dividends" },
  "settlement dividend pay": send({
    about: "for an issuer: pay a dividend to whoever holds an asset at a record time",
    input: {
      "<asset>": "a symbol or a number",
      ...KEY,
      "--amount <amount>": required('for all holders together, such as "50000 USD"'),
      "--record <time>": {
        ...required("such as 2027-03-31T16:00Z, or from now on, such as 2d"),
        parse: (text: string) => recordMsOf(text, Date.now()),
      },
      "--partial": "pay although cold accounts, shards or other modules hold some of the asset, and get nothing",
    },
    examples: ['settlement dividend pay ACME --amount "50000 USD" --record 2d --seed-file issuer.seed'],
    run: (client, { asset, amount, record, partial }) => client.dividend({ asset, amount, recordMs: record, isPartial: partial }),
    text: (_, { asset, amount, record }) => `the holders of ${asset} at ${timeText(record)} share ${amount}`,
    json: (_, { asset, amount, record }) => ({ recordMs: record, asset, amount }),
  }),
  "settlement dividend list": read({
    about: "list the dividends that are not paid out yet",
    input: TRUST,
    examples: ["settlement dividend list"],
    run: (client) => client.dividends(),
    text: describeDividends,
  }),
};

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

function describeDividends(listed: Awaited<ReturnType<SettlementClient["dividends"]>>): string {
  const rows = listed.dividends.map((each) => [
    each.symbol,
    each.amount.text,
    timeText(each.recordMs),
    `${each.isRecorded ? "paying" : "announced"}${each.isPartial ? ", not for cold or margin accounts, shards or other modules" : ""}`,
  ]);
  const table =
    rows.length === 0 ? "No dividend is announced." : formatTable([["asset", "amount", "record time", "status"], ...rows], { right: [1] });
  return `${table}\nA record time needs a notice of ${formatDuration(listed.noticeMs)}.`;
}
