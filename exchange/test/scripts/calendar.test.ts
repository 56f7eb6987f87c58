/** What reads, prints or counts days, across the ends of days, months and years, and in zones with and without daylight saving. */

import process from "node:process";
import t from "tap";
import { readableLine } from "../../../testnet/control/log_lines.ts";
import { withHttpZone } from "../../../types/rpc/http_date.ts";
import { formatTime, parseTime } from "../../integrations/fix/message.ts";
import { readResetTime } from "../../integrations/fix/trading_day.ts";
import { timeText as guardsTime } from "../../modules/guards/commands/text.ts";
import { timeOf as marginTime } from "../../modules/margin/commands/text.ts";
import { MarketEvents } from "../../modules/markets/node/event_store.ts";
import { dayOfTrades } from "../../modules/markets/node/ticker.ts";
import { recordMsOf } from "../../modules/settlement/commands/dividends.ts";
import { timeText as settlementTime } from "../../modules/settlement/commands/sending.ts";
import { expiryNameOf, parseExpiry } from "../../types/markets/series_symbols.ts";

const DAY_MS = 86_400_000;
/** With each zone's offset on 1 January 2028, in minutes behind UTC. Lord Howe moves its clocks by half an hour. */
const ZONES = { "America/New_York": 300, "Australia/Lord_Howe": -660, "Pacific/Kiritimati": -840 };
/** A year's end, a leap day, and the days on which New York moves its clocks. Each has its name as an expiry and in HTTP. */
const DAYS = [
  ["2027-12-31", "31DEC27", "Fri Dec 31"],
  ["2028-01-01", "1JAN28", "Sat Jan  1"],
  ["2028-02-29", "29FEB28", "Tue Feb 29"],
  ["2028-03-01", "1MAR28", "Wed Mar  1"],
  ["2028-03-12", "12MAR28", "Sun Mar 12"],
  ["2028-11-05", "5NOV28", "Sun Nov  5"],
] as const;

function enter(t, zone: string): void {
  const before = process.env.TZ;
  t.teardown(() => (before === undefined ? Reflect.deleteProperty(process.env, "TZ") : Object.assign(process.env, { TZ: before })));
  process.env.TZ = zone;
}

for (const [zone, offset] of Object.entries(ZONES)) {
  t.test(`times are read and printed in UTC on a machine in ${zone}`, async (t) => {
    enter(t, zone);
    t.equal(new Date(Date.UTC(2028, 0, 1)).getTimezoneOffset(), offset, "the zone is in force");
    const dayOf = readResetTime("00:00");
    for (const [day, expiry, http] of DAYS) {
      const [ms, fix] = [Date.parse(`${day}T00:00Z`), `${day.replaceAll("-", "")}-00:00:00.000`];
      const read = [parseTime(fix), recordMsOf(`${day}T00:00Z`, 0), recordMsOf("1d", ms - DAY_MS), parseExpiry(`${expiry}T000000`)];
      t.strictSame(new Set([...read, Date.parse(withHttpZone(`${http} 00:00:00 ${day.slice(0, 4)}`))]), new Set([ms]), day);
      t.strictSame(new Set([guardsTime(ms), marginTime(ms), settlementTime(ms)]), new Set([`${day}T00:00:00Z`]));
      const printed = [formatTime(ms), expiryNameOf(ms + DAY_MS / 3), readableLine(`{"time":${ms - 1},"level":30}`)];
      t.strictSame([...printed, dayOf(ms) - dayOf(ms - 1)], [fix, expiry, "23:59:59.999 info", 1]);
    }
    t.strictSame([parseExpiry("29FEB27"), parseTime("20270229-00:00:00")], [undefined, Number.NaN]);
    t.throws(() => recordMsOf("2027-02-29T00:00Z", 0), /--record/);
  });
}

t.test("X62: daily candles begin at midnight UTC, and the 24 hours go across it", async (t) => {
  enter(t, "America/New_York");
  const events = MarketEvents.open({ file: `${t.testdir()}/markets.sqlite`, chainId: "1".repeat(64) });
  const roots = { events: new Uint8Array(), eventsRoot: new Uint8Array(32), receiptsRoot: new Uint8Array(32), names: [] };
  const tradeAt = (price: number) => ({ market: 1, open: price, high: price, low: price, close: price, size: 1, value: price, trades: 1 });
  const leapMs = Date.UTC(2028, 1, 29);
  const times = [leapMs - 1, leapMs, leapMs + DAY_MS - 1, leapMs + DAY_MS];
  events.write(times.map((timeMs, at) => ({ ...roots, height: at + 1, timeMs, trades: [tradeAt(10 ** at)] })));
  const days = events.candles({ market: 1, span: "1d", beforeMs: leapMs + 2 * DAY_MS, count: 9 });
  t.strictSame(
    days.map(({ startMs, open, close }) => `${marginTime(startMs)} ${open} ${close}`),
    ["2028-02-28T00:00:00Z 1 1", "2028-02-29T00:00:00Z 10 100", "2028-03-01T00:00:00Z 1000 1000"],
  );
  t.hasStrict(dayOfTrades(events, { market: 1, timeMs: leapMs + DAY_MS }), { open: 10, last: 1_000, volume: 3, value: 1_110n });
  events.close();
});

t.test("the dashboard tells the two hours apart when daylight saving ends, and dates what is not from today", async (t) => {
  enter(t, "Europe/Berlin");
  // Its formats take the zone when the file loads.
  const { dateText, momentText } = await import(`${import.meta.resolve("../../../client/dashboard/words.ts")}?berlin`);
  const [first, second] = [0, 1].map((hour) => dateText(Date.UTC(2027, 9, 31, hour, 30)));
  t.match([first, second], [/^31 Oct 2027.*02:30:00 CEST$/, /^31 Oct 2027.*02:30:00 CET$/]);
  const newYearMs = Date.UTC(2027, 11, 31, 23);
  t.match([momentText(newYearMs, newYearMs + 1), momentText(newYearMs - 1, newYearMs + 1)], [/^00:00:00\.000$/, /^31 Dec 2027.*23:59:59/]);
});
