/** Clients whose calls are recorded, and the checkers of their history. They come from `runScenario` (CF22), or from the
 *  consistency workload. */

import type { Checker } from "../../../chaos/history/checker.ts";
import type { FieldsOf } from "../../../chaos/history/edn.ts";
import type { Act, EndedCall } from "../../../chaos/history/recorder.ts";
import type { Stream } from "../../../chaos/trace/streams.ts";
import type { FaultEffects } from "../../../chaos/verdict/verdict.ts";
import type { Account } from "../../../client/keys.ts";
import type { AccountId, ChainId } from "../../../types/ids.ts";

/** It can be passed to `createClient` as it is. */
export interface FundedAccount extends Account {
  readonly id: AccountId;
  readonly seed: Uint8Array;
}

/** The chain of a scenario. Of several clusters, it is the first. */
export interface ScenarioCluster {
  /** The validators' RPC URLs, by index. They stay across restarts, and a partition cuts no client off from them. */
  readonly urls: readonly string[];
  readonly builderUrls: readonly string[];
  readonly chainId: ChainId;
  /** 64 accounts with the assets 1 and 2, which the scenario's own load does not use. Fees are paid in asset 1. */
  readonly accounts: readonly FundedAccount[];
  /** In a consortium: each node's own account, by index. `accounts[i]` is then a writer of founder i mod their number. */
  readonly members: readonly FundedAccount[];
  /** Aborts when all clients have returned, or must return. */
  readonly signal: AbortSignal;
}

export interface ClientContext extends ScenarioCluster {
  /** The client's position in `clients`. */
  readonly index: number;
  /** `accounts[index]`. */
  readonly account: FundedAccount;
  /** Follows from the scenario's seed and `index`. */
  readonly random: Stream;
  /** True until the client has made four calls after the heal, and every client and kind of call has had a result there. */
  readonly isRunning: () => boolean;
  /** Whether all faults have ended. */
  readonly isHealed: () => boolean;
  /** Runs `act` and records it, one call at a time. The outcome is ok if it returns, failed if it returns `failed(reason)`, and unknown if
   *  it throws or misses its deadline. None of these rejects, but a failed assertion in `act` is a violation. Input and output must be
   *  plain data. */
  readonly call: <Input, Output>(name: string, input: Input, act: Act<Output>) => Promise<EndedCall<Input, Output>>;
}

export type ScenarioClient = (context: ClientContext) => Promise<void>;

export interface ClientSuite {
  readonly clients: readonly ScenarioClient[];
  /** By the names of their checks. */
  readonly checkers: Readonly<Record<string, Checker>>;
  readonly setUp?: ((cluster: ScenarioCluster) => unknown) | undefined;
  readonly pauseMsMax: number;
  readonly callDeadlineMs: number;
  readonly fieldsOf?: FieldsOf;
  /** The effects of faults that the clients make themselves. */
  readonly countFaults?: () => readonly FaultEffects[];
}

export const CLIENTS_MAX = 64;
