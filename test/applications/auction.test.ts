/** The example auction, on the real ledger. */

import t from "tap";
import { application, commitmentOf } from "../../examples/auction.ts";
import { createTestChain, sha256 } from "../../scripts/entries/engine.ts";
import { fc } from "../support/seeded.ts";

const lot = "painting";
const START = 1_000_000n;
const PHASE_MS = 60_000;

async function openAuction(reserve: bigint) {
  const chain = await createTestChain(application);
  chain.as("seller").open({ lot, reserve, biddingMs: PHASE_MS, revealMs: PHASE_MS });
  const commitment = (name: string, amount: bigint) => commitmentOf({ lot, bidder: chain.account(name), amount, salt: sha256(name) });
  return {
    chain,
    commitment,
    bid: (name: string, amount: bigint, deposit = 1_000n) => chain.as(name).bid({ lot, commitment: commitment(name, amount), deposit }),
    reveal: (name: string, amount: bigint) => chain.as(name).reveal({ lot, amount, salt: sha256(name) }),
  };
}

t.test("auction: the highest bid pays the second highest, losers get their deposits back, and the seller is paid", async (t) => {
  const { chain, bid, reveal } = await openAuction(100n);
  t.same([bid("ada", 700n), bid("bob", 400n), bid("silent", 900n)], ["ok", "ok", "ok"]);
  t.equal(chain.balanceOf("ada"), START - 1_000n, "the bank holds the deposit");
  t.same(chain.queries.outcome({ lot }), { phase: "bidding" });
  chain.advance(PHASE_MS);
  t.same([reveal("bob", 400n), reveal("ada", 700n)], ["ok", "ok"]);
  t.same(chain.events, [{ name: "revealed", fields: { lot, bidder: chain.account("ada"), amount: 700n } }]);
  chain.advance(PHASE_MS);
  t.same(chain.queries.outcome({ lot }), { phase: "ended", winner: chain.account("ada"), price: 400n });
  t.equal(chain.as("seller").collect({ lot }), "ok");
  for (const name of ["ada", "bob", "silent"]) t.equal(chain.as(name).withdraw({ lot }), "ok");
  t.same(["seller", "ada", "bob", "silent"].map(chain.balanceOf), [START + 400n, START - 400n, START, START]);
  t.same([chain.as("ada").withdraw({ lot }), chain.as("seller").collect({ lot })], ["noBid", "nothingToCollect"], "only once");
});

t.test("auction: each operation is refused outside its phase and its role", async (t) => {
  const { chain, commitment, bid, reveal } = await openAuction(100n);
  t.equal(chain.as("ada").open({ lot, reserve: 0n, biddingMs: 1, revealMs: 1 }), "lotTaken");
  t.equal(chain.as("ada").withdraw({ lot: "other" }), "noSuchLot");
  t.equal(chain.queries.outcome({ lot: "other" }), undefined);
  t.same([bid("seller", 500n), bid("ada", 500n), bid("ada", 600n), bid("short", 900n, 10n)], ["ownLot", "ok", "alreadyBid", "ok"]);
  t.equal(bid("poor", 1n, START + 1n), "insufficientFunds");
  t.equal(chain.as("copier").bid({ lot, commitment: commitment("ada", 500n), deposit: 1_000n }), "ok");
  t.same([reveal("ada", 500n), chain.as("ada").withdraw({ lot })], ["wrongPhase", "wrongPhase"]);
  chain.advance(PHASE_MS);
  t.same([bid("late", 1n), chain.as("seller").collect({ lot })], ["wrongPhase", "wrongPhase"]);
  t.equal(chain.as("copier").reveal({ lot, amount: 500n, salt: sha256("ada") }), "wrongReveal");
  t.same([reveal("poor", 1n), reveal("short", 900n), reveal("ada", 501n)], ["noBid", "depositTooLow", "wrongReveal"]);
  t.same([reveal("ada", 500n), reveal("ada", 500n)], ["ok", "noBid"]);
  chain.advance(PHASE_MS);
  t.equal(chain.as("ada").collect({ lot }), "nothingToCollect");
  t.same(chain.queries.outcome({ lot }), { phase: "ended", winner: chain.account("ada"), price: 100n });
});

t.test("auction: for any bids, the balances equal those computed from the sorted bids", async () => {
  const amount = fc.bigInt(0n, 6n);
  const property = fc.property(amount, fc.array(amount, { maxLength: 5 }), async (reserve, amounts) => {
    const { chain, bid, reveal } = await openAuction(reserve);
    const bids = amounts.map((amount, index) => ({ name: `bidder ${index}`, amount }));
    for (const { name, amount } of bids) bid(name, amount);
    chain.advance(PHASE_MS);
    for (const { name, amount } of bids) reveal(name, amount);
    chain.advance(PHASE_MS);
    for (const { name } of bids) chain.as(name).withdraw({ lot });
    chain.as("seller").collect({ lot });
    const [first, second] = bids.filter(({ amount }) => amount > 0n && amount >= reserve).sort((a, b) => Number(b.amount - a.amount));
    const price = first === undefined ? 0n : (second?.amount ?? reserve);
    const areBiddersRight = bids.every((each) => chain.balanceOf(each.name) === START - (each === first ? price : 0n));
    return areBiddersRight && chain.balanceOf("seller") === START + price;
  });
  await fc.assert(property, { numRuns: 25 });
});
