/** The state side of a module with a `legacy` placement (L28): one that the released genesis, root and wire formats already have a place for.
 *  Such a module lays out its own tables, and a node's configuration may activate it. */

import type { ParseResult } from "../../types/application.ts";
import type { BlsBackend, VerifyEd25519 } from "../../types/backends.ts";
import type { Genesis } from "../../types/genesis.ts";
import type { AccountId, ChainId } from "../../types/ids.ts";
import type { ShardThreads } from "../../types/markets/shard_port.ts";
import type { CostFigures, FixedTable } from "../tables/table_costs.ts";
import type { ModuleStore } from "./hooks.ts";
import type { KernelState } from "./kernel_state.ts";

export interface Activation<Parameters = unknown> {
  /** The first height with the module; 0 is genesis. */
  readonly fromHeight: number;
  readonly parameters: Parameters;
}

export interface PlannedActivation<Parameters = unknown> extends Activation<Parameters> {
  readonly version: number;
}

/** Activations from a node's configuration, by module name. All nodes of a chain must configure the same. */
export type Switches = Readonly<Record<string, Activation | undefined>>;

/** Signature checks for modules that verify keys. */
export interface CryptoBackends {
  readonly bls: Pick<BlsBackend, "verify" | "verifyPossession" | "verifyAggregate">;
  readonly verifyEd25519: VerifyEd25519;
}

export interface LegacyContext<Parameters> {
  readonly state: KernelState;
  readonly genesis: Genesis;
  /** What genesis or the configuration says. Undefined: neither activates the module. */
  readonly configured: Activation<Parameters> | undefined;
  /** UP9, UP11: what an applied plan says. It can change while the module is open, whose `start` is then called again. */
  planned(): PlannedActivation<Parameters> | undefined;
  readonly backends: CryptoBackends | undefined;
  readonly shardThreads: ShardThreads | undefined;
}

/** The accounts in the fee asset that a module needs at genesis. */
export interface GenesisAccounts {
  /** Genesis may not give this account a balance or a role. */
  readonly reserved?: AccountId | undefined;
  /** Genesis opens this account, and every snapshot must contain it (L12). */
  readonly system?: AccountId | undefined;
  /** Genesis opens an account for the Ed25519 key of each validator. */
  readonly opensValidators?: boolean;
}

export interface LegacyState<Parameters = unknown> {
  /** A resident module is open on every chain and at every height, so that it can refuse its own kinds while it is inactive. */
  readonly isResident: boolean;
  /** Undefined: the chain does not begin with the module. */
  parametersIn(genesis: Genesis): Parameters | undefined;
  /** UP9: the genesis as if it had begun with the parameters that a plan gives. Undefined: they do not decode. */
  withPlanned(genesis: Genesis, parameters: Uint8Array): Genesis | undefined;
  accountsIn(genesis: Genesis): GenesisAccounts;
  /** Returns a key of `genesisHint`, or what `findReservedError` returned for one of the module's accounts. */
  findGenesisError?(genesis: Genesis, findReservedError: (account: string) => string | undefined): string | undefined;
  /** By error, what the author of the genesis should change. */
  readonly genesisHint?: Readonly<Record<string, string>>;
  /** RW1: who pays for the rows of its tables. */
  tablesOf?(figures: CostFigures): readonly FixedTable[];
  /** L11: by the first byte, for its own kinds of transaction. They never throw, and read no state. */
  parsersOf?(chainId: ChainId): ReadonlyMap<number, (bytes: Uint8Array) => ParseResult>;
  /** Creates empty tables. It must not read the state, which may not be loaded yet. */
  open(context: LegacyContext<Parameters>): ModuleStore;
}
