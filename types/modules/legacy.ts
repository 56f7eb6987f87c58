/** Where a module that is older than the module tree stands in the released formats (L28). New modules have no such placement. */

/** The depths of the tables under the two fields that belong to modules. Released proofs and manifests fix them. */
export const FIELD_DEPTHS = { builders: [16], markets: [16, 16, 26, 28, 22, 28] } as const;

export interface LegacyPlacement {
  /** UP11: the module also runs the versions up to this one, on the same tables. Left out: only the declared version. */
  readonly versionLatest?: number;
  /** The version that a module with this one in its `needs` requires. */
  readonly serviceVersion?: number;
  /** The field of the state root that holds the module's tables. Left out: the module has no tables. */
  readonly field?: keyof typeof FIELD_DEPTHS;
  /** While the module is active, the kernel keeps the history of events and receipts in the last field of the root (X59). */
  readonly keepsHistory?: boolean;
  /** The first bytes of the module's 64-byte operations. */
  readonly operationKinds: readonly number[];
  /** The first bytes of the module's own kinds of transaction. */
  readonly transactionKinds: readonly number[];
  /** GW1: both lists by the names that `gas` uses. */
  readonly operationNames?: Readonly<Record<string, number>>;
  readonly transactionNames?: Readonly<Record<string, number>>;
  /** By name, the module's result codes below 128. They are unique among the kernel and all modules. */
  readonly codes: Readonly<Record<string, number>>;
}
