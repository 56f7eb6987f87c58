/** MK71: lets the handlers of a module's latest version run an earlier one. What was appended since costs no work and changes no state. */

import type { ModuleApi, Named } from "../../types/modules/declaration.ts";
import { addedParametersOf } from "../../types/modules/versions.ts";
import type { ModuleContext, ObjectTable, WordTable } from "./context.ts";

/** The context of the chain's version, in the shape of `latest`. Only `api.version` tells them apart. */
export function widenContext(context: ModuleContext, latest: ModuleApi): ModuleContext {
  const { version } = context.api;
  if (version === latest.version) return context;
  const noEvents = byName(latest.events, () => () => undefined);
  const codes = { ...byName(latest.errors, ({ code }) => code), ...context.codes };
  return {
    ...context,
    api: { ...latest, version },
    tables: {
      ...byName(latest.tables, ({ name }) => absentTable(`version ${version} of ${latest.name} has no table ${name}`)),
      ...context.tables,
    },
    emit: { ...noEvents, ...context.emit },
    emitWords: { ...noEvents, ...context.emitWords },
    parameters: Object.freeze({ ...addedParametersOf(latest), ...context.parameters }),
    codes: Object.setPrototypeOf(codes, null) as ModuleContext["codes"],
  };
}

/** It reads as empty, and a write fails the handler. */
function absentTable(message: string): ObjectTable & WordTable {
  const refuse = (): never => {
    throw new TypeError(message);
  };
  return {
    count: 0,
    get: () => undefined,
    has: () => false,
    list: () => ({ entries: [], cursor: undefined }),
    delete: () => false,
    find: () => 0,
    seek: () => 0,
    next: () => 0,
    put: refuse,
    insert: refuse,
    remove: refuse,
    word: refuse,
    setWord: refuse,
    readKey: refuse,
    readValue: refuse,
    writeValue: refuse,
  };
}

const byName = <From, To>(section: Named<From>, convert: (entry: From) => To): Named<To> =>
  Object.fromEntries(Object.entries(section).map(([name, entry]) => [name, convert(entry)]));
