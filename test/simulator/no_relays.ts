/** A script for `runScenario` that drops the copies of LT8, so that a withheld block has to be fetched, as a large one has. */

export function withoutRelays({ hooks }) {
  hooks.filter = ({ from, message }) => message.type !== "proposal" || message.proposal.header.proposer === from;
  return () => undefined;
}
