/** The guards' events of a block, decoded. */

import type { ExecutionResult } from "../../../types/application.ts";
import type { Layout, Values } from "../../../types/modules/declaration.ts";
import { guards } from "../api.ts";

const LAYOUTS = Object.values(guards.events) as readonly Layout[];

export const guardEventsOf = ({ moduleEvents = [] }: ExecutionResult): readonly ({ readonly name: string } & Values)[] =>
  moduleEvents.flatMap(({ module, event, payload }) =>
    module === guards.id ? [{ name: LAYOUTS[event]?.name ?? "", ...LAYOUTS[event]?.decode(payload, 0) }] : [],
  );
