/** What tools need to know of a schema, and a handler cannot ask since pragmas are refused. */

import type { PageFile } from "../types/modules/database.ts";
import { settle } from "./connection.ts";
import { sharedEngine } from "./engine.ts";

/** The columns of a table's primary key. Empty if it has only row ids. */
export function primaryKeyOf(file: PageFile, table: string): readonly string[] {
  const engine = sharedEngine();
  const outcome = engine.machine.run({ image: engine.unopened, file, workMax: file.workLeft }, () => {
    engine.open();
    return engine.query("SELECT name FROM pragma_table_info(?) WHERE pk > 0 ORDER BY pk", table);
  });
  return settle(file, outcome).map(({ name }) => name as string);
}
