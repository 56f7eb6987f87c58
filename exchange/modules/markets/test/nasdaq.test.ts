/** One hour of AAPL on Nasdaq, 91,997 messages, through the book of either version. */

import t from "tap";
import "../../../../test/support/native_routines.ts";
import { modules } from "../../../../test/support/simulator.ts";
import { readVectorText } from "../../../../test/support/vectors.ts";
import { comparedGenesis, FULL_LIMITS } from "../sim/compared_chain.ts";
import { LocalChain } from "../sim/local_chain.ts";
import { changesOf, countCommon, replayMessages } from "./nasdaq_replay.ts";

t.setTimeout(240_000);

const messages = readVectorText("markets/nasdaq-aapl-messages.csv.gz");
const top = readVectorText("markets/nasdaq-aapl-top.csv.gz");

for (const version of [1, 2]) {
  t.test(`X23, version ${version}: the best level and the makers are Nasdaq's`, { skip: messages.missing || top.missing }, async (t) => {
    const chain = new LocalChain({ genesis: comparedGenesis({ hasDeposits: false, version }), limits: FULL_LIMITS, modules });
    const { tops, executions, namedMakers } = replayMessages(chain, messages.vectors);
    const ours = changesOf(tops);
    const theirs = changesOf(top.vectors.trim().split(/\r?\n/));
    // The file shows 50 levels, and so never deletes one order that later becomes our best.
    const changes = { theirs: theirs.length, common: countCommon(ours, theirs), ours: ours.length };
    t.strictSame(changes, { theirs: 23_440, common: 23_422, ours: 23_439 });
    // Nasdaq prefers orders from before the opening that the file shows late, and passes over nine others for no visible reason.
    t.strictSame({ executions, namedMakers }, { executions: 4_067, namedMakers: 4_043 });
  });
}
