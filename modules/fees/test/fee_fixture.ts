/** The real ledger with the fees module. A transfer costs 13 at the floors, as with the fixed fees of the test genesis. */

import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { ALICE, BOB, CAROL, FEE_ASSET, GENESIS_TIME_MS, testGenesis, transfer } from "../../../test/ledger/ledger_fixture.ts";
import { genesisPlanOf, ModuleFixture, validatorsOf } from "../../../test/ledger/modules/module_fixture.ts";
import { encodeContent } from "../../../types/sealing/envelope.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { fees } from "../api.ts";

export const FLOORS = { transactionFloor: 10, gasFloor: 3, sealedFloor: 0, blobFloor: 0 };
const NO_TARGETS = { transactionTarget: 0, gasTarget: 0, sealedTarget: 0, blobTarget: 0 };
export const planned = (parameters = {}) => plannedModuleOf(fees, { ...FLOORS, ...NO_TARGETS, weights: "", ...parameters });
export const PAY = [transfer(BOB, 1n)];

export class FeeFixture extends ModuleFixture {
  timeMs = GENESIS_TIME_MS;

  /** Without parameters the chain has fixed fees. */
  constructor(parameters, genesis = {}, revision = undefined) {
    const balances = [ALICE, BOB, CAROL].map((account) => ({ account, asset: FEE_ASSET, amount: 10n ** 12n }));
    const base = { ...testGenesis({ rules: 2, balances, builderBondMin: 1_000n }), validators: validatorsOf([0, 1, 2, 3]) };
    super({ revision, states: [], genesis: { ...base, ...(parameters && { plan: genesisPlanOf(planned(parameters)) }), ...genesis } });
  }

  get tariff() {
    return this.ledger.query("tariff");
  }

  balanceOf(account) {
    return this.ledger.query("feeBalance", account);
  }

  open(offer, operations = PAY, sender = ALICE) {
    const terms = { chainId: this.chainId, sender, nonce: this.nextNonce(sender), expiryHeight: 100_000 };
    const payload = { ...terms, feeMax: BigInt(offer), operations };
    return this.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction;
  }

  /** The ledger never reads the ciphertext. */
  sealed(fee, operations = PAY, gasLimit = 3) {
    const [sender, nonce, expiryHeight, bytes] = [ALICE, this.nextNonce(ALICE), 100_000, new Uint8Array(0)];
    const sealed = { chainId: this.chainId, sender, nonce, gasLimit, fee, expiryHeight };
    const hash = `${nonce}`.padStart(64, "e");
    return { hash, bytes, sender, nonce, expiryHeight, operationCount: gasLimit, sealed, message: encodeContent({ operations }) };
  }

  block(transactions = [], { afterMs = 10, ...more } = {}) {
    this.timeMs += afterMs;
    const opened = transactions.flatMap(({ message }) => (message === undefined ? [] : [{ ok: true, message }]));
    return super.block(transactions, { timeMs: this.timeMs, opened, ...more });
  }

  /** Executes a block with one transaction. Returns its result, and what it cost beside the transfers that ran. */
  charge(transaction, more = {}) {
    const before = this.balanceOf(transaction.sender);
    const [{ code, operationCodes }] = this.execute([transaction], more).receipts;
    const moved = operationCodes.filter((each) => each === 0).length;
    return [this.ledger.describeCode(code), Number(before - this.balanceOf(transaction.sender)) - moved];
  }

  /** One block with so many transfers that pay in full, in no time. */
  burst(count) {
    this.execute(
      Array.from({ length: count }, () => this.open(10 ** 6)),
      { afterMs: 0 },
    );
  }

  admits(transaction, rule = "present") {
    const checked = this.ledger.check(transaction, 0n, rule);
    return checked.ok ? "ok" : checked.refusal.code;
  }
}
