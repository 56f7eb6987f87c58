/** Ends agents: one that leaves (X10), and all those of an account whose key changes (AK6). A change only notes the owner, which stops its
 *  agents at once. Their records are rewritten after the block's last transaction. So the work of a change does not depend on the number of
 *  agents, and neither a rollback nor a dry run can repeat the work for them. */

import { idWords } from "../../../../ledger/tables/record_layout.ts";
import type { RecordStore } from "../../../../ledger/tables/record_store.ts";
import { recordOffset } from "../../../../ledger/tables/record_table.ts";
import type { Undoable, UndoLog } from "../../../../ledger/tables/undo_log.ts";
import { assert } from "../../../../types/assert.ts";
import type { AccountId } from "../../../../types/ids.ts";
import { AGENT_RIGHTS } from "../../../../types/markets/market_operation.ts";
import { type AgentIndex, ownerOf } from "./agent_index.ts";
import { AGENT, SUBACCOUNT } from "./market_layout.ts";

interface Parts {
  readonly agents: RecordStore;
  readonly agentIndex: AgentIndex;
  readonly subaccounts: RecordStore;
  readonly undo: UndoLog;
}

export class AgentEndings implements Undoable {
  readonly #state: Parts;
  /** For each owner whose key has changed in this block, the slots of the agents whose rights it has set since. Empty between blocks. */
  readonly #renewed = new Map<AccountId, Set<number>>();
  readonly #reverts: (() => void)[] = [];

  constructor(state: Parts) {
    this.#state = state;
  }

  /** X10: the account with this id stops being an agent, if it is one. */
  leave(id: Uint32Array): void {
    const { agents } = this.#state;
    const agent = agents.find(id);
    if (agent === 0) return;
    if (agents.get(agent, AGENT.rights) !== AGENT_RIGHTS.none) this.#uncount(agent);
    agents.end(agent);
  }

  onKeyChange(owner: AccountId): void {
    this.leave(idWords(owner));
    const before = this.#renewed.get(owner);
    this.#renewed.set(owner, new Set());
    this.#onRollback(() => (before === undefined ? this.#renewed.delete(owner) : this.#renewed.set(owner, before)));
  }

  /** Call it when an owner sets an agent's rights. Those that the new key sets stay. */
  renew(agent: number): void {
    const renewed = this.#renewedBeside(agent);
    if (renewed === undefined || renewed.has(agent)) return;
    renewed.add(agent);
    this.#onRollback(() => renewed.delete(agent));
  }

  /** Whether the rights in this agent's record are from before a change of its owner's key. */
  isEnded(agent: number): boolean {
    return this.#renewedBeside(agent)?.has(agent) === false;
  }

  /** Call it after the last transaction of a block. The writes commute, so the order of the index does not matter. */
  finishBlock(): void {
    const { agents, agentIndex } = this.#state;
    for (const [owner, renewed] of this.#renewed) {
      for (const agent of agentIndex.slotsOf(owner)) {
        if (renewed.has(agent)) continue;
        this.#uncount(agent);
        agents.set(agent, AGENT.rights, AGENT_RIGHTS.none);
      }
    }
    this.#renewed.clear();
    this.#reverts.length = 0;
  }

  undo(): void {
    const revert = this.#reverts.pop();
    assert(revert !== undefined, "a rollback undoes only what was noted in this block");
    revert();
  }

  #onRollback(revert: () => void): void {
    this.#reverts.push(revert);
    this.#state.undo.saveAction(this, 0, 0);
  }

  #renewedBeside(agent: number): Set<number> | undefined {
    return this.#renewed.size === 0 ? undefined : this.#renewed.get(ownerOf(this.#state.agents, agent));
  }

  #uncount(agent: number): void {
    const { agents, subaccounts } = this.#state;
    const from = recordOffset(agent) + AGENT.owner;
    const subaccount = subaccounts.find(agents.table.words(agent).slice(from, from + SUBACCOUNT.keyWords));
    assert(subaccount !== 0, "X12: a subaccount stays while agents have rights there");
    subaccounts.set(subaccount, SUBACCOUNT.agents, subaccounts.get(subaccount, SUBACCOUNT.agents) - 1);
  }
}
