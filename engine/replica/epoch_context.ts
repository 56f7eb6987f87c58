/** The replica's state for one epoch: the validator set, our index, and the consensus core, which knows only this epoch. The next epoch
 *  replaces all of it (E8); blocks, transactions and peers are kept. */

import { isBlockJustified, isFinalityProven } from "../../consensus/certificate_check.ts";
import { createConsensus } from "../../consensus/core.ts";
import type { EpochStart } from "../../consensus/epoch_start.ts";
import type { Consensus, RecoveredConsensus } from "../../consensus/interface.ts";
import type { TimeFloor } from "../../consensus/time_floor.ts";
import type { ApplicationView } from "../../types/application_view.ts";
import type { BlsBackend, VerifyEd25519 } from "../../types/backends.ts";
import type { Block } from "../../types/blocks/block.ts";
import type { ValidatorIndex } from "../../types/ids.ts";
import type { SigningDomain } from "../../types/votes/signing.ts";
import type { ValidatorSetContext } from "../../types/votes/validator_set.ts";
import type { Certificate } from "../../types/votes/vote.ts";
import type { ReplicaConfig } from "./config.ts";

export interface EpochMembership {
  readonly domain: SigningDomain;
  readonly validators: ValidatorSetContext;
  /** Our validator index; undefined for an observer. */
  readonly self: ValidatorIndex | undefined;
  /** Undefined: the epoch begins with genesis. */
  readonly start: EpochStart | undefined;
}

export interface EpochContext extends EpochMembership {
  readonly config: ReplicaConfig;
  readonly consensus: Consensus;
  readonly isFinalityProven: (certificate: Certificate) => boolean;
  /** Verifies the signature, the parent's certificate and the shape of the justification, none of which the block's hash covers. */
  readonly isJustified: (block: Block) => boolean;
}

export function createEpochContext(
  parts: {
    readonly bls: BlsBackend;
    readonly verifyEd25519: VerifyEd25519;
    readonly config: ReplicaConfig;
    readonly ledger: { readonly view: ApplicationView };
    readonly timeFloor: TimeFloor;
    readonly resumesSigning?: boolean;
  },
  membership: EpochMembership,
  recovered: RecoveredConsensus,
): EpochContext {
  const { bls, verifyEd25519 } = parts;
  const config = membership.self === undefined ? observerConfig(parts.config) : parts.config;
  const context = { ...membership, bls, verifyEd25519 };
  return {
    ...membership,
    config,
    consensus: createConsensus({
      ...context,
      config: config.consensus,
      recovered: membership.start === undefined ? recovered : ofEpoch(recovered, membership.domain),
      resumesSigning: parts.resumesSigning,
      timeFloor: parts.timeFloor,
      fastFromHeight: () => parts.ledger.view.query("fastFromHeight"),
      changesAt: (height) => parts.ledger.view.query("changesAt", height),
    }),
    isFinalityProven: (certificate) => isFinalityProven(certificate, context),
    isJustified: (block) => isBlockJustified(block, context),
  };
}

/** Restricts recovered state to this epoch: of earlier ones the core sees only the block that it starts from. */
function ofEpoch(recovered: RecoveredConsensus, { epoch }: SigningDomain): RecoveredConsensus {
  const { finalCertificate, recentFinalHeaders } = recovered;
  return {
    ...recovered,
    finalCertificate: finalCertificate?.ballot.epoch === epoch ? finalCertificate : undefined,
    recentFinalHeaders: recentFinalHeaders.filter((header) => header.epoch === epoch),
  };
}

function observerConfig(config: ReplicaConfig): ReplicaConfig {
  return { ...config, bodyGraceMs: config.observerGraceMs, bodyRetryMs: config.observerGraceMs };
}
