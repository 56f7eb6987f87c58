/** The auditor executes every final block in an independent model and compares the validators' reports with it. It uses only the trace
 *  events of a run, and none of the validators' code for parsing, validating or executing transactions. The exception is the DKG, where the
 *  state root covers it. Blocks off the first final chain are left to the agreement checker. Five invariants share one audit:
 *  - outcomes: every honest validator's receipts, operation codes and state roots equal the model's. Roots are compared every
 *  ROOT_TRANSACTIONS transactions, at the end of an epoch and at the head. An admission response equals the model's result at the same
 *  height.
 *  - conservation: debits equal credits in the model. Going by receipts alone, nobody is overdrawn and nothing is posted twice. Both
 *  computations agree on balances and supplies. The modules' own invariants hold.
 *  - bonds: see bond_rules.ts.
 *  - executedOnce: see executed_once.ts. Also, no honest validator proposes a transaction that it reported as final.
 *  - everyTransactionAnswered: a transaction that is malformed, badly signed or never submitted is never accepted or final. At the end,
 *  a validator that kept running has answered every submission. Every valid transaction is final, or expired at the head, or was refused
 *  or dropped by an honest validator for a reason that the model confirms or that was temporary. A validator does not refuse what it
 *  reported as final, and drops with a reason what it accepted and has expired (promises.ts). Crashes excuse nothing, since clients
 *  retry. */

import { createCodeNames } from "../../types/transactions/result_codes.ts";
import type { CheckedCluster, Checker, Observed, Violation } from "../checks/checker.ts";
import { createSets, type Sets } from "../checks/sets.ts";
import { sinceStart } from "../checks/violations.ts";
import { hasMovingPrices } from "../modules/declared.ts";
import type { TraceEvent, TraceEventOf } from "../trace/events.ts";
import { type AuditedBids, createAuditedBids } from "./audited_bids.ts";
import {
  type AuditedHeight,
  builtDifference,
  bundleDifference,
  difference,
  predictedBundle,
  predictedReceipts,
  type Report,
} from "./audited_height.ts";
import { checkedOf, findFinalError, isProtocolMessage, isWrongRefusal, sealedOf } from "./audited_transaction.ts";
import { AUDITED, type Audited, type AuditorOptions, INTERESTS } from "./auditor_options.ts";
import { type BondRules, createBondRules } from "./bond_rules.ts";
import { createExecutedOnce, type ExecutedOnce } from "./executed_once.ts";
import { type ChainBlock, createFinalChain, type FinalChain } from "./final_chain.ts";
import { createLaneTurns, type LaneTurns } from "./lane_turns.ts";
import { firstDefined } from "./module_model.ts";
import { type AuditedBlock, findingOf, type Predictor } from "./prediction.ts";
import { createPredictor } from "./predictors.ts";
import { createPromises, type Promises } from "./promises.ts";
import { createReceiptLedger, imbalance, type ReceiptLedger } from "./receipt_ledger.ts";
import { type Answers, createResponses, describeLoss, lossOf, type Submitted } from "./responses.ts";

/** The model's root is computed after this many transactions. */
const ROOT_TRANSACTIONS = 256;
/** The first report of a height is expected within this many heights. */
const REPORTS_WITHIN = 64;
/** Heights kept for validators that catch up. */
const HEIGHTS_KEPT = 4_096;

/** Returns a checker for each invariant in the header. They share one audit. */
export function createAuditor(options: AuditorOptions): readonly Checker[] {
  const audit = new Audit(options);
  return AUDITED.map((invariant) => ({
    invariant,
    interests: INTERESTS,
    observesBuilders: true,
    observe(event) {
      audit.take(event);
      return audit.found(invariant);
    },
    finish(atUs) {
      audit.finish(atUs);
      return audit.found(invariant);
    },
    observed: () => audit.observed(invariant),
  }));
}

class Audit {
  readonly #cluster: CheckedCluster;
  readonly #isLedger: boolean;
  readonly #hasChangingSets: boolean;
  readonly #sets: Sets;
  readonly #answersAreLate: boolean;
  readonly #predictor: Predictor;
  readonly #chain: FinalChain;
  readonly #answers: Answers;
  readonly #describeCode: (code: number) => string;
  readonly #receipts: ReceiptLedger;
  readonly #once: ExecutedOnce;
  readonly #bids: AuditedBids;
  readonly #bonds: BondRules;
  readonly #turns: LaneTurns;
  readonly #promises: Promises;
  readonly #heights = new Map<number, AuditedHeight>();
  /** Each validator's executed height, according to its effects. */
  readonly #executed = new Map<number, number>();
  readonly #found = new Map<Audited, Violation>();
  readonly #reported = new Set<Audited>();
  /** Reports of heights whose block is not known yet. */
  readonly #early: Report[] = [];
  #followed = 0;
  #sinceRoot = 0;
  #isStuck = false;
  #isFinished = false;
  #last: TraceEvent | undefined;

  constructor({ cluster, scenario, genesis, chainId, modules, truths, keygen, tally, answersAreLate = false }: AuditorOptions) {
    this.#answersAreLate = answersAreLate;
    this.#cluster = cluster;
    this.#isLedger = scenario.application === "ledger";
    this.#hasChangingSets = scenario.members !== undefined;
    this.#sets = createSets(cluster, scenario);
    this.#predictor = createPredictor(genesis, modules, { scenario, cluster: { ...cluster, chainId }, keygen, tally });
    this.#answers = createResponses({
      isLedger: this.#isLedger,
      readModuleTransaction: (bytes) => firstDefined(modules, (each) => each.readTransaction?.(bytes, scenario)),
      answersAreLate,
      hasOutsideClients: answersAreLate && (scenario.bridge !== undefined || scenario.workload.hasOutsideClients === true),
      pricesMove: hasMovingPrices(scenario, modules),
      isHonest: (validator) => this.#isHonest(validator),
      isBehind: (validator) => (this.#executed.get(validator) ?? 0) < this.#predictor.height,
      verify: cluster.verifyEd25519,
      window: cluster.window,
      truths: scenario.sealing === undefined ? undefined : truths,
    });
    this.#once = createExecutedOnce(cluster.window);
    this.#promises = createPromises((hash) => this.#answers.submitted.get(hash)?.isFinal === true, cluster.window);
    this.#turns = createLaneTurns(this.#sets, this.#answers, cluster.window);
    this.#chain = createFinalChain((hash) => this.#answers.submitted.get(hash)?.bytes);
    this.#describeCode = createCodeNames(modules.flatMap(({ state }) => state?.api ?? []));
    this.#receipts = createReceiptLedger(genesis, modules, this.#predictor.model);
    this.#bonds = createBondRules({ bondMin: genesis.parameters.builderBondMin });
    this.#bids = createAuditedBids({ sets: this.#sets, verify: cluster.verifyEd25519 });
  }

  /** A validator is honest if it has no Byzantine strategy. A rolled-back store can make it sign twice, but not execute wrongly. */
  #isHonest(validator: number): boolean {
    const { honest, suspects } = this.#cluster;
    return honest.has(validator) || suspects?.has(validator) === true;
  }

  /** Each invariant reports at most one violation. */
  found(invariant: Audited): Violation | undefined {
    const violation = this.#found.get(invariant);
    if (violation === undefined || this.#reported.has(invariant)) return undefined;
    this.#reported.add(invariant);
    return violation;
  }

  observed(invariant: Audited): Observed | undefined {
    return this.#predictor.model?.kernel.observed(invariant);
  }

  take(event: TraceEvent): void {
    if (event === this.#last) return;
    this.#last = event;
    this.#sets.read(event);
    switch (event.type) {
      case "submitted":
        return this.#answers.noteSubmitted(event);
      case "answered":
        return this.#onAnswered(event);
      case "keyLive":
        return this.#answers.noteKey(event);
      case "bidMade":
        return this.#bids.noteBid(event);
      case "signedProposal":
        this.#turns.noteProposal(event.proposal);
        return this.#isHonest(event.validator) ? this.#onProposal(event) : undefined;
      case "dropped":
        this.#promises.noteDropped(event);
        return this.#answers.noteDropped(event);
      case "saved":
        return this.#isHonest(event.validator) ? this.#onSaved(event) : undefined;
      case "executed":
        return this.#isHonest(event.validator) ? this.#onUnproven(event) : undefined;
      case "finalized":
        return this.#isHonest(event.validator) ? this.#onFinalized(event) : undefined;
      case "started":
        this.#executed.set(event.validator, event.finalHeight);
        this.#promises.noteRestart(event.validator);
        return this.#answers.noteUp(event.validator);
      case "stopped":
      case "halted":
      case "refusedStart":
        return this.#answers.noteDown(event.validator);
      case "fault":
        return event.edge === "begin" ? this.#answers.noteFault(event.fault, this.#cluster) : undefined;
      case "phase":
        return event.phase === "heal" ? this.#answers.noteHealed() : undefined;
      default:
        return;
    }
  }

  finish(atUs: number): void {
    if (this.#isFinished) return;
    this.#isFinished = true;
    if (!this.#isStuck) this.#finishChain(atUs);
    if (this.#cluster.expect === "break") return;
    const owed = this.#answers.unanswered(atUs);
    if (owed !== undefined) {
      const detail = `Validator ${owed.validator} never answered what client ${owed.client} submitted ${sinceStart(owed.atUs)}, although it ran on.`;
      this.#report("everyTransactionAnswered", { kind: "liveness", atUs, validators: [owed.validator], detail });
    }
    const detail = this.#isStuck ? undefined : firstDefined([...this.#answers.submitted.values()], (entry) => this.#lossOf(entry));
    if (detail !== undefined) this.#report("everyTransactionAnswered", { kind: "liveness", atUs, validators: [], detail });
  }

  #report(invariant: Audited, violation: Omit<Violation, "invariant">): void {
    if (!this.#found.has(invariant)) this.#found.set(invariant, { invariant, ...violation });
  }

  #onSaved(event: TraceEventOf<"saved">): void {
    const { durable, validator, atUs } = event;
    this.#promised(this.#bonds.noteSaved(event), event);
    if (durable.blocks.length > 0 || durable.finality.length > 0) this.#chain.noteSaved(event);
    if (durable.finality.length > 0) this.#advance(validator, atUs);
    for (const entry of durable.operations) this.#compare({ validator, atUs, entry });
  }

  #promised(detail: string | undefined, { validator, atUs }: { readonly validator: number; readonly atUs: number }): void {
    if (detail !== undefined) this.#report("bonds", { kind: "safety", atUs, validators: [validator], detail });
  }

  #onProposal(event: TraceEventOf<"signedProposal">): void {
    const { validator, atUs } = event;
    const again = this.#promises.noteProposal(event);
    if (again !== undefined) this.#report("executedOnce", { kind: "safety", atUs, validators: [validator], detail: again });
  }

  /** SP14: the validator has executed this block, and answers from the state after it. */
  #onUnproven({ height, blockHash, validator, atUs }: TraceEventOf<"executed">): void {
    this.#chain.noteUnproven(height, blockHash);
    this.#executed.set(validator, height);
    this.#advance(validator, atUs);
  }

  #onFinalized(event: TraceEventOf<"finalized">): void {
    const { blocks, validator, atUs } = event;
    const silent = this.#promises.noteFinalized(event);
    if (silent !== undefined) this.#report("everyTransactionAnswered", { kind: "liveness", atUs, validators: [validator], detail: silent });
    for (const block of blocks) this.#chain.noteFinalized(block);
    this.#advance(validator, atUs);
    for (const { header, blockHash, stateRoot, receipts, built, bundle = [] } of blocks) {
      const bundleReceipts = bundle.flatMap(({ result }) => (result !== "unfit" && result.isIncluded ? result.receipts : []));
      const entry = { height: header.height, blockHash, stateRoot, receipts, bundleReceipts, openings: [] };
      this.#compare({ validator, atUs, entry, built: { reported: built } });
      this.#executed.set(validator, Math.max(header.height, this.#executed.get(validator) ?? 0));
    }
  }

  #advance(validator: number, atUs: number): void {
    const next = (): ChainBlock | undefined => (this.#isStuck ? undefined : this.#chain.next());
    for (let block = next(); block !== undefined; block = next()) this.#execute(block, { validator, atUs });
    for (const report of this.#early.splice(0)) this.#compare(report);
  }

  #execute(block: ChainBlock, by: { readonly validator: number; readonly atUs: number }): void {
    const { header, blockHash } = block;
    const transactions: AuditedBlock["transactions"][number][] = [];
    for (const { hash, bytes } of block.transactions) {
      if (!this.#answers.submitted.has(hash) && isProtocolMessage(this.#cluster, bytes, { hasChangingSets: this.#hasChangingSets })) {
        transactions.push({ hash, bytes, payload: undefined, isKeygen: true });
        continue;
      }
      const known = this.#answers.findFinal(hash, bytes);
      const error = findFinalError(known, bytes, { isLedger: this.#isLedger });
      if (error !== undefined) {
        const detail = `The final block ${blockHash} at height ${header.height} holds transaction ${hash}, ${error}.`;
        this.#report("everyTransactionAnswered", { kind: "safety", atUs: by.atUs, validators: [by.validator], detail });
        if (known === undefined && this.#isLedger) this.#isStuck = true;
      }
      if (known !== undefined) known.isFinal = true;
      transactions.push({ hash, bytes, payload: known?.payload, sealed: known === undefined ? undefined : sealedOf(known) });
    }
    if (this.#isStuck) return;
    const origin = this.#bids.originOf(header);
    if (origin.type === "unknown") {
      this.#isStuck = true;
      const detail = `The final block ${blockHash} at height ${header.height} is built from bid ${header.bidHash}, which nobody made.`;
      return this.#report("outcomes", { kind: "safety", atUs: by.atUs, validators: [by.validator], detail });
    }
    const audited: AuditedBlock = { header, blockHash, transactions, ...(origin.type === "self" ? {} : origin) };
    const expected = this.#predictor.execute(audited, this.#turns.of(block));
    if (this.#predictor.model !== undefined) this.#promised(this.#bonds.noteExecuted(this.#predictor.model), by);
    const found = findingOf(this.#predictor, expected);
    if (found !== undefined) this.#report(found.invariant, { ...found, kind: "safety", atUs: by.atUs, validators: [] });
    if (expected.error !== undefined)
      this.#report("conservation", { kind: "safety", atUs: by.atUs, validators: [], detail: expected.error });
    this.#sinceRoot += transactions.length;
    const isRootDue = !this.#isLedger || header.end !== undefined || this.#sinceRoot >= ROOT_TRANSACTIONS;
    if (isRootDue) this.#sinceRoot = 0;
    this.#heights.set(header.height, {
      block: audited,
      expected,
      root: isRootDue ? this.#predictor.root() : undefined,
      reported: undefined,
    });
    for (const { hash } of predictedBundle({ block: audited, expected })) this.#answers.noteFinal(hash);
    this.#heights.delete(header.height - (this.#cluster.window?.keptHeights ?? HEIGHTS_KEPT));
    if (this.#cluster.window !== undefined && header.height % REPORTS_WITHIN === 0)
      this.#answers.forgetOld((entry) => this.#lossOf(entry) === undefined);
  }

  /** Checks outcomes for one validator's report of one height. */
  #compare(report: Report): void {
    const { validator, atUs, entry } = report;
    if (this.#isStuck) return;
    if (entry.height > this.#predictor.height) {
      if (this.#early.length < HEIGHTS_KEPT) this.#early.push(report);
      return;
    }
    const height = this.#heights.get(entry.height);
    if (height === undefined || height.block.blockHash !== entry.blockHash) return;
    const error = height.reported?.receipts === entry.receipts ? undefined : difference(height, entry.receipts.slice(), this.#describeCode);
    const wrongRoot =
      height.root !== undefined && height.root !== entry.stateRoot ? `state root ${entry.stateRoot}, predicted ${height.root}` : undefined;
    const wrongBuilt = report.built === undefined ? undefined : builtDifference(height, report.built.reported);
    const what = error ?? bundleDifference(height, entry.bundleReceipts) ?? wrongBuilt ?? wrongRoot;
    if (what !== undefined) {
      const detail = `Validator ${validator} at height ${entry.height}: ${what}.`;
      this.#report("outcomes", { kind: "safety", atUs, validators: [validator], detail });
    }
    height.reported ??= entry;
    this.#follow([validator], atUs);
  }

  /** Checks conservation and executedOnce on the reported receipts, height by height. */
  #follow(validators: readonly number[], atUs: number): void {
    for (let next = this.#heights.get(this.#followed + 1); next !== undefined; next = this.#heights.get(this.#followed + 1)) {
      // If a crash lost the report and no other can come, the prediction takes its place.
      const isOver = this.#isFinished || this.#followed + REPORTS_WITHIN < this.#predictor.height;
      const { block } = next;
      const receipts = next.reported?.receipts.slice() ?? (isOver ? predictedReceipts(next) : undefined);
      if (receipts === undefined) return;
      this.#followed += 1;
      const isHonestProposer = this.#cluster.honest.has(this.#sets.proposerOf(block.header));
      const bundleReceipts = next.reported?.bundleReceipts ?? predictedBundle(next);
      const twice = this.#once.take({ block, receipts, bundleReceipts, isHonestProposer });
      if (twice !== undefined) this.#report("executedOnce", { kind: "safety", atUs, validators, detail: twice });
      const made = this.#predictor.model && this.#receipts.take(block, receipts, bundleReceipts);
      if (made !== undefined) this.#report("conservation", { kind: "safety", atUs, validators, detail: `${made}.` });
      if (next.root !== undefined) this.#balance(validators, atUs);
    }
  }

  /** Checks conservation within the model, and between the model and the receipt ledger. */
  #balance(validators: readonly number[], atUs: number): void {
    const { model } = this.#predictor;
    const detail = model?.height === this.#followed ? imbalance(model, this.#receipts) : undefined;
    if (detail !== undefined) this.#report("conservation", { kind: "safety", atUs, validators, detail });
  }

  #onAnswered(event: TraceEventOf<"answered">): void {
    const { atUs, validator, hash, refusal } = event;
    const wrong = this.#answers.noteAnswered(event);
    if (wrong !== undefined) this.#report("everyTransactionAnswered", { kind: "safety", atUs, validators: [validator], detail: wrong });
    const entry = hash === undefined ? undefined : this.#answers.submitted.get(hash);
    if (!this.#isHonest(validator) || this.#answersAreLate) return;
    const refused = this.#promises.noteAnswered(event, entry?.expiryHeight);
    if (refused !== undefined) this.#report("everyTransactionAnswered", { kind: "safety", atUs, validators: [validator], detail: refused });
    const checked = entry === undefined ? undefined : checkedOf(entry);
    if (checked === undefined || entry?.isSigned !== true || this.#isStuck) return;
    if (this.#executed.get(validator) !== this.#predictor.height || this.#chain.missing !== undefined) return;
    const verdict = this.#describeCode(this.#predictor.validate(checked, entry.bytes, { wasAccepted: refusal === undefined }));
    // An acceptance shows that the validator found the transaction valid only if it cannot have had it already.
    const isFirst = entry.submissions === 1 && entry.answers === 1 && entry.firstValidator === validator;
    const isExpired = entry.expiryHeight !== undefined && entry.expiryHeight <= this.#predictor.height;
    if (refusal === undefined ? !isFirst || verdict === "ok" : !isWrongRefusal(refusal, { verdict, isExpired })) return;
    const detail = `Validator ${validator} answered ${refusal?.code ?? "accepted"} to transaction ${hash}; after height ${this.#predictor.height} the verdict is ${verdict}.`;
    this.#report("outcomes", { kind: refusal === undefined ? "safety" : "liveness", atUs, validators: [validator], detail });
  }

  #finishChain(atUs: number): void {
    const { missing } = this.#chain;
    if (missing !== undefined) {
      const detail = `Height ${missing} is final, and no honest validator ever saved its block or reported it with known transactions.`;
      this.#report("outcomes", { kind: "safety", atUs, validators: [], detail });
      return;
    }
    const head = this.#heights.get(this.#predictor.height);
    if (head === undefined) return;
    const root = this.#predictor.root();
    if (head.reported !== undefined && head.reported.stateRoot !== root) {
      const detail = `At the head, height ${this.#predictor.height}: state root ${head.reported.stateRoot}, predicted ${root}.`;
      this.#report("outcomes", { kind: "safety", atUs, validators: [], detail });
    }
    this.#follow([], atUs);
    this.#balance([], atUs);
  }

  #lossOf(entry: Submitted): string | undefined {
    if (entry.isFinal || !entry.isSigned) return undefined;
    const headHeight = this.#predictor.height;
    const verdict = this.#describeCode(this.#predictor.validate(checkedOf(entry), entry.bytes));
    const loss = lossOf(entry, { headHeight, verdict, keyId: this.#heights.get(headHeight)?.block.header.keyId });
    return loss && describeLoss(entry, loss, { headHeight, verdict });
  }
}
