/** Planted bugs in the decryption of sealed lanes: when shares are released, what is verified, whom a dispute blames, and what survives a
 *  restart. */

import type { Mutant } from "./mutant.ts";

const FLOW = "engine/replica/sealing/opening_flow.ts";
const VALIDATE = "engine/sealing/opening/validate.ts";
const WORK = "engine/sealing/opening/work.ts";
const LATE_OPENERS = "engine/sealing/opening/late_openers.ts";
const OPENING = "engine/sealing/opening/openings.ts";

const OUR_LIST = '  if (context.sealing !== undefined && ballot.kind !== "commit") sendListAfter(context, ballot.view);';
const OPENING_IMPORT = {
  file: "engine/replica/replica.ts",
  find: "import { acceptOpeningMessage, advanceOpenings,",
  replace: "import { acceptOpeningMessage, openFinalBlock, advanceOpenings,",
};

/** Code that opens the block as if it were final, as soon as we sign a ballot of this kind for it. */
const releasedWith = (kind: "vote" | "commit"): string => `${OUR_LIST}
  const body = context.blocks.bodies.get(ballot.blockHash);
  if (body !== undefined && ballot.kind === "${kind}") openFinalBlock(context, body);`;

export const OPENING_MUTANTS: readonly Mutant[] = [
  {
    name: "shares-with-vote",
    rule: "SL3",
    class: "sealing",
    file: "engine/replica/replica.ts",
    find: OUR_LIST,
    replace: releasedWith("vote"),
    also: [OPENING_IMPORT],
    what: "Shares are sent with the vote, before the block is irrevocable.",
    scenario: "sealed_calm",
  },
  {
    name: "shares-with-commit-vote",
    rule: "SL3",
    class: "sealing",
    file: "engine/replica/replica.ts",
    find: OUR_LIST,
    replace: releasedWith("commit"),
    also: [OPENING_IMPORT],
    what: "Shares are sent with the commit vote, whose block can still be abandoned; its transactions then go into the next one.",
    scenario: "sealed_calm",
  },
  {
    name: "shares-at-proposal",
    rule: "SL3",
    class: "sealing",
    file: FLOW,
    find: "  carryOut(context, sealing, { blockHash, height }, effects);\n",
    replace:
      "  carryOut(context, sealing, { blockHash, height }, effects);\n  carryOut(context, sealing, { blockHash, height }, sealing.openings.release({ blockHash, secretShare: sealing.keygen.secretShare }));\n",
    what: "Shares are sent as soon as a proposal is validated.",
    scenario: "sealed_calm",
  },
  {
    name: "shares-not-stored",
    rule: "SL4",
    class: "sealing",
    file: FLOW,
    find: "        outbox.durable.shares.push({ blockHash: effect.blockHash, height, shares: effect.bytes });\n",
    replace: "",
    what: "Shares are sent without being stored.",
    scenario: "sealed_all_restart",
  },
  {
    name: "seed-not-checked",
    rule: "O2",
    class: "sealing",
    file: WORK,
    find: "if (isSeedRight({ ...subject, seed: opening.seed })) settle",
    replace: "if (opening.seed.length > 0) settle",
    what: "Any seed that a peer sends is accepted unverified.",
    scenario: "sealed_disputes",
  },
  {
    name: "combined-seed-not-checked",
    rule: "O2",
    class: "sealing",
    file: WORK,
    find: "if (seed !== undefined && isSeedRight({ suite: shared.suite, key, item, seed })) {",
    replace: "if (seed !== undefined && isSeedRight !== undefined) {",
    what: "Whatever shares combine to is taken for the seed.",
    scenario: "sealed_disputes",
  },
  {
    name: "offloaded-seed-not-checked",
    rule: "SP15",
    class: "sealing",
    file: VALIDATE,
    find: "suite.isSeedOf({ publicKey, label, sealed, seed }) ? seed : undefined;",
    replace: "publicKey.length > 0 ? seed : undefined;",
    what: "A worker thread returns whatever a peer claims or shares combine to.",
    scenario: "sealed_disputes",
  },
  {
    name: "unproven-failure",
    rule: "O2",
    class: "sealing",
    file: VALIDATE,
    find: '  if (!isProven) return { type: "unproven" };\n',
    replace: '  if (!isProven && shares.length === 0) return { type: "unproven" };\n',
    what: "A failure is believed whose shares are not proven.",
    scenario: "sealed_disputes",
  },
  {
    name: "failure-of-few",
    rule: "O2",
    class: "sealing",
    file: VALIDATE,
    find: 'if (shares.length !== key.threshold) return { type: "unproven" };',
    replace: 'if (shares.length > key.threshold) return { type: "unproven" };',
    what: "A failure is believed that fewer than n − f proven shares show.",
    scenario: "sealed_disputes",
  },
  {
    name: "served-openings-not-judged",
    rule: "SL5",
    class: "sealing",
    file: FLOW,
    find: "  if (!validateOpenings({ suite, key, items, openings })) return undefined;\n",
    replace: "  if (openings.length !== items.length || validateOpenings === undefined) return undefined;\n",
    what: "Openings that come with final blocks are believed.",
    needs: "A node that catches up from a Byzantine peer.",
    scenario: "sealed_lied_catch_up",
  },
  {
    name: "blames-all-suspects",
    rule: "O3",
    class: "sealing",
    file: WORK,
    find: "if (last !== undefined && position.suspects.size === 1 && !position.isExplained) catchSender(shared, state, last);",
    replace: "if (last !== undefined && position.suspects.size > 0) catchSender(shared, state, last);",
    what: "Of several who may have sent a wrong share, one is blamed before the others have proven theirs.",
    scenario: "sealed_disputes",
  },
  {
    name: "no-fall-back",
    rule: "O5",
    class: "sealing",
    file: OPENING,
    find: "if (state.dueMs !== undefined && state.dueMs <= nowMs) this.#fallBack(state, nowMs);",
    replace: "if (state.dueMs !== undefined && state.dueMs <= nowMs) state.dueMs = nowMs + this.#shared.config.openMs;",
    what: "What an opener does not open stays closed.",
    needs: "An opener that is down or withholds.",
    scenario: "sealed_opener_dead",
    also: [{ file: LATE_OPENERS, find: "if (positions.length === 0) return;", replace: "return;" }],
  },
  {
    name: "late-opener-not-bypassed",
    rule: "O6",
    class: "sealing",
    file: LATE_OPENERS,
    find: "if (positions.length === 0) return;",
    replace: "return;",
    what: "Every block waits for the fall-back while one opener withholds its seeds.",
    scenario: "late_opener",
  },
];
