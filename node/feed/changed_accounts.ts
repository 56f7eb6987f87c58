/** Names the accounts that a block has changed, from its results. The work follows the block, not the number of followers (PF5). */

import { toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import type { ModuleApi } from "../../types/modules/declaration.ts";
import type { ModuleEvent } from "../../types/modules/event.ts";
import type { HostedModule } from "../modules/interface.ts";
import type { ExecutionListener, LedgerReader } from "../modules/service.ts";
import type { TopicReads } from "./topic_reads.ts";

const ID_BYTES = 32;

export function watchAccounts(ledger: LedgerReader, modules: readonly HostedModule[], reads: TopicReads): ExecutionListener {
  let { known } = ledger.modules;
  let accountsIn = createEventReader(known);
  let height = ledger.height;
  const note = (account: AccountId): void => reads.noteChanged(account, height);
  return {
    beforeBlock(next) {
      // State sync skips blocks, and replaces the ledger's tables.
      if (next !== height + 1) reads.noteAllChanged(next);
      height = next;
      ledger.query("observer").watchAccounts(reads.hasAccounts ? note : undefined);
    },
    onExecuted(_, { moduleEvents = [] }) {
      if (!reads.hasAccounts) return;
      if (known !== ledger.modules.known) {
        known = ledger.modules.known;
        accountsIn = createEventReader(known);
      }
      for (const event of moduleEvents) for (const account of accountsIn(event)) note(account);
      for (const { service } of modules) for (const account of service?.changedAccounts?.() ?? []) note(account);
    },
  };
}

/** Every field of an id's size counts. A hash among them matches no account. */
function createEventReader(known: readonly ModuleApi[]): (event: ModuleEvent) => readonly AccountId[] {
  const offsets = new Map<string, readonly number[]>();
  for (const { id, version, events } of known) {
    for (const layout of Object.values(events)) {
      const ofIds = Object.entries(layout.offsets).flatMap(([name, at]) => (layout.fields[name]?.bytes === ID_BYTES ? at : []));
      offsets.set(`${id} ${version} ${layout.number}`, ofIds);
    }
  }
  return ({ module, version, event, payload }) =>
    offsets.get(`${module} ${version} ${event}`)?.map((at) => toHex<AccountId>(payload.subarray(at, at + ID_BYTES))) ?? [];
}
