/** Connects the bridges module to the kernel (SPEC.md). */

import { decoded, implement, type ModuleState, type VerifyHook } from "../../../../ledger/modules/interface.ts";
import type { Issuer } from "../../../../ledger/modules/remote.ts";
import { disputeTimeAfter } from "../../../../types/modules/dispute_time.ts";
import { bridges } from "../api.ts";
import { areCertified } from "../crypto/finality.ts";
import { forkEvidenceCodec } from "../wire/evidence.ts";
import { BRIDGE_ROUTES_MAX, BRIDGES_MAX, OUTBOX_RECORDS } from "../wire/terms.ts";
import { payClaim } from "./claims.ts";
import { type BridgesContext, entriesOf, isStopped } from "./context.ts";
import { fundsOf } from "./funds.ts";
import { open, pause, thaw } from "./governance.ts";
import { advance, proveFork } from "./light_client.ts";
import { send } from "./outbox.ts";
import { createPriorityReader } from "./priority.ts";
import { createQueries } from "./queries.ts";
import { relay } from "./relay.ts";
import { openRoute, setLimit } from "./routes.ts";

/** Before revision 1, a relay settles up to 4,096 packets and runs 350, for less than 128 units each. */
const OPERATION_WORK_MAX = 2 ** 20;

/** BR3. The three operations with evidence have the same fields. Each handler has refused the kinds of certificate that it does not take. */
const verify: VerifyHook = (words, at, bls) => {
  const input = bridges.operations.relay.decode(new Uint8Array(words.buffer, words.byteOffset, words.byteLength), 4 * at);
  const evidence = input && forkEvidenceCodec.decode(input.evidence);
  return evidence?.ok === true && areCertified(evidence.value, bls);
};

export const state: ModuleState = {
  ...implement(bridges, (context: BridgesContext) => {
    let suspended: ReadonlySet<number> = new Set();
    const noteSuspended = (): void => {
      suspended = suspendedVouchersOf(context);
    };
    /** A packet's deposit rises with the use of its own bridge's outbox (BR36). */
    const outboxOf = ({ bridge }: { readonly bridge: string }) => ({
      used: context.tables.bridges.get({ bridge })?.records ?? 0,
      max: OUTBOX_RECORDS,
    });
    const issuer: Issuer = { isSuspended: (asset) => suspended.has(asset) };
    return {
      funds: fundsOf(context),
      operations: {
        open: decoded(context, "open", (input) => open(context, input)),
        route: decoded(context, "route", (input) => openRoute(context, input)),
        limit: decoded(context, "limit", (input) => setLimit(context, input)),
        pause: decoded(context, "pause", (input) => pause(context, input)),
        send: decoded(context, "send", ({ to, ...tokens }) => send(context, tokens, { kind: "transfer", to })),
        call: decoded(context, "call", ({ gas, operations, ...tokens }) => send(context, tokens, { kind: "call", gas, operations })),
        pledge: decoded(context, "pledge", ({ market, subaccount, ...tokens }) =>
          send(context, tokens, { kind: "pledge", market, subaccount }),
        ),
        claim: decoded(context, "claim", (input) => payClaim(context, input)),
        relay: decoded(context, "relay", (input) => relay(context, input)),
        advance: decoded(context, "advance", (input) => advance(context, input)),
        fork: decoded(context, "fork", (input) => proveFork(context, input)),
      },
      fullness: { outbox: outboxOf, calls: outboxOf },
      verify: { relay: verify, advance: verify, fork: verify },
      urgent: context.changes.urgentDeadlines ? createPriorityReader(context) : {},
      queries: createQueries(context),
      callbacks: { issuer },
      activate() {
        if (context.parameters.thaw !== "") thaw(context);
      },
      rebuild: noteSuspended,
      beginBlock: () => advanceClock(context),
      endBlock: noteSuspended,
      work: { operation: OPERATION_WORK_MAX },
    };
  }),
  actsForPeers: true,
};

/** BR7: a halt does not use up dispute time. */
function advanceClock({ tables, block: { timeMs } }: BridgesContext): void {
  const clock = tables.clock.get({});
  if (clock === undefined) return;
  tables.clock.put({}, { disputeMs: disputeTimeAfter(clock, timeMs), timeMs, callGas: 0 });
}

/** BR13: the vouchers of the bridges that are stopped. */
function suspendedVouchersOf(context: BridgesContext): ReadonlySet<number> {
  const { tables } = context;
  const assets = new Set<number>();
  if (tables.origins.count === 0) return assets;
  for (const { key, value: record } of tables.bridges.list({ limit: BRIDGES_MAX }).entries) {
    if (!isStopped({ context, record }) || record.routeCount === 0) continue;
    const routes = entriesOf(tables.routes, { ...key, asset: 0 }, Math.min(record.routeCount, BRIDGE_ROUTES_MAX));
    for (const route of routes) if (!route.value.isHome) assets.add(route.key.asset);
  }
  return assets;
}
