/** The guards' events of a block, decoded. */

import { eventsOf } from "../../../../chaos/modules/reading.ts";
import type { ExecutionResult } from "../../../../types/application.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { guards } from "../api.ts";

export const guardEventsOf = ({ moduleEvents }: ExecutionResult): readonly ({ readonly name: string } & Values)[] =>
  eventsOf(guards, moduleEvents);
