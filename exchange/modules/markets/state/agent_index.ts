/** X231: finds the agents of an owner without a scan of all agents. It is no state: it is built by the first question, and holds candidates
 *  that each answer checks against the records. It is asked only while no undo scope is open, so a rollback need not
 *  change it. */

import { idText, RECORD_STATUS } from "../../../../ledger/tables/record_layout.ts";
import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { UndoLog } from "../../../../ledger/tables/undo_log.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { AGENT_RIGHTS } from "../../../../types/markets/market_operation.ts";
import type { AgentGrants } from "./agent_grants.ts";
import { AGENT } from "./market_layout.ts";

interface Parts {
  readonly agents: RecordStore;
  readonly agentGrants: AgentGrants;
  readonly undo: UndoLog;
}

export class AgentIndex {
  readonly #agents: RecordStore;
  readonly #grants: AgentGrants;
  readonly #undo: UndoLog;
  #slots: Map<AccountId, Set<number>> | undefined;
  #addedCount = 0;

  constructor({ agents, agentGrants, undo }: Parts) {
    this.#agents = agents;
    this.#grants = agentGrants;
    this.#undo = undo;
  }

  /** Call it when an agent gets rights. Outdated candidates are dropped with the whole index, once they could be half of it. */
  note(slot: number): void {
    if (this.#addedCount++ > this.#agents.table.count + 1_024) this.#slots = undefined;
    if (this.#slots !== undefined) this.#add(this.#slots, slot);
  }

  /** The slots of the agents that have rights in subaccounts of this owner, in an order that differs between nodes. */
  slotsOf(owner: AccountId): readonly number[] {
    assert(!this.#undo.isOpen, "X231: a rollback could return rights to an agent that the index has left out");
    this.#slots ??= this.#build();
    const slots = [...(this.#slots.get(owner) ?? [])].filter((slot) => this.#hasRights(slot) && ownerOf(this.#agents, slot) === owner);
    // Otherwise every later question would check the outdated candidates again.
    if (slots.length === 0) this.#slots.delete(owner);
    else this.#slots.set(owner, new Set(slots));
    return slots;
  }

  #build(): Map<AccountId, Set<number>> {
    const slots = new Map<AccountId, Set<number>>();
    for (let slot = 1; slot < this.#agents.table.count; slot++) if (this.#hasRights(slot)) this.#add(slots, slot);
    this.#addedCount = 0;
    return slots;
  }

  #add(slots: Map<AccountId, Set<number>>, slot: number): void {
    const owner = ownerOf(this.#agents, slot);
    slots.set(owner, (slots.get(owner) ?? new Set<number>()).add(slot));
  }

  #hasRights(slot: number): boolean {
    const agents = this.#agents;
    const isOpen = slot < agents.table.count && agents.get(slot, AGENT.status) === RECORD_STATUS.open;
    return isOpen && this.#grants.rightsOf(slot) !== AGENT_RIGHTS.none;
  }
}

/** The owner of the subaccount that the agent in this slot serves. */
const ownerOf = (agents: RecordStore, slot: number): AccountId =>
  idText<AccountId>(agents.table.words(slot), recordOffset(slot) + AGENT.owner);
