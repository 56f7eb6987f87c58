/** What the tests of losses share. A lot is worth a dollar at the first price, so a fill of n lots that is 1% off loses n cents. */

import { idOf, order, SPOT } from "../../margin/test/margin_fixture.ts";
import { GuardsFixture } from "./guards_fixture.ts";

export const filled = ({ marketEvents }) => marketEvents.reduce((lots, event) => lots + (event.type === "fill" ? event.size : 0), 0);
export const gone = ({ marketEvents }) => marketEvents.flatMap((event) => (event.type === "gone" ? [event.why] : []));
export const makes = (side, size, price, fields = {}) => order(side, size, price, { mode: "postOnly", ...fields });
export const takes = (side, size, price, fields = {}) => order(side, size, price, { mode: "immediateOrCancel", ...fields });
export const spot = { market: SPOT };

/** Alice has 20,000 dollars, and carol is her agent. */
export function perps(options = {}) {
  const fixture = new GuardsFixture(options).open("alice", 20_000).open("bob", 10_000_000);
  const rights = { type: "agentSet", subaccount: 0, market: 0xffff_ffff, key: idOf("carol"), rights: "trade", tillMs: 0 };
  fixture.must(["carol", { type: "agentServe", subaccount: 0, owner: idOf("alice") }], ["alice", rights]);
  return fixture;
}

/** The reference is 100.00. */
export function spots(dollars = 10_000) {
  const fixture = new GuardsFixture().openSpot("alice", dollars).openSpot("bob", 10_000_000).openSpot("carol", 10_000_000);
  fixture.must(["bob", makes("sell", 100, 10_000, spot)], ["carol", takes("buy", 100, 10_000, spot)]);
  return fixture;
}
