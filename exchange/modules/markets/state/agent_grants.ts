/** The rights of agents (X10). They hold only under the key that has granted them (AK6): an agent's record and a subaccount's count of
 *  agents each note how often the owner's key had changed. So a change ends any number of agents without touching one of them. */

import { idWords } from "../../../../ledger/tables/record_layout.ts";
import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { NonceStore } from "../../../../ledger/transactions/nonce_store.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { AGENT_RIGHTS } from "../../../../types/markets/market_operation.ts";
import { AGENT, SUBACCOUNT } from "./market_layout.ts";

interface Parts {
  readonly agents: RecordStore;
  readonly subaccounts: RecordStore;
  /** Undefined on a shard, which has no agents. */
  readonly senders: Pick<NonceStore, "keyChangesOf"> | undefined;
}

/** The word `SUBACCOUNT.agents` has the count in its first byte, and the key changes modulo 2^24 in the others. */
const COUNT_BITS = 8;
const COUNT_MASK = 2 ** COUNT_BITS - 1;

export class AgentGrants {
  readonly #parts: Parts;

  constructor(parts: Parts) {
    this.#parts = parts;
  }

  /** One of AGENT_RIGHTS, which may have expired. */
  rightsOf(agent: number): number {
    const { agents } = this.#parts;
    const isOfPresentKey = agents.get(agent, AGENT.keyChanges) === this.#keyChangesOf(agents, agent, AGENT.owner);
    return isOfPresentKey ? agents.get(agent, AGENT.rights) : AGENT_RIGHTS.none;
  }

  /** The number of agents that have rights in this subaccount. */
  countIn(subaccount: number): number {
    const word = this.#parts.subaccounts.get(subaccount, SUBACCOUNT.agents);
    const count = word & COUNT_MASK;
    return word - count === this.#emptyCountOf(subaccount) ? count : 0;
  }

  set(agent: number, rights: number): void {
    const { agents } = this.#parts;
    this.#count(agent, Number(rights !== AGENT_RIGHTS.none));
    agents.set(agent, AGENT.rights, rights);
    agents.set(agent, AGENT.keyChanges, this.#keyChangesOf(agents, agent, AGENT.owner));
  }

  /** The account with this id stops being an agent, if it is one. */
  leave(id: Uint32Array): void {
    const { agents } = this.#parts;
    const agent = agents.find(id);
    if (agent === 0) return;
    this.#count(agent, 0);
    agents.end(agent);
  }

  /** AK6: the kernel's count has ended the account's agents, so only its own service is left. */
  onKeyChange(account: AccountId): void {
    this.leave(idWords(account));
  }

  /** Lets this agent count `times` in its subaccount, which is 0 or 1. */
  #count(agent: number, times: number): void {
    const { agents, subaccounts } = this.#parts;
    const more = times - Number(this.rightsOf(agent) !== AGENT_RIGHTS.none);
    if (more === 0) return;
    const from = recordOffset(agent) + AGENT.owner;
    const subaccount = subaccounts.find(agents.table.words(agent).slice(from, from + SUBACCOUNT.keyWords));
    assert(subaccount !== 0, "X12: a subaccount stays while agents have rights there");
    const count = this.countIn(subaccount) + more;
    assert(count === (count & COUNT_MASK), "X11: the count of agents fits its byte");
    subaccounts.set(subaccount, SUBACCOUNT.agents, this.#emptyCountOf(subaccount) + count);
  }

  #emptyCountOf(subaccount: number): number {
    return (this.#keyChangesOf(this.#parts.subaccounts, subaccount, SUBACCOUNT.owner) << COUNT_BITS) >>> 0;
  }

  #keyChangesOf({ table }: RecordStore, slot: number, ownerWord: number): number {
    return this.#parts.senders?.keyChangesOf(table.words(slot), recordOffset(slot) + ownerWord) ?? 0;
  }
}
