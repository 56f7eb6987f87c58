/** X231: finds the agents of an owner without a scan of all agents. It is no state: it is built by the first question, and holds candidates
 *  that each answer checks against the records. So a rollback need not change it. */

import { ID_WORDS, RECORD_STATUS } from "../../../ledger/tables/record_layout.ts";
import type { RecordStore } from "../../../ledger/tables/record_store.ts";
import { AGENT_RIGHTS } from "../../../types/markets/market_operation.ts";
import { AGENT } from "./market_layout.ts";

export class AgentIndex {
  readonly #agents: RecordStore;
  /** By the first word of the owner's id. */
  #slots: Map<number, Set<number>> | undefined;
  #addedCount = 0;

  constructor(agents: RecordStore) {
    this.#agents = agents;
  }

  /** Call it when an agent gets rights. Outdated candidates are dropped with the whole index, once they could be half of it. */
  note(slot: number): void {
    if (this.#addedCount++ > this.#agents.table.count + 1_024) this.#slots = undefined;
    if (this.#slots !== undefined) this.#add(this.#slots, slot);
  }

  /** The slots of the agents that have rights in subaccounts of this owner. */
  slotsOf(owner: Uint32Array): readonly number[] {
    const agents = this.#agents;
    this.#slots ??= this.#build();
    return [...(this.#slots.get(owner[0] as number) ?? [])].filter(
      (slot) => this.#hasRights(slot) && owner.subarray(0, ID_WORDS).every((word, at) => word === agents.get(slot, AGENT.owner + at)),
    );
  }

  #build(): Map<number, Set<number>> {
    const slots = new Map<number, Set<number>>();
    for (let slot = 1; slot < this.#agents.table.count; slot++) if (this.#hasRights(slot)) this.#add(slots, slot);
    this.#addedCount = 0;
    return slots;
  }

  #add(slots: Map<number, Set<number>>, slot: number): void {
    const word = this.#agents.get(slot, AGENT.owner);
    slots.set(word, (slots.get(word) ?? new Set<number>()).add(slot));
  }

  #hasRights(slot: number): boolean {
    const agents = this.#agents;
    const isOpen = slot < agents.table.count && agents.get(slot, AGENT.status) === RECORD_STATUS.open;
    return isOpen && agents.get(slot, AGENT.rights) !== AGENT_RIGHTS.none;
  }
}
