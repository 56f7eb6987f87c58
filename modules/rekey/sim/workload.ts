/** Owners who change their keys again and again. A thief goes on using each old key, and some changes lack consent or reuse a key. */

import { actorsFrom, clientsOf } from "../../../chaos/modules/clients.ts";
import type { WorkloadKeys } from "../../../chaos/modules/declared.ts";
import { slotsOf } from "../../../chaos/modules/slots.ts";
import { type Actor, actorOf, FEE_ASSET } from "../../../chaos/workload/genesis.ts";
import type { ModuleWorkload, WorkloadContext } from "../../../chaos/workload/module_workload.ts";
import { linked, operation } from "../../../chaos/workload/sending.ts";
import type { Operation } from "../../../types/transactions/transaction.ts";
import { keyChangeSigningBytes, rekey } from "../api.ts";

const PAUSE_US_MAX = 200_000;

/** The first one never changes its key. */
export const ownersOf = (keys: WorkloadKeys) => actorsFrom(keys, "rekeying owners", 3);

export function startKeyWorkload(context: WorkloadContext): ModuleWorkload {
  const [bystander, ...owners] = ownersOf(context);
  const clients = clientsOf(context, rekey, { congestionFactor: 20, neverExpires: true });
  const { stream } = clients;
  const { chainId, simulatedClient } = context.workload;
  const pay = ({ account }: Actor, amount = 1n): Operation => operation("transfer", { asset: FEE_ASSET, account, amount });

  /** `keys` are the owner's so far. It waits for each outcome, so it knows which one signs. */
  function act(owner: Actor, keys: readonly Actor[], atUs: number): void {
    const present = keys.at(-1) as Actor;
    const fresh = actorOf(context.ed25519, stream.bytes(32));
    const changeTo = ({ account: key, sign }: Actor, { account } = owner) =>
      slotsOf(rekey, "change", {
        account: owner.account,
        key,
        consent: sign(keyChangeSigningBytes({ chainId, account, key })),
        approval: new Uint8Array(0),
      });
    const isChange = stream.chance(0.4);
    const others = [
      () => [pay(bystander)],
      () => changeTo(fresh, bystander),
      () => changeTo(stream.pick(keys)),
      () => changeTo(bystander),
      () => linked([...changeTo(fresh), pay(bystander, 2n ** 120n)]),
    ];
    const slots = isChange ? changeTo(fresh) : stream.pick(others)();
    clients[clients.canSeal && stream.chance(0.3) ? "seal" : "send"](present, slots, atUs, (done) => {
      // Without a receipt it is not known which key signs.
      if (isChange && done.type !== "final") return;
      fresh.nonce = present.nonce;
      clients.after(done.atUs, PAUSE_US_MAX, (nextUs) => act(owner, isChange && done.codes[0] === 0 ? [...keys, fresh] : keys, nextUs));
    });
    const stolen = isChange ? present : stream.pick(keys);
    const theft = clients.compose(stolen, [pay(bystander)], { nonce: present.nonce++ });
    simulatedClient.send({ client: clients.numberOf(stolen), ...theft }, atUs);
  }

  function start(atUs: number): void {
    clients.send(bystander, [pay(owners[0] as Actor)], atUs, (done) => {
      if (done.codes.length === 0) return clients.after(done.atUs, PAUSE_US_MAX, start);
      for (const owner of owners) clients.after(done.atUs, PAUSE_US_MAX, (nextUs) => act(owner, [owner], nextUs));
    });
  }

  clients.after(0, PAUSE_US_MAX, start);
  return {};
}
