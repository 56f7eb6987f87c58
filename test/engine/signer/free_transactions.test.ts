/** RS1 against the real ledger: what a hostile node can do with the free transactions that the signer signs. A signature here is the
 *  SHA-512 of its message, and is compared with the message that the ledger asks its caller to verify. */

import { createHash } from "node:crypto";
import t from "tap";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { sha256 } from "../../../crypto/hashes.ts";
import { answerRequest } from "../../../engine/signer/requests.ts";
import { custody } from "../../../exchange/modules/custody/api.ts";
import { DOLLAR } from "../../../exchange/modules/custody/sim/chain.ts";
import { CustodyFixture, SETTINGS, witnessNamed } from "../../../exchange/modules/custody/sim/fixture.ts";
import { reportOf } from "../../../exchange/modules/custody/sim/witness.ts";
import { hidden, hiddenV1 } from "../../../exchange/modules/hidden/api.ts";
import { slotsOfAction } from "../../../exchange/modules/hidden/sim/actions.ts";
import { AUCTION_POOL, COLLECT_MS, HiddenFixture, HOLDERS, NAMES, suite } from "../../../exchange/modules/hidden/sim/fixture.ts";
import { idOf, USD } from "../../../exchange/modules/margin/sim/fixture.ts";
import { balanceOf } from "../../../exchange/modules/margin/sim/invariants.ts";
import { parseSealedTransaction } from "../../../ledger/transactions/sealed_bytes.ts";
import { bytesEqual } from "../../../types/bytes.ts";
import { REVISIONS } from "../../../types/revisions.ts";
import { buildEnvelope } from "../../../types/sealing/envelope.ts";
import { DUTY_OPERATIONS, FREE_NONCE_MIN } from "../../../types/sealing/key_holder.ts";
import { OPERATION_KINDS, signedTransactionCodec, transactionPayloadCodec } from "../../../types/transactions/transaction.ts";
import { payload as sample } from "../../conformance/samples.ts";
import { freshState, OWN, optionsOf } from "./fixture.ts";

const VALIDATOR = idOf(HOLDERS[0]);
const signatureOf = (message: Uint8Array) => new Uint8Array(createHash("sha512").update(message).digest());

/** The signed transaction, or undefined if the signer of the payload's sender refuses. */
function signed(payload) {
  const own = { ...OWN, ed25519PublicKey: payload.sender };
  const options = optionsOf(freshState(), { chainId: payload.chainId, own, signEd25519: signatureOf });
  const { result } = answerRequest({ kind: "free", payload: transactionPayloadCodec.encode(payload) }, options.state, options);
  return result.ok ? signedTransactionCodec.encode({ payload, signature: result.signature }) : undefined;
}

const payloadOf = (bytes: Uint8Array) => signedTransactionCodec.decode(bytes).value.payload;

/** An auction waits for its shares. The validator's key has a funded account, so only the nonce keeps its transactions from running. */
function closedAuction(revision: number) {
  const fixture = new HiddenFixture({ revision, traders: [HOLDERS[0]], isFollowed: false });
  const runAll = (actionOf) =>
    fixture.run(NAMES.slice(0, 4).map((name) => [name, slotsOfAction(actionOf(fixture.owner(name, AUCTION_POOL)))]));
  runAll((owner) => ["deposit", owner.deposit("cash", 100_000_000)]);
  runAll((owner) => ["order", owner.order(Array.from({ length: 16 }, (_, level) => (level === 5 ? 10 : 0)))]);
  fixture.run([], { afterMs: COLLECT_MS });
  return fixture;
}

t.test("RS1: no report of a deposit is signed, which is free too and mints money if the validator's key is a witness", async (t) => {
  const witness = witnessNamed(HOLDERS[0]);
  const { chain, contract } = new CustodyFixture({ settings: { witnesses: [witness, ...SETTINGS.witnesses.slice(1)] } });
  contract.deposit(idOf("thief"), 100n * DOLLAR);
  const { slots, nonce } = reportOf(chain.ledger, witness, contract.log, { first: SETTINGS });
  const report = chain.sign(witness.account, slots, nonce);
  t.same([nonce >= FREE_NONCE_MIN, chain.ledger.check(report).ok], [true, true], "the ledger would run it");
  t.equal(signed(payloadOf(report.bytes)), undefined);
});

t.test("RS1, MK42: the signer's list of duties is that of the hidden module, in each version", async (t) => {
  for (const { id, operations } of [hiddenV1, hidden])
    t.same(DUTY_OPERATIONS, { module: id, operations: [operations.share.number, operations.reveal.number] });
});

for (const revision of REVISIONS) {
  t.test(`RS1, MK41: at revision ${revision}, a signed duty runs once and by itself, and costs nothing`, async (t) => {
    const fixture = closedAuction(revision);
    const { ledger, chain } = fixture;
    const account = () => [balanceOf(ledger, { account: VALIDATOR, asset: USD }), ledger.query("isNonceFree", VALIDATOR, 100)];
    const before = account();
    t.ok(before[0] > 0);
    const duty = payloadOf(fixture.dueOf(0)[0]);
    const transfer = { ...sample.operations[0], kind: OPERATION_KINDS.transfer };
    const deposit = slotsOfAction(["deposit", fixture.owner(HOLDERS[0], AUCTION_POOL).deposit("cash", 1)]);
    const withdrawal = slotsOf(custody, "withdraw", { to: new Uint8Array(20), amount: 1n });
    const others = [[transfer], deposit, withdrawal, [...duty.operations, transfer], [...duty.operations, ...duty.operations]];
    for (const operations of others) t.equal(signed({ ...duty, operations }), undefined, "nothing but one duty is signed");

    const share = signed(duty);
    // A dry run executes a group by the same code as a block's bundle (L22).
    const groups = [{ transactions: [fixture.parse(share)], isAllOrNone: true }];
    const [{ result }] = ledger.query("dryRun", { ...chain.block([], 1), payee: idOf("venue"), groups });
    t.same([result.isIncluded, ledger.describeCode(result.failed.code)], [false, "nonceTooFar"], "in a group");
    const misnumbered = [1, 2 ** 52 - 1 - (duty.nonce - FREE_NONCE_MIN)].map((more) => signed({ ...duty, nonce: duty.nonce + more }));
    t.same(fixture.run([], { raw: [...misnumbered, share, share] }), ["nonceTooFar", "nonceTooFar", "ok", "nonceTooFar"]);
    fixture.answer(1, 2);
    t.same(fixture.run([], { raw: fixture.dueOf(0).map((bytes) => signed(payloadOf(bytes))) }), ["ok"], "the amounts");
    t.same(account(), before);
  });
}

t.test("RS1, L3: where transactions cost nothing, a free nonce still runs no ordinary one", async (t) => {
  const { parameters } = new CustodyFixture().chain.succession().genesis;
  const genesis = { parameters: { ...parameters, feePerTransaction: 0, feePerOperation: 0 } };
  const fixture = new CustodyFixture({ genesis, isModelled: false });
  fixture.deposit(VALIDATOR, 100n * DOLLAR);
  const withdrawal = slotsOf(custody, "withdraw", { to: new Uint8Array(20).fill(1), amount: 5n * DOLLAR });
  const results = [FREE_NONCE_MIN, 0].map((nonce) => fixture.chain.send(VALIDATOR, withdrawal, nonce));
  t.same(results, ["nonceTooFar", "ok"]);
});

t.test("RS1: a duty's signature does not hold for a sealed envelope with the same fields and operations", async (t) => {
  const fixture = closedAuction(1);
  const { operations, ...duty } = payloadOf(fixture.dueOf(0)[0]);
  const open = signed({ ...duty, operations });
  const envelope = buildEnvelope({
    fields: { ...duty, keyId: "00".repeat(32), gasLimit: operations.length, fee: 0 },
    content: { operations },
    suite,
    publicKey: fixture.sharing.key.publicKey,
    randomness: new Uint8Array(64).fill(1),
    sign: () => signedTransactionCodec.decode(open).value.signature,
    sha256,
  });
  const checks = [fixture.ledger.parse(open).signature, parseSealedTransaction(envelope).signature];
  const verdicts = checks.map(({ message, signature }) => bytesEqual(signatureOf(message), signature));
  t.same(verdicts, [true, false]);
});
