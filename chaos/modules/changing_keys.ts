/** AK18: actors of a module's workload who change their keys, while a thief goes on signing with the old ones. */

import type { Ledger } from "../../ledger/ledger.ts";
import type { AccountId } from "../../types/ids.ts";
import { keyChangeSigningBytes, rekey } from "../../types/modules/rekey.ts";
import type { Operation } from "../../types/transactions/transaction.ts";
import type { Stream } from "../trace/streams.ts";
import { type Actor, actorOf } from "../workload/genesis.ts";
import type { WorkloadContext } from "../workload/module_workload.ts";
import { activeOf } from "./reading.ts";
import { slotsOf } from "./slots.ts";

const THEFT_CHANCE = 0.3;

export class ChangingKeys {
  readonly #context: WorkloadContext;
  readonly #stream: Stream;
  readonly #newestLedger: () => Ledger | undefined;
  /** All keys that were made for each account, its first one first. */
  readonly #keys = new Map<AccountId, [Actor, ...Actor[]]>();

  constructor(context: WorkloadContext, { stream, newestLedger }: { readonly stream: Stream; newestLedger(): Ledger | undefined }) {
    this.#context = context;
    this.#stream = stream;
    this.#newestLedger = newestLedger;
  }

  /** The actor as it signs outside transactions: with its present key, and now and then with another that it has had. */
  add(actor: Actor): Actor {
    const keys: [Actor, ...Actor[]] = [actor];
    this.#keys.set(actor.account, keys);
    const signer = (): Actor => (this.#stream.chance(THEFT_CHANCE) ? this.#stream.pick(keys) : this.#presentOf(keys));
    return { ...actor, sign: (message) => signer().sign(message) };
  }

  /** Who signs the actor's next transaction. It uses up a nonce of the account. */
  senderOf(actor: Actor): Actor {
    const keys = this.#keys.get(actor.account);
    return keys === undefined ? actor : { ...this.#presentOf(keys), nonce: keys[0].nonce++ };
  }

  /** A change to a fresh key. */
  changeOf({ account }: Actor): readonly Operation[] {
    const fresh = actorOf(this.#context.ed25519, this.#stream.bytes(32));
    this.#keys.get(account)?.push(fresh);
    const consent = fresh.sign(keyChangeSigningBytes({ chainId: this.#context.workload.chainId, account, key: fresh.account }));
    return slotsOf(rekey, "change", { account, key: fresh.account, consent, approval: new Uint8Array(0) });
  }

  #presentOf(keys: readonly [Actor, ...Actor[]]): Actor {
    const [ledger, [first]] = [this.#newestLedger(), keys];
    const key = ledger && activeOf(ledger, rekey)?.tables.accounts?.get({ account: first.account })?.key;
    return keys.find(({ account }) => account === key) ?? first;
  }
}
