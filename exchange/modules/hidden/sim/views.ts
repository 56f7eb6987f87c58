/** Reads the hidden module of a ledger in the caller's process. */

import * as reading from "../../../../chaos/modules/reading.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import type { TableReaders } from "../../../../ledger/modules/application.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { hidden } from "../api.ts";

type Api = typeof hidden;
export type Output<Name extends keyof Api["queries"]> = reading.OutputOf<Api, Name>;
export type PoolView = Output<"poolOf">;
export type MemberView = PoolView["members"][number];
export type HiddenEvent = reading.SourcedEventOf<Api>;
export type Tables = TableReaders<Api>;

export const tablesOf = (ledger: Pick<Ledger, "modules">) => reading.activeOf(ledger, hidden)?.tables as Tables | undefined;

/** Undefined if the module is not active, or has no such pool. */
export const query = <Name extends keyof Api["queries"]>(
  ledger: Pick<Ledger, "modules">,
  name: Name,
  input: Values,
): Output<Name> | undefined => reading.query(ledger, hidden, name, input);

export const eventsOf = ({ moduleEvents }: ExecutionResult): HiddenEvent[] => reading.sourcedEventsOf(hidden, moduleEvents);
