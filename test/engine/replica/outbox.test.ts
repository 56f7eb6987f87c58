/** When a step has something to write. */

import t from "tap";
import type { Durable } from "../../../engine/replica/interface.ts";
import { createOutbox, toStep } from "../../../engine/replica/outbox.ts";

/** What the entries hold is not looked at. A new part of `Durable` has to be named here. */
const PARTS: Record<keyof Durable, unknown> = {
  records: [{}],
  blocks: [{}],
  finality: [{}],
  operations: [{}],
  evidence: [{}],
  boundaries: [{}],
  stop: {},
};

t.test("R9: toStep hands out a write for any one part, and none for nothing", async (t) => {
  t.equal(toStep(createOutbox()).durable, undefined);
  for (const [name, part] of Object.entries(PARTS)) {
    const outbox = createOutbox();
    Object.assign(outbox.durable, { [name]: part });
    t.equal(toStep(outbox).durable, outbox.durable, name);
  }
});
