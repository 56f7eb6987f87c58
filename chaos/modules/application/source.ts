/** DM11 The next operation of an application on one chain: one of its own workload, or a drawn one (DM9). The search, the clients of a
 *  scenario and a testnet's load all use it. */

import { CommandFailure } from "../../../command/failure.ts";
import type { Random, WorkloadOperation } from "../../../ledger/modules/chaos_definition.ts";
import { NO_DATABASE } from "../../../ledger/modules/database.ts";
import { toHex } from "../../../types/bytes.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { Layout, ModuleApi } from "../../../types/modules/declaration.ts";
import { isRecord } from "../../../types/modules/declaration_check.ts";
import { decodePayload, encodePayload } from "../../../types/modules/layout.ts";
import { t } from "../../../types/schema/index.ts";
import type { Stream } from "../../trace/streams.ts";
import { describeThrow } from "../tally.ts";
import { type DrawRequest, Draws } from "./draws.ts";
import type { MonitoredApplication } from "./monitor.ts";

/** The user's workload is at fault, and not the application. */
export class WorkloadError extends CommandFailure {
  constructor({ name }: ModuleApi, what: string) {
    super("usage", `the workload of "${name}" ${what}`);
  }
}

export interface SourceOptions {
  /** The funded ones, which a workload gets. There is at least one. */
  readonly accounts: readonly string[];
  /** Those that drawn operations begin with. Left out: all. */
  readonly drawnAccounts?: readonly string[];
  /** Whether the chain takes operations of this account. Left out: only of `accounts`, since a cluster checks signatures. */
  readonly canSend?: (account: string) => boolean;
  /** An operation is drawn as often as it is listed. Left out: each once. */
  readonly layouts?: readonly Layout[];
  /** That the workload is asked rather than an operation drawn. */
  readonly workloadChance?: number;
}

export type NextOperation = WorkloadOperation & { readonly isDrawn: boolean };

const WORKLOAD_CHANCE = 0.6;
/** That a variant is sent before an operation of the workload. It is nearly valid, so it passes the checks that a drawn one fails. */
const VARIANT_CHANCE = 0.15;
const RESULT_LENGTH_MAX = 64;
/** The workload is not asked while so many of its operations wait for their senders' turns. */
const WAITING_MAX = 256;
/** In one call. It ends a loop that draws until it finds what does not exist. */
const RANDOM_CALLS_MAX = 100_000;

export class OperationSource {
  readonly draws: Draws;
  readonly #application: MonitoredApplication;
  readonly #options: Required<SourceOptions>;
  readonly #waiting: WorkloadOperation[] = [];
  #memory: { readonly value: unknown } | undefined;

  /** The application must declare an operation. */
  constructor(application: MonitoredApplication, options: SourceOptions) {
    this.#application = application;
    const { accounts, drawnAccounts = accounts, canSend = (account) => accounts.includes(account) } = options;
    const defaults = { layouts: Object.values(application.api.operations), workloadChance: WORKLOAD_CHANCE, drawnAccounts, canSend };
    this.#options = { ...defaults, ...options };
    this.draws = new Draws(application.api, { accounts: drawnAccounts, canSend });
  }

  /** Throws WorkloadError. */
  next(request: DrawRequest): NextOperation {
    const next = this.choose(request);
    this.draws.note(this.#application.api.operations[next.operation] as Layout, next.input, next.sender);
    return next;
  }

  /** `next` for a caller that tells `draws` what it sends. `workloadStream` gives the random numbers for a call of the workload. */
  choose(request: DrawRequest & { readonly workloadStream?: () => Stream }): NextOperation {
    const { stream, sender, workloadStream = () => stream } = request;
    const { chaos } = this.#application;
    const findDue = (): number => this.#waiting.findIndex((each) => each.sender === (sender ?? each.sender));
    const mayAsk = chaos?.workload !== undefined && findDue() < 0 && this.#waiting.length < WAITING_MAX;
    if (mayAsk && stream.chance(this.#options.workloadChance)) this.#waiting.push(...this.ask({ ...request, stream: workloadStream() }));
    const due = this.#waiting[findDue()];
    const own = due !== undefined && !stream.chance(VARIANT_CHANCE) ? this.#waiting.splice(findDue(), 1)[0] : undefined;
    const next = own ?? (due === undefined ? this.draws.draw(stream.pick(this.#options.layouts), request) : this.draws.vary(due, request));
    return { ...next, isDrawn: own === undefined };
  }

  /** The state may name an owner that the run cannot sign for, so such an operation is left out. */
  ask({ stream, state: { height, timeMs, tables, db } }: DrawRequest): readonly WorkloadOperation[] {
    const { api, chaos } = this.#application;
    // No state has been read yet.
    if (api.database !== undefined && db === NO_DATABASE) return [];
    const accounts = [...this.#options.accounts] as [AccountId, ...AccountId[]];
    let result: unknown;
    try {
      this.#memory ??= { value: chaos?.memory?.() };
      result = chaos?.workload?.({ random: randomOf(stream), accounts, height, timeMs, tables, db, memory: this.#memory.value });
    } catch (error) {
      throw new WorkloadError(api, `threw at height ${height}: ${describeThrow(error)}`);
    }
    if (!Array.isArray(result))
      throw new WorkloadError(api, "must return an array of { sender, operation, input }, which may be empty. It is called again for more");
    if (result.length > RESULT_LENGTH_MAX)
      throw new WorkloadError(
        api,
        `returned ${result.length} operations, and may return ${RESULT_LENGTH_MAX}. It is called again for more`,
      );
    return Array.from(result, (given) => readOperation(api, given)).filter(({ sender }) => this.#options.canSend(sender));
  }
}

/** Returns a copy with the declared fields alone. */
function readOperation(api: ModuleApi, given: unknown): WorkloadOperation {
  if (!isRecord(given)) throw new WorkloadError(api, `returned ${typeof given} in place of { sender, operation, input }`);
  const { sender, operation, input } = given;
  const layout = Object.values(api.operations).find(({ name }) => name === operation);
  if (layout === undefined) throw new WorkloadError(api, `returned an operation that is none of ${Object.keys(api.operations).join(", ")}`);
  if (t.account.check(sender) !== undefined)
    throw new WorkloadError(api, `returned ${layout.name} with a sender that is no account; take one of accounts`);
  const error = layout.check(input);
  if (error !== undefined) throw new WorkloadError(api, `returned ${layout.name} with a wrong input: ${error}`);
  const copy = decodePayload(layout, encodePayload(layout, input as WorkloadOperation["input"])) as WorkloadOperation["input"];
  return { sender: sender as AccountId, operation: layout.name, input: copy };
}

function randomOf(stream: Stream): Random {
  let calls = 0;
  const counted = (): Stream => {
    if (++calls > RANDOM_CALLS_MAX)
      throw new RangeError(`it has drawn ${RANDOM_CALLS_MAX} random values in one call, so a loop does not end`);
    return stream;
  };
  return {
    between(min, max) {
      if (!Number.isSafeInteger(min) || !Number.isSafeInteger(max) || min > max)
        throw new RangeError(`random.between takes two whole numbers, the lower one first, not ${min} and ${max}`);
      return counted().between(min, max);
    },
    chance: (probability) => counted().chance(probability),
    pick: <Item>(items: readonly Item[]) => counted().pick(items),
    hash: () => toHex(counted().bytes(32)),
  };
}
