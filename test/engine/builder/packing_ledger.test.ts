/** K6 to K8 on the real ledger: what packing says a block brings is by how much executing exactly that block raises the fee recipient's balance. */

import * as fc from "fast-check";
import t from "tap";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { type CandidateBundle, readBundle } from "../../../engine/builder/bundle.ts";
import { type Packed, pack, TAIL_LIMITS } from "../../../engine/builder/packing.ts";
import { createLedger, type Ledger } from "../../../ledger/ledger.ts";
import type { ParsedTransaction, Simulation } from "../../../types/application.ts";
import { type AccountId, Height, TimestampMs } from "../../../types/ids.ts";
import { LATEST_RULES } from "../../../types/protocol_rules.ts";
import { buildTransaction, type Operation } from "../../../types/transactions/transaction.ts";
import {
  account,
  FEE_ASSET,
  FEE_PER_OPERATION,
  FEE_PER_TRANSACTION,
  GENESIS_TIME_MS,
  operation,
  testGenesis,
  transfer,
  VALIDATOR_ACCOUNT,
} from "../../ledger/ledger_fixture.ts";
import { STATES } from "../../support/modules.ts";
import { holds } from "../../support/property.ts";

const USERS = ["alice", "bob", "carol", "dave"].map(account);
const BUILDER = account("builder");
const RECIPIENT = account("recipient");
const FUNDS = 1_000n;
const FEE = BigInt(FEE_PER_TRANSACTION + FEE_PER_OPERATION);
const GENESIS = testGenesis({
  builderBondMin: 100n,
  balances: [
    ...USERS.map((user) => ({ account: user, asset: FEE_ASSET, amount: FUNDS })),
    { account: BUILDER, asset: FEE_ASSET, amount: 10_000n },
    { account: RECIPIENT, asset: FEE_ASSET, amount: 1n },
  ],
});
const CHAIN_ID = chainIdOf(GENESIS);
const HEIGHT = Height.of(2);

interface Plan {
  readonly sender: AccountId;
  readonly nonce: number;
  readonly operations: readonly Operation[];
}

function createFixture() {
  const ledger: Ledger = createLedger({ genesis: GENESIS, modules: STATES, chainId: CHAIN_ID });
  const parse = ({ sender, nonce, operations }: Plan): ParsedTransaction => {
    const payload = { chainId: CHAIN_ID, sender, nonce, expiryHeight: Height.of(50), feeMax: 1_000n, operations };
    const parsed = ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) }));
    if (!parsed.ok) throw new Error(parsed.refusal.code);
    return parsed.transaction;
  };
  const register = operation("builderRegister", { account: RECIPIENT, amount: 5_000n });
  const timeMs = TimestampMs.of(GENESIS_TIME_MS + 1);
  ledger.execute({
    height: Height.of(1),
    rules: LATEST_RULES,
    timeMs,
    transactions: [parse({ sender: BUILDER, nonce: 0, operations: [register] })],
    opened: [],
  });
  return {
    ledger,
    parse,
    bundle(plans: readonly Plan[], tip: bigint): CandidateBundle | undefined {
      const transactions = plans.map((plan) => ({ ...parse(plan), isSignedForGroup: true }));
      const read = readBundle({ from: Height.of(1), to: Height.of(9), tip, transactions }, { transactionsMax: 16 });
      return read.ok ? { ...read.bundle, worth: tip } : undefined;
    },
    pack(
      transactions: readonly ParsedTransaction[],
      bundles: readonly CandidateBundle[],
      change: Partial<typeof TAIL_LIMITS> = {},
    ): Packed {
      const simulate = (groups: Simulation["groups"]) =>
        ledger.query("dryRun", { height: HEIGHT, rules: LATEST_RULES, timeMs, payee: RECIPIENT, groups }) ?? [];
      return pack({ height: HEIGHT, transactions, bundles, canSeal: true, limits: { ...TAIL_LIMITS, ...change }, simulate });
    },
    /** Executes the block; by how much it raised the recipient's balance, and whether everything in it ran. */
    execute({ tail, groups }: Packed) {
      const before = ledger.query("feeBalance", RECIPIENT);
      const { receipts, bundle = [] } = ledger.execute({
        height: HEIGHT,
        rules: LATEST_RULES,
        timeMs,
        transactions: tail,
        opened: [],
        built: { builder: BUILDER, value: 1n, proposer: VALIDATOR_ACCOUNT, failed: false },
        ...(groups.length === 0 ? {} : { bundle: groups.map((group) => group.bundle.transactions) }),
      });
      return {
        raised: ledger.query("feeBalance", RECIPIENT) - before,
        areGroupsIncluded: bundle.every(({ isIncluded }) => isIncluded) && bundle.length === groups.length,
        succeeded: receipts.filter(({ code }) => code === 0).map(({ hash }) => hash),
        arePaid: receipts.every(({ operationCodes }) => operationCodes.length > 0),
      };
    },
  };
}

const [ALICE, BOB, CAROL] = USERS as [AccountId, AccountId, AccountId];

t.test(
  "K6: pack: around a public transaction, with what fails and what pays too little left out; the block brings what it says",
  async (t) => {
    const fixture = createFixture();
    const target: Plan = { sender: ALICE, nonce: 0, operations: [transfer(BOB, 5n)] };
    const open = [target, { ...target, nonce: 1 }].map(fixture.parse);
    const backrun = fixture.bundle([target, { sender: CAROL, nonce: 0, operations: [transfer(RECIPIENT, 200n)] }], 200n + 2n * FEE);
    const broke = fixture.bundle([{ sender: BOB, nonce: 0, operations: [transfer(RECIPIENT, FUNDS * 2n)] }], 900n);
    const stingy = fixture.bundle([{ sender: BOB, nonce: 1, operations: [transfer(RECIPIENT, 10n)] }], 500n);
    if (backrun === undefined || broke === undefined || stingy === undefined) throw new Error("a bundle is refused");
    const packed = fixture.pack(open, [backrun, broke, stingy]);
    t.same(
      packed.groups.map(({ bundle, gain }) => [bundle.id, gain]),
      [[backrun.id, 200n + 2n * FEE]],
    );
    t.same(
      packed.tail.map(({ nonce }) => nonce),
      [1],
    );
    t.equal(packed.left.get(broke.id)?.type, "simulationFailed");
    t.same(packed.left.get(stingy.id), { type: "tipNotPaid", declared: 500n, measured: 10n + FEE });
    t.equal(packed.gain, 200n + 3n * FEE);
    t.hasStrict(fixture.execute(packed), { raised: packed.gain, areGroupsIncluded: true, arePaid: true });
  },
);

const arbitraryPlan = fc
  .record({
    user: fc.integer({ min: 0, max: 3 }),
    nonce: fc.integer({ min: 0, max: 5 }),
    to: fc.integer({ min: 0, max: 4 }),
    amount: fc.bigInt({ min: 1n, max: 900n }),
  })
  .map(
    ({ user, nonce, to, amount }): Plan => ({
      sender: USERS[user] as AccountId,
      nonce,
      operations: [transfer(USERS[to] ?? RECIPIENT, amount)],
    }),
  );

t.test(
  "K7: pack under random transfers: executing the block raises the recipient's balance by gain and open payments, and all runs or pays",
  async (t) => {
    const bundles = fc.array(fc.tuple(fc.array(arbitraryPlan, { minLength: 1, maxLength: 3 }), fc.bigInt({ min: 0n, max: 400n })), {
      maxLength: 8,
    });
    const property = fc.property(
      fc.array(arbitraryPlan, { maxLength: 14 }),
      bundles,
      fc.integer({ min: 1, max: 14 }),
      (plans, wanted, transactionsMax) => {
        const fixture = createFixture();
        const candidates = new Map(
          wanted.flatMap(([members, tip]) => fixture.bundle(members, tip) ?? []).map((bundle) => [bundle.id, bundle]),
        );
        const packed = fixture.pack(plans.map(fixture.parse), [...candidates.values()], { transactionsMax });
        const { raised, succeeded, areGroupsIncluded, arePaid } = fixture.execute(packed);
        const payments = new Map(
          plans.map((plan) => [fixture.parse(plan).hash, plan.operations.find((each) => each.account === RECIPIENT)]),
        );
        const funding = succeeded.reduce((sum, hash) => sum + (payments.get(hash)?.amount ?? 0n), 0n);
        return raised === packed.gain + funding && areGroupsIncluded && arePaid && packed.tail.length <= transactionsMax;
      },
    );
    await holds(t, property, 120);
  },
);
