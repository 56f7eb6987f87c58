/** The auditor's options, the types of trace events that it observes, and the invariants that it checks. */

import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ChainId } from "../../types/ids.ts";
import type { CheckedCluster, Invariant } from "../checks/checker.ts";
import { usesSealingKey } from "../modules/declared.ts";
import type { Tally } from "../modules/tally.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { ModelHooks } from "./module_model.ts";
import type { SealedTruths } from "./sealed_truths.ts";

export interface AuditorOptions {
  readonly cluster: CheckedCluster;
  readonly scenario: Scenario;
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  readonly modules: readonly ModelHooks[];
  /** The plaintext of sealed transactions. Needed if the scenario seals. */
  readonly truths?: SealedTruths;
  /** An observer's DKG state at genesis. Needed on a chain that seals and changes its validator set. */
  readonly keygen?: Keygen | undefined;
  /** Counts the results of declared modules' operations. */
  readonly tally?: Tally | undefined;
  /** True if `answered` is recorded when the client receives the response. Responses are then not compared with the validator's height. */
  readonly answersAreLate?: boolean;
}

export const INTERESTS = [
  "submitted",
  "answered",
  "dropped",
  "signedProposal",
  "bidMade",
  "keyLive",
  "saved",
  "executed",
  "finalized",
  "started",
  "stopped",
  "fault",
  "phase",
  "refusedStart",
  "halted",
] as const;

export const AUDITED = [
  "determinism",
  "application",
  "outcomes",
  "bonds",
  "conservation",
  "executedOnce",
  "everyTransactionAnswered",
] as const satisfies readonly Invariant[];
export type Audited = (typeof AUDITED)[number];

/** Whether the state root depends on the key generation, so that the auditor needs `keygen`. */
export const followsKeygen = (scenario: Scenario, modules: AuditorOptions["modules"]): boolean =>
  scenario.sealing !== undefined && (scenario.members !== undefined || usesSealingKey(scenario, modules));
