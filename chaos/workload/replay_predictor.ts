/** DM8 Predicts final blocks on a chain whose declared modules need a legacy module, whose service the kernel's model does not have. A real
 *  ledger executes each block once and never restarts. The modules' test oracles check it with their invariants and models. */

import { validatorSetContext } from "../../crypto/hashes.ts";
import { applyToEpochs, keySharingOf } from "../../engine/replica/blocks/apply_block.ts";
import { createEpochMachine, type EpochMachine, epochParametersOf } from "../../engine/replica/epochs/epoch_machine.ts";
import { createLedger, type Ledger } from "../../ledger/ledger.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import { auditWith } from "../../ledger/modules/ledger_audit.ts";
import type { ExecutableBlock, ExecutionResult, ParsedTransaction } from "../../types/application.ts";
import { TRANSACTION_KINDS } from "../../types/application.ts";
import { assert } from "../../types/assert.ts";
import type { Codec } from "../../types/codec.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { TransactionHash } from "../../types/ids.ts";
import { signedReadinessProofCodec } from "../../types/members/member_request.ts";
import { declaredVersionsOf, type ModuleApi } from "../../types/modules/declaration.ts";
import { encodeContent } from "../../types/sealing/envelope.ts";
import { handoverMessageCodec, signedKeygenMessageCodec } from "../../types/sealing/keygen.ts";
import type { OpenResult } from "../../types/sealing/sealing.ts";
import { TRANSACTION_CODES } from "../../types/transactions/result_codes.ts";
import type { TransactionPayload } from "../../types/transactions/transaction.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import { operationsOf } from "../combined/operations.ts";
import { LedgerMonitor } from "../modules/application/ledger_monitor.ts";
import { applicationsAmong, isCombined, statesOf } from "../modules/declared.ts";
import { switchesOf } from "./genesis.ts";
import type { ModelReceipt, ModelSealed } from "./ledger_model_records.ts";
import { type AuditedRun, firstDefined, type ModelHooks, type TestOracle, type TestOracleContext } from "./module_model.ts";
import { pairHasher } from "./pair_hasher.ts";
import { type AuditedBlock, type AuditedTransaction, KEYGEN_RECEIPT, type Prediction, type Predictor } from "./prediction.ts";
import { encodeTransaction } from "./transaction_bytes.ts";

export class ReplayPredictor implements Predictor {
  readonly model = undefined;
  readonly #run: AuditedRun;
  readonly #modules: readonly ModelHooks[];
  readonly #ledger: Ledger;
  readonly #applications: LedgerMonitor;
  readonly #epochs: EpochMachine | undefined;
  readonly #firstSet: ValidatorSet;
  readonly #testOracles: readonly TestOracle[];
  readonly #accepted: TestOracleContext["accepted"][number][] = [];
  /** What the audit of the modules' funds has found, if anything (MK51). */
  #violation: string | undefined;

  constructor(genesis: Genesis, modules: readonly ModelHooks[], run: AuditedRun) {
    const { scenario, cluster, keygen } = run;
    const states = statesOf(scenario, modules, undefined);
    const options = {
      genesis,
      chainId: cluster.chainId,
      modules: states,
      hasher: pairHasher,
      switches: genesis.members === undefined ? switchesOf(scenario) : undefined,
      backends: { bls: cluster.bls, verifyEd25519: cluster.verifyEd25519 },
    };
    const used = modules.filter(({ state }) => state === undefined || states.some(({ api }) => runs(state, api)));
    const openLedger = (...models: readonly ModuleState[]): Ledger => {
      const replacements =
        models.length === 0
          ? []
          : [...models, ...used.flatMap((each) => (each.state && each.besideModel?.(each.state, this.#ledger)) ?? [])];
      const replaced = states.map((state) => ({ ...(replacements.find((each) => runs(each, state.api)) ?? state), api: state.api }));
      return createLedger({ ...options, modules: replaced });
    };
    this.#modules = modules;
    this.#run = run;
    const audit = auditWith(({ detail }) => {
      this.#violation = detail;
    });
    const verifyEd25519: typeof cluster.verifyEd25519 = (publicKey, message, signature) => {
      const isValid = cluster.verifyEd25519(publicKey, message, signature);
      if (isValid) this.#accepted.push({ publicKey: publicKey.slice(), message: message.slice() });
      return isValid;
    };
    this.#ledger = createLedger({ ...options, backends: { ...options.backends, verifyEd25519 }, audit });
    this.#applications = new LedgerMonitor(this.#ledger, applicationsAmong(modules), genesis);
    const { set } = validatorSetContext({ epoch: genesis.epoch, validators: genesis.validators });
    this.#firstSet = set;
    const parameters = epochParametersOf(this.#ledger);
    this.#epochs = scenario.members && createEpochMachine({ genesis: set, timeMs: genesis.timeMs, parameters, custody: keygen?.custody });
    const names = states.map(({ api }) => api.name);
    const context = { ledger: this.#ledger, openLedger, options, scenario, used: names, verifyEd25519: cluster.verifyEd25519 };
    this.#testOracles = used.flatMap((each) => each.createTestOracle?.({ ...context, accepted: this.#accepted }) ?? []);
  }

  /** Only read it. */
  get ledger(): Ledger {
    return this.#ledger;
  }

  get height(): number {
    return this.#ledger.height;
  }

  execute(block: AuditedBlock, turns: readonly string[] = []): Prediction {
    const lane = turns.map((id) => block.transactions.find(({ hash }) => hash === id) as AuditedTransaction);
    const ordered = [...lane, ...block.transactions.slice(lane.length)];
    const executable = this.#executableOf(block, ordered);
    for (const testOracle of this.#testOracles) testOracle.prepare?.(executable);
    this.#accepted.length = 0;
    const result = this.#ledger.execute(executable);
    const receipts = new Map<string, ModelReceipt>(result.receipts.map((receipt) => [receipt.hash, receipt]));
    const results = [...(result.bundle ?? [])];
    const groups = (block.bundle ?? []).map(({ payloads }) => {
      const group = payloads && results.shift();
      return group?.isIncluded === true ? group.receipts : undefined;
    });
    this.#count(executable, result);
    this.#applications.follow({ block: executable, result }, this.#run.tally);
    const error = firstDefined(this.#testOracles, (testOracle) => testOracle.follow(executable, result)) ?? this.#violation;
    return {
      receipts: block.transactions.map(({ hash }) => receipts.get(hash) ?? KEYGEN_RECEIPT),
      groups,
      paid: result.paid ?? block.built?.value ?? 0n,
      applicationError: this.#applications.finding,
      error: error && `At height ${block.header.height}, ${error}.`,
    };
  }

  root(): string {
    return this.#ledger.root;
  }

  validate(_given: unknown, bytes: Uint8Array, how?: { readonly wasAccepted: boolean }): number {
    const parsed = this.#ledger.parse(bytes);
    const isOpen = parsed.ok && bytes[0] === TRANSACTION_KINDS.open;
    const isPriority = how?.wasAccepted === true && isOpen && this.#ledger.plain?.priorityClaims?.(bytes, 0, bytes.length) !== undefined;
    const verdict = parsed.ok ? this.#ledger.check(parsed.transaction, 0n, isPriority ? "ordered" : "present") : undefined;
    if (verdict?.ok === false && ["keyRetired", "notMember"].includes(verdict.refusal.code)) return TRANSACTION_CODES.unknownSender;
    return verdict?.ok === false ? (TRANSACTION_CODES[verdict.refusal.code as keyof typeof TRANSACTION_CODES] ?? 0) : 0;
  }

  /** Gives the protocol's messages to the key generation and the epoch machine, and returns what is left for the ledger. */
  #executableOf({ header, built, bundle }: AuditedBlock, ordered: readonly AuditedTransaction[]): ExecutableBlock {
    const { height, timeMs, rules } = header;
    const messages = ordered.flatMap(({ bytes }) => decodeAs(bytes, signedKeygenMessageCodec, handoverMessageCodec) ?? []);
    this.#run.keygen?.apply({ height, timeMs, rules, messages });
    const answers = ordered.flatMap(({ bytes }) => decodeAs(bytes, signedReadinessProofCodec) ?? []);
    const epoch = applyToEpochs({ epochs: this.#epochs, application: this.#ledger }, header, answers)?.update;
    const inLedger = ordered.filter(({ bytes }) => !MESSAGE_CODECS.some(({ version }) => version === bytes[0]));
    const unsigned = (payload: TransactionPayload): Uint8Array => encodeTransaction(payload, () => new Uint8Array(64));
    const groups = bundle?.flatMap(({ hashes, payloads }) =>
      payloads === undefined ? [] : [payloads.map((payload, at) => this.#parse(unsigned(payload), hashes[at] as TransactionHash))],
    );
    const transactions = inLedger.map(({ bytes, hash }) => this.#parse(bytes, hash));
    const opened = inLedger.flatMap(({ sealed }) => (sealed === undefined ? [] : [openingOf(sealed)]));
    const sharing = keySharingOf({ keygen: this.#run.keygen, epochs: this.#epochs, validators: this.#firstSet });
    return { height, timeMs, rules, transactions, opened, built, bundle: groups, epoch, ...sharing };
  }

  #parse(bytes: Uint8Array, hash: TransactionHash): ParsedTransaction {
    const parsed = this.#ledger.parse(bytes);
    assert(parsed.ok, "the ledger parses every final transaction");
    return { ...parsed.transaction, hash };
  }

  /** DM6, by the receipts. */
  #count(block: ExecutableBlock, result: ExecutionResult): void {
    const { tally, scenario } = this.#run;
    if (tally === undefined) return;
    for (const { api } of this.#ledger.modules.active) tally.expect(api);
    for (const failure of result.moduleFailures ?? []) tally.addFailure(failure);
    for (const { name, result: outcome } of operationsOf({ ledger: this.#ledger, block, result }, this.#modules))
      if (isCombined(scenario) || tally.isExpected(name)) tally.addResult(name, outcome);
  }
}

const MESSAGE_CODECS = [signedKeygenMessageCodec, handoverMessageCodec, signedReadinessProofCodec];

function decodeAs<Value>(bytes: Uint8Array, ...codecs: readonly Codec<Value>[]): Value | undefined {
  const decoded = codecs.find(({ version }) => version === bytes[0])?.decode(bytes);
  return decoded?.ok === true ? decoded.value : undefined;
}

function openingOf({ content }: ModelSealed): OpenResult {
  if (content === "contentMalformed") return { ok: true, message: new Uint8Array(0) };
  return typeof content === "string" ? { ok: false, reason: content } : { ok: true, message: encodeContent({ operations: content }) };
}

const runs = (state: ModuleState, api: ModuleApi): boolean => declaredVersionsOf(state.api).includes(api);
