/** MK91: the parameters of an application in a run that gives none. */

import { CommandFailure } from "../../../command/failure.ts";
import type { DefinedChaos } from "../../../ledger/modules/chaos_definition.ts";
import type { AccountId } from "../../../types/ids.ts";
import type { ModuleApi, Values } from "../../../types/modules/declaration.ts";
import { t } from "../../../types/schema/index.ts";
import { createStream } from "../../trace/streams.ts";
import { createValueSampler } from "../random_values.ts";

interface Application {
  readonly state: { readonly api: ModuleApi };
  readonly chaos?: DefinedChaos | undefined;
}

/** Those of `defineChaos`, or else drawn ones that name the run's senders in turn. Throws CommandFailure "usage". */
export function runParametersOf({ state: { api }, chaos }: Application, senders: readonly string[]): Values {
  const accounts = senders as readonly [AccountId, ...AccountId[]];
  if (chaos?.parameters !== undefined) {
    const given = chaos.parameters({ accounts });
    const error = api.parameters.check(given);
    if (error !== undefined) throw new CommandFailure("usage", `the chaos.parameters of ${api.name}: ${error}`);
    return given;
  }
  const draw = createValueSampler({ stream: createStream(0, "parameters"), accounts, now: () => ({ height: 0, timeMs: 0 }) });
  const named = Object.entries(api.parameters.fields).filter(([, { kind }]) => kind.type === t.account.kind.type);
  return { ...draw(api.parameters), ...Object.fromEntries(named.map(([name], at) => [name, accounts[at % accounts.length]])) };
}
