/** How a limit of open files is divided, and what an operator reads when it is reached. */

import { execFileSync } from "node:child_process";
import t from "tap";
import { messageOf } from "../../../command/failure.ts";
import { openFailure, saveFailure } from "../../../node/driver/store_errors.ts";
import { budgetOf, openFilesLimit } from "../../../node/operator/open_files.ts";
import { writeError } from "../../../storage/errors.ts";
import { FEED_LIMITS } from "../../../types/feed/fan_out.ts";

t.test("Z4: budgetOf, a limit that is high enough or unknown restricts nothing and warns of nothing", async (t) => {
  for (const limit of [undefined, 3_072, 65_536])
    t.strictSame(budgetOf({ limit, listeners: 1 }), { rpcConnectionsMax: 2_048, inboundSocketsMax: 512, warning: undefined });
});

t.test("PF7: 16,384 open files hold 10,000 connections to the feed beside the whole budget", async (t) => {
  const { warning } = budgetOf({ limit: 16_384 - FEED_LIMITS.connectionsMax, listeners: 2 });
  t.same([FEED_LIMITS.connectionsMax, warning], [10_000, undefined]);
});

t.test("Z4: budgetOf, under any lower limit the listeners leave the reserve alone and the warning names the limit", async (t) => {
  for (const limit of [256, 682, 1_024, 2_048, 3_071]) {
    for (const listeners of [1, 2, 16]) {
      const { rpcConnectionsMax, inboundSocketsMax, warning } = budgetOf({ limit, listeners });
      t.ok(limit - rpcConnectionsMax - listeners * inboundSocketsMax >= Math.min(512, 0.75 * limit), `${limit}, ${listeners}`);
      t.ok(rpcConnectionsMax >= 32 && inboundSocketsMax >= 2);
      t.match(warning, new RegExp(`only ${limit} files.*raise the limit to ${2_560 + 512 * listeners} `));
    }
  }
});

t.test("Z4: a store that meets EMFILE, the message names the limit and does not blame the disk", async (t) => {
  const limit = execFileSync("sh", ["-c", "ulimit -n"], { encoding: "utf8" }).trim();
  t.equal(String(openFilesLimit()), limit);
  const cause = Object.assign(new Error("EMFILE: too many open files, open 'journal'"), { code: "EMFILE" });
  for (const failure of [saveFailure(writeError("The journal was not written.", cause)), openFailure(cause, "data")]) {
    t.match(failure, { exitCode: 2, message: new RegExp(`limit of open files \\(${limit}, EMFILE\\).*ulimit -n`) });
    t.notMatch(messageOf(failure), /disk/);
  }
});
