/** E13, E14: the table of members, what may be asked of it, and that the state names it. */

import t from "tap";
import { chainIdOf } from "../../../crypto/hashes.ts";
import { createLedger, type Ledger } from "../../../ledger/ledger.ts";
import {
  ALICE,
  account,
  BOB,
  CAROL,
  FEE_ASSET,
  GENESIS_TIME_MS,
  testGenesis,
  VALIDATOR_ACCOUNT,
} from "../../../test/ledger/ledger_fixture.ts";
import { OPERATION_CODES } from "../../../test/support/codes.ts";
import { STATES } from "../../../test/support/modules.ts";
import type { TransactionReceipt } from "../../../types/application.ts";
import { type AccountId, Height, TimestampMs } from "../../../types/ids.ts";
import { type MemberOperation, signedMemberRequestCodec } from "../../../types/members/member_request.ts";
import { DEFAULT_MEMBERS_PARAMETERS, MEMBERS_MAX, type MembersParameters } from "../../../types/members/members.ts";
import { approve, changeOf, MEMBER_ROWS, register, setUpdateOf } from "./member_rows.ts";

const PARAMETERS: MembersParameters = {
  ...DEFAULT_MEMBERS_PARAMETERS,
  epochMsMin: 1_000,
  answerMs: 1_000,
  absentMs: 1_000,
  voiceMs: 60_000,
  seatsMax: 32,
};
const STRANGERS = Array.from({ length: MEMBERS_MAX }, (_, index) => account(`stranger ${index}`));
const isRight = (signature: Uint8Array): boolean => signature[0] === 1;

class MembersFixture {
  readonly genesis = testGenesis({
    balances: [ALICE, BOB, CAROL, VALIDATOR_ACCOUNT, ...STRANGERS].map((each) => ({ account: each, asset: FEE_ASSET, amount: 1_000n })),
  });
  readonly chainId = chainIdOf(this.genesis);
  readonly ledger = this.twin();
  /** The members of the set that waits. */
  next: readonly AccountId[] | undefined;
  #nonce = 0;
  #timeMs = GENESIS_TIME_MS;

  twin(): Ledger {
    const backends = {
      bls: { verify: (_key: Uint8Array, _message: Uint8Array, signature: Uint8Array) => isRight(signature), verifyPossession: () => true },
      verifyEd25519: (_key: Uint8Array, _message: Uint8Array, signature: Uint8Array) => isRight(signature),
    };
    return createLedger({
      genesis: this.genesis,
      modules: STATES,
      chainId: this.chainId,
      switches: { members: { fromHeight: 0, parameters: PARAMETERS } },
      backends,
    });
  }

  /** A block with these requests. */
  ask(
    asked: readonly (readonly [AccountId, MemberOperation])[],
    update: { readonly seated?: readonly AccountId[]; readonly afterMs?: number } = {},
  ) {
    const transactions = asked.map(([sender, operation]) => {
      const request = {
        chainId: this.chainId,
        sender,
        nonce: this.#nonce++ % 256,
        expiryHeight: Height.of(10_000),
        feeMax: 100n,
        operation,
      };
      const parsed = this.ledger.parse(signedMemberRequestCodec.encode({ request, signature: new Uint8Array(64) }));
      if (!parsed.ok) throw new Error(`the request does not parse: ${parsed.refusal.code}`);
      return parsed.transaction;
    });
    this.#timeMs += update.afterMs ?? 10;
    return this.ledger.execute({
      rules: this.genesis.parameters.rules,
      height: Height.next(this.ledger.height),
      timeMs: TimestampMs.of(this.#timeMs),
      transactions,
      opened: [],
      built: undefined,
      bundle: undefined,
      epoch: {
        digest: new Uint8Array(32).fill(9),
        seats: { ...setUpdateOf(this.genesis, update.seated), next: this.next && setUpdateOf(this.genesis, this.next).after },
        ...(update.seated === undefined ? {} : { seated: update.seated }),
      },
    }).receipts;
  }

  get members() {
    return this.ledger.query("candidates");
  }
}

const codeOf = (receipt: TransactionReceipt | undefined): number | undefined =>
  receipt?.operationCodes[0] ?? (receipt?.code === 0 ? 0 : undefined);

for (const { code, when, asked } of MEMBER_ROWS.filter((row) => row.asked.length > 0)) {
  t.test(`E13: ${code}: ${when}`, async (t) => {
    const fixture = new MembersFixture();
    fixture.ask([]);
    const codes = fixture.ask(asked).map(codeOf);
    t.same(
      codes,
      asked.map((_, index) => (index < asked.length - 1 ? OPERATION_CODES.ok : OPERATION_CODES[code])),
    );
  });
}

t.test("E13: genesis validators are members that are active, owned by the accounts of their keys, for any store", async (t) => {
  const fixture = new MembersFixture();
  t.same(fixture.members.all, []);
  fixture.ask([]);
  t.match(fixture.members.all, [{ id: VALIDATOR_ACCOUNT, owner: VALIDATOR_ACCOUNT, store: "0".repeat(32), isSeated: true }]);
});

t.test("E14: an admission vote counts once for each member; a new seat ends the admission votes, and who left is gone", async (t) => {
  const fixture = new MembersFixture();
  fixture.ask([]);
  fixture.ask([
    [ALICE, register(3)],
    [VALIDATOR_ACCOUNT, approve(ALICE)],
    [VALIDATOR_ACCOUNT, approve(ALICE)],
  ]);
  const alice = () => fixture.members.all.find(({ id }) => id === ALICE);
  t.match(alice(), { isSeated: false, admitting: [{ member: VALIDATOR_ACCOUNT }] });
  t.equal(alice()?.admitting.length, 1);
  fixture.ask([[VALIDATOR_ACCOUNT, { type: "leave" }]], { seated: [ALICE] });
  t.match(alice(), { isSeated: true, admitting: { length: 0 } });
  t.same(
    fixture.members.all.map(({ id }) => id),
    [ALICE],
  );
});

t.test("E13: a full table forgets who waits without an admission vote, oldest first, and nobody else", async (t) => {
  const fixture = new MembersFixture();
  fixture.ask([]);
  const fill = STRANGERS.slice(0, MEMBERS_MAX - 1).map((stranger, index) => [stranger, { ...register(3), ...keysOf(index) }] as const);
  for (let from = 0; from < fill.length; from += 256) fixture.ask(fill.slice(from, from + 256));
  t.equal(fixture.members.all.length, MEMBERS_MAX);
  const [first, second] = STRANGERS;
  if (first === undefined || second === undefined) throw new Error("there are strangers");
  fixture.ask([[VALIDATOR_ACCOUNT, approve(first)]]);
  t.same(fixture.ask([[CAROL, register(4)]]).map(codeOf), [OPERATION_CODES.ok]);
  const ids = fixture.members.all.map(({ id }) => id);
  t.same([ids.includes(first), ids.length, ids.includes(CAROL)], [true, MEMBERS_MAX, true]);
});

t.test("E13: a full table does not forget who is about to become active, whatever has become of its admission votes", async (t) => {
  const fixture = new MembersFixture();
  fixture.ask([]);
  fixture.ask([[ALICE, register(3)]]);
  fixture.ask([[VALIDATOR_ACCOUNT, approve(ALICE)]]);
  fixture.next = [VALIDATOR_ACCOUNT, ALICE];
  // Asking again takes the admission votes away. A seat without a member could be neither expelled nor slashed.
  fixture.ask([[ALICE, register(3)]]);
  const fill = STRANGERS.map((stranger, index) => [stranger, { ...register(3), ...keysOf(index) }] as const);
  for (let from = 0; from < fill.length; from += 256) fixture.ask(fill.slice(from, from + 256));
  fixture.ask([], { seated: fixture.next });
  t.equal(fixture.members.all.length, MEMBERS_MAX);
  t.equal(fixture.members.all.find(({ id }) => id === ALICE)?.isSeated, true);
});

/** No two alike. */
function keysOf(index: number) {
  const change = changeOf(5);
  const blsPublicKey = change.keys.blsPublicKey.slice();
  new DataView(blsPublicKey.buffer).setUint32(0, index);
  return { ...change, keys: { ...change.keys, blsPublicKey, ed25519PublicKey: `ff${index.toString(16).padStart(62, "0")}` } };
}

t.test("E13: the state names the table: another one has another root, and a snapshot takes only its own", async (t) => {
  const [fixture, other] = [new MembersFixture(), new MembersFixture()];
  for (const each of [fixture, other]) each.ask([]);
  fixture.ask([[ALICE, register(3)]]);
  other.ask([[ALICE, register(4)]]);
  t.not(fixture.ledger.root, other.ledger.root);
  const twin = fixture.twin();
  t.ok(twin.restore(fixture.ledger.snapshot()));
  t.notOk(twin.query("candidates").restore(other.members.encode()));
  t.ok(twin.query("candidates").restore(fixture.members.encode()));
  t.same(twin.query("candidates").all, fixture.members.all);
});
