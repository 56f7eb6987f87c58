/** M5 by fee class and M6 of the open pool: each by itself, and both under random use against a pool that is a plain array. */

import * as fc from "fast-check";
import t from "tap";
import { createOpenPool, type OpenPool, type OpenPoolLimits, type PoolFees } from "../../../engine/mempool/open_pool.ts";
import type { CheckResult, ParsedTransaction } from "../../../types/application.ts";
import { Height, type TransactionHash } from "../../../types/ids.ts";
import { holds } from "../../support/property.ts";

interface Shape {
  readonly sender?: string;
  readonly nonce?: number;
  readonly bytes?: number;
  /** What its sender would pay; every transaction costs 10. */
  readonly offer?: number;
}

const FEE = 10;
const offers = new Map<TransactionHash, number>();

function transaction({ sender = "alice", nonce = 0, bytes = 200, offer = FEE }: Shape = {}): ParsedTransaction {
  const hash = `${sender}/${nonce}/${bytes}/${offer}` as TransactionHash;
  offers.set(hash, offer);
  return { hash, bytes: new Uint8Array(bytes), sender, nonce, expiryHeight: Height.of(1_000), operationCount: 1 };
}

const REFUSED: CheckResult = { ok: false, refusal: { code: "insufficientForFee", canRetry: true, advice: "." } };
/** Fee classes as powers of two of the fee: 10 to 19 is class 1, 20 to 39 class 2. */
const classOf = (promised: number): number => Math.floor(promised / FEE).toString(2).length;

function feesWith(balances: ReadonlyMap<string, number>): PoolFees {
  return {
    feeOf: () => BigInt(FEE),
    offerOf: ({ hash }) => BigInt(offers.get(hash) ?? 0),
    classOf: (_, promised) => classOf(Number(promised)),
    checkPayable: ({ sender }, promised) => (promised + BigInt(FEE) <= BigInt(balances.get(sender) ?? 1_000) ? { ok: true } : REFUSED),
  };
}

const codeOf = (pool: OpenPool, shape: Shape): string => {
  const foretold = pool.refusalOf(transaction(shape))?.code ?? "ok";
  const result = pool.add(transaction(shape));
  const code = result.ok ? ["ok", ...names(result.evicted)].join(" ") : result.refusal.code;
  return code.startsWith(foretold) ? code : `${foretold} foretold, ${code} found`;
};
const wide = { bytesMax: 1e9, countMax: 1e9, height: Height.of(1), isExcluded: () => false };
const names = (transactions: readonly ParsedTransaction[]): string[] => transactions.map(({ sender, nonce }) => `${sender}${nonce}`);
const LIMITS: OpenPoolLimits = { countMax: 4, bytesMax: 100_000, senderCountMax: 4 };

t.test("M6: add: a sender pays for all that waits of it together, and what has left is free again", async (t) => {
  const pool = createOpenPool(LIMITS, feesWith(new Map([["poor", 25]])));
  t.equal(codeOf(pool, { sender: "poor", nonce: 0, offer: 25 }), "ok", "an offer is a promise only where it pushes somebody out");
  t.equal(codeOf(pool, { sender: "poor", nonce: 1 }), "ok");
  t.equal(codeOf(pool, { sender: "poor", nonce: 2 }), "insufficientForFee");
  t.equal(pool.promisedBy("poor"), 20n);
  t.equal(codeOf(pool, { sender: "poor", nonce: 1 }), "duplicate", "what waits already is not asked to pay twice");
  pool.remove([transaction({ sender: "poor", nonce: 1 }).hash]);
  t.equal(codeOf(pool, { sender: "poor", nonce: 2 }), "ok");
});

t.test(
  "M5: add to a pool full of senders with one cheap transaction each: who offers twice the fee gets in, who owns no offer does not",
  async (t) => {
    const pool = createOpenPool(LIMITS, feesWith(new Map([["bluffer", 25]])));
    for (const sender of ["a", "b", "c", "d"]) codeOf(pool, { sender });
    t.equal(codeOf(pool, { sender: "cheap" }), "poolFull");
    t.equal(codeOf(pool, { sender: "same", offer: 19 }), "poolFull", "less than twice as much is no news");
    t.equal(codeOf(pool, { sender: "bluffer", offer: 1_000 }), "poolFull");
    t.match(codeOf(pool, { sender: "dear", offer: 20 }), /^ok [abcd]0$/);
    t.equal(pool.promisedBy("dear"), 20n, "all of the offer is promised");
    t.match(codeOf(pool, { sender: "dear", nonce: 1, offer: 20 }), /^ok [abcd]0$/);
    t.equal(codeOf(pool, { sender: "bluffer", offer: 25 }).split(" ")[0], "ok");
    t.match(codeOf(pool, { sender: "dear", nonce: 2, offer: 20 }), /^ok [abcd]0$/);
    t.equal(codeOf(pool, { sender: "dear", nonce: 3, offer: 20 }), "poolFull", "nobody is cheaper any more");
    t.equal(codeOf(pool, { sender: "other", offer: 20 }), "ok dear2", "among equals the heaviest sender gives way");
  },
);

t.test("M5: add: nobody pushes out a transaction of its own", async (t) => {
  const pool = createOpenPool(LIMITS, feesWith(new Map()));
  for (let nonce = 0; nonce < 3; nonce++) codeOf(pool, { nonce });
  codeOf(pool, { sender: "bob" });
  t.equal(codeOf(pool, { nonce: 7, offer: 900 }), "ok bob0");
  t.same(names(pool.select(wide)), ["alice0", "alice1", "alice2", "alice7"]);
});

t.test(
  "M6: recheck: what cannot be paid any more goes, later ones first; who owns the fee and not the offer stays as a cheaper one",
  async (t) => {
    const balances = new Map<string, number>();
    const fees = feesWith(balances);
    const pool = createOpenPool(LIMITS, fees);
    for (const sender of ["a", "b"]) codeOf(pool, { sender });
    for (let nonce = 0; nonce < 2; nonce++) codeOf(pool, { sender: "dear", nonce, offer: 90 });
    t.equal(codeOf(pool, { sender: "dear", nonce: 2, offer: 90 }).split(" ")[0], "ok");
    t.equal(pool.promisedBy("dear"), 110n, "only the last one pushed somebody out");
    t.same(pool.recheck(["dear", "a"], fees.checkPayable), [], "all is paid for");
    balances.set("dear", 35);
    t.same(pool.recheck(["dear"], fees.checkPayable), []);
    t.equal(pool.promisedBy("dear"), 30n);
    balances.set("dear", 15);
    const dropped = pool.recheck(["dear"], fees.checkPayable);
    t.same(names(dropped.map(({ transaction }) => transaction)), ["dear1", "dear2"]);
    t.equal(dropped[0]?.refusal.code, "insufficientForFee");
    t.equal(pool.promisedBy("dear"), 10n);
    t.same(pool.recheck(["nobody"], fees.checkPayable), []);
  },
);

interface Held {
  readonly transaction: ParsedTransaction;
  promised: number;
}

/** The same pool as an array in order of arrival. It says whether a newcomer gets in and what is promised for it; of those that give way, only
 *  what must be true of them. */
class PlainPool {
  held: Held[] = [];
  readonly balances: ReadonlyMap<string, number>;

  constructor(balances: ReadonlyMap<string, number>) {
    this.balances = balances;
  }

  promisedBy(sender: string): number {
    return this.held.filter(({ transaction }) => transaction.sender === sender).reduce((sum, { promised }) => sum + promised, 0);
  }

  isFull(kept: readonly Held[], newcomer: ParsedTransaction): boolean {
    const bytes = kept.reduce((sum, { transaction }) => sum + transaction.bytes.length, newcomer.bytes.length);
    return kept.length + 1 > LIMITS.countMax || bytes > SMALL_BYTES;
  }

  /** What a newcomer would promise to get in; a string says why it does not; undefined: it depends on who is the heaviest of its own class. */
  validate(newcomer: ParsedTransaction): number | string | undefined {
    const { sender, nonce, hash } = newcomer;
    if (this.held.some(({ transaction }) => transaction.hash === hash)) return "duplicate";
    if (this.held.some(({ transaction }) => transaction.sender === sender && transaction.nonce === nonce)) return "nonceConflict";
    if (this.held.filter(({ transaction }) => transaction.sender === sender).length === LIMITS.senderCountMax) return "senderLimit";
    const free = (this.balances.get(sender) ?? 0) - this.promisedBy(sender);
    if (free < FEE) return "insufficientForFee";
    if (!this.isFull(this.held, newcomer)) return FEE;
    const offer = offers.get(hash) ?? 0;
    for (const promise of offer > FEE && offer <= free ? [FEE, offer] : [FEE]) {
      const isCheaper = (each: Held): boolean => each.transaction.sender !== sender && classOf(each.promised) < classOf(promise);
      if (
        !this.isFull(
          this.held.filter((each) => !isCheaper(each)),
          newcomer,
        )
      )
        return promise;
      if (this.held.some((each) => each.transaction.sender !== sender && classOf(each.promised) === classOf(promise))) return undefined;
    }
    return "poolFull";
  }
}

const SMALL_BYTES = 2_000;

t.test("M5 M6: random use: who gets in, what is promised and who gives way, as a plain array has it", async (t) => {
  const step = fc.record({
    what: fc.constantFrom("add", "add", "add", "add", "add", "remove", "recheck"),
    sender: fc.constantFrom("a", "b", "c", "d", "e"),
    nonce: fc.nat({ max: 5 }),
    bytes: fc.constantFrom(100, 300, 900),
    offer: fc.constantFrom(0, 10, 20, 40, 80),
    balance: fc.nat({ max: 120 }),
  });
  const seen = { evictions: 0, outbid: 0, demoted: 0 };
  const property = fc.property(fc.array(step, { maxLength: 100, size: "max" }), (steps) => {
    const balances = new Map(["a", "b", "c", "d", "e"].map((sender) => [sender, 100]));
    const fees = feesWith(balances);
    const pool = createOpenPool({ ...LIMITS, bytesMax: SMALL_BYTES }, fees);
    const plain = new PlainPool(balances);
    for (const { what, balance, ...shape } of steps) {
      const subject = transaction(shape);
      const { sender } = subject;
      if (what === "remove") {
        pool.remove([subject.hash]);
        plain.held = plain.held.filter(({ transaction: { hash } }) => hash !== subject.hash);
      } else if (what === "recheck") {
        balances.set(sender, balance);
        const gone = new Set(pool.recheck([sender], fees.checkPayable).map(({ transaction: { hash } }) => hash));
        let left = balance;
        for (const each of plain.held.filter(({ transaction }) => transaction.sender === sender)) {
          if (left < each.promised && left >= FEE && each.promised > FEE) {
            each.promised = FEE;
            seen.demoted++;
          }
          if (left < each.promised !== gone.has(each.transaction.hash)) return false;
          if (left >= each.promised) left -= each.promised;
        }
        plain.held = plain.held.filter(({ transaction: { hash } }) => !gone.has(hash));
      } else if (!isAddRight(pool, plain, subject)) return false;
      const held = pool.select({ ...wide, height: Height.of(0) });
      if (held.map(({ hash }) => hash).join() !== plain.held.map(({ transaction }) => transaction.hash).join()) return false;
      for (const [each, balance] of balances) {
        if (pool.promisedBy(each) !== BigInt(plain.promisedBy(each))) return false;
        if (each === sender && plain.promisedBy(each) > balance) return false;
      }
    }
    return true;
  });

  function isAddRight(pool: OpenPool, plain: PlainPool, subject: ParsedTransaction): boolean {
    const expected = plain.validate(subject);
    const before = pool.promisedBy(subject.sender);
    const added = pool.add(subject);
    if (!added.ok) return expected === undefined || expected === added.refusal.code;
    const promised = Number(pool.promisedBy(subject.sender) - before);
    if (typeof expected === "string" || (expected !== undefined && expected !== promised)) return false;
    const gone = new Set(added.evicted.map(({ hash }) => hash));
    const isGone = ({ transaction: { hash } }: Held): boolean => gone.has(hash);
    const classes = plain.held.filter(isGone).map((each) => classOf(each.promised));
    const highestFee = Math.max(0, ...classes);
    // Nobody gives way to a cheaper one, to its own sender, or while somebody else is cheaper still.
    if (highestFee > classOf(promised)) return false;
    if (added.evicted.some(({ sender }) => sender === subject.sender)) return false;
    const rest = plain.held.filter((each) => !isGone(each));
    if (rest.some((each) => each.transaction.sender !== subject.sender && classOf(each.promised) < highestFee)) return false;
    seen.evictions += gone.size;
    if (promised > FEE) seen.outbid++;
    plain.held = [...rest, { transaction: subject, promised }];
    return true;
  }

  await holds(t, property, 400);
  t.ok(seen.evictions > 0 && seen.outbid > 0 && seen.demoted > 0, `all of it happened: ${JSON.stringify(seen)}`);
});
