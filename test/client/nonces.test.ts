/** Nonces handed out: no two payments of one account take the same, and none is lost for good. Each test has an account of its own. */

import * as fc from "fast-check";
import t from "tap";
import {
  createNonceSpan,
  handOutNonces,
  type NonceWindow,
  noteEnded,
  noteSigned,
  releaseNonce,
  SPAN_MAX,
  skipNonces,
  takeNonce,
  takeNonceAfter,
} from "../../client/nonces.ts";
import { sha256 } from "../../crypto/hashes.ts";
import { asciiBytes, toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { holds } from "../support/property.ts";

const idOf = (name: string): AccountId => toHex<AccountId>(sha256(asciiBytes(name)));
/** As programs find their nonce. */
const nextIn = ({ base, used }: NonceWindow): number => (used.at(-1) ?? base - 1) + 1;

t.test("handOutNonces: calls in flight get one each; whoever signs more asks for more", async (t) => {
  const account = idOf("in flight");
  const fresh = { base: 0, used: [] };
  t.strictSame(handOutNonces(account, fresh, 1), fresh, "the first one sees what the node says");
  t.equal(nextIn(handOutNonces(account, fresh, 2)), 1);
  t.equal(nextIn(handOutNonces(account, fresh, 1)), 3);
  t.equal(nextIn(handOutNonces(idOf("another"), fresh, 1)), 0);
  const seen = handOutNonces(account, { base: 2, used: [5] }, 1);
  t.strictSame(seen, { base: 2, used: [5] }, "the chain has gone past all of them");
});

t.test("handOutNonces: the lowest one that is not among the used ones is free as well", async (t) => {
  const account = idOf("lowest");
  handOutNonces(account, { base: 4, used: [] }, 3);
  const { base, used } = handOutNonces(account, { base: 4, used: [] }, 1);
  let lowest = base;
  while (used.includes(lowest)) lowest++;
  t.equal(lowest, 7);
});

t.test("handOutNonces: what was signed stays taken when somebody looks at the account a thousand times", async (t) => {
  const account = idOf("looked at");
  const fresh = { base: 0, used: [] };
  noteSigned(account, 0);
  noteSigned(account, 1);
  const handed = Array.from({ length: 1_000 }, () => nextIn(handOutNonces(account, fresh, 1)));
  t.equal(Math.min(...handed), 2);
  t.ok(Math.max(...handed) < 128, "and nothing is handed out that the chain would not take yet");
});

t.test("handOutNonces: a nonce far from where the chain stands, as of another chain, does not count", async (t) => {
  const account = idOf("two chains");
  noteSigned(account, 1_000_000);
  t.equal(nextIn(handOutNonces(account, { base: 0, used: [] }, 1)), 0);
  t.equal(nextIn(handOutNonces(account, { base: 999_990, used: [] }, 1)), 1_000_001);
});

t.test("handOutNonces: any mix of looks and signatures up to a hundred in flight: no nonce is signed twice", async (t) => {
  let run = 0;
  const property = fc.property(fc.array(fc.integer({ min: 0, max: 3 }), { maxLength: 30 }), fc.nat({ max: 50 }), (signs, base) => {
    const account = idOf(`run ${run++}`);
    const signed = new Set<number>();
    for (const count of signs) {
      const first = nextIn(handOutNonces(account, { base, used: [] }, Math.max(1, count)));
      for (let nonce = first; nonce < first + count; nonce++) {
        if (signed.has(nonce) || nonce < base) return false;
        signed.add(nonce);
        noteSigned(account, nonce);
      }
    }
    return true;
  });
  await holds(t, property, 200);
});

t.test("CL25: takeNonceAfter: counts only while nothing else takes nonces, and not far beyond the confirmed ones", async (t) => {
  const account = idOf("counted");
  t.equal(takeNonceAfter(account, { last: 6, used: 6 }), undefined, "it has never taken one");
  t.equal(takeNonce(account, { base: 7, used: [] }), 7);
  t.equal(takeNonceAfter(account, { last: 7, used: 6 }), 8);
  handOutNonces(account, { base: 7, used: [] }, 1);
  t.equal(takeNonceAfter(account, { last: 8, used: 8 }), undefined, "9 is reserved");
  let last = takeNonce(account, { base: 7, used: [] });
  while (takeNonceAfter(account, { last, used: 6 }) !== undefined) last++;
  t.equal(last, 6 + 128);
  t.equal(takeNonceAfter(account, { last, used: 7 }), last + 1);
});

t.test("CL25: createNonceSpan: one send that hangs stops the 112th after it, and all run in order once it fails", async (t) => {
  const inSpan = createNonceSpan();
  const stuck = Promise.withResolvers<void>();
  const started: number[] = [];
  const sends = Array.from({ length: 400 }, (_, index) =>
    inSpan(async () => {
      started.push(index);
      if (index === 3) await stuck.promise;
    }),
  );
  await new Promise((resolve) => setTimeout(resolve));
  t.equal(started.length, 3 + 112);
  stuck.reject(new Error("it failed"));
  await Promise.allSettled(sends);
  t.strictSame(started, [...sends.keys()]);
});

t.test("CL46: takeNonce: after any number of sends without a result, those in flight have different nonces", async (t) => {
  const account = idOf("no results");
  const taken = Array.from({ length: 700 }, () => takeNonce(account, { base: 5, used: [] }));
  t.strictSame(
    taken,
    taken.map((_, at) => 5 + (at % 128)),
  );
});

t.test("CL50: skipNonces: a lone order takes any of the 16 nonces after the next one", async (t) => {
  const account = idOf("lone orders");
  const distances = new Set<number>();
  for (let count = 0, last = -1; count < 1_000; count++) {
    const window = { base: last + 1, used: [] };
    noteEnded(account, last);
    const nonce = skipNonces(account, takeNonce(account, window));
    distances.add(nonce - last - 1);
    last = nonce;
  }
  t.same([distances.size, Math.min(...distances), Math.max(...distances)], [16, 1, 16]);
});

t.test("CL50: skipNonces: at most 16 are skipped while a transaction has no result, and another sender sees them", async (t) => {
  const account = idOf("a stuck order");
  const stuck = takeNonce(account, { base: 0, used: [] });
  let last = stuck;
  for (let count = 0; count < 111; count++) {
    last = skipNonces(account, takeNonceAfter(account, { last, used: last }));
    noteEnded(account, last);
  }
  t.ok(last > 111 && last <= 111 + 16, `the last nonce is ${last}`);
  t.equal(takeNonceAfter(account, { last: stuck, used: stuck }), undefined);
});

t.test("CL46, CL50: 16 cancels behind the most orders that may be under way take the nonce of none", async (t) => {
  for (let round = 0; round < 20; round++) {
    const [account, window] = [idOf(`a burst ${round}`), { base: 0, used: [] }];
    const orders = Array.from({ length: SPAN_MAX }, () => skipNonces(account, takeNonce(account, window)));
    const cancels = Array.from({ length: 16 }, () => takeNonce(account, window));
    t.equal(new Set([...orders, ...cancels]).size, SPAN_MAX + 16);
  }
});

t.test("CL17, CL50: orders that are rejected together, in any order, and then repeated get the same nonces", async (t) => {
  let run = 0;
  const window = { base: 1_000, used: [] };
  const property = fc.property(fc.array(fc.nat(), { minLength: 1, maxLength: 24 }), (ranks) => {
    const account = idOf(`rejected ${run++}`);
    // A sender reads its account first, which reserves nothing.
    const send = () => ranks.map(() => skipNonces(account, takeNonce(account, handOutNonces(account, window, 0))));
    const first = send();
    for (let round = 0; round < 3; round++) {
      for (const at of [...ranks.keys()].sort((left, right) => ranks[left] - ranks[right])) releaseNonce(account, first[at]);
      if (send().join() !== first.join()) return false;
    }
    return true;
  });
  await holds(t, property, 100);
});

t.test("CL46: a sender has 256 different nonces in flight, as the chain's window has, and then reuses the upper 128", async (t) => {
  const [account, window] = [idOf("a sender without results"), { base: 5, used: [] }];
  const taken = Array.from({ length: 700 }, () => takeNonce(account, handOutNonces(account, window, 0)));
  t.strictSame(
    taken,
    taken.map((_, at) => 5 + (at < 128 ? at : 128 + (at % 128))),
  );
});
