/** M5 and M6 from the outside: each fault fires, the closest legal history is silent. */

import t from "tap";
import { createFeesChecker, HIGH_FEE_MULTIPLE } from "../../../chaos/checks/fees.ts";
import { KEYGEN_PER_VALIDATOR } from "../../../chaos/checks/pool.ts";
import { DEFAULT_SEALING } from "../../../chaos/scenario/defaults.ts";
import { feeOf } from "../../../chaos/workload/genesis.ts";
import { encodeTransaction } from "../../../chaos/workload/transaction_bytes.ts";
import type { AccountId, ChainId, TransactionHash } from "../../../types/ids.ts";
import { Height, ZERO_HASH } from "../../../types/ids.ts";
import { TRANSACTION_CODES } from "../../../types/transactions/result_codes.ts";
import { firstViolation, fixtureOf, NOTHING, SCENARIO, type Untimed } from "./history.ts";

const { cluster } = fixtureOf({ byzantineValidators: [3] });
const hashOf = (name: string): TransactionHash => name.padEnd(64, "0") as TransactionHash;
const CHAIN = "11".repeat(32) as ChainId;
const SENDER = "22".repeat(32) as AccountId;

function checker(change: { readonly places?: number; readonly hasBuilders?: boolean; readonly isSealing?: boolean } = {}) {
  const protocol = { ...SCENARIO.protocol, poolTransactionsMax: change.places ?? 10 };
  const builders = change.hasBuilders === true ? { builders: [] } : {};
  const sealing = change.isSealing === true ? { sealing: DEFAULT_SEALING } : {};
  return createFeesChecker(cluster, { protocol, ...builders, ...sealing });
}

/** A final block of one sealed transaction and `count` open ones. */
function finalizes(proposer: number, [sealed, open]: readonly [sealed: number, open: number], count = 3): Untimed {
  const codes = [sealed, ...new Array<number>(count).fill(open)];
  const header = { height: 1, proposer, sealedCount: 1 };
  const receipts = codes.map((code, index) => ({ hash: hashOf(`${index}`), code, operationCodes: [] }));
  return { type: "finalized", validator: 0, blocks: [{ header, receipts }] } as unknown as Untimed;
}

t.test("M6 fees: an honest leader's block with an open transaction that could not pay, fires", async (t) => {
  const { ok, insufficientForFee } = TRANSACTION_CODES;
  const sent = [submits("1", 1), submits("2", 1)];
  t.match(firstViolation(checker(), [...sent, finalizes(1, [ok, insufficientForFee])]), { invariant: "bounds", validators: [1] });
  t.equal(firstViolation(checker(), [...sent, finalizes(1, [insufficientForFee, ok])]), undefined, "lists decide what is sealed");
  t.equal(firstViolation(checker(), [...sent, finalizes(3, [ok, insufficientForFee])]), undefined, "a Byzantine validator's own");
  t.equal(firstViolation(checker(), [finalizes(1, [ok, insufficientForFee])]), undefined, "one of each sender may slip through");
  t.same(checker({ hasBuilders: true }).interests, [], "bundles spend before the tail pays");
});

const BLOCKS = [1, 2, 3, 4].map((height) => ({
  height,
  view: height,
  proposer: 1,
  parentHash: hashOf(`block ${height - 1}`),
  sealedCount: 0,
}));

/** Validator 1 executes block 1 and proposes block 4, above those that it has stored; one transaction in it cannot pay. */
function leads(stored: readonly number[], change: { readonly sealedCount?: number } = {}): readonly Untimed[] {
  const saves = (heights: readonly number[]): Untimed => {
    const blocks = heights.map((height) => ({
      blockHash: hashOf(`block ${height}`),
      block: { header: { ...BLOCKS[height - 1], ...change } },
    }));
    return { type: "saved", validator: 1, durable: { ...NOTHING, blocks } } as unknown as Untimed;
  };
  const finalizes = (height: number, code: number): Untimed => {
    const receipts = [{ hash: hashOf("a"), code, operationCodes: [] }];
    return { type: "finalized", validator: 1, blocks: [{ header: BLOCKS[height - 1], receipts }] } as unknown as Untimed;
  };
  return [
    ...stored.map((height) => saves([height])),
    finalizes(1, TRANSACTION_CODES.ok),
    saves([]),
    { type: "signedProposal", validator: 1, proposal: { header: BLOCKS[3] } } as unknown as Untimed,
    finalizes(4, TRANSACTION_CODES.insufficientForFee),
  ];
}

t.test("M6 fees: a leader that has read all that runs before its block proposes one that could not pay, fires", async (t) => {
  t.match(firstViolation(checker(), leads([1, 2, 3])), { invariant: "bounds", validators: [1] });
  t.equal(firstViolation(checker(), leads([1, 3])), undefined, "an earlier block is not all there");
  t.equal(firstViolation(checker(), leads([1, 2])), undefined, "nor the parent");
  t.equal(firstViolation(checker(), leads([1, 2, 3], { sealedCount: 1 })), undefined, "nobody knows what sealed transactions spend");
});

function submits(name: string, multiple: number): Untimed {
  const operation = { kind: 3, flags: 0, index: 0, asset: 1, account: SENDER, amount: 1n, reference: 0 };
  const feeMax = BigInt(multiple * feeOf(1));
  const payload = { chainId: CHAIN, sender: SENDER, nonce: 0, expiryHeight: Height.of(9), feeMax, operations: [operation] };
  const bytes = encodeTransaction(payload, () => new Uint8Array(64));
  return { type: "submitted", validator: 0, client: 0, bytes, hash: hashOf(name) };
}

const refuses = (name: string, code = "poolFull"): Untimed => {
  return { type: "answered", validator: 0, client: 0, hash: hashOf(name), refusal: { code, canRetry: true, advice: "." } };
};

t.test("M5 fees: a high-fee transaction refused while there are fewer such than mempool slots, fires", async (t) => {
  const highFee = submits("a", HIGH_FEE_MULTIPLE);
  t.match(firstViolation(checker(), [highFee, refuses("a")]), { invariant: "bounds", validators: [0] });
  t.equal(firstViolation(checker(), [highFee, refuses("a", "senderLimit")]), undefined);
  t.equal(firstViolation(checker(), [submits("a", HIGH_FEE_MULTIPLE - 1), refuses("a")]), undefined, "not dear");
  t.equal(
    firstViolation(checker({ places: 1 }), [highFee, submits("b", HIGH_FEE_MULTIPLE), refuses("a")]),
    undefined,
    "all places may be dear",
  );
});

t.test(
  "M5 fees: a high-fee transaction without a place where the key generation may have taken all, silent until there is a key",
  async (t) => {
    const highFee = submits("a", HIGH_FEE_MULTIPLE);
    const executes = (keyId: string): Untimed => {
      return {
        type: "finalized",
        validator: 0,
        blocks: [{ header: { height: 1, proposer: 1, sealedCount: 0, keyId }, receipts: [] }],
      } as unknown as Untimed;
    };
    const starts: Untimed = { type: "started", validator: 0, life: 2, finalHeight: 0, isSigning: false };
    const validate = (places: number, ...events: readonly Untimed[]) =>
      firstViolation(checker({ places, isSealing: true }), [highFee, ...events, refuses("a")]);
    const fired = { invariant: "bounds", validators: [0] };
    const places = KEYGEN_PER_VALIDATOR * cluster.weights.length;
    t.equal(validate(places), undefined, "no block yet");
    t.match(validate(places + 1), fired, "more places than messages");
    t.equal(validate(places, executes(ZERO_HASH)), undefined, "no key yet");
    t.match(validate(places, executes(hashOf("key"))), fired, "a key");
    t.equal(validate(places, executes(hashOf("key")), executes(ZERO_HASH)), undefined, "a key that is out of use");
    t.equal(validate(places, executes(hashOf("key")), starts), undefined, "a new life, perhaps without its disk");
  },
);
