/** LG4, LG5: names, checks and retires this browser's agents, or ends all of an account's. It runs in the worker. */

import type { Node, Tasks } from "../../../../client/dashboard/proof/worker.ts";
import type { Done } from "../../../../client/dashboard/session.ts";
import type { Client } from "../../../../client/modules/client.ts";
import { closeAccount, openAccount, transfer } from "../../../../client/operations.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { SubaccountId } from "../../../../types/markets/terms.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { agentsRoute } from "../../../types/markets/history_routes.ts";
import { openSubaccount, serve, setAgent } from "../../market_operations.ts";
import { orUndefined } from "../../markets/context.ts";
import { endAgents } from "../../rekey/agents.ts";
import { readMarkets } from "../../terms.ts";
import { AGENT_LIFE_MS, agentsToEnd, feeMoneyOf, SUBACCOUNTS } from "./agent_terms.ts";
import { clientOf, plainDoneOf } from "./signed_task.ts";
import type { Agent } from "./stored_login.ts";

export type AgentTask = AgentsTask | RenewalTask | EndTask;

interface EndTask {
  readonly type: "endAgents";
  readonly seed: string;
}

interface AgentsTask {
  readonly type: "checkAgents" | "retireAgents";
  readonly owner: AccountId;
  readonly agents: readonly Agent[];
}

interface RenewalTask extends Omit<AgentsTask, "type"> {
  readonly type: "renewAgents";
  readonly seed: string;
}

export interface Renewal extends Done {
  readonly tillMs?: number;
}

/** Nothing in these transactions can be front-run, and a false receipt only makes the next order fail. */
const PLAINLY = { sealed: false, prove: false } as const;
/** An agent with less than this part of its money is renewed. */
const LOW_DIVISOR = 4n;

export const tasks: Tasks = {
  renewAgents: (task: RenewalTask, node) => plainDoneOf(renew(task, node)),
  checkAgents: (task: AgentsTask, node) => check(task, node),
  retireAgents: (task: AgentsTask, node) => plainDoneOf(retire(task, node)),
  endAgents: (task: EndTask, node) => plainDoneOf(endAll(task, node)),
};

async function stateOf(client: Client, owner: AccountId, agent: Agent) {
  const { parameters } = (await client.chain()).genesis;
  const number = SUBACCOUNTS[agent.desk];
  const [{ available }, service] = await Promise.all([
    client.read((rpc) => rpc.account({ account: agent.id, asset: parameters.feeAsset }, { nonces: 0 })),
    readMarkets(client, async (rpc) => orUndefined(await rpc.agent(agent.id))),
  ]);
  const isServing = service?.serves.owner === owner && service.serves.number === number;
  const isLow = (available ?? 0n) < feeMoneyOf(parameters) / LOW_DIVISOR;
  return { ...agent, number, available, isServing, isLow, rights: isServing ? service.rights : "none" };
}

/** False if an agent has lost its rights, or has little money left. */
async function check({ owner, agents }: AgentsTask, node: Node): Promise<boolean> {
  const client = clientOf(node, undefined);
  const states = await Promise.all(agents.map((agent) => stateOf(client, owner, agent)));
  return states.every(({ rights, isLow }) => rights === "trade" && !isLow);
}

/** Sends only what is missing, so it also completes a renewal that was interrupted. */
async function renew({ owner, seed, agents }: RenewalTask, node: Node): Promise<Renewal> {
  const client = clientOf(node, { type: "seed", seed });
  const { parameters } = (await client.chain()).genesis;
  const asset = parameters.feeAsset;
  const states = await Promise.all(agents.map((agent) => stateOf(client, owner, agent)));
  const funding: Operation[] = [];
  for (const { id, number, available, isLow } of states) {
    const subaccount = await readMarkets(client, async (rpc) => orUndefined(await rpc.subaccount({ owner, number })));
    if (subaccount === undefined) funding.push(openSubaccount({ subaccount: number }));
    if (available === undefined) funding.push(openAccount({ account: id, asset }));
    if (isLow) funding.push(transfer({ to: id, asset, amount: feeMoneyOf(parameters) - (available ?? 0n) }));
  }
  const { available = 0n } = await client.read((rpc) => rpc.account({ account: owner, asset }, { nonces: 0 }));
  if (available <= funding.reduce((sum, { amount }) => sum + amount, 0n))
    return { isDone: false, text: "Your main account needs a little money for fees. Deposit, or transfer some back to it." };
  const minHeight = funding.length === 0 ? 0 : (await client.send(funding, PLAINLY)).height;
  const serving = states.map(async ({ id, key, number, isServing }) => {
    if (isServing) return;
    const agent = clientOf(node, { type: "agent", id, key, owner });
    await agent.read((rpc) => rpc.status(), { minHeight });
    await agent.send([serve({ owner, subaccount: number })], PLAINLY);
  });
  await Promise.all(serving);
  const tillMs = Date.now() + AGENT_LIFE_MS;
  for (const { id, number } of states) await endOthers(client, { owner, number, own: id });
  const grants = states.map(({ id, number }) => setAgent({ subaccount: number, key: id, rights: "trade", tillMs }));
  await client.send(grants, PLAINLY);
  return { isDone: true, text: "Orders need no prompt now.", tillMs };
}

async function endOthers(client: Client, { owner, number: subaccount, own }: SubaccountId & { readonly own: AccountId }): Promise<void> {
  const { agents } = await client.read((rpc) => rpc.call(agentsRoute, { id: owner, subaccount }));
  const operations = agentsToEnd(agents, { own, nowMs: Date.now() }).map((key) => setAgent({ subaccount, key, rights: "none" }));
  if (operations.length > 0) await client.send(operations, PLAINLY);
}

/** Each agent gives up its rights and returns its money. That needs no prompt. It is done only if no rights remain: they outlive the
 *  agent's account, which a copy of its key may have closed or emptied. */
async function retire({ owner, agents }: AgentsTask, node: Node): Promise<Done> {
  const leaving = agents.map(async (agent) => {
    const client = clientOf(node, { type: "agent", id: agent.id, key: agent.key, owner });
    const { parameters } = (await client.chain()).genesis;
    const { available = 0n } = await stateOf(client, owner, agent);
    const operations = [serve(undefined), closeAccount({ asset: parameters.feeAsset, to: owner })];
    if (available > 0n) await client.send(operations, { ...PLAINLY, atomic: false });
    return (await stateOf(client, owner, agent)).rights === "none";
  });
  const isDone = (await Promise.all(leaving)).every(Boolean);
  return { isDone, text: isDone ? "" : "An agent still has its rights." };
}

async function endAll({ seed }: EndTask, node: Node): Promise<Done> {
  await endAgents(clientOf(node, { type: "seed", seed }));
  return { isDone: true, text: "All sessions have ended." };
}
