/** X543: what the thief's friend prepares with its own subaccounts. */

import { slotsOf } from "../../../../../chaos/modules/slots.ts";
import { idOf, type Plan } from "../../../margin/sim/fixture.ts";
import { guards } from "../../api.ts";
import { cancelAll, DOLLAR, ETH_PRICE, PERPETUAL, SPOT, type Venue } from "./venue.ts";

export const FAILING = { owner: idOf("friend"), subaccount: 2 } as const;

/** Two groups take turns. Ending the orders of one takes more work than the guards have in a block. */
const FLOODING = [
  [11, 12, 13, 14, 15],
  [16, 17, 18, 19, 20],
] as const;
const FLOOD_ORDERS = 420;

/** A long position of four times the owner's largest, with hardly more than its initial margin. */
export function openFailing(venue: Venue): void {
  const { mark, tickValue } = venue.contract();
  const lots = Math.floor((3_900_000 * DOLLAR) / (mark * tickValue));
  const buying = { ...venue.order(PERPETUAL, { lots, price: mark, mode: "immediateOrCancel" }), subaccount: FAILING.subaccount };
  venue.must(
    ["dealer", venue.order(PERPETUAL, { lots: -lots, price: mark, mode: "postOnly" })],
    ["friend", ...venue.marginOpening(FAILING.subaccount, 400_000 * DOLLAR), buying],
  );
}

/** The honest maker leaves ETH/USD. The friend and its partner then trade the least order there, 9 % higher each minute. */
export function pump(venue: Venue, minutes: number, advance: (seconds: number) => void): void {
  const funds = { type: "deposit", subaccount: 0, asset: venue.usd, grains: 100_000 * DOLLAR } as const;
  venue.must(["dealer", cancelAll(SPOT)], ["friend", cancelAll(SPOT)], ["partner", { type: "subaccountOpen", subaccount: 0 }, funds]);
  for (let [minute, price] = [0, ETH_PRICE]; minute < minutes; minute++) {
    for (let third = 0; third < 3; third++) advance(20);
    price = Math.floor(1.09 * price);
    venue.run(
      ["partner", venue.order(SPOT, { lots: 4, price, mode: "postOnly" })],
      ["friend", venue.order(SPOT, { lots: -4, price, mode: "immediateOrCancel" })],
    );
  }
}

/** Each of the next `blocks` begins with paused subaccounts whose orders have to end. */
export function startFlood(venue: Venue, blocks: number): void {
  venue.background = undefined;
  const funds = { type: "deposit", asset: venue.usd, grains: 10_000 * DOLLAR } as const;
  venue.run(...FLOODING.flat().map((subaccount): Plan => ["friend", { type: "subaccountOpen", subaccount }, { ...funds, subaccount }]));
  venue.background = floodOf(venue, blocks);
}

function* floodOf(venue: Venue, blocks: number): Generator<readonly Plan[], undefined> {
  const about = (name: "pause" | "resume", subaccount: number): Plan => [
    "friend",
    slotsOf(guards, name, { ...FAILING, subaccount, reason: "" }),
  ];
  const offer = (subaccount: number) => ({ ...venue.order(SPOT, { lots: 4, price: 0.95 * ETH_PRICE, mode: "postOnly" }), subaccount });
  const offers = (subaccount: number): Plan => ["friend", ...Array.from({ length: FLOOD_ORDERS }, () => offer(subaccount))];
  for (let block = 0; block <= blocks; block++) {
    const [placing, pausing] = block % 2 === 0 ? FLOODING : [FLOODING[1], FLOODING[0]];
    const placed = block === blocks ? [] : placing.flatMap((each) => [about("resume", each), offers(each)]);
    yield [...placed, ...pausing.map((each) => about("pause", each))];
  }
}
