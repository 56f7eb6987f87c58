/** Version 2 of the registry records when each permit was issued. Its script changes the schema, and keeps every row. */

import { sqlite } from "../scripts/entries/sqlite.ts";
import { define, application as previous } from "./permits.ts";

export const application = define({
  version: 2,
  previous,
  database: sqlite(`
    ALTER TABLE permits ADD COLUMN issued TEXT;
    CREATE TRIGGER stamp AFTER INSERT ON permits BEGIN UPDATE permits SET issued = datetime() WHERE number = new.number; END`),
});
