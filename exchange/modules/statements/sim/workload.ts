/** Account holders on a simulated chain, also on real processes. They watch and unwatch their accounts, pay with references, use the
 *  markets, try to close their accounts, and send linked chains that are rolled back. */

import { clientsOf } from "../../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../../chaos/modules/slots.ts";
import { createStream } from "../../../../chaos/trace/streams.ts";
import { type Actor, actorOf, FEE_ASSET, SECOND_ASSET } from "../../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../../chaos/workload/module_workload.ts";
import { closeAccount, linked, transfer } from "../../../../client/operations.ts";
import type { Operation } from "../../../../types/transactions/transaction.ts";
import { deposit, openSubaccount, withdraw } from "../../../client/market_operations.ts";
import { statements } from "../api.ts";

export const PARAMETERS = { watchDeposit: 100n };

const PAUSE_US_MAX = 120_000;
const OPEN_MAX = 64;

/** Two holders, and then the reconciled account and the float of the agent on real processes. */
function seedsOf({ scenario }: Pick<WorkloadKeys, "scenario">): readonly [Uint8Array, Uint8Array, Uint8Array, Uint8Array] {
  const stream = createStream(scenario.seed, "bookkeepers' keys");
  return [stream.bytes(32), stream.bytes(32), stream.bytes(32), stream.bytes(32)];
}

export const holdersOf = (keys: WorkloadKeys): readonly Actor[] => seedsOf(keys).map((seed) => actorOf(keys.ed25519, seed));

export function startStatementWorkload(context: WorkloadContext): ModuleWorkload {
  const [first, second] = holdersOf(context) as readonly [Actor, Actor];
  const clients = clientsOf(context, statements, { actors: [first, second], openMax: OPEN_MAX, congestionFactor: 20 });
  const { stream } = clients;
  let outstanding: readonly string[] = [];

  function draw(other: Actor): readonly Operation[] {
    const asset = stream.pick([FEE_ASSET, SECOND_ASSET]);
    const pay = (amount = BigInt(stream.between(1, 1_000))) =>
      transfer({ to: other.account, asset, amount, reference: stream.between(0, 99) });
    const own = (name: "watch" | "unwatch") => slotsOf(statements, name, { asset });
    return stream.pick([
      () => [pay(), ...own("watch"), pay()],
      () => [...own("watch"), pay(), pay()],
      () => (stream.chance(0.3) ? [pay(), ...own("unwatch"), pay(), ...own("watch")] : [pay()]),
      () => linked([pay(), ...own(stream.pick(["watch", "unwatch"] as const)), pay(), pay(2n ** 120n)]),
      () => linked([closeAccount({ asset: SECOND_ASSET, to: other.account }), pay(2n ** 120n)]),
      () => [openSubaccount(), deposit({ asset, grains: 1_000 }), withdraw({ asset, grains: 400 })],
    ])();
  }

  clients.repeat(0, PAUSE_US_MAX, (atUs) => {
    const [actor, other] = stream.chance(0.5) ? [first, second] : [second, first];
    clients.send(actor, draw(other), atUs);
  });
  return {
    async readNodes(nodes) {
      const [, , owner, float] = seedsOf(context);
      const note = (step: string | undefined): void => {
        outstanding = step === undefined ? [] : [step];
      };
      note("start of the reconciliation");
      await (await import("./killed_agent.ts")).runKilledAgent(nodes, { owner, float, payees: [first.account, second.account], note });
    },
    outstanding: () => outstanding,
  };
}
