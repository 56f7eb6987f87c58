/** X8: which validators a node names because of their markets. */

import t from "tap";
import { otherPlansOf } from "../../../../node/modules/markets_switch.ts";
import { ValidatorIndex } from "../../../../types/ids.ts";
import {
  decodeMarketsPlan,
  encodeMarketsPlan,
  MARKETS_PLAN_BYTES,
  type ReportedMarketsPlan,
} from "../../../../types/markets/markets_plan.ts";

const OWN = { fromHeight: 100, parametersHash: "ab".repeat(32) };
/** By validator. */
const TOLD: readonly (ReportedMarketsPlan | undefined)[] = [
  { ...OWN },
  { ...OWN, fromHeight: 101 },
  { ...OWN, parametersHash: "cd".repeat(32) },
  "none",
  undefined,
];
const peers = [
  ...TOLD.map((markets, index) => ({ validator: ValidatorIndex.of(index), markets })).reverse(),
  { validator: undefined, markets: "none" as const },
];

t.test("X8: otherPlansOf names who differs", async (t) => {
  const cases = [
    { marketsPlan: OWN, named: [1, 2, 3] },
    { marketsPlan: undefined, named: [0, 1, 2] },
  ];
  for (const { marketsPlan, named } of cases) {
    const expected = named.map((validator) => ({ validator, markets: TOLD[validator] }));
    t.strictSame(otherPlansOf({ marketsPlan, peers }), expected);
  }
});

t.test("decodeMarketsPlan: markets from genesis are not none, and a height of 2^53 or more is no answer", async (t) => {
  const fromGenesis = { ...OWN, fromHeight: 0 };
  t.strictSame(decodeMarketsPlan(encodeMarketsPlan(fromGenesis)), fromGenesis);
  t.equal(decodeMarketsPlan(encodeMarketsPlan(undefined)), "none");
  t.equal(decodeMarketsPlan(new Uint8Array(MARKETS_PLAN_BYTES).fill(0xff)), undefined);
});
