/** TV5 Validators never check an application's invariants or liabilities. So with `--application` or `--module` the testnet executes
 *  their blocks again, audits the state after each (MK51, DM6, DM12), and counts the results of the operations (VD3). */

import { setImmediate as nextTurn, setTimeout as sleep } from "node:timers/promises";
import { operationsOf } from "../../chaos/combined/operations.ts";
import { loadMonitored } from "../../chaos/modules/application/chaos_file.ts";
import { LedgerMonitor } from "../../chaos/modules/application/ledger_monitor.ts";
import type { Counterexample } from "../../chaos/modules/counterexample.ts";
import { declaresChecks } from "../../chaos/modules/declared.ts";
import { createTally, type Tally, type TallySummary } from "../../chaos/modules/tally.ts";
import { Hang, Stall, WATCHDOG } from "../../chaos/modules/watchdog.ts";
import { checkOperations } from "../../chaos/verdict/operations.ts";
import { type Check, checkOf, withViolations } from "../../chaos/verdict/verdict.ts";
import { createRpc } from "../../client/rpc.ts";
import { revisionOf } from "../../crypto/planned_revision.ts";
import type { DefinedChaos } from "../../ledger/modules/chaos_definition.ts";
import { auditWith } from "../../ledger/modules/ledger_audit.ts";
import { readConfig } from "../../node/config/config.ts";
import { chainOf } from "../../node/machine/application.ts";
import { openReplayer, type Replayer } from "../../node/machine/replay.ts";
import { type LoadedApplication, loadApplication, withApplication } from "../../node/modules/application_file.ts";
import type { NodeModuleEntry } from "../../node/modules/entry.ts";
import { loadNodeParts } from "../../node/modules/host.ts";
import { createVerifiers } from "../../node/modules/proofs/verifiers.ts";
import { decodeReplayBlocks, type ReplayBlock } from "../../storage/logs/replay_codec.ts";
import { BLOCK_BYTES_MAX } from "../../types/blocks/block.ts";
import { Height } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import { replayRoute } from "../../types/rpc/replay.ts";
import type { RunningChain, TestnetModule } from "../modules/module_testnet.ts";
import { runningMs } from "../processes/running_time.ts";
import type { NamedViolation } from "./failures.ts";

export interface AuditOptions extends Pick<RunningChain, "files" | "targets"> {
  /** All that the validators have. */
  readonly modules: readonly TestnetModule[];
  readonly applicationFile: string | undefined;
  /** What `--module` names. */
  readonly moduleName: string | undefined;
  /** The operations of blocks up to this height belong to an earlier run. */
  readonly heightBefore: number;
  /** Whether a load draws the operations. */
  readonly hasLoad: boolean;
  /** Left out, it has its own. */
  readonly tally?: Tally | undefined;
  /** Called for the first violation, after which no block is executed. */
  readonly onViolation?: (violation: NamedViolation) => void;
}

export interface AuditResult {
  readonly checks: readonly Check[];
  readonly operations: TallySummary;
  /** DB1: the chain's operations, if they have violated `application`. */
  readonly counterexample: Counterexample | undefined;
}

export interface ApplicationAudit {
  /** The search adds the `sometimes` that it has reached. */
  readonly tally: Tally;
  /** Of the chain's genesis, for the search. */
  readonly revision: number;
  /** Executes the blocks up to this height, and ends. Without a height it ends at once, and the checks are incomplete. */
  finish(height?: number): Promise<AuditResult>;
}

/** While the load runs, the audit takes at most a tenth of this thread's time. */
const SLICE = { workMs: 50, restMs: 450 } as const;
const RETRY_MS = 200;
/** At the end, the audit is given up after so long without a block, or in all. */
const FINISH = { quietMs: 60_000, msMax: 600_000 } as const;
const REQUEST_DEADLINE_MS = 10_000;
/** A page, one more block, and its decryption results. */
const RESPONSE_BYTES_MAX = 16 * BLOCK_BYTES_MAX;

export async function startApplicationAudit(options: AuditOptions): Promise<ApplicationAudit> {
  const { files, modules, applicationFile } = options;
  const observe = applicationFile === undefined ? undefined : WATCHDOG.observer();
  const entries = await withApplication(entriesOf(modules), applicationFile, { observe });
  const proofVerifiers = createVerifiers(await loadNodeParts(entries));
  const chain = chainOf(files.genesis, await readConfig(files.validators[0]?.configPath ?? ""), entries);
  const violations: NamedViolation[] = [];
  const audit = auditWith(({ invariant, detail }, height) => {
    violations.push({ invariant, kind: "safety", detail: `At height ${height}, ${detail}` });
  });
  // The validators have run the handlers and hooks of each block, but no invariant (DM13).
  const watchedAudit: typeof audit = (...parts) => {
    const check = audit(...parts);
    return () => WATCHDOG.watch(check);
  };
  const replayer = await openReplayer({ ...chain, proofVerifiers }, watchedAudit);
  const application = applicationFile === undefined ? undefined : await loadApplication(applicationFile);
  const monitored = application === undefined ? [] : await loadMonitored(application);
  const monitor = WATCHDOG.watch(() => new LedgerMonitor(replayer.ledger, monitored, files.genesis));
  const tally = options.tally ?? createTally();
  const follower = new Follower(options, { replayer, application, chaos: monitored.at(-1)?.chaos, monitor, tally, violations });
  const following = follower.follow();
  // Its failure is thrown by `finish`.
  void Promise.allSettled([following]);
  return {
    tally,
    revision: revisionOf(files.genesis),
    async finish(height) {
      follower.end(height);
      await following.finally(() => proofVerifiers.stop());
      return follower.result();
    },
  };
}

export const entriesOf = (modules: readonly TestnetModule[]): readonly NodeModuleEntry[] =>
  modules.flatMap(({ api, executing: { state, node } = {} }) => (state === undefined ? [] : [{ api, state, ...(node && { node }) }]));

interface FollowerParts {
  readonly replayer: Replayer;
  readonly application: LoadedApplication | undefined;
  readonly chaos: DefinedChaos | undefined;
  readonly monitor: LedgerMonitor;
  readonly tally: Tally;
  /** The ledger's audit appends to it. */
  readonly violations: NamedViolation[];
}

class Follower {
  readonly #options: AuditOptions;
  readonly #parts: FollowerParts;
  readonly #tally: Tally;
  /** The module whose operations the load draws. */
  readonly #loaded: ModuleApi | undefined;
  #goal: { readonly height: number | undefined; readonly atMs: number } | undefined;
  #executedAtMs = 0;
  #lastError = "no validator serves";
  #turn = 0;
  #isStalled = false;

  constructor(options: AuditOptions, parts: FollowerParts) {
    this.#options = options;
    this.#parts = parts;
    this.#tally = parts.tally;
    this.#loaded = parts.application?.api ?? options.modules.findLast(({ name }) => name === options.moduleName)?.api;
    if (this.#loaded !== undefined) this.#tally.expect(this.#loaded);
  }

  end(height: number | undefined): void {
    this.#goal ??= { height, atMs: runningMs() };
  }

  async follow(): Promise<void> {
    while (!this.#isOver()) {
      const blocks = await this.#fetch();
      let restAtMs = performance.now() + SLICE.workMs;
      for (const block of blocks) {
        if (!this.#isOver()) await this.#execute(block).catch((error: unknown) => this.#noteInterruption(error));
        if (performance.now() < restAtMs) continue;
        await (this.#goal === undefined ? sleep(SLICE.restMs) : nextTurn());
        restAtMs = performance.now() + SLICE.workMs;
      }
      if (this.#goal === undefined) await sleep(SLICE.restMs);
      else if (blocks.length === 0) await sleep(RETRY_MS);
    }
    const [first] = this.#parts.violations;
    if (first !== undefined) this.#options.onViolation?.(first);
  }

  result(): AuditResult {
    const { replayer, application, chaos, monitor, violations } = this.#parts;
    const [{ height }, goal] = [replayer.ledger, this.#goal?.height];
    const why = goal === undefined || violations.length > 0 ? "the run ended early" : this.#lastError;
    const incomplete =
      height >= (goal ?? Infinity) && !this.#isStalled ? undefined : `only the blocks up to height ${height} were audited: ${why}`;
    const audited = { count: height, unit: "audited blocks", incomplete, isRequired: true };
    const handlers = application?.application?.handlers;
    const declares = handlers !== undefined && declaresChecks({ handlers: { original: handlers }, chaos });
    const silent = { count: 0, incomplete: `${application?.api.name} declares no invariants and no liabilities`, isRequired: false };
    const operations = this.#tally.summary();
    const checks = [
      ...(handlers === undefined ? [] : [checkOf({ name: "application", ...audited, ...(!declares && silent) })]),
      ...(handlers === undefined || this.#options.moduleName !== undefined ? [checkOf({ name: "conservation", ...audited })] : []),
      ...this.#checkOperations(operations),
    ];
    const counterexample = violations.some(({ invariant }) => invariant === "application") ? monitor.log.counterexample() : undefined;
    return { checks: withViolations(checks, violations), operations, counterexample };
  }

  #checkOperations(operations: TallySummary): readonly Check[] {
    const own = this.#parts.application?.api.name;
    const applications = own === undefined ? [] : [own];
    const checks = checkOperations(operations, this.#options.hasLoad ? applications : [], applications);
    if (checks.some(({ name }) => name === "operationsSucceed") || Object.keys(this.#loaded?.operations ?? {}).length === 0) return checks;
    return [
      ...checks,
      checkOf({ name: "operationsSucceed", count: 0, unit: `operations of ${this.#loaded?.name}`, isRequired: this.#options.hasLoad }),
    ];
  }

  /** DM13: the ledger cannot go on after it. */
  #noteInterruption(error: unknown): void {
    if (!(error instanceof Hang || error instanceof Stall)) throw error;
    if (error instanceof Hang) this.#parts.violations.unshift({ invariant: "application", kind: "safety", detail: error.message });
    this.#isStalled = error instanceof Stall;
    this.#lastError = error.message;
  }

  #isOver(): boolean {
    if (this.#parts.violations.length > 0 || this.#isStalled) return true;
    if (this.#goal === undefined) return false;
    const [{ height = 0, atMs }, nowMs] = [this.#goal, runningMs()];
    if (nowMs - atMs > FINISH.msMax) this.#lastError = `the rest would take more than ${FINISH.msMax / 1_000} s`;
    const isLate = nowMs - Math.max(atMs, this.#executedAtMs) > FINISH.quietMs || nowMs - atMs > FINISH.msMax;
    return isLate || this.#parts.replayer.ledger.height >= height;
  }

  /** It asks the validators in turn, since one may be behind or have begun with a snapshot. */
  async #fetch(): Promise<readonly ReplayBlock[]> {
    const targets = this.#options.targets();
    const target = targets[this.#turn++ % targets.length];
    if (target === undefined) return [];
    const from = Height.next(this.#parts.replayer.ledger.height);
    const read = (body: unknown) => (body instanceof Uint8Array ? decodeReplayBlocks(body) : undefined);
    const rpc = createRpc({ baseUrl: target.rpc, deadlineMs: REQUEST_DEADLINE_MS });
    const answer = await rpc.call(replayRoute, { from }, { read, bytesMax: RESPONSE_BYTES_MAX });
    if (answer.ok) return answer.value;
    this.#lastError = `validator ${target.validator}: ${"message" in answer.failure ? answer.failure.message : answer.failure.type}`;
    return [];
  }

  async #execute(stored: ReplayBlock): Promise<void> {
    const { replayer, monitor, violations } = this.#parts;
    const { height } = stored.block.header;
    const executed = await replayer.execute(stored);
    this.#executedAtMs = runningMs();
    if (executed === undefined) {
      const detail = `block ${height} gives another state root in the testnet's process than on the validators`;
      violations.push({ invariant: "determinism", kind: "safety", detail });
    }
    if (executed === undefined) return;
    const isOfThisRun = height > this.#options.heightBefore;
    WATCHDOG.watch(() => monitor.follow(executed, isOfThisRun ? this.#tally : undefined));
    if (monitor.finding !== undefined) violations.unshift({ invariant: "application", kind: "safety", detail: monitor.finding });
    if (!isOfThisRun) return;
    for (const failure of executed.result.moduleFailures ?? []) this.#tally.addFailure(failure);
    for (const { name, result } of operationsOf({ ledger: replayer.ledger, ...executed }, []))
      if (this.#tally.isExpected(name)) this.#tally.addResult(name, result);
  }
}
