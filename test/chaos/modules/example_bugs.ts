/** Four bugs for each example application. Each replaces a text that occurs once in the example's source. */

import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";

export const BUGS = [
  {
    example: "locks",
    name: "a release deletes the lock's token too",
    from: 'if (result === "ok") context.tables.leases.delete({ name });',
    to: 'if (result === "ok") for (const table of Object.values(context.tables)) table.delete({ name });',
  },
  {
    example: "locks",
    name: "a takeover of an expired lease keeps the token",
    from: "const token = lock.token + 1;",
    to: "const token = lease === undefined || lease.holder === holder ? lock.token + 1 : lock.token;",
  },
  {
    example: "locks",
    name: "the holder can write with the token of its earlier lease",
    from: 'return locks.get({ name })?.token === token ? "ok" : "staleToken";',
    to: 'return token > 0 && token <= locks.get({ name }).token ? "ok" : "staleToken";',
  },
  {
    example: "locks",
    name: "the query throws for a released lock",
    from: "if (lease === undefined || timeMs >= lease.expiresMs) return lock;",
    to: "if (timeMs >= lease.expiresMs) return lock;",
  },
  {
    example: "jobs",
    name: "an extension leaves the old deadline",
    from: "deadlines.delete({ deadlineMs: job.deadlineMs, id });\n      deadlines.put(",
    to: "deadlines.put(",
  },
  {
    example: "jobs",
    name: "a completion leaves the deadline, and the hook throws",
    from: "deadlines.delete({ deadlineMs: job.deadlineMs, id });\n      bank.pay(",
    to: "bank.pay(",
  },
  { example: "jobs", name: "a job gets a fourth attempt", from: "job.attempts < ATTEMPTS_MAX", to: "job.attempts <= ATTEMPTS_MAX" },
  {
    example: "jobs",
    name: "a worker is paid after its attempt has ended",
    from: 'return job.state === "running" && job.worker === worker;',
    to: "return job.attempts > 0 && job.worker === worker;",
  },
  {
    example: "auction",
    name: "the seller can collect twice",
    needsWorkload: true,
    from: " || auction.isCollected) return",
    to: ") return",
  },
  {
    example: "auction",
    name: "a second bid replaces the first and its deposit",
    from: 'if (bids.has({ lot, bidder: sender })) return "alreadyBid";',
    to: "",
  },
  {
    example: "auction",
    name: "a bid may exceed its deposit",
    needsWorkload: true,
    from: 'if (amount > bid.deposit) return "depositTooLow";',
    to: "",
  },
  {
    example: "auction",
    name: "a bidder can withdraw while bids are revealed",
    from: '!== "ended") return "wrongPhase";\n      const bid =',
    to: '=== "bidding") return "wrongPhase";\n      const bid =',
  },
];

const EXAMPLES = new URL("../../../examples/", import.meta.url);

/** Writes the example into `directory`, with the bug if one is given, and returns the file's path. */
export function writeExample(directory: string, { example, from, to, hasWorkload }): string {
  const source = readFileSync(new URL(`${example}.ts`, EXAMPLES), "utf8").replace('"../scripts/', `"${new URL("../scripts/", EXAMPLES)}`);
  if (from !== undefined && source.split(from).length !== 2) throw new Error(`${example}.ts does not have exactly one ${from}`);
  const planted = from === undefined ? source : source.replace(from, to);
  const without = `${planted.replace("export const chaos", "const whole")}\nexport const chaos = { ...whole, workload: undefined };\n`;
  const file = join(directory, `${example}.mts`);
  writeFileSync(file, hasWorkload ? planted : without);
  return file;
}
