/** CM2 One chain without consensus: a single ledger executes whatever the clients send, under the modules' models and invariants. It stands in
 *  for a cluster in run.ts, and gives the clients the trace events of a healthy one. The scenario's faults and Byzantine validators are
 *  ignored. */

import type { TraceEvent } from "../../chaos/trace/events.ts";
import { createStream, type Stream } from "../../chaos/trace/streams.ts";
import { checkOf } from "../../chaos/verdict/verdict.ts";
import { followsKeygen } from "../../chaos/workload/auditor_options.ts";
import { readEnvelope } from "../../chaos/workload/envelope_bytes.ts";
import type { Fixture } from "../../chaos/workload/fixture.ts";
import { changeOf } from "../../chaos/workload/key_change.ts";
import type { AuditedBlock, AuditedGroup, AuditedTransaction, Prediction } from "../../chaos/workload/prediction.ts";
import { findingOf } from "../../chaos/workload/prediction.ts";
import { ReplayPredictor } from "../../chaos/workload/replay_predictor.ts";
import { createSealedTruths } from "../../chaos/workload/sealed_truths.ts";
import { createSearchers, type Searchers } from "../../chaos/workload/searchers.ts";
import { simulatedNodesOf } from "../../chaos/workload/simulated_nodes.ts";
import { readTransaction } from "../../chaos/workload/transaction_bytes.ts";
import { createWorkload, type Workload } from "../../chaos/workload/workload.ts";
import { hashHeader, hashTransaction } from "../../crypto/hashes.ts";
import type { Refusal } from "../../types/application.ts";
import type { BlockHeader } from "../../types/blocks/block.ts";
import type { AccountId, TransactionHash } from "../../types/ids.ts";
import type { ClusterResult, ClusterRunOptions, Goal } from "../cluster_run.ts";
import { IdealValidators } from "./ideal_validators.ts";

const NOT_SEALED: Refusal = { code: "badSeal", canRetry: false, advice: "Seal it to the chain's key." };

export class DirectRun {
  readonly #fixture: Fixture;
  readonly #options: ClusterRunOptions;
  readonly #stream: Stream;
  readonly #truths = createSealedTruths();
  readonly #workload: Workload;
  readonly #searchers: Searchers;
  readonly #predictor: ReplayPredictor;
  readonly #validators: IdealValidators;
  #events = 0;

  constructor(fixture: Fixture, options: ClusterRunOptions) {
    const { scenario, chainId, ed25519, genesis, checked: cluster } = fixture;
    const { modules, tally } = options;
    this.#fixture = fixture;
    this.#options = options;
    this.#stream = createStream(scenario.seed, "direct run");
    this.#workload = createWorkload({
      scenario,
      chainId,
      ed25519,
      modules,
      stream: createStream(scenario.seed, "workload"),
      sealing: { suite: fixture.suite, liar: fixture.liar, truths: this.#truths },
      keyChangeOf: changeOf.bind(undefined, fixture),
      nodes: simulatedNodesOf(fixture, () => this.#predictor.ledger),
    });
    this.#searchers = createSearchers({ scenario, chainId, ed25519, modules });
    const keygen = followsKeygen(scenario, modules) ? fixture.createKeygen(undefined) : undefined;
    this.#predictor = new ReplayPredictor(genesis, modules, { scenario, cluster, keygen, tally });
    this.#validators = new IdealValidators(fixture, this.#predictor.ledger);
  }

  begin(): void {
    const { proposeDelayMs } = this.#fixture.scenario.protocol;
    this.#options.scheduler.after(1_000 * this.#stream.between(1, 2 * proposeDelayMs), () => {
      this.#makeBlock();
      this.begin();
    });
  }

  healCore(): undefined {
    return undefined;
  }

  healAll(): Goal {
    const workload = this.#workload;
    return {
      forMs: this.#fixture.scenario.phases.settleMsMax,
      isReached: () => workload.isSettled && workload.outstanding.length === 0,
      fail: (forMs) => {
        const owed = workload.outstanding.map((each) => ` Still due: ${each}.`).join("");
        const detail = `After ${forMs} ms, ${workload.openCount} transactions have no outcome.${owed}`;
        this.#options.report({ invariant: "progress", kind: "liveness", atUs: this.#nowUs, validators: [], detail }, undefined);
      },
    };
  }

  /** There are no validators. */
  awaitParticipation(settled: Goal): Goal {
    return settled;
  }

  /** The state root stands for the trace. */
  finish(): ClusterResult {
    const { root, height } = this.#predictor.ledger;
    const checks = ["conservation", "progress"].map((name) => checkOf({ name, count: height, unit: "final blocks" }));
    return { checks, traceHash: root.slice(0, 32), facts: this.#events, finalHeight: height, coverage: new Map(), faults: [] };
  }

  get #nowUs(): number {
    return this.#options.scheduler.nowUs;
  }

  #emit(event: TraceEvent): void {
    this.#events++;
    this.#workload.observe(event);
  }

  #makeBlock(): void {
    const validators = this.#validators;
    const submitted = this.#admitDue();
    const own = validators.dueTransactions().map((bytes) => ({ hash: hashTransaction(bytes), bytes, payload: undefined }));
    const transactions = [...submitted.filter(({ sealed }) => sealed), ...own, ...submitted.filter(({ sealed }) => !sealed)];
    const header = validators.propose(this.#nowUs);
    const block = { header, blockHash: hashHeader(header), transactions, ...this.#bundleOf(header) };
    const events = validators.finalize(header, this.#nowUs);
    const prediction = this.#predictor.execute(block);
    if (prediction.error !== undefined) {
      const violation = { invariant: "conservation", kind: "safety", atUs: this.#nowUs, validators: [], detail: prediction.error } as const;
      this.#options.report(violation, undefined);
    }
    const found = findingOf(this.#predictor, prediction);
    if (found !== undefined) this.#options.report({ ...found, kind: "safety", atUs: this.#nowUs, validators: [] }, undefined);
    for (const event of events({ stateRoot: this.#predictor.ledger.root, ...receiptsOf(block, prediction) })) this.#emit(event);
  }

  /** Answers the clients as a pool does that is empty after each block. */
  #admitDue(): readonly AuditedTransaction[] {
    const { ledger } = this.#predictor;
    const admitted = new Map<TransactionHash, AuditedTransaction>();
    for (const { client, validator, bytes } of this.#workload.due(this.#nowUs)) {
      const [hash, parsed, envelope] = [hashTransaction(bytes), ledger.parse(bytes), readEnvelope(bytes)];
      const truth = this.#truths.of(hash);
      const sealed = envelope && truth?.type === "content" ? { envelope, content: truth.content } : undefined;
      const checked = parsed.ok ? ledger.check(parsed.transaction) : parsed;
      const refusal = checked.ok ? (envelope && !sealed ? NOT_SEALED : undefined) : checked.refusal;
      if (refusal === undefined) admitted.set(hash, { hash, bytes, payload: undefined, sealed });
      this.#emit({ type: "answered", atUs: this.#nowUs, validator, client, hash, refusal });
    }
    return [...admitted.values()];
  }

  /** The first builder gets the block for nothing whenever a searcher has a group, and takes also those that fail. */
  #bundleOf({ height, proposer }: BlockHeader): Pick<AuditedBlock, "built" | "bundle"> {
    const { storeKeys, scenario } = this.#fixture;
    const searches = this.#searchers.due(this.#nowUs, height - 1);
    const builder = storeKeys[scenario.weights.length] as AccountId;
    if (searches.length === 0 || this.#predictor.ledger.query("bidder", builder) === undefined) return {};
    const bundle = searches.map(
      ({ transactions }): AuditedGroup => ({
        hashes: transactions.map(hashTransaction),
        payloads: transactions.flatMap((bytes) => readTransaction(bytes)?.payload ?? []),
      }),
    );
    return { built: { builder, value: 0n, proposer: storeKeys[proposer] as AccountId, failed: false }, bundle };
  }
}

function receiptsOf({ transactions, bundle = [] }: AuditedBlock, { receipts, groups }: Prediction) {
  const named = (hashes: readonly TransactionHash[], all: Prediction["receipts"] = []) =>
    all.map((receipt, at) => ({ ...receipt, hash: hashes[at] as TransactionHash }));
  return {
    receipts: named(
      transactions.map(({ hash }) => hash),
      receipts,
    ),
    bundleReceipts: bundle.flatMap(({ hashes }, at) => named(hashes, groups[at])),
  };
}
