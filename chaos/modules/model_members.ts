/** The members in the kernel's model, written from MK90 and OG2. Shares no code with `ledger/`. */

import { isConsortiumEntry } from "../../crypto/planned_consortium.ts";
import type { Members } from "../../ledger/modules/context.ts";
import type { AccountId } from "../../types/ids.ts";
import type { PlannedModule } from "../../types/modules/upgrade_plan.ts";
import type { Terms } from "../workload/ledger_model_records.ts";
import type { ModelMember, ModuleModel } from "../workload/module_model.ts";
import { rowsOfModel } from "./application/state.ts";

type ModelModule = Parameters<typeof rowsOfModel>[0] & { readonly planned: PlannedModule };

/** The table that a module keeps, and until then the founders, each of which owns itself. */
export function memberTableOf(modules: readonly ModuleModel[], founders: readonly string[]): () => readonly ModelMember[] {
  const first = (founders.toSorted() as AccountId[]).map((id) => ({ id, owner: id, isSeated: true, isAdmitted: true }));
  return () => {
    const kept = modules.flatMap((each) => each.members?.() ?? []);
    return kept.length === 0 ? first : kept;
  };
}

export class ModelMembers {
  /** The ledger model sets it before genesis. */
  table: () => readonly ModelMember[] = () => [];
  readonly #active: () => readonly ModelModule[];

  constructor(active: () => readonly ModelModule[]) {
    this.#active = active;
  }

  contextFor(charge: (work: number) => void): Members {
    return {
      list: () => {
        charge(this.#members.length);
        return this.#members.map(({ id, owner }) => ({ id, owner }));
      },
      of: (account) => {
        if (!/^[0-9a-f]{64}$/.test(account)) throw new TypeError("members.of takes an account: 64 lower-case hex digits");
        charge(1);
        return this.#memberOf(account);
      },
    };
  }

  refuses({ sender, nonce, isRequest = false }: Pick<Terms, "sender" | "nonce" | "isRequest">): boolean {
    if (this.#consortium === undefined) return false;
    if (!isRequest) return this.#memberOf(sender) === undefined;
    const own = this.table().find(({ owner }) => owner === sender);
    const isInvited = nonce === 0 && own?.isSeated !== true && this.#sponsorOf("invitations", sender) !== undefined;
    return own?.isAdmitted !== true && !isInvited;
  }

  writesFor(account: string): AccountId | undefined {
    return this.#sponsorOf("writers", account);
  }

  get #consortium(): ModelModule | undefined {
    return this.#active().find(({ planned }) => isConsortiumEntry(planned));
  }

  get #members(): readonly ModelMember[] {
    return this.table().filter(({ isSeated, isAdmitted }) => isSeated && isAdmitted);
  }

  #memberOf(account: string): AccountId | undefined {
    return this.#members.find(({ owner }) => owner === account)?.id ?? this.#sponsorOf("writers", account);
  }

  #sponsorOf(table: "writers" | "invitations", account: string): AccountId | undefined {
    const rows = this.#consortium && rowsOfModel(this.#consortium, Number.POSITIVE_INFINITY)[table];
    const row = rows?.find(({ key }) => key.account === account)?.value;
    return this.#members.find(({ id, owner }) => id === row?.member && owner === row.owner)?.id;
  }
}
