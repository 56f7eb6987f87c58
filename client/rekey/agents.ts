/** AK6: ends all agents of an account by its owner's signature. It needs nothing from the agents, and no module but the markets. */

import type { AccountId } from "../../types/ids.ts";
import { agentsRoute } from "../../types/markets/history_routes.ts";
import { setAgent } from "../market_operations.ts";
import { orUndefined } from "../markets/context.ts";
import type { Client } from "../modules/client.ts";
import { ClientError, inputError } from "../modules/errors.ts";
import type { ReadOptions } from "../modules/interface.ts";

const AGENTS_PER_TRANSACTION = 256;

/** Returns their ids, once a node lists no other. Throws ClientError. */
export async function endAgents(client: Client, options: ReadOptions = {}): Promise<readonly AccountId[]> {
  const { account: id } = client;
  const { signal } = options;
  if (id === undefined) throw inputError("Give an `account` to `createClient`.");
  const ended = new Set<AccountId>();
  for (;;) {
    const reading = ended.size === 0 ? options : { signal };
    const listed = await client.read(async (rpc) => orUndefined(await rpc.call(agentsRoute, { id })), reading);
    const agents = listed?.agents.slice(0, AGENTS_PER_TRANSACTION) ?? [];
    if (agents.length === 0) return [...ended];
    if (agents.some(({ key }) => ended.has(key))) throw remainingError();
    const operations = agents.map(({ key, subaccount }) => setAgent({ subaccount, key, rights: "none" }));
    // An agent that leaves meanwhile fails its operation. That must not save the others.
    await client.send(operations, { atomic: false, sealed: false, signal }).catch((error: unknown) => {
      const hasLeft = error instanceof ClientError && error.reason === "notServing";
      if (!hasLeft) throw error;
    });
    for (const { key } of agents) ended.add(key);
    if (ended.size >= AGENTS_MAX) throw remainingError();
  }
}

/** It bounds the fees that a node can cause by listing agents without end. */
const AGENTS_MAX = 4_096;

function remainingError(): ClientError {
  const advice = "Try again, or ask another node. If somebody else has the account's key, change the key.";
  return new ClientError(`The node still lists agents. ${advice}`, { type: "read", reason: "behind", advice });
}
