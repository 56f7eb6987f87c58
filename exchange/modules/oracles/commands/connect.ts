/** The reporter's connection to the chain. X186: it waits for the plan that activates the oracles, and its client chooses the node (CL43). */

import type { Client } from "../../../../client/modules/client.ts";
import { fail, unanswered } from "../../../../client/modules/failures.ts";
import type { Nodes } from "../../../../client/modules/nodes.ts";
import { pause } from "../../../../command/pause.ts";
import { clientOf, type TrustChoice } from "../../../../command/sdk/client.ts";
import { readSigner, type SignerChoice } from "../../../../command/sdk/testnet_account.ts";
import { disableDebuggerSignal } from "../../../../command/signals.ts";
import { modulesRoute } from "../../../../types/rpc/module_routes.ts";
import { options as series } from "../../options/client/index.ts";
import { oracles as api } from "../api.ts";
import { oracles } from "../client/index.ts";
import { followFeeds } from "./open_feeds.ts";
import type { Reporting } from "./reporting.ts";

export type ChainChoice = TrustChoice & SignerChoice & { readonly otherNode?: readonly string[] };

interface Connecting extends Pick<Reporting, "config" | "signal" | "log"> {
  /** Called when a wait for an upgrade plan begins. */
  readonly onWait: () => void;
}

/** With several nodes, a report must reach a second one before it is too old to count. */
const FAILOVER_MS = 2_000;
const POLL_MS = 1_000;

/** Undefined if the signal aborted during the wait. Throws ClientError and CommandFailure. */
export async function connect(choice: ChainChoice, connecting: Connecting) {
  disableDebuggerSignal();
  const { otherNode: others = [] } = choice;
  const account = await readSigner(choice);
  const plain = clientOf({ ...choice, others, ...(others.length > 0 && { requestDeadlineMs: FAILOVER_MS }) }, account);
  await awaitActivation(nodesOf(plain), connecting);
  if (connecting.signal.aborted) return undefined;
  const { oracles: client, options } = plain.use(oracles).use(series);
  const { decimals, optionDecimals, refresh } = await followFeeds(client, account.id, connecting);
  return { payer: plain, oracles: client, decimals, refresh, surfaces: { options, decimals: optionDecimals } };
}

const nodesOf = (client: Client): Nodes => client.use({ name: "nodes", extend: (_, { nodes }) => nodes }).nodes;

/** Returns at once if no plan activates the module, so that the next request says why. Nodes restart before an upgrade, so once the
 *  wait has begun it outlasts their silence. */
async function awaitActivation(nodes: Nodes, { signal, log, onWait }: Connecting): Promise<void> {
  const isOurs = ({ id }: { readonly id: number }): boolean => id === api.id;
  for (let awaited: number | undefined; !signal.aborted; await pause(POLL_MS, signal)) {
    const planned: number[] = [];
    const result = await nodes.ask(async (node) => {
      const answer = await node.call(modulesRoute, {}, { signal });
      if (!answer.ok) return unanswered(answer.failure);
      const { modules, plan } = answer.value;
      if (plan?.modules.some(isOurs) === true) planned.push(plan.height);
      return modules.some(isOurs) ? answer : fail("moduleInactive", "");
    }, signal);
    const height = planned[0] ?? (!result.ok && result.reason === "unanswered" ? awaited : undefined);
    if (result.ok || height === undefined) return;
    if (height !== awaited) log(`waiting for height ${height}, at which an upgrade plan activates the price feeds`);
    if (awaited === undefined) onWait();
    awaited = height;
  }
}
