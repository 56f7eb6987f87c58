/** Runs as the first process of new namespaces, for `names_system.test.ts`: serves DNS on their loopback, uses the resolver as the
 *  product does, and prints what it saw. Names that begin with "dead" get no response. */

import { execFileSync } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { existsSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { stat } from "node:fs/promises";
import { createServer } from "node:http";
import { join } from "node:path";
import process from "node:process";
import { createHelpers, LOOKUP_MS_MAX, LOOKUPS_PER_HELPER } from "../../command/names/helpers.ts";
import { lookUpName, useResolver } from "../../command/names/resolver.ts";
import { assert } from "../../types/assert.ts";
import { startNode, until, validatorsOf } from "../p2p/support.ts";

assert(process.pid === 1, "nothing is mounted in the host's namespaces");
const WAIT_MS = 120_000;
const ZONE = new Map([
  ["v1.chain.svc.test", 2],
  ["v1.chain", 3],
  ["both.svc.test", 4],
  ["peer.test", 1],
]);
const FILES = {
  "resolv.conf": "nameserver 127.0.0.1\nsearch svc.test\noptions ndots:5 timeout:30 attempts:5\n",
  hosts: "127.0.0.1 localhost\n127.0.0.5 listed both\n",
  "nsswitch.conf": "hosts: dns files\n",
};
execFileSync("ip", ["link", "set", "lo", "up"]);
if (existsSync("/var/run/nscd")) execFileSync("mount", ["-n", "-t", "tmpfs", "none", "/var/run/nscd"]);
for (const [name, text] of Object.entries(FILES)) {
  writeFileSync(join(process.argv[2], name), text);
  execFileSync("mount", ["-n", "--bind", join(process.argv[2], name), `/etc/${name}`]);
}

const ignored = new Set<string>();
let isSilent = false;
const dns = createSocket("udp4", (query, from) => {
  const labels = [];
  let end = 12;
  for (; query[end] > 0; end += 1 + query[end]) labels.push(query.toString("latin1", end + 1, end + 1 + query[end]));
  if (isSilent || labels[0].startsWith("dead")) return void ignored.add(labels[0]);
  const host = ZONE.get(labels.join("."));
  const answer = host !== undefined && query[end + 2] === 1 ? [0xc0, 12, 0, 1, 0, 1, 0, 0, 0, 5, 0, 4, 127, 0, 0, host] : [];
  const head = [query[0], query[1], 0x81, host === undefined ? 0x83 : 0x80, 0, 1, 0, Math.sign(answer.length), 0, 0, 0, 0];
  dns.send(Uint8Array.from([...head, ...query.subarray(12, end + 5), ...answer]), from.port, from.address);
});
await once(dns.bind(53, "127.0.0.1"), "listening");
const web = createServer((_, response) => response.end("fetched"));
await once(web.listen(8000, "127.0.0.1"), "listening");

const find = (name: string) => new Promise((resolve) => lookUpName(name, {}, (error, address) => resolve(error?.code ?? address)));
const helpers = (): number[] =>
  readdirSync("/proc/1/task").flatMap((task) => readFileSync(`/proc/1/task/${task}/children`, "utf8").match(/\d+/g)?.map(Number) ?? []);
const say = (fields: object): void => void process.stdout.write(`${JSON.stringify(fields)}\n`);

/** Validator 0 dials validator 1 by name, while validator 2's name is dead. */
async function link(suffix: string): Promise<boolean> {
  const common = { validators: validatorsOf(3), lookup: lookUpName };
  const listener = await startNode({ ...common, self: 1, listen: [`/ip4/127.0.0.1/tcp/4001${suffix}`] });
  const peers = ["peer.test", "dead-peer"].map((name, index) => ({ validator: index + 1, addresses: [`/dns/${name}/tcp/4001${suffix}`] }));
  const dialer = await startNode({ ...common, self: 0, peers });
  await until("the link", () => dialer.links.get(1) === true, WAIT_MS);
  await Promise.all([dialer, listener].map(({ network }) => network.stop()));
  return dialer.links.has(2);
}

useResolver();
await Promise.all(["localhost", "127.0.0.1"].map(find));
say({ helpersForLoopback: helpers().length });
say({ found: await Promise.all(["v1.chain", "v1.chain.", "listed", "both", "absent"].map(find)) });

const killed = find("dead-killed");
await until("its query", () => ignored.has("dead-killed"), WAIT_MS);
process.kill(helpers()[0], "SIGKILL");
say({ afterKill: [await killed, await find("listed")] });

// The deadline of this one lookup is made to pass by hand.
const { setTimeout: runtimeTimeout } = globalThis;
const deadlines = [];
globalThis.setTimeout = (act, ms) => {
  if (ms === LOOKUP_MS_MAX) deadlines.push(act);
  return runtimeTimeout(act, ms);
};
const overdue = createHelpers()({ name: "dead-overdue" }).catch(({ message }) => message);
globalThis.setTimeout = runtimeTimeout;
await until("its query", () => ignored.has("dead-overdue"), WAIT_MS);
deadlines[0]();
say({ overdue: await overdue });
await until("its helper is gone", () => helpers().length === 1, WAIT_MS);

ignored.clear();
const DEAD = LOOKUPS_PER_HELPER + 8;
for (let index = 0; index < DEAD; index++)
  fetch(`http://dead-${index}:8000`, { signal: AbortSignal.timeout(WAIT_MS) }).catch(() => undefined);
await until("all dead names are asked for at once", () => ignored.size === DEAD, WAIT_MS);
const text = await (await fetch("http://peer.test:8000")).text();
say({ besideDeadNames: [text, (await stat("/")).isDirectory(), await link(""), await link("/ws")], helpers: helpers().length });

isSilent = true;
say({ withoutNameServer: [await find("v1.chain"), await link("")] });
process.exit(0);
