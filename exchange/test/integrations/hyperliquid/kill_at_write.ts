/** Preloaded into a gateway. The message n makes the process kill itself at the nth of these moments: before its next commit that has
 *  changed something, after that commit, before the one after it, and so on. */

import process from "node:process";
// biome-ignore lint/correctness/noUnresolvedImports: the linter does not know this module of Node.
import { DatabaseSync } from "node:sqlite";

let remaining = Number.POSITIVE_INFINITY;
process.on("message", (count: number) => {
  remaining = count;
  process.send("armed");
});

function pass(): void {
  if (--remaining === 0) process.kill(process.pid, "SIGKILL");
}

const { prepare } = DatabaseSync.prototype;
DatabaseSync.prototype.prepare = function (sql: string) {
  const statement = prepare.call(this, sql);
  if (sql !== "COMMIT") return statement;
  const changes = prepare.call(this, "SELECT total_changes() AS count");
  let committed = 0;
  const run = () => {
    const { count } = changes.get();
    if (count > committed) pass();
    statement.run();
    if (count > committed) pass();
    committed = count;
  };
  return { run };
};
