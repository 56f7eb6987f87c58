/** A ledger with rent in one process, for the tests and the benchmark. Its transactions are not signed, since the ledger checks no signature. */

import { ed25519PublicKeyOf, signEd25519 } from "../../../crypto/ed25519_noble.ts";
import { chainIdOf, sha256 } from "../../../crypto/hashes.ts";
import { withRevision } from "../../../crypto/planned_revision.ts";
import { plannedModuleOf } from "../../../crypto/table_proof.ts";
import { createLedger, type Ledger, type LedgerOptions } from "../../../ledger/ledger.ts";
import type { ModuleState } from "../../../ledger/modules/interface.ts";
import type { PairHasher } from "../../../ledger/tables/pair_hasher.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../../types/application.ts";
import { assert } from "../../../types/assert.ts";
import { asciiBytes, toHex } from "../../../types/bytes.ts";
import { FIRST_RULES_PARAMETERS, type Genesis } from "../../../types/genesis.ts";
import { type AccountId, Epoch, Height, TimestampMs } from "../../../types/ids.ts";
import type { Values } from "../../../types/modules/declaration.ts";
import { localErrorOf } from "../../../types/modules/result_codes.ts";
import { type PlannedModule, planOperations, planSigningBytes } from "../../../types/modules/upgrade_plan.ts";
import { LATEST_RULES } from "../../../types/protocol_rules.ts";
import { DAY_MS } from "../../../types/rent/leaf.ts";
import { LATEST_REVISION } from "../../../types/revisions.ts";
import { buildTransaction, type Operation } from "../../../types/transactions/transaction.ts";
import { REVISION_STATES } from "../../revision/state/index.ts";
import { rent } from "../api.ts";
import { state } from "../state/index.ts";

export const idOf = (name: string): AccountId => toHex(sha256(asciiBytes(name)));
export const FEE_ASSET = 1;
export const TOKEN = 2;
export const ISSUER = idOf("issuer");
const VALIDATOR_SEED = sha256(asciiBytes("validator"));
export const VALIDATOR = toHex<AccountId>(ed25519PublicKeyOf(VALIDATOR_SEED));
const START_MS = 1_700_000_000_000;

export interface ChainOptions {
  readonly balances: Genesis["balances"];
  readonly parameters?: Partial<Genesis["parameters"]>;
  /** Undefined: genesis does not activate the module. */
  readonly rent: Values<typeof rent.parameters.fields> | undefined;
  /** The latest unless given. */
  readonly revision?: number;
  /** Modules beside rent that the ledger knows. */
  readonly others?: readonly ModuleState[];
  readonly hasher?: PairHasher | undefined;
  readonly audit?: LedgerOptions["audit"];
  readonly switches?: LedgerOptions["switches"];
}

export class RentChain {
  readonly genesis: Genesis;
  ledger: Ledger;
  timeMs = START_MS;
  onBlock: ((block: ExecutableBlock, result: ExecutionResult) => void) | undefined;
  readonly #options: Omit<ChainOptions, "balances">;
  readonly #nonces = new Map<AccountId, number>();

  constructor({ balances, ...options }: ChainOptions) {
    this.#options = options;
    this.genesis = withRevision(genesisOf({ balances, ...options }), options.revision ?? LATEST_REVISION);
    this.ledger = this.openLedger();
  }

  /** Another ledger of this chain, at genesis. */
  openLedger(): Ledger {
    const { genesis } = this;
    const { others = [], hasher, switches, audit } = this.#options;
    return createLedger({
      genesis,
      chainId: chainIdOf(genesis),
      modules: [...new Set([...REVISION_STATES, ...others]), state],
      hasher,
      switches,
      audit,
    });
  }

  /** Takes the sender's next nonce unless one is given. */
  sign(sender: AccountId, operations: readonly Operation[], given: { readonly nonce?: number } = {}): ParsedTransaction {
    const { nonce = this.#nonces.get(sender) ?? 0 } = given;
    this.#nonces.set(sender, Math.max(nonce + 1, this.#nonces.get(sender) ?? 0));
    const payload = { chainId: this.ledger.chainId, sender, nonce, expiryHeight: Height.of(2 ** 40), feeMax: 1_000n, operations };
    const parsed = this.ledger.parse(buildTransaction({ payload, sign: () => new Uint8Array(64) }));
    assert(parsed.ok, "the ledger parses a transaction that was built here");
    return parsed.transaction;
  }

  execute(transactions: readonly ParsedTransaction[], more: Partial<ExecutableBlock> = {}): ExecutionResult {
    const height = Height.next(this.ledger.height);
    const block = { height, timeMs: TimestampMs.of(this.timeMs), rules: LATEST_RULES, transactions, opened: [], ...more };
    const result = this.ledger.execute(block);
    assert(result.moduleFailures === undefined, `no handler fails: ${result.moduleFailures?.[0]?.message}`);
    this.onBlock?.(block, result);
    return result;
  }

  /** Runs one transaction in a block of its own, and returns "ok" or the name of its first error. */
  send(sender: AccountId, operations: readonly Operation[], given?: { readonly nonce?: number }): string {
    const [receipt] = this.execute([this.sign(sender, operations, given)]).receipts;
    assert(receipt !== undefined, "each transaction has a receipt");
    const code = [...receipt.operationCodes].find((each) => each !== 0);
    return (code && localErrorOf(code, rent.id, [rent])?.name) || this.ledger.describeCode(code ?? receipt.code);
  }

  passDays(days: number): void {
    if (this.ledger.height === 0) this.execute([]);
    this.timeMs += days * (this.#options.rent?.dayMs ?? DAY_MS);
    this.execute([]);
  }

  /** Submits a plan, and executes the block that applies it. */
  upgrade(sender: AccountId, modules: readonly PlannedModule[]): void {
    const { chainId, height, modules: reader } = this.ledger;
    const plan = { name: "rent", sequence: reader.upgrades.nextSequence, height: height + 2, modules };
    const signatures = [{ publicKey: VALIDATOR, signature: signEd25519(VALIDATOR_SEED, planSigningBytes(chainId, plan)) }];
    assert(this.send(sender, planOperations({ plan, signatures })) === "ok", "the only validator has signed the plan");
    this.execute([]);
  }

  /** Undefined if the account is not open. */
  balanceOf(account: AccountId, asset = FEE_ASSET): bigint | undefined {
    return this.ledger.query("account", { account, asset }).record?.available;
  }
}

function genesisOf({ balances, parameters, rent: terms }: ChainOptions): Genesis {
  const keys = { blsPublicKey: new Uint8Array(48), blsPossession: new Uint8Array(96), sealingPublicKey: new Uint8Array(32) };
  const timing = { deltaMsMin: 100, deltaMsMax: 5_000, heartbeatMs: 1_000, keygenWindowMs: 2_000 };
  const money = { feeAsset: FEE_ASSET, feePerTransaction: 10, feePerOperation: 0, builderBondMin: 0n };
  return {
    name: "sealstone-rent-chain",
    application: "ledger",
    timeMs: TimestampMs.of(START_MS),
    epoch: Epoch.ZERO,
    parameters: { ...FIRST_RULES_PARAMETERS, rules: LATEST_RULES, sealingSuite: 0, ...timing, ...money, ...parameters },
    validators: [{ ...keys, ed25519PublicKey: VALIDATOR, weight: 1 }],
    assets: [FEE_ASSET, TOKEN].map((asset) => ({ asset, decimals: 2, issuer: ISSUER })),
    balances,
    ...(terms && { plan: { name: "genesis", sequence: 0, height: 0, modules: [plannedModuleOf(rent, terms)] } }),
  };
}
