/** What the status of a testnet shows of a validator with a signer. */

export interface SignerRow {
  readonly validator: number;
  /** The state of the signer's process. */
  readonly signer: string;
  /** The node that the validator's index names comes first. */
  readonly nodes: readonly SignerNodeRow[];
}

export interface SignerNodeRow {
  readonly name: string;
  /** The state of its process. */
  readonly state: string;
  /** As in its `/v1/status`. Null while it does not respond. */
  readonly role: string | null;
  readonly finalHeight: number | null;
  readonly rpc: string | null;
  /** The path of its configuration. */
  readonly config: string;
}

const ROLES: Readonly<Record<string, string>> = { standby: "the standby", waiting: "catching up", unreachable: "without its signer" };

export function describeSignerRow({ validator, signer, nodes }: SignerRow): string {
  const parts = nodes.map(({ name, state, role }) => `node ${name} is ${role === null ? state : (ROLES[role] ?? role)}`);
  return `signer${validator} is ${signer}: ${parts.join(", ")}`;
}
