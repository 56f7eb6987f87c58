/** TN60: the words for a group of a testnet's validators, in `testnet status` and in the dashboard's console. */

export const STANDING_WORDS = { voting: "has a quorum", stalled: "connected, but stalled", lacking: "no quorum" } as const;

/** stalled: enough validators run and reach each other, and yet nothing becomes final, as when their links lose most messages. */
export function standingOf(group: { readonly hasQuorum: boolean }, testnet: { readonly isFinal: boolean }): keyof typeof STANDING_WORDS {
  if (!group.hasQuorum) return "lacking";
  return testnet.isFinal ? "voting" : "stalled";
}
