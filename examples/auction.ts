/** A sealed-bid, second-price auction in the chain's fee asset: the highest bid wins and pays the second highest, or the reserve.
 *
 *  The encrypted mempool hides a transaction only until its block is final, and bidding lasts many blocks. So a bid is a commitment
 *  (a salted hash of the amount) that the bidder opens after bidding has closed. Until then others see who bid and how large the
 *  deposit is; deposit more than you bid to hide the amount. A bid that is never revealed is refunded and does not count.
 *
 *  Everybody withdraws their own money. A payout to somebody else could fail, for example to a closed account, and block the auction. */

import { type AccountId, defineApplication, defineChaos, rowsOf, sha256, t } from "../scripts/entries/engine.ts";

/** The `commitment` of a bid. `salt` is 32 secret random bytes in hex. The hash names the bidder, so a copy is useless to others. */
export function commitmentOf(bid: { lot: string; bidder: AccountId; amount: bigint; salt: string }): string {
  return sha256(JSON.stringify([bid.lot, bid.bidder, String(bid.amount), bid.salt]));
}

const lot = t.text(32);
export const application = defineApplication({
  name: "auction",
  tables: {
    lots: {
      key: { lot },
      value: {
        seller: t.account,
        revealFromMs: t.u64,
        endMs: t.u64,
        // The seller leads with 0 until a bid of at least the reserve is revealed.
        leader: t.account,
        highest: t.u128,
        price: t.u128,
        isCollected: t.bool,
      },
    },
    bids: { key: { lot, bidder: t.account }, value: { commitment: t.hash, deposit: t.u128, isRevealed: t.bool } },
  },
  operations: {
    open: { lot, reserve: t.u128, biddingMs: t.u32, revealMs: t.u32 },
    bid: { lot, commitment: t.hash, deposit: t.u128 },
    reveal: { lot, amount: t.u128, salt: t.hash },
    withdraw: { lot },
    collect: { lot },
  },
  events: { revealed: { lot: t.indexed(lot), bidder: t.account, amount: t.u128 } },
  queries: {
    outcome: {
      input: { lot },
      output: { phase: t.enum("bidding", "revealing", "ended"), winner: t.optional(t.account), price: t.optional(t.u128) },
    },
  },
  errors: {
    lotTaken: "Choose another name for the lot.",
    noSuchLot: "Check the name of the lot.",
    wrongPhase: "Bid, reveal and withdraw each in its own phase; the query outcome tells the phase.",
    ownLot: "A seller cannot bid on their own lot.",
    alreadyBid: "Each account bids once.",
    noBid: "This account has no such bid, or has already revealed or withdrawn it.",
    wrongReveal: "Give the amount and the salt of your commitment.",
    depositTooLow: "The amount exceeds the deposit, so the bid does not count. Withdraw the deposit after the end.",
    nothingToCollect: "Only the seller collects, once, and only if the lot was sold.",
  },
  execute: {
    open({ lot, reserve, biddingMs, revealMs }, { sender, timeMs, tables: { lots } }) {
      if (lots.has({ lot })) return "lotTaken";
      const revealFromMs = timeMs + biddingMs;
      const endMs = revealFromMs + revealMs;
      lots.put({ lot }, { seller: sender, revealFromMs, endMs, leader: sender, highest: 0n, price: reserve, isCollected: false });
      return "ok";
    },
    bid({ lot, commitment, deposit }, { sender, timeMs, bank, tables: { lots, bids } }) {
      const auction = lots.get({ lot });
      if (auction === undefined) return "noSuchLot";
      if (phaseOf(auction, timeMs) !== "bidding") return "wrongPhase";
      if (auction.seller === sender) return "ownLot";
      if (bids.has({ lot, bidder: sender })) return "alreadyBid";
      bank.take({ amount: deposit });
      bids.put({ lot, bidder: sender }, { commitment, deposit, isRevealed: false });
      return "ok";
    },
    reveal({ lot, amount, salt }, { sender: bidder, timeMs, emit, tables: { lots, bids } }) {
      const auction = lots.get({ lot });
      if (auction === undefined) return "noSuchLot";
      if (phaseOf(auction, timeMs) !== "revealing") return "wrongPhase";
      const bid = bids.get({ lot, bidder });
      if (bid === undefined || bid.isRevealed) return "noBid";
      if (commitmentOf({ lot, bidder, amount, salt }) !== bid.commitment) return "wrongReveal";
      if (amount > bid.deposit) return "depositTooLow";
      bids.put({ lot, bidder }, { ...bid, isRevealed: true });
      emit.revealed({ lot, bidder, amount });
      if (amount < auction.price) return "ok";
      // Of equal bids, the one that is revealed first wins.
      if (amount <= auction.highest) lots.put({ lot }, { ...auction, price: amount });
      else lots.put({ lot }, { ...auction, leader: bidder, highest: amount, price: isSold(auction) ? auction.highest : auction.price });
      return "ok";
    },
    withdraw({ lot }, { sender: bidder, timeMs, bank, tables: { lots, bids } }) {
      const auction = lots.get({ lot });
      if (auction === undefined) return "noSuchLot";
      if (phaseOf(auction, timeMs) !== "ended") return "wrongPhase";
      const bid = bids.get({ lot, bidder });
      if (bid === undefined) return "noBid";
      bids.delete({ lot, bidder });
      bank.pay({ to: bidder, amount: auction.leader === bidder ? bid.deposit - auction.price : bid.deposit });
      return "ok";
    },
    collect({ lot }, { sender, timeMs, bank, tables: { lots } }) {
      const auction = lots.get({ lot });
      if (auction === undefined) return "noSuchLot";
      if (phaseOf(auction, timeMs) !== "ended") return "wrongPhase";
      if (auction.seller !== sender || !isSold(auction) || auction.isCollected) return "nothingToCollect";
      lots.put({ lot }, { ...auction, isCollected: true });
      bank.pay({ to: sender, amount: auction.price });
      return "ok";
    },
  },
  // The winner's deposit pays the price, and the seller may collect it before the winner withdraws the rest.
  liabilities({ tables: { lots, bids } }) {
    const sold = rowsOf(lots).filter(isSold);
    return [
      ...rowsOf(bids).map(({ deposit }) => ({ amount: deposit })),
      ...sold.filter(({ lot, leader }) => !bids.has({ lot, bidder: leader })).map(({ price }) => ({ amount: price })),
      ...sold.filter(({ isCollected }) => isCollected).map(({ price }) => ({ amount: -price })),
    ];
  },
  invariants: {
    priceIsAtMostTheHighestBid: ({ tables }) =>
      rowsOf(tables.lots).every((auction) => !isSold(auction) || auction.price <= auction.highest),
  },
  respond: {
    outcome({ lot }, { timeMs, tables: { lots } }) {
      const auction = lots.get({ lot });
      if (auction === undefined) return undefined;
      const phase = phaseOf(auction, timeMs);
      return phase === "ended" && isSold(auction) ? { phase, winner: auction.leader, price: auction.price } : { phase };
    },
  },
});

/** For `simulate`, `chaos` and `testnet`. No drawn input opens a commitment, so the workload remembers its bids. */
export const chaos = defineChaos(application, {
  memory: () => new Map<string, { amount: bigint; salt: string }>(),
  workload({ random, accounts, timeMs, tables, memory }) {
    const sender = random.pick(accounts);
    const auction = random.pick(rowsOf(tables.lots).filter((each) => timeMs < each.endMs || (isSold(each) && !each.isCollected)));
    if (auction === undefined) {
      const input = { lot: random.hash().slice(0, 8), reserve: BigInt(random.between(0, 5)), biddingMs: 1_500, revealMs: 1_500 };
      return [{ sender, operation: "open", input }];
    }
    const { lot } = auction;
    if (phaseOf(auction, timeMs) === "bidding") {
      const secret = { amount: BigInt(random.between(1, 20)), salt: random.hash() };
      const commitment = commitmentOf({ lot, bidder: sender, ...secret });
      memory.set(commitment, secret);
      return [{ sender, operation: "bid", input: { lot, commitment, deposit: BigInt(random.between(10, 30)) } }];
    }
    const bid = random.pick(rowsOf(tables.bids).filter((each) => each.lot === lot));
    if (bid !== undefined && phaseOf(auction, timeMs) === "revealing") {
      const secret = memory.get(bid.commitment);
      return secret === undefined ? [] : [{ sender: bid.bidder, operation: "reveal", input: { lot, ...secret } }];
    }
    if (bid !== undefined && random.chance(0.5)) return [{ sender: bid.bidder, operation: "withdraw", input: { lot } }];
    return [{ sender: auction.seller, operation: "collect", input: { lot } }];
  },
  sometimes: {
    aLeaderIsOutbid: ({ before, after }) =>
      rowsOf(before.tables.lots).some((each) => isSold(each) && after.tables.lots.get(each)?.leader !== each.leader),
  },
  properties: {
    bidsStayUntilTheEnd: ({ before, after }) =>
      rowsOf(before.tables.bids).every((bid) => after.tables.bids.has(bid) || after.timeMs >= (after.tables.lots.get(bid)?.endMs ?? 0)),
  },
});

function phaseOf({ revealFromMs, endMs }: { revealFromMs: number; endMs: number }, timeMs: number): "bidding" | "revealing" | "ended" {
  if (timeMs < revealFromMs) return "bidding";
  return timeMs < endMs ? "revealing" : "ended";
}

function isSold({ highest }: { highest: bigint }): boolean {
  return highest > 0n;
}
