/** Connects the guards to the kernel and to the markets (SPEC.md). */

import type { SecondKeys } from "../../../../ledger/modules/account_keys.ts";
import { decoded, decodedPriority, type Handlers, implement } from "../../../../ledger/modules/interface.ts";
import type { DailyLimits } from "../../../../ledger/modules/issuing.ts";
import type { Pins } from "../../../../ledger/modules/kernel_access.ts";
import { guards } from "../api.ts";
import { MEASURE_SECONDS_MAX } from "../wire/limits.ts";
import type { Given, GuardsContext } from "./context.ts";
import { KeyPins } from "./key_pins.ts";
import { GuardsListener } from "./listener.ts";
import { countDueMarkouts } from "./markouts.ts";
import { advancePauses, pause, pausePriorityOf, resume, setLimits } from "./pauses.ts";
import { findStrikeError, lift, protect, protectionOf, rescue, strikeChange, withoutLimits } from "./protection.ts";
import { createQueries } from "./queries.ts";

/** Ending an order calls margin, whose work differs between nodes. The limits of the markets and of this module bound it instead. */
const UNREACHED = Number.MAX_SAFE_INTEGER;

export const state = implement(guards, (given: Given) => handlersOf({ ...given, keyPins: new KeyPins(given), isCollecting: false }));

const handlersOf = (context: GuardsContext): Handlers<typeof guards> => ({
  operations: {
    setLimits: decoded(context, "setLimits", (input) => setLimits(context, input)),
    pause: decoded(context, "pause", (input) => pause(context, input)),
    resume: decoded(context, "resume", (input) => resume(context, input)),
    protect: decoded(context, "protect", (input) => protect(context, input)),
    strikeChange: decoded(context, "strikeChange", (input) => strikeChange(context, input)),
    lift: decoded(context, "lift", (input) => lift(context, input)),
    rescue: decoded(context, "rescue", (input) => rescue(context, input)),
  },
  urgent: context.changes.urgentDeadlines ? priorityOf(context) : {},
  queries: createQueries(context),
  callbacks: {
    fillListener: new GuardsListener(context),
    pins: { accountPin: () => context.keyPins.isPinned } satisfies Pins,
    dailyLimits: { without: (run) => withoutLimits(context, run) } satisfies DailyLimits,
    secondKeys: {
      secondKeyOf: (owner) => protectionOf(context, owner)?.secondKey,
      safeAccountOf: (owner) => protectionOf(context, owner)?.safeAccount,
      strikeWaitingChange: (owner) => void strikeChange(context, { owner }),
    } satisfies SecondKeys,
  },
  rebuild: () => context.keyPins.rebuild(),
  activate() {
    // Guards cannot be combined with markets on other shards (SH13).
    if (context.markets.shards.hasMarketsAway()) throw new Error("guards: they see only the hub's fills, so move all markets there first");
    // X57: no measure lasts without end.
    const { pauseSeconds, sealedSeconds, changeSeconds, lossUnitsMin } = context.parameters;
    if (
      Math.min(pauseSeconds, changeSeconds, lossUnitsMin) < 1 ||
      Math.max(pauseSeconds, sealedSeconds, changeSeconds) > MEASURE_SECONDS_MAX
    )
      throw new Error(`guards: pauseSeconds, changeSeconds and lossUnitsMin must be above 0, and no time above ${MEASURE_SECONDS_MAX} s`);
  },
  beginBlock() {
    countDueMarkouts(context);
    advancePauses(context);
  },
  work: { operation: UNREACHED, query: UNREACHED, beginBlock: UNREACHED, callback: UNREACHED, rebuild: UNREACHED },
});

/** X69, X123: a flood must not keep a second key or a monitor from stopping a thief. */
const priorityOf = (context: GuardsContext): NonNullable<Handlers<typeof guards>["urgent"]> => ({
  pause: decodedPriority(context, "pause", (input) => pausePriorityOf(context, input)),
  strikeChange: decodedPriority(context, "strikeChange", ({ owner }) =>
    findStrikeError(context, owner) === undefined ? { key: `strike ${owner}` } : undefined,
  ),
});
