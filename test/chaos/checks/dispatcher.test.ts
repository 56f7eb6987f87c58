/** Who hears which trace event. */

import t from "tap";
import type { Checker, Interest } from "../../../chaos/checks/checker.ts";
import { createDispatcher } from "../../../chaos/checks/dispatcher.ts";
import type { TraceEvent, WireMessage } from "../../../chaos/trace/events.ts";

const transit = { atUs: 0, from: 0, to: 1, view: 0, nth: 0 };
const ASKS: WireMessage = { type: "signaturesRequest" };
const GOSSIP: WireMessage = { type: "transactions", transactions: [] };
const EVENTS: readonly TraceEvent[] = [
  { type: "sent", ...transit, kind: ASKS.type, message: ASKS, delaysUs: [1] },
  { type: "sent", ...transit, kind: GOSSIP.type, message: GOSSIP, delaysUs: [1] },
  { type: "delivered", ...transit, kind: ASKS.type, message: ASKS },
  { type: "delivered", ...transit, kind: GOSSIP.type, message: GOSSIP },
  { type: "phase", atUs: 0, phase: "heal", core: [] },
];

t.test(
  "createDispatcher: an interest names all trace events of a type, or those with one type of message; each is observed once",
  async (t) => {
    const cases: readonly (readonly [readonly Interest[], readonly number[]])[] = [
      [["delivered"], [2, 3]],
      [["delivered transactions"], [3]],
      [
        ["sent signaturesRequest", "phase"],
        [0, 4],
      ],
      [
        ["sent", "sent transactions"],
        [0, 1],
      ],
    ];
    for (const [interests, expected] of cases) {
      const observed: number[] = [];
      const checker: Checker = { invariant: "bounds", interests, observe: (event) => void observed.push(EVENTS.indexOf(event)) };
      const dispatch = createDispatcher([checker], { validators: 2, report: () => t.fail("nothing is violated") });
      for (const event of [...EVENTS, ...EVENTS]) dispatch(event);
      t.same(observed, [...expected, ...expected], interests.join(", "));
    }
  },
);
