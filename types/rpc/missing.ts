/** CL51: what a 404 names as missing. Only such a name says anything about the chain. */

/** What the chain can lack, each with how a node's message about it begins. Nodes up to release 0.7.0 send only the message. */
const MESSAGE_STARTS = {
  ledger: ["this chain has no modules", "this chain's application has no "],
  markets: ["this chain has no markets"],
  shards: ["this chain has no shards"],
  members: ["the validator set of this chain is fixed"],
  market: ["there is no such market", "there is no such perpetual"],
  subaccount: ["there is no such subaccount"],
  agent: ["this account is nobody's agent"],
  order: ["this node knows no such order"],
  route: ["nothing answers "],
} as const;

/** All but "route" are things that the chain does not have. "route" means that the node's release or role lacks the route. */
export type Missing = keyof typeof MESSAGE_STARTS;

export const MISSING_NAMES = Object.keys(MESSAGE_STARTS) as readonly Missing[];

/** The code of a gateway for a route that it does not pass on. */
export const NOT_SERVED = "notServed";

/** Undefined if the error names nothing that this release knows. */
export function missingOf(error: { readonly missing?: string | undefined; readonly message?: string | undefined }): Missing | undefined {
  const { missing, message = "" } = error;
  if (missing !== undefined) return MISSING_NAMES.find((name) => name === missing);
  return MISSING_NAMES.find((name) => MESSAGE_STARTS[name].some((start) => message.startsWith(start)));
}
