/** What a full node carries from other full nodes to its closed validators, on a clock that the test sets. */

import t from "tap";
import { createCarrier } from "../../p2p/gossip/carried.ts";
import { decodeMessage } from "../../types/message.ts";

/** A transaction is a text here. Its sender and nonce stand before a colon. */
function carrierOf(bytesPerSecond: number) {
  const clock = { nowMs: 0 };
  const textOf = (bytes) => new TextDecoder().decode(bytes);
  const carry = createCarrier({ bytesPerSecond, nowMs: () => clock.nowMs, nonceKeyOf: (bytes) => /^(.*):/.exec(textOf(bytes))?.[1] });
  function carried(...texts: string[]) {
    const body = carry(texts.map((text) => new TextEncoder().encode(text)));
    return typeof body === "string" ? body : decodeMessage(body).message.transactions.map(textOf);
  }
  return { clock, carried };
}

t.test("CN4: one transaction of a sender and nonce is carried in a second, and all without a sender", async (t) => {
  const { clock, carried } = carrierOf(1_000);
  t.strictSame(carried("a 1:first", "a 1:second", "a 2:first", "b 1:first", "x", "x"), ["a 1:first", "a 2:first", "b 1:first", "x", "x"]);
  clock.nowMs = 999;
  t.equal(carried("a 1:third", "b 1:second"), "nothing new");
  clock.nowMs = 1_000;
  t.strictSame(carried("a 1:third", "a 1:fourth"), ["a 1:third"], "what was held back did not prolong the pause");
});

t.test("CN4: only what is carried uses up the budget or a nonce", async (t) => {
  const { clock, carried } = carrierOf(100);
  t.strictSame(carried("a 1:first", `a 1:${"long".repeat(100)}`), ["a 1:first"]);
  t.equal(carried(`a 2:${"long".repeat(25)}`).length, 1);
  t.equal(carried("b 1:first"), "over budget");
  clock.nowMs = 900;
  t.strictSame(carried("b 1:first"), ["b 1:first"]);
});
