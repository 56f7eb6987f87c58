/** The accounts that send the operations of declared modules and applications in a scenario (DM2). */

import type { DefinedChaos } from "../../ledger/modules/chaos_definition.ts";
import type { Scenario } from "../scenario/manifest.ts";
import { createStream } from "../trace/streams.ts";
import { type Actor, actorOf, type Ed25519Keys, isConsortiumRun, validatorKeysOf } from "../workload/genesis.ts";

const SENDERS = 4;
/** DM11: the functions of `defineChaos` get as many accounts as in the search. */
const CHAOS_SENDERS = 6;

/** The account that submits plans, and then the senders. In a consortium those are the members' own accounts, by validator. */
export function declaredActorsOf(
  { scenario, ed25519 }: { readonly scenario: Scenario; readonly ed25519: Ed25519Keys },
  modules: readonly { readonly chaos?: DefinedChaos | undefined }[],
): readonly Actor[] {
  if (isConsortiumRun(scenario)) {
    const owners = validatorKeysOf(scenario).map((key) => actorOf(ed25519, key));
    return [owners[lastingMemberOf(scenario)] as Actor, ...owners];
  }
  const stream = createStream(scenario.seed, "declared workload keys");
  const takesAccounts = modules.some(({ chaos }) => (chaos?.workload ?? chaos?.parameters) !== undefined);
  return Array.from({ length: 1 + (takesAccounts ? CHAOS_SENDERS : SENDERS) }, () => actorOf(ed25519, stream.bytes(32)));
}

/** The first founder that neither leaves nor is expelled or slashed. */
export function lastingMemberOf({ members, weights, byzantine }: Scenario): number {
  const going = [...(members?.changes.filter(({ type }) => type === "leave" || type === "expel") ?? []), ...byzantine];
  const founders = [...weights.keys()].slice(0, members?.seats);
  return founders.find((index) => !going.some(({ validator }) => validator === index)) ?? 0;
}
