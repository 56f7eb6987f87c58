/** Transactions that searchers' clients sign for one group: by themselves where the chain knows that, and between parties that share no key. */

import t from "tap";
import { type BundleContents, groupOf, type PreparedBundle, prepareBundle } from "../../client/bundles.ts";
import { noteRules } from "../../client/chain_rules.ts";
import { type Account, accountFromSeed } from "../../client/keys.ts";
import { type PreparedTransaction, type PrepareResult, signOpen } from "../../client/open.ts";
import { transfer } from "../../client/operations.ts";
import { createRpc } from "../../client/rpc.ts";
import { verifyEd25519 } from "../../crypto/ed25519_noble.ts";
import { groupChecksOf } from "../../crypto/group.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import type { SignatureCheck } from "../../types/application.ts";
import { Height } from "../../types/ids.ts";
import { createFakeNode, FEE_ASSET } from "./fake_node.ts";

const accountOf = (fill: number): Account => {
  const account = accountFromSeed(new Uint8Array(32).fill(fill));
  if (account === undefined) throw new Error("32 bytes make an account");
  return account;
};
const [alice, bob] = [accountOf(1), accountOf(2)];
const at = (height: number): Height => Height.of(height);
const node = createFakeNode({ accounts: [alice.id, bob.id] });
const { ledger } = node;
const chainId = chainIdOf(node.genesis);
const pay = transfer({ to: bob.id, asset: FEE_ASSET, amount: 7n });

function prepared(result: PrepareResult<string>): PreparedTransaction {
  if (!result.ok) throw new Error(result.reason);
  return result.transaction;
}

const open = (account: Account): PreparedTransaction =>
  prepared(signOpen({ account, chainId, nonce: 0, expiryHeight: at(20), feeMax: 100n, operations: [pay] }));
const CONTENTS: BundleContents = { transactions: [open(alice), open(bob)], from: at(2), to: at(20), tip: 20n };

function bundleOf(change: Partial<Parameters<typeof prepareBundle>[0]> = {}): PreparedBundle {
  const result = prepareBundle({ ...CONTENTS, ...change });
  if (!result.ok) throw new Error(result.reason);
  return result.bundle;
}

/** Does the signature hold for the transaction by itself, and for the group in which it stands? */
function signaturesOf(group: readonly PreparedTransaction[]): readonly (readonly [alone: boolean, inGroup: boolean])[] {
  const checks = group.map(({ bytes }) => {
    const parsed = ledger.parse(bytes);
    if (!parsed.ok || parsed.signature === undefined) throw new Error("an open transaction parses");
    return parsed.signature;
  });
  const isValid = ({ publicKey, message, signature }: SignatureCheck): boolean => verifyEd25519(publicKey, message, signature);
  const together = groupChecksOf(checks);
  return checks.map((check, index) => [isValid(check), isValid(together[index] as SignatureCheck)]);
}

t.test("CL8 B10: prepareBundle: signs again for the group where the chain knows groups, with the same arguments", async (t) => {
  t.strictSame(
    signaturesOf(bundleOf().transactions),
    [
      [false, true],
      [false, true],
    ],
    "nobody has told which rules the chain has",
  );
  const old = "01".repeat(32);
  noteRules(old, 1);
  const transactions = [prepared(signOpen({ account: alice, chainId: old, nonce: 0, expiryHeight: 20, feeMax: 100n, operations: [pay] }))];
  t.strictSame(bundleOf({ transactions }).transactions, transactions, "a chain that is known to have rules 1");
  const rpc = createRpc({ baseUrl: "http://node.test", deadlineMs: 5_000, fetch: node.fetch });
  t.strictSame(
    signaturesOf(bundleOf({ rules: 2 }).transactions),
    [
      [false, true],
      [false, true],
    ],
    "the caller says so",
  );
  t.ok((await rpc.genesis()).ok);
  const bundle = bundleOf();
  t.strictSame(
    signaturesOf(bundle.transactions),
    [
      [false, true],
      [false, true],
    ],
    "the chain's genesis says so",
  );
  t.strictSame(signaturesOf(bundleOf({ rules: 1 }).transactions), [
    [true, false],
    [true, false],
  ]);
  const copied = CONTENTS.transactions.map((each) => structuredClone(each));
  t.strictSame(bundleOf({ transactions: copied }).transactions, copied, "what somebody else has signed stays as it is");
});

t.test("CL8 B10: groupOf, signOpen: parties that keep their keys to themselves sign for one group", async (t) => {
  const terms = [alice, bob].map(({ id: sender }) => ({
    sender,
    chainId,
    nonce: 0,
    expiryHeight: at(20),
    feeMax: 100n,
    operations: [pay],
  }));
  const group = groupOf(terms);
  if (group === undefined) throw new Error("the terms are in range");
  const given = { chainId, nonce: 0, expiryHeight: at(20), feeMax: 100n, operations: [pay], group };
  const transactions = [alice, bob].map((account) => structuredClone(prepared(signOpen({ account, ...given }))));
  t.strictSame(signaturesOf(bundleOf({ transactions }).transactions), [
    [false, true],
    [false, true],
  ]);
  t.strictSame(
    signaturesOf(transactions.toReversed()),
    [
      [false, false],
      [false, false],
    ],
    "in this order alone",
  );
  t.equal(groupOf([]), undefined);
  t.equal(groupOf([{ ...(terms[0] as (typeof terms)[number]), nonce: -1 }]), undefined);
});
