/** Planted bugs of the hidden module. The model must find those of state and statements, and a simulated cluster those of the replica. */

import type { Mutant } from "../../../simulator/mutants/mutant.ts";

const inState = (file: string, rule: string) => ({ class: "hidden", file: `modules/hidden/state/${file}.ts`, rule }) as const;
const CLAIMS = { class: "hidden", file: "crypto/hidden/claims.ts" } as const;

export const MUTANTS: readonly Mutant[] = [
  {
    ...CLAIMS,
    name: "transcript-omits-version",
    rule: "ZK3",
    find: 'appendNumber(transcript, "version", version);',
    replace: "void version;",
    what: "A proof holds for every version of an account.",
  },
  {
    class: "hidden",
    file: "crypto/hidden/verify.ts",
    name: "ciphertexts-unchecked",
    rule: "HO3",
    find: "return verifyCiphertexts(",
    replace: "return true || verifyCiphertexts(",
    what: "Any point passes as the U of a ciphertext, so validators would make shares of a sealed transaction's.",
  },
  {
    ...inState("context", "HO5"),
    name: "locked-account-moves-money",
    find: 'member.account.status === "free") return member;',
    replace: 'member.account.status === "free" || member.account.status === "locked") return member;',
    what: "An account with an order can withdraw what covers it.",
  },
  {
    class: "hidden",
    file: "types/hidden/terms.ts",
    name: "fill-rounds-towards-trader",
    rule: "HO7",
    find: "quotient * divisor > dividend ? quotient - 1n : quotient",
    replace: "quotient",
    what: "What a lot pays is rounded towards zero.",
  },
  {
    ...CLAIMS,
    name: "only-one-edge-proved",
    rule: "PM2",
    find: "formOf(edges.high, 1n)",
    replace: "formOf(edges.low, 1n)",
    what: "A short account need not be solvent at the high edge of its band.",
  },
  {
    ...inState("pools", "PM5"),
    name: "value-passes-an-edge",
    find: "Math.max(target, ...edges.map(({ low }) => low))",
    replace: "target",
    what: "A falling v leaves the bands.",
  },
  {
    ...inState("openings", "HO10"),
    name: "shares-of-two-epochs-mix",
    find: "while (tables.shares.count > 0)",
    replace: "while (false)",
    what: "Shares from before a resharing are combined with later ones.",
  },
  {
    ...inState("openings", "HO4"),
    name: "false-shares-combined",
    find: "isTrue ? input.shares : NO_BYTES",
    replace: "input.shares",
    what: "A validator's false shares count.",
  },
  {
    ...inState("auctions", "HO8"),
    name: "three-orders-opened",
    find: "auction.orders < AUCTION_ORDERS_MIN",
    replace: "auction.orders < 1",
    what: "The sums of too few orders are opened.",
  },
  {
    ...inState("deals", "PM4"),
    name: "takeover-at-any-price",
    find: "takeoverPriceOf(lots, edges, taker.pool);",
    replace: "lots > 0 ? edges.low : edges.high;",
    what: "A taker may take a position at the edge of its band.",
  },
  {
    class: "hidden",
    scenario: "hidden_plain_blocks",
    file: "engine/replica/sealing/duty_flow.ts",
    name: "shares-before-finality",
    rule: "MK42",
    find: "if (height > provenHeight || pool",
    replace: "if (pool",
    also: [{ file: "engine/replica/sealing/duty_flow.ts", find: 'context.feed({ type: "prove" });', replace: "return;" }],
    what: "A validator sends shares for a block whose CC it has neither checked nor stored.",
  },
  {
    ...inState("accounts", "MK51"),
    name: "account-fee-stays-in-module",
    find: "bank.pay({ to: markets.parameters.venue, amount: parameters.accountFee });",
    replace: 'if (pool.kind === "auction") bank.pay({ to: markets.parameters.venue, amount: parameters.accountFee });',
    what: "The fee of a new account in a margin pool never reaches the venue.",
    needs: "The audit: no result or pool changes, and the module's account only has more than it owes.",
    test: "modules/hidden/test/margin.test.ts",
  },
];
