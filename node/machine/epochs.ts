/** The extra state of a node for changes of the validator set: the epoch state machine, the link numbers, and its own keys. */

import { createEd25519Signer } from "../../crypto/ed25519_sodium.ts";
import { createEpochMachine, type EpochMachine, epochParametersOf } from "../../engine/replica/epochs/epoch_machine.ts";
import type { EpochOptions, OwnKeys } from "../../engine/replica/epochs/epochs.ts";
import { storedViolationReports } from "../../engine/replica/epochs/report_flow.ts";
import type { Custody } from "../../engine/sealing/keygen/interface.ts";
import type { Store } from "../../storage/interface.ts";
import type { ApplicationView } from "../../types/application_view.ts";
import type { BoundaryProof } from "../../types/blocks/boundary.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { Epoch } from "../../types/ids.ts";
import type { SlashRecord } from "../../types/members/member_table.ts";
import { ANY_STORE, type Member } from "../../types/members/members.ts";
import type { ValidatorSet } from "../../types/votes/validator_set.ts";
import type { NodeIdentity } from "../config/identity.ts";
import type { RemoteSigner } from "../lease/interface.ts";
import { createNumberBook, type NumberBook } from "../network/validator_numbers.ts";

export interface NodeEpochs extends EpochOptions {
  readonly links: NumberBook;
  /** True until genesis, the configuration or an upgrade plan gives the chain members. */
  readonly isFixed: boolean;
}

/** Undefined while the validator set is fixed. */
export const unlessFixed = (epochs: NodeEpochs | undefined): NodeEpochs | undefined => (epochs?.isFixed ? undefined : epochs);

/** Creates the epoch state machine at genesis. Undefined if the application's validator set can never change. */
export function startEpochMachine(application: ApplicationView, genesis: Genesis, custody?: Custody): EpochMachine | undefined {
  if (!application.takesCandidates) return undefined;
  const { epoch, validators, timeMs } = genesis;
  return createEpochMachine({ genesis: { epoch, validators }, timeMs, parameters: epochParametersOf(application), custody });
}

/** `machine` must already be at the final head. */
export function createNodeEpochs(
  machine: EpochMachine | undefined,
  parts: {
    readonly identity: NodeIdentity;
    readonly application: ApplicationView;
    readonly genesis: ValidatorSet;
    readonly store: Pick<Store, "boundary" | "id" | "evidence">;
    readonly remoteSigner: Pick<RemoteSigner, "store"> | undefined;
  },
): NodeEpochs | undefined {
  if (machine === undefined) return undefined;
  const { identity, application, genesis, store, remoteSigner } = parts;
  const { keys } = identity;
  const localId = store.id();
  const own = {
    ...identity.publicKeys,
    /** RS5: a remote signer owns the id, which is `ANY_STORE` until the node has reached it. */
    get store() {
      return remoteSigner === undefined ? localId : (remoteSigner.store ?? ANY_STORE);
    },
    sign: keys && createEd25519Signer(keys.ed25519Seed),
  };
  const links = createNumberBook({ genesis, machine, boundaryOf: (epoch) => store.boundary(epoch) });
  return {
    machine,
    links,
    own: identity.isValidator ? own : undefined,
    violationReports: storedViolationReports(store, genesis),
    get isFixed() {
      return application.query("candidates").activation === undefined;
    },
  };
}

/** The state of a validator set that can change. */
export interface EpochsCore {
  readonly machine: Pick<EpochMachine, "state" | "next" | "validators">;
  /** The candidates after the last executed block. */
  readonly members: readonly Member[];
  readonly convictions: readonly SlashRecord[];
  /** Undefined: this node follows the chain and never signs. */
  readonly own: Omit<OwnKeys, "sign"> | undefined;
  boundary(epoch: Epoch): BoundaryProof | undefined;
}
