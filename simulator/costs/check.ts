/** The check of costs: finds work without a price and rows without a payer, in the operations of simulated chains. The rules are in SPEC.md. */

import { operationNamesOf } from "../../chaos/combined/operations.ts";
import type { LoadedChoice } from "../../chaos/modules/choice.ts";
import { lockers1 } from "../../chaos/modules/lockers/api.ts";
import { createStream } from "../../chaos/trace/streams.ts";
import { operation } from "../../chaos/workload/sending.ts";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import type { LedgerOptions } from "../../ledger/ledger.ts";
import type { CryptoBackends } from "../../ledger/modules/legacy.ts";
import { assert } from "../../types/assert.ts";
import type { BlsBackend } from "../../types/backends.ts";
import { WORK_PER_GAS } from "../../types/fees/work.ts";
import { DECLARED_GAS_MAX } from "../../types/modules/costs.ts";
import { changesOf } from "../../types/revisions.ts";
import { type ObservedBlock, observeCombinedSeed } from "../combined/observe.ts";
import { combinedModulesOf } from "../combined/seeds.ts";
import { Bench } from "./bench.ts";
import { type Examination, Examiner } from "./examiner.ts";
import { UNPRICED_TABLES } from "./exceptions.ts";
import { declaredGasOf } from "./gas.ts";
import { FIRST_STRANGER, fundingOf, SECOND_STRANGER } from "./strangers.ts";
import { dollarsText, FILL_DOLLARS_MIN, TableValidator, type TableVerdict } from "./tables.ts";
import { Timer, type Timing } from "./timing.ts";
import { WorkTwin } from "./twin.ts";

export interface CostOptions extends LoadedChoice {
  readonly revision: number;
  /** They run in this order, until every operation has succeeded. */
  readonly seeds: readonly number[];
  /** The native backend, if it loads. */
  readonly bls: BlsBackend | undefined;
}

export interface Finding {
  readonly kind: "neverSucceeded" | "time" | "rows" | "price" | "hooks" | "twin" | "run";
  /** An operation or a table. */
  readonly subject: string;
  readonly detail: string;
}

export interface OperationCost extends Partial<Timing> {
  readonly operation: string;
  readonly gas: number;
  /** The most that a success has counted. */
  readonly work: number;
  /** Twice the measured gas, and enough for that work. Undefined: it never succeeded. */
  readonly gasToDeclare: number | undefined;
}

export interface CostReport {
  readonly revision: number;
  readonly operations: readonly OperationCost[];
  readonly tables: readonly TableVerdict[];
  readonly findings: readonly Finding[];
}

/** Examines the chosen modules, or else all. */
export function checkCosts({ modules, chosen, revision, seeds, bls }: CostOptions): CostReport {
  const isWanted = (name: string): boolean => chosen.length === 0 || chosen.includes(name.split(".")[0] ?? "");
  const examined = combinedModulesOf(modules);
  const names = [...new Set(operationNamesOf(examined, revision))].filter(isWanted);
  const states = modules.flatMap(({ name, state }) =>
    state === undefined || (name === lockers1.name && !chosen.includes(name)) ? [] : [state],
  );
  const { rowDeposits: hasDeposits, pricedWork: isPriced } = changesOf(revision);
  const judge = new TableValidator(states, { hasDeposits });
  const progress = {
    judge,
    isWanted,
    seen: new Map<string, number>(),
    timed: new Set<string>(),
    crowded: new Set<string>(),
    slowHooks: new Map<string, string>(),
  };
  const findings = new Map<string, Finding>();
  const note = (finding: Finding): void => void findings.set(`${finding.kind} ${finding.subject}`, finding);
  let shared: Examination | undefined;
  for (const seed of seeds) {
    const chains = new Map<LedgerOptions, { readonly examiner: Examiner; readonly twin: WorkTwin }>();
    const onBlock = (observed: ObservedBlock): void => {
      const { options } = observed;
      shared ??= { ...progress, timer: createTimer(observed, { isExact: chosen.length > 0 }) };
      const chain = chains.get(options) ?? {
        examiner: new Examiner(shared, { ...options, backends: options.backends && withRealTime(options.backends, bls) }, observed),
        twin: new WorkTwin(createStream(seed, "costs")),
      };
      chains.set(options, chain);
      if (isPriced) for (const difference of chain.twin.follow(observed)) note({ kind: "twin", ...difference });
      chain.examiner.follow(observed);
    };
    const { violation } = observeCombinedSeed({ modules, chosen, seed, revision, onBlock });
    if (violation !== undefined) note({ kind: "run", subject: `seed ${seed}`, detail: violation.detail });
    if (violation !== undefined || names.every((name) => progress.timed.has(name))) break;
  }
  const gas = declaredGasOf(states.map(({ api }) => api));
  const operations = names.map((name): OperationCost => {
    const [timing, work = 0] = [shared?.timer.timings.get(name), shared?.timer.work.get(name)];
    const needed = Math.min(DECLARED_GAS_MAX, Math.ceil(Math.max(1, 2 * (timing?.gasMeasured ?? 0), work / WORK_PER_GAS)));
    return {
      operation: name,
      gas: (isPriced ? gas.get(name) : undefined) ?? shared?.timer.gasSent.get(name) ?? 1,
      ...timing,
      work,
      gasToDeclare: progress.timed.has(name) ? needed : undefined,
    };
  });
  const tables = judge.verdicts.filter(({ table }) => isWanted(table));
  const ofHooks = [...progress.slowHooks].map(
    ([subject, detail]): Finding => ({ kind: "hooks", subject, detail: `after a crowd of it, ${detail}` }),
  );
  const ofOperations = operations.flatMap((each) => findingsOfOperation(each, progress.seen));
  return {
    revision,
    operations,
    tables,
    findings: [...findings.values(), ...ofOperations, ...ofHooks, ...tables.flatMap((each) => findingsOfTable(each, { isPriced }))],
  };
}

function findingsOfOperation(cost: OperationCost, seen: Examination["seen"]): readonly Finding[] {
  const { operation: subject, transfersPerGas = 0, transfersPerGasMax = 0 } = cost;
  if (cost.gasToDeclare === undefined) {
    const results = [...seen.keys()].flatMap((key) => (key.startsWith(`${subject} `) ? [key.slice(subject.length + 1)] : []));
    const detail = results.includes("ok")
      ? "no success could be repeated"
      : `it never succeeded (${results.join(", ") || "nobody sent it"})`;
    return [{ kind: "neverSucceeded", subject, detail: `${detail}, so its cost is unknown` }];
  }
  const detail = `it takes the time of ${Math.round(transfersPerGas)} transfers for each gas (${cost.case}), and the limit is ${transfersPerGasMax}`;
  return transfersPerGas > transfersPerGasMax
    ? [{ kind: "time", subject, detail: `${detail}. Declare ${cost.gasToDeclare} gas, or charge for the work` }]
    : [];
}

function findingsOfTable(verdict: TableVerdict, { isPriced }: { readonly isPriced: boolean }): readonly Finding[] {
  const { table: subject, rule, contradiction, fillDollars = Infinity, grownBy } = verdict;
  // A table that follows another has that one's price, and so its finding.
  const hasOwnPrice = contradiction !== undefined || typeof rule !== "object" || !("follows" in rule);
  const isCheap = hasOwnPrice && fillDollars < FILL_DOLLARS_MIN && !(isPriced && subject in UNPRICED_TABLES);
  const price = `a stranger fills it for at most ${dollarsText(fillDollars)} USD${grownBy === undefined ? "" : ` (${grownBy})`}`;
  return [
    ...(contradiction === undefined ? [] : [{ kind: "rows", subject, detail: contradiction } as const]),
    ...(isCheap ? [{ kind: "price", subject, detail: `${price}, and it must cost ${dollarsText(FILL_DOLLARS_MIN)}` } as const] : []),
  ];
}

/** The baseline is a transfer on the same chain without its modules. */
function createTimer({ options, block }: ObservedBlock, how: { readonly isExact: boolean }): Timer {
  const { name, application, timeMs, epoch, validators, assets, balances, parameters } = options.genesis;
  const genesis = { name, application, timeMs, epoch, validators, assets, balances, parameters: { ...parameters, builderBondMin: 0n } };
  const plain = new Bench({ genesis, chainId: options.chainId, modules: [], hasher: options.hasher }, { ...block, epoch: undefined });
  for (const sending of fundingOf(plain, [FIRST_STRANGER, SECOND_STRANGER])) assert(plain.send(sending) === "ok", "strangers get money");
  const transfer = operation("transfer", { asset: parameters.feeAsset, account: SECOND_STRANGER, amount: 1n });
  return new Timer(plain, { sender: FIRST_STRANGER, slots: [transfer] }, how);
}

/** Simulated signatures take no time, so each check of one also checks a real one. */
function withRealTime(backends: CryptoBackends, bls: BlsBackend | undefined): CryptoBackends {
  const seed = new Uint8Array(32).fill(1);
  const [key, signature] = [ed25519PublicKeyOf(seed), signEd25519(seed, seed)];
  const secret = bls?.deriveSecretKey(seed);
  const signed = bls && secret && ([bls.publicKeyOf(secret), seed, bls.sign(secret, seed)] as const);
  const pair = (): boolean => signed === undefined || bls?.verify(...signed) === true;
  return {
    verifyEd25519: (...given) => verifyEd25519(key, seed, signature) && backends.verifyEd25519(...given),
    bls: {
      verify: (...given) => pair() && backends.bls.verify(...given),
      verifyPossession: (...given) => pair() && backends.bls.verifyPossession(...given),
      verifyAggregate: (...given) => pair() && backends.bls.verifyAggregate(...given),
    },
  };
}
