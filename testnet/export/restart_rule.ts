/** The rule for rolling restarts where the engine cannot enforce it, as systemd and Compose know nothing of other hosts (Z20). */

import type { PlacedValidator } from "./placement.ts";

/** A comment with the commands that restart this validator by `restart`. Empty for a full node. */
export function restartRuleOf({ isFullNode, rpcPort }: Pick<PlacedValidator, "isFullNode" | "rpcPort">, restart: string): string {
  if (isFullNode) return "";
  return `# Restart one validator at a time, only if the others are a quorum, and wait until it votes again:
#   curl -fsS 127.0.0.1:${rpcPort}/restartable && ${restart} &&
#     curl -fsS --retry 120 --retry-delay 1 --retry-all-errors 127.0.0.1:${rpcPort}/voting
`;
}
