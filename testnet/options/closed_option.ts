/** The option `--closed` of `testnet up`, `testnet export` and `network init`, and who dials whom in that layout (TN45). */

export interface ClosedChoice {
  /** Whether the validators are closed, and each has a full node. Default: no. */
  readonly isClosed?: boolean | undefined;
}

export const CLOSED_OPTION = {
  closed: { type: "boolean", about: "validators admit no strangers, and each gets a full node (f0, f1, …) for clients and other nodes" },
} as const;

export const closedOf = ({ closed }: { readonly closed?: boolean | undefined }): ClosedChoice =>
  closed === true ? { isClosed: true } : {};

/** As many addresses as a list of the configuration takes. */
const LISTED_MAX = 16;

/** The full nodes that the node at this position lists: the one of the same position, then the following ones. */
export const listedBy = <Node>(position: number, fullNodes: readonly Node[]): readonly Node[] =>
  [...fullNodes.slice(position), ...fullNodes.slice(0, position)].slice(0, LISTED_MAX);
