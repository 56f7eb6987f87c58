/** The client, the provider and the tower are killed before and after each of their writes. Then either all go on, or the other party
 *  cheats with what it has seen on the wire. */

import t from "tap";
import { expectClientError } from "../client/errors.ts";
import { decodeNet } from "../crypto/channel_state.ts";
import { move, TERMS } from "../sim/ledger_chain.ts";
import { survive, World } from "./world.ts";

t.setTimeout(120_000);

const STEPS = [
  (client) => client.pay([0n, 5n]),
  async (client) => client.accept(await client.quote({ asset: 0, amount: -3n })),
  (client) => client.pay([1n, 7n]),
];
const ROLES = ["client", "provider", "tower"];
const attempt = (working) => survive(working.catch((error) => void expectClientError(error)));
const negated = (amounts) => amounts.map((amount) => -amount);
const signedOf = (world) => world.proposals.filter(({ response }) => response?.type === "signed");

/** Runs the steps until one process is down. */
async function runUntilKilled(world) {
  const client = await world.offer();
  for (const step of [(each) => each.join(), ...STEPS]) if (ROLES.every((role) => world.up[role])) await attempt(step(client));
}

/** Without a record the client has signed nothing, and its account's key gets the deposit back. */
function closeWithoutRecord(world) {
  for (const name of ["channelClose", "channelCollect"]) move(world.ledger, "client", { name, input: { channel: 1 } });
}

/** Each returns the proposals at which the channel may be paid out. */
const ENDINGS = {
  async "all restart and close"(world) {
    for (const step of [(client) => client.resume(), (client) => client.beginClose(), (client) => client.beginClose()]) {
      for (const role of ROLES) await world.start(role);
      await attempt(step(world.up.client));
    }
    await world.run(["provider", "tower"], TERMS.periodMs + 4_000);
    await (await world.start("client")).follow({});
    return [world.proposals.at(-1)];
  },
  async "the provider closes with the oldest state"(world) {
    if (world.proposals.length > 0) world.submit("provider", world.proposals[0]);
    else move(world.ledger, "provider", { name: "channelClose", input: { channel: 1 } });
    // A trade that the provider has missed is on the chain already.
    const version = world.record.version % 2 === 1 ? world.record.version + 1 : world.held("client").firm?.version;
    const acknowledged = world.proposals.findLast(({ request }) => request.version === version);
    await (await world.start("client")).follow({});
    return [acknowledged ?? world.proposals[0]];
  },
  async "the provider closes with the newest proposal, and withholds its content"(world) {
    if (world.proposals.length > 0) world.submit("provider", world.proposals.at(-1));
    else move(world.ledger, "provider", { name: "channelClose", input: { channel: 1 } });
    await (await world.start("client")).follow({});
    return [world.proposals.at(-1)];
  },
  async "the client closes with version 0"(world) {
    move(world.ledger, "client", { name: "channelClose", input: { channel: 1 } });
    if (world.record.phase === "settled") closeWithoutRecord(world);
    await world.run(["provider"], TERMS.periodMs + 6_000);
    return [signedOf(world).at(-1), world.proposals.at(-1)];
  },
  async "the client closes with version 0, and only the tower is up"(world) {
    move(world.ledger, "client", { name: "channelClose", input: { channel: 1 } });
    const watched = world.wire.findLast(({ response }) => response?.type === "watching")?.request.version ?? 0;
    await world.run(["tower"], TERMS.periodMs + 2_000);
    const winner = world.proposals.find(({ request }) => request.version >= Math.max(1, world.record.version));
    if (world.record.version < watched) return [];
    if (world.record.version === 0) return undefined;
    const { net, salt } = winner.request;
    move(world.ledger, "client", {
      name: "channelSettle",
      input: { channel: 1, net, salt: world.record.version % 2 ? "0".repeat(64) : salt },
    });
    closeWithoutRecord(world);
    return [winner];
  },
};

/** Returns what is wrong with a run. */
async function findError(kill, ending) {
  const world = new World(kill);
  await runUntilKilled(world);
  let allowed = [undefined];
  if (world.held("client") === undefined) closeWithoutRecord(world);
  else allowed = await ending(world);
  if (world.unsynced.length > 0) return `${JSON.stringify(world.unsynced[0])} has left before its sync`;
  const salts = new Map(world.proposals.map(({ request }) => [request.version, request.salt]));
  if (world.proposals.some(({ request }) => salts.get(request.version) !== request.salt)) return "one version was signed twice";
  if (allowed === undefined) return undefined;
  if (world.record !== undefined) return `the channel is still ${world.record.phase}`;
  const gain = world.gainOf("provider");
  if (`${gain}` !== `${negated(world.gainOf("client"))}`) return "money is missing";
  const nets = allowed.map((proposal) => `${proposal ? decodeNet(proposal.request.net) : [0n, 0n]}`);
  return nets.includes(`${gain}`) ? undefined : `the provider has gained ${gain}, and not ${nets.join(" or ")}`;
}

const whole = new World();
await runUntilKilled(whole);
const beforeClosing = { ...whole.writes };
await ENDINGS["all restart and close"](whole);

t.test("CH3: without a kill, the steps are paid out, and all three have written each state", async (t) => {
  t.same(whole.gainOf("provider"), [-2n, 42n]);
  t.same(whole.writes, { client: 9, provider: 7, tower: 5 });
});

for (const [at, [title, ending]] of Object.entries(ENDINGS).entries()) {
  t.test(`CH3, CH7, CH10: wherever a process is killed, nobody honest loses money when ${title}`, async (t) => {
    const errors = [];
    for (const role of ROLES)
      for (let write = 0; write < (at === 0 ? whole.writes : beforeClosing)[role]; write++)
        for (const when of ["before", "after"]) {
          const error = await findError({ role, write, when }, ending);
          if (error !== undefined) errors.push(`${role} killed ${when} write ${write}: ${error}`);
        }
    t.same(errors, []);
  });
}
