/** The check of CF10, on a validator that is a table of responses. */

import { setImmediate } from "node:timers/promises";
import t from "tap";
import { watchServedHistory } from "../../../testnet/scenarios/served_history.ts";

const FILL = { height: 7, index: 2, buyer: { owner: "bob" }, price: 100 };
const STATUS = { finalHeight: 9, oldestHeight: 1, modules: ["margin"] };
const SERVED = {
  "/v1/status": STATUS,
  "/v1/blocks": { blocks: [{ height: 7, transactionCount: 1 }] },
  "/v1/blocks/7": { receipts: [{ hash: "ab" }] },
  "/v1/transactions/ab": { status: "final", height: 7, index: 0, code: 0 },
  "/v1/transactions/ab/proof": { proof: "00" },
  "/v1/markets": { markets: [{ market: 1 }] },
  "/v1/markets/1/fills": { fills: [FILL] },
  "/v1/markets/events/7.2": { event: FILL },
  "/v1/accounts/bob/fills": { toHeight: 9, fills: [FILL] },
  "/v1/accounts/bob/history": { toHeight: 9, transactions: [{ height: 7, index: 0, hash: "ab" }] },
  "/v1/margin/fills": { toHeight: 9, fills: [FILL] },
  "/v1/modules/margin/events": { events: [{ height: 7, index: 0 }] },
};

const lost = (kind: string) => ({ outcome: "violated", kind: "safety", detail: new RegExp(`1 of 7 responses \\(${kind}\\)`) });
const CASES = [
  ["nothing changes", {}, { outcome: "held", count: 7 }],
  ["a receipt is unknown", { "/v1/transactions/ab": { status: "unknown" } }, lost("receipts")],
  ["a proof is gone", { "/v1/transactions/ab/proof": 404 }, lost("proofs of receipts")],
  ["an index fails", { "/v1/accounts/bob/history": 500 }, lost("transactions of accounts")],
  ["a fill has changed", { "/v1/markets/events/7.2": { event: { ...FILL, price: 1 } } }, lost("proofs of fills")],
  ["a fill is gone", { "/v1/margin/fills": { toHeight: 9, fills: [] } }, lost("margin fills")],
  ["an event is gone", { "/v1/modules/margin/events": { events: [] } }, lost("events")],
  ["a gap is named", { "/v1/status": { ...STATUS, historyGaps: [{}] } }, { outcome: "violated", detail: /reports gaps/ }],
  ["an index lags", { "/v1/accounts/bob/fills": { toHeight: 6, fills: [] } }, { outcome: "unchecked", isRequired: true }],
  [
    "it may be pruned, and the validator is too busy to say",
    { "/v1/margin/fills": { toHeight: 9, fills: [] }, "/v1/status": 503 },
    { outcome: "unchecked", isRequired: true },
  ],
  ["it is pruned", { "/v1/transactions/ab/proof": 404, "/v1/status": { ...STATUS, oldestHeight: 8 } }, { outcome: "held", count: 6 }],
] as const;

for (const [name, change, expected] of CASES) {
  t.test(`CF10: ${name}`, async (t) => {
    let responses: Record<string, unknown> = SERVED;
    async function ask(path: string) {
      const found = responses[path.split("?")[0]];
      return typeof found === "number" ? { status: found, json: {} } : { status: 200, json: found };
    }
    const history = watchServedHistory({ validators: () => [0], askOf: () => ask, isRequired: true });
    await setImmediate();
    responses = { ...SERVED, ...change };
    t.match(await history.check(0), expected);
  });
}

const EVENTS = "/v1/modules/margin/events";
const differs = { outcome: "violated", kind: "safety", detail: /differs from validator . in 1 of 4 responses \(events\)/ };
const SECOND_VALIDATORS = [
  ["serves the same", {}, { outcome: "held", count: 22 }],
  ["has always served the event of a wrong execution", { [EVENTS]: { events: [{ height: 7, index: 0, sum: 1_005 }] } }, differs],
  ["has never had an event", { [EVENTS]: { events: [] } }, differs],
  ["has pruned it", { [EVENTS]: { events: [] }, "/v1/status": { ...STATUS, oldestHeight: 8 } }, { outcome: "held" }],
] as const;

for (const [name, change, expected] of SECOND_VALIDATORS) {
  t.test(`CF10, HK9: a second validator ${name}`, async (t) => {
    const askOf = (validator: number) => async (path: string) => ({
      status: 200,
      json: { ...SERVED, ...(validator === 1 && change) }[path.split("?")[0]],
    });
    t.match(await watchServedHistory({ validators: () => [0, 1], askOf, isRequired: true }).check(0), expected);
  });
}
