/** The types that the handlers of programs share. */

import type { HostingAccess } from "../../../../ledger/modules/hosting.ts";
import type { ModuleContext, ValuesOf } from "../../../../ledger/modules/interface.ts";
import type { programs } from "../api.ts";

export type Context = ModuleContext<typeof programs> & { readonly hosting: HostingAccess };
export type ErrorName = keyof typeof programs.errors;
export type Instance = ValuesOf<typeof programs.tables.instances.value>;
export type Input<Name extends keyof typeof programs.operations> = ValuesOf<(typeof programs.operations)[Name]>;
