/** SIM10: validators with a remote signer and two nodes. The second nodes are numbered after the builders. */

/** kill, freeze: the active node. isolate: it reaches nobody. partition: it reaches only its signer. hungDisk: its next write does not end.
 *  wrongClock: its wall clock is a minute behind. stuckWorkers: it gets no transactions from peers. splitBrain: its reports are lost, and
 *  it goes on as the validator whatever the signer says. killSigner: between the next write and its answers. signerPowerCut: during the
 *  next write, which is lost. conflicts: the active node also asks for signatures that would be evidence. handover: RS14.
 *  hostile: the active node asks for votes and proposals that no honest one would, and is then shut out (RS16). lose: the active
 *  node reaches only its signer and other such nodes, and dies for good within 200 ms, with its disk (RS19). stuckLedger: its ledger's
 *  thread, which needs `protocol.ledgerMs`, does not reply. */
export const SIGNER_FAULTS = [
  "kill",
  "freeze",
  "isolate",
  "partition",
  "hungDisk",
  "wrongClock",
  "stuckWorkers",
  "splitBrain",
  "killSigner",
  "signerPowerCut",
  "conflicts",
  "handover",
  "hostile",
  "lose",
  "stuckLedger",
] as const;
export type SignerFaultType = (typeof SIGNER_FAULTS)[number];

/** RS13: the time from a fault until the other node votes, at round trips of up to 300 ms. A node with stuck workers may still give a
 *  view up, and the next leader may be down, so two views can have to time out. */
export const TAKEOVER_MS_MAX: Readonly<Partial<Record<SignerFaultType, number>>> = {
  kill: 5_000,
  freeze: 5_000,
  isolate: 5_000,
  partition: 5_000,
  hungDisk: 5_000,
  splitBrain: 5_000,
  handover: 5_000,
  stuckWorkers: 10_000,
};

export interface SignerFault {
  readonly type: SignerFaultType;
  readonly validator: number;
  readonly atMs: number;
  /** It ends with the fault phase at the latest. */
  readonly forMs?: number;
  /** SC15: the run is conclusive even if the fault has no effect. */
  readonly isOptional?: true;
}

export interface SignersPlan {
  readonly validators: readonly number[];
  readonly faults: readonly SignerFault[];
  /** The run fails unless the other node works in time after each fault of the active one, and a handover loses at most one view. */
  readonly expectTakeover?: boolean;
  /** The run fails unless each cause of RS12 to RS14 moves the lease in time, and nothing else does. */
  readonly expectLease?: boolean;
}

interface Nodes {
  readonly weights: readonly number[];
  readonly builders?: readonly unknown[];
  readonly signers?: SignersPlan;
}

const firstStandbyOf = ({ weights, builders }: Nodes): number => weights.length + (builders?.length ?? 0);

export const hasSigner = ({ signers }: Pick<Nodes, "signers">, validator: number | undefined): boolean =>
  validator !== undefined && signers?.validators.includes(validator) === true;

/** The validator whose node this is; undefined for a builder's. */
export function validatorOfNode(nodes: Nodes, node: number): number | undefined {
  return node < nodes.weights.length ? node : nodes.signers?.validators[node - firstStandbyOf(nodes)];
}

/** One node, or two with a signer. */
export function nodesOfValidator(nodes: Nodes, validator: number): readonly number[] {
  const position = nodes.signers?.validators.indexOf(validator) ?? -1;
  return position < 0 ? [validator] : [validator, firstStandbyOf(nodes) + position];
}
