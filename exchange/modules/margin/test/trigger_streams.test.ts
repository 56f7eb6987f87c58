/** The changes of triggers on a real validator: over an order link and the event stream. */

import t from "tap";
import { followEvents } from "../../../client/events.ts";
import { openEventLink } from "../../../client/link_events.ts";
import { FAST, serveVenue } from "./served_venue.ts";

t.setTimeout(240_000);

const market = "BTC-PERP";
const types = ["fill", "trigger"];

/** Up to the end of the take-profit. */
async function collect(stream) {
  const events = [];
  for await (const event of stream) {
    if (event.type !== "upTo") events.push(event);
    if (event.kind === "takeProfit" && event.change === "ended") break;
  }
  return events;
}

const lineOf = ({ type, kind, change, size }) => (type === "fill" ? `fill ${size}` : `${kind} ${change} ${size}`);

t.test("OL15, X340: an amended stop and its fills arrive in the same order on every path", async (t) => {
  await using venue = await serveVenue();
  const [owner, trader, maker] = [0, 1, 2].map((index) => venue.clientOf(index));
  await owner.margin.openContract({ feed: "BTC/USD", tick: "0.5", lot: "0.001", ...FAST });
  await Promise.all([trader, maker].map(({ margin }) => margin.deposit({ amount: "20000", ...FAST })));
  await venue.setMark("50000.0");
  const filter = { account: trader.account, types, from: 1 };
  const live = collect(trader.watch(filter));
  await maker.margin.sell({ market, size: "0.2", price: "50000", mode: "postOnly", ...FAST });
  await maker.margin.buy({ market, size: "1", price: "49000", mode: "postOnly", ...FAST });
  const { triggers } = await trader.margin.buy({ market, size: "0.2", price: "50000", takeProfit: "52000", stopLoss: "48000", ...FAST });
  const { id } = triggers.find(({ kind }) => kind === "stop");
  const amended = JSON.parse(await venue.sealstone(`perp amend-trigger ${id} --price 49100 --from 1 --json`));
  t.hasStrict(amended, { id, triggerPrice: "49100.0" });
  await venue.setMark("49000.0");
  const events = await live;
  const ofStop = events.filter(({ kind }) => kind !== "takeProfit");
  t.same(ofStop.map(lineOf), [
    "stop placed 200",
    "fill 200",
    "stop resized 200",
    "stop amended 200",
    "stop fired 200",
    "fill 200",
    "stop ended 200",
  ]);
  t.equal(ofStop[0].orderId, ofStop.at(-2).seller.id);

  const [baseUrl] = venue.net.urls;
  const linkOf = (more = {}) => openEventLink(`${baseUrl}/v1/orders`, 1, { ...filter, ...more }).events;
  t.strictSame(await collect(followEvents({ baseUrl, ...filter })), events, "the event stream");
  t.strictSame((await collect(linkOf())).map(lineOf), events.map(lineOf), "a link that begins in the past");
  t.equal((await fetch(`${baseUrl}/v1/events?types=trigger,marginFill`)).status, 400);
});
