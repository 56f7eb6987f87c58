/** What the auditor is given, and what it hears. */

import type { Keygen } from "../../engine/sealing/keygen/interface.ts";
import type { ModuleState } from "../../ledger/modules/interface.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { ChainId } from "../../types/ids.ts";
import type { CheckedCluster } from "../checks/checker.ts";
import type { Scenario } from "../scenario/manifest.ts";
import type { ModelHooks } from "./module_model.ts";
import type { SealedTruths } from "./sealed_truths.ts";

export interface AuditorOptions {
  readonly cluster: CheckedCluster;
  readonly scenario: Scenario;
  readonly genesis: Genesis;
  readonly chainId: ChainId;
  readonly modules: readonly (ModelHooks & { readonly state: ModuleState })[];
  /** What clients sealed; left out where nothing is sealed. */
  readonly truths?: SealedTruths;
  /** An observer's, at genesis. Needed on a chain that has members and seals. */
  readonly keygen?: Keygen | undefined;
  /** `answered` is told when the client has the answer, a while after the validator gave it: it is not compared with where the validator stands. */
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
  "finalized",
  "started",
  "stopped",
  "fault",
  "phase",
  "refusedStart",
  "halted",
] as const;
