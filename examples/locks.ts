/** A lock service with leases and fencing tokens. Each lock guards one number.
 *
 *  A holder can be paused or cut off until its lease has expired, and a write of it can arrive after somebody else has taken over. So
 *  each grant has a higher token than the one before, and a write must name the token of the lease that is running. */

import { type AccountId, defineApplication, defineChaos, type QueryContext, rowsOf, t } from "../scripts/entries/engine.ts";

const TTL_MS_MAX = 3_600_000;

const name = t.text(32);
const tables = {
  // A row outlives its leases, so that no token is used twice.
  locks: { key: { name }, value: { token: t.u64, value: t.u32 } },
  leases: { key: { name }, value: { holder: t.account, expiresMs: t.u64 } },
};

export const application = defineApplication({
  name: "locks",
  tables,
  operations: {
    acquire: { name, ttlMs: t.u32 },
    renew: { name, token: t.u64, ttlMs: t.u32 },
    release: { name, token: t.u64 },
    write: { name, token: t.u64, value: t.u32 },
  },
  events: { acquired: { name: t.indexed(name), holder: t.account, token: t.u64 } },
  queries: {
    status: { input: { name }, output: { token: t.u64, value: t.u32, holder: t.optional(t.account), leftMs: t.optional(t.u64) } },
  },
  errors: {
    badTtl: "Ask for a lease of 1 ms to an hour.",
    held: "Wait until the lease is released or has expired.",
    notHolder: "Your lease has ended, or you never had one. Acquire the lock.",
    staleToken: "Use the token of your newest lease.",
  },
  execute: {
    acquire({ name, ttlMs }, { sender: holder, timeMs, emit, tables: { locks, leases } }) {
      if (ttlMs < 1 || ttlMs > TTL_MS_MAX) return "badTtl";
      const lease = leases.get({ name });
      if (lease !== undefined && timeMs < lease.expiresMs) return "held";
      const lock = locks.get({ name }) ?? { token: 0, value: 0 };
      const token = lock.token + 1;
      locks.put({ name }, { ...lock, token });
      leases.put({ name }, { holder, expiresMs: timeMs + ttlMs });
      emit.acquired({ name, holder, token });
      return "ok";
    },
    renew({ name, token, ttlMs }, context) {
      if (ttlMs < 1 || ttlMs > TTL_MS_MAX) return "badTtl";
      const result = checkLease({ name, token }, context);
      if (result === "ok") context.tables.leases.put({ name }, { holder: context.sender, expiresMs: context.timeMs + ttlMs });
      return result;
    },
    release({ name, token }, context) {
      const result = checkLease({ name, token }, context);
      if (result === "ok") context.tables.leases.delete({ name });
      return result;
    },
    write({ name, token, value }, context) {
      const result = checkLease({ name, token }, context);
      if (result === "ok") context.tables.locks.put({ name }, { token, value });
      return result;
    },
  },
  respond: {
    status({ name }, { timeMs, tables: { locks, leases } }) {
      const lock = locks.get({ name });
      if (lock === undefined) return undefined;
      const lease = leases.get({ name });
      if (lease === undefined || timeMs >= lease.expiresMs) return lock;
      return { ...lock, holder: lease.holder, leftMs: lease.expiresMs - timeMs };
    },
  },
});

function checkLease(
  { name, token }: { name: string; token: number },
  { sender, timeMs, tables: { locks, leases } }: QueryContext<typeof tables> & { sender: AccountId },
): "ok" | "notHolder" | "staleToken" {
  const lease = leases.get({ name });
  if (lease?.holder !== sender || timeMs >= lease.expiresMs) return "notHolder";
  return locks.get({ name })?.token === token ? "ok" : "staleToken";
}

/** For `simulate`, `chaos` and `testnet`. */
export const chaos = defineChaos(application, {
  workload({ random, accounts, timeMs, tables }) {
    const name = random.pick(["printer", "ledger"]);
    const lease = tables.leases.get({ name });
    const ttlMs = random.between(500, 3_000);
    if (lease === undefined || timeMs >= lease.expiresMs)
      return [{ sender: random.pick(accounts), operation: "acquire", input: { name, ttlMs } }];
    const sender = lease.holder;
    const token = tables.locks.get({ name })?.token ?? 0;
    if (random.chance(0.2)) return [{ sender, operation: "release", input: { name, token } }];
    if (random.chance(0.3)) return [{ sender, operation: "renew", input: { name, token, ttlMs } }];
    return [{ sender, operation: "write", input: { name, token, value: random.between(1, 1_000) } }];
  },
  sometimes: {
    aLeaseIsTakenOver: ({ before, events }) =>
      events.some(({ fields }) => (before.tables.leases.get(fields)?.expiresMs ?? Infinity) <= before.timeMs),
    aStaleWriteIsRefused: ({ operations }) => operations.some(({ operation, result }) => operation === "write" && result === "staleToken"),
  },
  properties: {
    tokensOnlyRise: ({ before, after }) =>
      rowsOf(before.tables.locks).every((lock) => (after.tables.locks.get(lock)?.token ?? 0) >= lock.token),
    eachGrantHasANewToken: ({ before, events }) =>
      events.every(({ fields }) => fields.token > (before.tables.locks.get(fields)?.token ?? 0)),
    writesAreFenced: ({ before, operations }) =>
      operations.every(
        (each) =>
          each.operation !== "write" || each.result !== "ok" || each.input.token >= (before.tables.locks.get(each.input)?.token ?? 0),
      ),
  },
});
