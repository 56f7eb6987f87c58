/** Checks the `peers` of a configuration against the genesis. A validator signs only after it has had direct links with a quorum (R16), so
 *  a network whose validators list too few peers can stay at height 0 although all of them run. */

import { usageFailure } from "../../command/failure.ts";
import type { Genesis } from "../../types/genesis.ts";
import { isQuorum } from "../../types/votes/validator_set.ts";
import type { NodeConfig, PeerConfig } from "./config.ts";

/** The validator index of a peer on a chain whose set is fixed. Throws CommandFailure "usage" if the configuration names none. */
export function requireValidatorIndex({ validator, addresses }: PeerConfig): number {
  if (validator !== undefined) return validator;
  const upgraded = 'if an upgrade plan has activated members, set "upgradedChain": true';
  throw usageFailure(
    `configuration: the validators of this chain never change; name the one at ${addresses[0]} by "validator"; ${upgraded}`,
  );
}

export interface PeerSetting {
  readonly peers: readonly PeerConfig[];
  readonly validators: readonly Pick<Genesis["validators"][number], "weight">[];
  /** Undefined for a node that is no validator of the genesis. */
  readonly self: number | undefined;
  /** Whether the validator set can change. */
  readonly hasMembers: boolean;
  readonly closed?: NodeConfig["closed"];
}

/** Throws CommandFailure "usage" for peers with which the node would not start. */
export function peerWarningsOf(setting: PeerSetting): readonly string[] {
  const { peers, validators, self, hasMembers } = setting;
  const indices = peers.flatMap((peer) => (hasMembers || self === undefined ? (peer.validator ?? []) : requireValidatorIndex(peer)));
  const listed = [...new Set(indices)].sort((left, right) => left - right);
  const unknown = listed.filter((index) => index >= validators.length);
  const others = listed.filter((index) => index < validators.length && index !== self);
  const warnings: string[] = [];
  if (unknown.length > 0)
    warnings.push(`"peers" names ${nameAll(unknown)}, but the genesis has only validators 0 to ${validators.length - 1}`);
  if (self !== undefined) return [...warnings, ...quorumWarnings(setting, others)];
  if (peers.length > 0 || (setting.closed?.ownNodes.length ?? 0) > 0) return warnings;
  return ['"peers" is empty, so this node connects to nobody; list at least one validator, unless closed ones list this node'];
}

function quorumWarnings({ validators, self, hasMembers }: PeerSetting, others: readonly number[]): readonly string[] {
  const all = validators.map((_, index) => index);
  const missing = all.filter((index) => index !== self && !others.includes(index));
  const weightOf = (indices: readonly number[]): number => indices.reduce((sum, index) => sum + (validators[index]?.weight ?? 0), 0);
  const total = weightOf(all);
  const reached = total - weightOf(missing);
  if (isQuorum(reached, total)) return [];
  const lack =
    `"peers" cannot make a quorum: this validator and those that it lists have weight ${reached} of ${total}, ` +
    `and a quorum needs ${Math.floor((2 * total) / 3) + 1}.`;
  const advice = `Add the ${missing.length === 1 ? "address" : "addresses"} of ${nameAll(missing)}.`;
  const onChain = hasMembers ? " Addresses that validators have published on chain count as well." : "";
  if (others.length === 0) return [`${lack} It depends on another validator dialing it.${onChain} ${advice}`];
  const exchange =
    `It depends on the others dialing it, or on learning their addresses from ${nameAll(others)}. ` +
    "That needs a listed validator to be up.";
  return [`${lack} ${exchange}${onChain} ${advice}`];
}

const nameAll = (indices: readonly number[]): string => `${indices.length === 1 ? "validator" : "validators"} ${indices.join(", ")}`;
