/** AK6: ends all agents of an account by its owner's signature. It needs nothing from the agents, and no module but the markets. */

import { type Answer, isUnavailable, orUndefined } from "../../../client/http.ts";
import type { Client } from "../../../client/modules/client.ts";
import { ClientError, inputError } from "../../../client/modules/errors.ts";
import type { ReadOptions } from "../../../client/modules/interface.ts";
import { builderUnbond } from "../../../client/operations.ts";
import type { AccountId } from "../../../types/ids.ts";
import { modulesRoute } from "../../../types/rpc/module_routes.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { agentsRoute } from "../../types/markets/history_routes.ts";
import { serve, setAgent } from "../market_operations.ts";
import { type ExchangeRpc, withMarkets } from "../market_rpc.ts";

const AGENTS_PER_TRANSACTION = 256;
/** All that the site's two subaccounts can have. */
const AGENTS_PER_CHANGE = 32;

/** Operations that end the account's first agents, and its own service. */
export async function revocationsOf(client: Client, id: AccountId, options: ReadOptions) {
  const agents = (await agentsOf(client, id, options)).slice(0, AGENTS_PER_CHANGE);
  return { agents: agents.map(({ key }) => key), operations: [...agents.map(revocationOf), ...(await leavingOf(client, id, options))] };
}

/** Operations that end the account's own roles. X10: the orders of an account that serves somebody concern that one's subaccount.
 *  AK15: a builder's first key could bid away its bond. */
export async function leavingOf(client: Client, id: AccountId, options: ReadOptions): Promise<readonly Operation[]> {
  const service = await readIfAny(client, (rpc) => rpc.agent(id), options);
  const asset = (await client.chain()).genesis.parameters.feeAsset;
  const { builder } = await client.read((rpc) => rpc.account({ account: id, asset }, { nonces: 0 }), options);
  const isBuilding = typeof builder === "object" && builder.unbondingHeight === undefined;
  return [...(service === undefined ? [] : [serve(undefined)]), ...(isBuilding ? [builderUnbond()] : [])];
}

/** Returns their ids, once a node lists no other. Throws ClientError. */
export async function endAgents(client: Client, options: ReadOptions = {}): Promise<readonly AccountId[]> {
  const { account: id } = client;
  const { signal } = options;
  if (id === undefined) throw inputError("Give an `account` to `createClient`.");
  const ended = new Set<AccountId>();
  for (;;) {
    const reading = ended.size === 0 ? options : { signal };
    const agents = (await agentsOf(client, id, reading)).slice(0, AGENTS_PER_TRANSACTION);
    if (agents.length === 0) return [...ended];
    if (agents.some(({ key }) => ended.has(key))) throw remainingError();
    const operations = agents.map(revocationOf);
    // An agent that leaves meanwhile fails its operation. That must not save the others.
    await client.send(operations, { atomic: false, sealed: false, signal }).catch((error: unknown) => {
      const hasLeft = error instanceof ClientError && error.reason === "notServing";
      if (!hasLeft) throw error;
    });
    for (const { key } of agents) ended.add(key);
    if (ended.size >= AGENTS_MAX) throw remainingError();
  }
}

const agentsOf = async (client: Client, id: AccountId, options: ReadOptions) =>
  (await readIfAny(client, (rpc) => rpc.call(agentsRoute, { id }), options))?.agents ?? [];

/** Undefined only if the thing is absent (CL51). Where an address does not serve the markets, the list of modules can still show that the
 *  chain has none. */
function readIfAny<Value>(
  client: Client,
  ask: (rpc: ExchangeRpc) => Promise<Answer<Value>>,
  options: ReadOptions,
): Promise<Value | undefined> {
  return client.read<Value | undefined>(async (rpc) => {
    const answer = orUndefined(await ask(withMarkets(rpc)));
    if (!isUnavailable(answer)) return answer;
    const list = await rpc.call(modulesRoute, {}, { signal: options.signal });
    const hasNone = list.ok && ![...list.value.modules, ...list.value.configured].some(({ name }) => name === "markets");
    return hasNone ? { ok: true, value: undefined } : answer;
  }, options);
}

const revocationOf = ({ key, subaccount }: { readonly key: AccountId; readonly subaccount: number }): Operation =>
  setAgent({ subaccount, key, rights: "none" });

/** It bounds the fees that a node can cause by listing agents without end. */
const AGENTS_MAX = 4_096;

function remainingError(): ClientError {
  const advice = "Try again, or ask another node. If somebody else has the account's key, change the key.";
  return new ClientError(`The node still lists agents. ${advice}`, { type: "read", reason: "behind", advice });
}
