/** `testnet admit` and `testnet remove`: every member of a consortium that is up votes, as with the commands of `sealstone consortium`. */

import { join } from "node:path";
import { setTimeout as pause } from "node:timers/promises";
import { testnetAccount } from "../../client/testnet.ts";
import { CommandFailure, usageFailure } from "../../command/failure.ts";
import { accountOfKeys } from "../../command/sdk/account.ts";
import { admit, candidateOf, fetchMembers, sendRequest, votersIn } from "../../command/sdk/consortium.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { isConsortium } from "../../crypto/planned_consortium.ts";
import { readConfig } from "../../node/config/config.ts";
import { readKeyFile } from "../../node/config/key_store.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { TESTNET_PASSPHRASE } from "../network/parameters.ts";
import type { ServingValidator } from "../processes/cluster.ts";

export interface MembershipCommand {
  readonly type: "admit" | "remove";
  readonly validator: number;
}

const CHANGE_DEADLINE_MS = 60_000;
const POLL_MS = 100;

/** Resolves when the validator set has changed. Throws CommandFailure. */
export async function changeMembers(
  { type, validator }: MembershipCommand,
  { files, seats: weights }: { readonly files: NetworkFiles | undefined; readonly seats: number[] },
  serving: readonly ServingValidator[],
) {
  if (files === undefined || !isConsortium(files.genesis))
    throw usageFailure(`${type} needs a consortium: testnet up --module consortium --candidates 1`);
  const chainId = chainIdOf(files.genesis);
  const keysOf = (index: number) => readKeyFile(join(files.directory, `v${index}`, "keys.json"), TESTNET_PASSPHRASE);
  const nodes = await Promise.all(
    serving.map(async (each) => ({ node: each.rpc, chainId, account: accountOfKeys(await keysOf(each.validator)) })),
  );
  const keys = await keysOf(validator);
  const { id } = accountOfKeys(keys);
  const others = nodes.filter(({ account }) => account.id !== id);
  if (others[0] === undefined) throw usageFailure("no other member is up");
  const listed = await fetchMembers(others[0]);
  const { seats } = listed;
  const isSeated = (account: string, among = seats): boolean => among.some(({ member }) => member === account);
  if (isSeated(id) === (type === "admit")) throw usageFailure(`node ${validator} is ${isSeated(id) ? "a member already" : "no member"}`);
  const entitled = votersIn(listed);
  const needed = Math.floor((2 * entitled.length) / 3) + 1;
  const voters = others.filter(({ account }) => entitled.includes(account.id)).slice(0, needed);
  if (voters[0] === undefined || voters.length < needed)
    throw usageFailure(`${needed} other members must be up to vote, and ${voters.length} are`);
  const { listen } = await readConfig(join(files.directory, `v${validator}`, "config.json"), () => undefined);
  const candidate = await candidateOf(keys, { chainId, address: listen[0] ?? "" });
  for (const voter of voters)
    await (type === "admit" ? admit(voter, candidate) : sendRequest(voter, { type: "approve", member: id, isExpulsion: true }));
  for (const untilMs = performance.now() + CHANGE_DEADLINE_MS; performance.now() < untilMs; await pause(POLL_MS)) {
    const seen = await Promise.all(voters.map(fetchMembers));
    if (seen.some((each) => isSeated(id, each.seats) !== (type === "admit"))) continue;
    // A newcomer may have replaced a removed member.
    for (const node of weights.keys()) weights[node] = Number(isSeated(testnetAccount(node).id, seen[0]?.seats));
    return `node ${validator} is ${type === "admit" ? "a member" : "no member any more"}`;
  }
  throw new CommandFailure(
    "liveness",
    `the members have voted, but the validator set has not changed within ${CHANGE_DEADLINE_MS / 1_000} s`,
  );
}
