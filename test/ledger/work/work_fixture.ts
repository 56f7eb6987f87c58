/** A chain with a module whose operations do as much work as they are told. What they did is also noted outside the state, where no
 *  rollback hides it. */

import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { decoded, implement } from "../../../ledger/modules/interface.ts";
import { defineModule } from "../../../types/modules/declaration.ts";
import { revision, revisionModuleOf } from "../../../types/modules/revision.ts";
import { t } from "../../../types/schema/index.ts";
import { encodeContent } from "../../../types/sealing/envelope.ts";
import { buildTransaction } from "../../../types/transactions/transaction.ts";
import { ALICE, BOB, FEE_ASSET, FEE_PER_OPERATION, FEE_PER_TRANSACTION, testGenesis } from "../ledger_fixture.ts";
import { call, genesisPlanOf, ModuleFixture, validatorsOf } from "../modules/module_fixture.ts";

export const REVISION = plannedModuleOf(revision, { recordDeposit: 0n, recordsMax: 2 ** 25 });
export const REVISION_4 = plannedModuleOf(revisionModuleOf(4));
export const feeOf = (gas: number): number => FEE_PER_TRANSACTION + FEE_PER_OPERATION * gas;

export const DECLARATION = {
  id: 200,
  name: "busy",
  version: 1,
  tables: { one: { key: {}, value: { count: t.u32 } } },
  operations: {
    burn: { work: t.u32 },
    read: { count: t.u32 },
    verify: {},
    fail: {},
    plain: {},
    alone: {},
    fuel: { gas: t.u32, work: t.u32 },
  },
  errors: { failed: "It always does." },
  gas: { burn: 2, read: 2, verify: 8, fail: 1, alone: 1, fuel: 1 },
} as const;
export const busy = defineModule(DECLARATION);
export const run = (name: string, input = {}) => call(busy, name, input);
export const burn = (work: number) => run("burn", { work });

/** A sealed transaction of Alice's. The ledger never reads the ciphertext. */
export function sealedOf(fixture: ModuleFixture, fee: number, operations) {
  const envelope = { sender: ALICE, nonce: fixture.nextNonce(ALICE), expiryHeight: 100_000 };
  const sealed = { ...envelope, chainId: fixture.chainId, gasLimit: operations.length, fee };
  const hash = `${envelope.nonce}`.padStart(64, "e");
  return { ...envelope, hash, bytes: new Uint8Array(0), operationCount: operations.length, sealed, message: encodeContent({ operations }) };
}

export const openedOf = (transactions) => transactions.flatMap(({ message }) => (message === undefined ? [] : [{ ok: true, message }]));

export interface Setting {
  readonly isPriced?: boolean;
  /** The plan's entry for the module `revision`. */
  readonly revision?: typeof REVISION;
  /** Further keys of the declaration, and further handlers. */
  readonly costs?: object;
  readonly hooks?: (context) => object;
  readonly flags?: object;
  /** Further keys of the genesis. */
  readonly more?: object;
  readonly planned?: readonly ReturnType<typeof plannedModuleOf>[];
}

export class WorkFixture extends ModuleFixture {
  readonly done: { work: number; signatures: number };

  constructor({
    isPriced = true,
    revision: entry = REVISION,
    costs = {},
    hooks = () => ({}),
    flags = {},
    planned = [],
    more = {},
  }: Setting = {}) {
    const done = { work: 0, signatures: 0 };
    const api = defineModule({ ...DECLARATION, ...costs });
    const state = implement(api, (context) => {
      const spend = ({ work }) => {
        context.work.charge(work);
        done.work += work;
        return "ok";
      };
      const own = {
        burn: spend,
        fuel: spend,
        read({ count }) {
          for (let read = 0; read < count; read++) context.tables.one.has({});
          return "ok";
        },
        verify: () => (context.verifyEd25519(new Uint8Array(32), new Uint8Array(0), new Uint8Array(64)) ? "ok" : "failed"),
        fail: () => "failed",
        plain: () => "ok",
        alone: () => "ok",
      };
      const { operations: replaced, ...added } = hooks(context);
      const operations = Object.entries({ ...own, ...replaced }).map(([name, handler]) => [name, decoded(context, name, handler)]);
      const prepaid = { fuel: (head) => t.u32.decode(head, 0) };
      return { operations: Object.fromEntries(operations), verify: { alone: () => true }, prepaid, ...added };
    });
    const balances = [ALICE, BOB].map((account) => ({ account, asset: FEE_ASSET, amount: 10n ** 12n }));
    const modules = [...planned, ...(isPriced ? [entry] : []), plannedModuleOf(api)];
    const genesis = { ...testGenesis({ rules: 2, balances, builderBondMin: 1_000n }), validators: validatorsOf([0, 1, 2, 3]) };
    const verifyEd25519 = () => ++done.signatures > 0;
    super({
      revision: 0,
      states: [{ ...state, ...flags }],
      genesis: { ...genesis, ...more, plan: genesisPlanOf(...modules) },
      ledger: { backends: { verifyEd25519 } },
    });
    this.done = done;
  }

  transaction(operations, sender = ALICE, nonce = this.nextNonce(sender), offer = 10 ** 7) {
    const payload = { chainId: this.chainId, sender, nonce, expiryHeight: 100_000, feeMax: BigInt(offer), operations };
    return this.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) })).transaction;
  }

  offering(offer: number, operations) {
    return this.transaction(operations, ALICE, this.nextNonce(ALICE), offer);
  }

  sealed(fee: number, operations) {
    return sealedOf(this, fee, operations);
  }

  block(transactions = [], more = {}) {
    return super.block(transactions, { opened: openedOf(transactions), ...more });
  }

  /** Executes one block. For each transaction, the result of its first slot, or else its own code. */
  resultsOf(transactions): string[] {
    return [...this.execute(transactions).receipts].map(({ code, operationCodes }) => this.ledger.describeCode(operationCodes[0] ?? code));
  }

  /** The result of a transaction of Alice's, and what it took from her. */
  charge(transaction): [string, number] {
    const before = this.ledger.query("feeBalance", ALICE);
    const [result] = this.resultsOf([transaction]);
    return [result, Number(before - this.ledger.query("feeBalance", ALICE))];
  }

  get work() {
    return this.ledger.query("work");
  }
}
