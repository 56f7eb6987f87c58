/** The parts of the order layer that need no chain. */

import t from "tap";
import { chainIdOf, chainIdOfSerial, firstOfSeries, TRIGGER_ID_MAX } from "../../../integrations/orders/ids.ts";
import { sealingOf } from "../../../integrations/orders/terms.ts";
import { ORDER_ID_MAX } from "../../../types/markets/markets.ts";

t.test("OM3: a client id always gives the same id, and other ids rise and fit their field", async (t) => {
  // The first eight bytes of SHA-256("abc"). Open orders of earlier releases are found by this id.
  t.equal(chainIdOf("abc", { isTrigger: false }), Number(0xba7816bf8f01cfean % 2n ** 52n));
  t.equal(chainIdOf("abc", { isTrigger: true }), 0x8f01cfea);
  const [first, second] = [1, 2].map(() => chainIdOf(undefined, { isTrigger: false }));
  t.ok(first < second);
  const serial = firstOfSeries();
  t.ok(serial > 2 ** 51 && serial < ORDER_ID_MAX && chainIdOfSerial(serial, { isTrigger: true }) < TRIGGER_ID_MAX);
});

t.test("OM4: a transaction is sealed if one of its orders may take", async (t) => {
  const [taker, maker, stop] = [{ mode: "limit" }, { mode: "postOnly" }, { mode: "limit", trigger: { kind: "stop", price: 1 } }];
  t.strictSame([[taker], [maker], [stop], [taker, stop], [maker, stop]].map(sealingOf), [undefined, false, false, undefined, false]);
});
