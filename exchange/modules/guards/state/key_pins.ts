/** CS2: rent evicts neither a second key's or a monitor's account in the fee asset, nor a safe account in an asset of the markets. An
 *  index in memory counts the rows that name each. */

import { rowsOf } from "../../../../ledger/modules/funds.ts";
import type { ModuleContext } from "../../../../ledger/modules/interface.ts";
import type { AccountPin } from "../../../../ledger/modules/kernel_access.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { MarketsService } from "../../markets/state/service.ts";
import type { guards } from "../api.ts";
import { NOBODY } from "../wire/limits.ts";

type Context = ModuleContext<typeof guards> & { readonly markets: MarketsService };

const ROLES = ["secondKey", "safeAccount"] as const;
type Keys = Readonly<Record<(typeof ROLES)[number], AccountId>>;

export class KeyPins {
  readonly #context: Context;
  readonly #counts = { secondKey: new Map<AccountId, number>(), safeAccount: new Map<AccountId, number>() };
  readonly #monitors = new Map<AccountId, number>();

  constructor(context: Context) {
    this.#context = context;
  }

  rebuild(): void {
    const { tables, changes } = this.#context;
    if (!changes.emergencyKeysPinned) return;
    for (const row of [...rowsOf(tables.protections), ...rowsOf(tables.changes)]) this.#count(row, 1);
    if (!changes.monitorsPinned) return;
    for (const { monitor } of rowsOf(tables.limits)) if (monitor !== NOBODY) addTo(this.#monitors, monitor, 1);
  }

  /** Call when a row of `monitors` is added or removed. */
  countMonitor(monitor: AccountId, more: 1 | -1): void {
    if (!this.#context.changes.monitorsPinned) return;
    addTo(this.#monitors, monitor, more);
    this.#context.undo.saveAction({ undo: () => addTo(this.#monitors, monitor, -more) }, 0, 0);
  }

  /** Call before an owner's row in this table is written, or with `next` undefined deleted. */
  beforeWrite(table: "protections" | "changes", owner: AccountId, next: Keys | undefined): void {
    const { tables, changes, undo } = this.#context;
    if (!changes.emergencyKeysPinned) return;
    const before = tables[table].get({ owner });
    if (ROLES.every((role) => before?.[role] === next?.[role])) return;
    const replace = (sign: number): void => {
      this.#count(before, -sign);
      this.#count(next, sign);
    };
    replace(1);
    undo.saveAction({ undo: () => replace(-1) }, 0, 0);
  }

  readonly isPinned: AccountPin = (account, asset) => {
    const { bank, markets } = this.#context;
    if (asset === bank.feeAsset && (this.#counts.secondKey.has(account) || this.#monitors.has(account))) return true;
    return this.#counts.safeAccount.has(account) && markets.asset(asset) !== undefined;
  };

  #count(keys: Keys | undefined, more: number): void {
    if (keys === undefined) return;
    for (const role of ROLES) addTo(this.#counts[role], keys[role], more);
  }
}

function addTo(counts: Map<AccountId, number>, account: AccountId, more: number): void {
  const count = (counts.get(account) ?? 0) + more;
  if (count === 0) counts.delete(account);
  else counts.set(account, count);
}
