/** All planted bugs. The simulator is measured by how many it finds, and how fast. A survivor shows a gap in checkers, workload or
 *  faults, and is never a reason to weaken the bug. */

import type { Mutant } from "./mutant.ts";
import { ADMISSION_MUTANTS } from "./table_admission.ts";
import { BOUNDARY_MUTANTS } from "./table_boundaries.ts";
import { BUILDER_MUTANTS } from "./table_builders.ts";
import { CATCH_UP_MUTANTS } from "./table_catch_up.ts";
import { CERTIFICATE_MUTANTS } from "./table_certificates.ts";
import { CLIENT_MUTANTS } from "./table_client.ts";
import { DOUBLE_SIGN_CHECK_MUTANTS } from "./table_double_sign_check.ts";
import { EPOCH_RULES_MUTANTS } from "./table_epoch_rules.ts";
import { EPOCH_MUTANTS } from "./table_epochs.ts";
import { FAST_VOTE_MUTANTS } from "./table_fast_votes.ts";
import { KEEP_MUTANTS } from "./table_keeps.ts";
import { LEDGER_MUTANTS } from "./table_ledger.ts";
import { LINK_MUTANTS } from "./table_links.ts";
import { OPENING_MUTANTS } from "./table_opening.ts";
import { ORDER_LINK_MUTANTS } from "./table_order_links.ts";
import { PERSISTENCE_MUTANTS } from "./table_persistence.ts";
import { REPLICA_MUTANTS } from "./table_replica.ts";
import { RESHARING_MUTANTS } from "./table_resharing.ts";
import { SEALED_LANE_MUTANTS } from "./table_sealed_lane.ts";
import { SHARED_CHECK_MUTANTS } from "./table_shared_checks.ts";
import { SIGNATURE_TABLE_MUTANTS } from "./table_signature_tables.ts";
import { SIGNING_MUTANTS } from "./table_signing.ts";
import { SLASHING_MUTANTS } from "./table_slashing.ts";
import { SNAPSHOT_MUTANTS } from "./table_snapshots.ts";
import { URGENT_MUTANTS } from "./table_urgent.ts";
import { VERDICT_MUTANTS } from "./table_verdicts.ts";
import { PROPOSAL_MUTANTS, VIEW_MUTANTS, VOTE_MUTANTS } from "./table_views.ts";

const OWN_MUTANTS: readonly Mutant[] = [
  ...SIGNING_MUTANTS,
  ...PERSISTENCE_MUTANTS,
  ...DOUBLE_SIGN_CHECK_MUTANTS,
  ...CERTIFICATE_MUTANTS,
  ...PROPOSAL_MUTANTS,
  ...VIEW_MUTANTS,
  ...VOTE_MUTANTS,
  ...REPLICA_MUTANTS,
  ...VERDICT_MUTANTS,
  ...SHARED_CHECK_MUTANTS,
  ...SIGNATURE_TABLE_MUTANTS,
  ...URGENT_MUTANTS,
  ...ADMISSION_MUTANTS,
  ...CATCH_UP_MUTANTS,
  ...SNAPSHOT_MUTANTS,
  ...BOUNDARY_MUTANTS,
  ...LEDGER_MUTANTS,
  ...SEALED_LANE_MUTANTS,
  ...OPENING_MUTANTS,
  ...BUILDER_MUTANTS,
  ...CLIENT_MUTANTS,
  ...ORDER_LINK_MUTANTS,
  ...SLASHING_MUTANTS,
  ...EPOCH_MUTANTS,
  ...LINK_MUTANTS,
  ...EPOCH_RULES_MUTANTS,
  ...RESHARING_MUTANTS,
  ...FAST_VOTE_MUTANTS,
  ...KEEP_MUTANTS,
];

type WithMutants = readonly { readonly mutants?: readonly Mutant[] }[];

/** The planted bugs of engine, ledger and client, followed by those of the modules. */
export function mutantsOf(modules: WithMutants): readonly Mutant[] {
  return [...OWN_MUTANTS, ...modules.flatMap(({ mutants = [] }) => mutants)];
}

export function findMutant(name: string, modules: WithMutants): Mutant | undefined {
  return mutantsOf(modules).find((mutant) => mutant.name === name);
}
