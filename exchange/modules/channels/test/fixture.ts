/** A client, a provider and a tower on the real ledger, with a clock that only sleeping moves, and stores that can kill their process. */

import { setImmediate as turn } from "node:timers/promises";
import { postedOf } from "../../../../chaos/modules/posted.ts";
import { NATIVE_ROUTINES } from "../../../../test/support/native_routines.ts";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import { ClientSide } from "../client/client_side.ts";
import { createProvider } from "../client/provider.ts";
import { recordsOf } from "../client/records.ts";
import { createTower } from "../client/tower.ts";
import { nativeSuite as suite } from "../commands/services.ts";
import { stateHashOf, stateSigningBytes } from "../crypto/channel_state.ts";
import { chainAs, FUNDS, move, openLedger, recordOf, TERMS } from "../sim/ledger_chain.ts";

export class Killed extends Error {}

export const DEPOSITS = { client: [0n, 1_000n], provider: [100n, 0n] };
const CLIENT_SEED = new Uint8Array(32).fill(7);

/** `kill`: the write of this role with this index ends its process, "before" or "after" the data is on the disk. */
export class Fixture {
  disks = { client: new Map(), provider: new Map(), tower: new Map(), secondTower: new Map() };
  writes = { client: 0, provider: 0, tower: 0 };
  /** The running processes, by role. */
  up = {};
  /** Each request that has left, with its response if one came. */
  wire = [];
  /** Signatures and acknowledgements that have left before their state was on the disk. */
  unsynced = [];
  events = [];
  /** May replace the provider's response. */
  intercept = (_request, respond) => respond();
  /** By role: the time of the newest header that it sees. */
  frozenAtMs = {};
  clock = { nowMs: () => this.ledger.timeMs, sleep: (ms) => this.pass(ms) };

  /** `towers` has the roles of each party's towers. The other options are those of `openLedger`. */
  constructor(kill, { towers = { client: ["tower"], provider: ["tower"] }, ...options } = {}) {
    this.ledger = openLedger({ ...NATIVE_ROUTINES, ...options });
    this.towers = towers;
    this.kill = kill;
  }

  async pass(ms) {
    for (let left = ms; left > 0; left -= 2_000) this.ledger.advance(Math.min(left, 2_000));
    if (this.ledger.height > 2_000) throw new Error("the parties make no progress");
    await turn();
  }

  portsOf(role) {
    const [disk, process] = [this.disks[role], { isDead: false }];
    const die = () => {
      process.isDead = true;
      delete this.up[role];
      throw new Killed();
    };
    const swap = async (key, { previous, next }) => {
      if (process.isDead) throw new Killed();
      const when = this.kill?.role === role && this.kill.write === this.writes[role] ? this.kill.when : undefined;
      this.writes[role] = (this.writes[role] ?? 0) + 1;
      await turn();
      if (when === "before") die();
      if (disk.get(key) !== previous) return false;
      if (next === undefined) disk.delete(key);
      else disk.set(key, next);
      return when === "after" ? die() : true;
    };
    const store = {
      swap,
      get: async (key) => disk.get(key),
      keys: async (prefix) => [...disk.keys()].filter((key) => key.startsWith(prefix)),
    };
    const chain = chainAs(this.ledger, role, () => this.frozenAtMs[role] ?? this.ledger.timeMs);
    return { store, suite, clock: this.clock, chain: { ...chain, ...this.successor } };
  }

  /** Ends all processes. Later ones see the same state under another chain id, whose heights begin anew. */
  succeed() {
    const [{ prove }, last] = [chainAs(this.ledger, "client"), this.ledger.height];
    const proveAnew = async (channel) => ({ ...(await prove(channel)), height: this.ledger.height - last });
    [this.up, this.successor] = [{}, { chainId: "5".repeat(64), prove: proveAnew }];
  }

  held(role) {
    const [, text] = [...this.disks[role]].find(([key]) => !key.startsWith("session/")) ?? [];
    return text && JSON.parse(text);
  }

  linkTo(role) {
    const request = async (message) => {
      const sent = { request: message, response: undefined };
      this.wire.push(sent);
      if (message.type === "propose" && this.held("client").pending?.salt !== message.salt) this.unsynced.push(sent);
      const respond = () => survive(this.up[role]?.handle(message));
      sent.response = await (role === "provider" ? this.intercept(message, respond) : respond());
      if (sent.response?.type === "signed" && this.held("provider").firm?.salt !== message.salt) this.unsynced.push(sent);
      const keptOf = (held) => (message.type === "expect" ? held?.proposed?.at(-1) : held?.signed);
      if (sent.response?.type === "watching" && !(keptOf(this.held(role))?.version >= message.version)) this.unsynced.push(sent);
      return sent.response;
    };
    return { request, close: () => undefined };
  }

  /** Starts the role unless it runs. The provider buys the first asset at 9 and sells it at 10. */
  async start(role) {
    const [ports, onEvent] = [this.portsOf(role), (event) => this.events.push(event)];
    const towers = (this.towers[role] ?? []).map((tower) => this.linkTo(tower));
    const quote = ({ asset, amount }) => (asset === 0 ? -amount * (amount < 0n ? 10n : 9n) : undefined);
    const starts = {
      tower: () => createTower({ ...ports, onEvent }),
      secondTower: () => createTower({ ...ports, onEvent }),
      provider: () => createProvider({ ...ports, assets: [2, 3], towers, join: () => DEPOSITS.provider, quote, onEvent }),
      client: async () => {
        const held = (await recordsOf(ports, "client").read(1)).value;
        return held && new ClientSide({ ...ports, channel: 1, held, provider: this.linkTo("provider"), towers });
      },
    };
    const started = this.up[role] ?? (await survive(starts[role]()));
    if (started !== undefined) this.up[role] = started;
    return started;
  }

  /** Opens channel 1 and stores the client's record. The provider has not joined yet. */
  async offer(terms) {
    for (const tower of Object.values(this.towers).flat()) await this.start(tower);
    const { key, account } = await ((await this.start("provider")) ?? (await this.start("provider"))).handle({ type: "terms" });
    const [amount0, amount1] = DEPOSITS.client;
    const keys = { clientKey: toHex(suite.publicKeyOf(CLIENT_SEED)), providerKey: key };
    move(this.ledger, "client", { name: "channelOpen", input: { provider: account, ...keys, ...TERMS, ...terms, amount0, amount1 } });
    const held = { format: 1, height: this.ledger.height, seed: toHex(CLIENT_SEED), provider: "", towers: [], firm: null, pending: null };
    await survive((await recordsOf(this.portsOf("client"), "client").read(1)).replace(held));
    return this.start("client");
  }

  static async opened(terms, options) {
    const fixture = new Fixture(undefined, options);
    await (await fixture.offer(terms)).join();
    return fixture;
  }

  /** Lets these roles work for so long. */
  async run(roles, ms) {
    for (let left = ms; left > 0; left -= 2_000) {
      await this.pass(2_000);
      for (const role of roles) await survive((await this.start(role))?.tick());
    }
  }

  /** What a cheater in this role can sign. */
  sign(role, fields) {
    const seed = role === "client" ? CLIENT_SEED : fromHex([...this.disks.provider].find(([key]) => key.startsWith("session/"))[1]);
    return suite.signerOf(seed)(stateSigningBytes(this.ledger.ledger.chainId, { channel: 1, expiryMs: 0, ...fields }));
  }

  /** A cheater sends a state of the wire, with the other party's signature from there. */
  submit(cheater, { request, response }) {
    const fields = { channel: 1, version: request.version, hash: stateHashOf(request), isFinal: request.isFinal };
    const providerSignature = cheater === "provider" ? this.sign("provider", fields) : fromHex(response.signature);
    return move(this.ledger, cheater, {
      name: "channelSubmit",
      input: { ...fields, clientSignature: fromHex(request.signature), providerSignature },
    });
  }

  get proposals() {
    return this.wire.filter(({ request }) => request.type === "propose");
  }

  get record() {
    return recordOf(this.ledger, 1);
  }

  /** What an account has gained of both assets since before the channel. */
  gainOf(name) {
    const account = this.ledger.account(name);
    return [2, 3].map((asset) => postedOf(this.ledger.ledger, account, asset) - FUNDS);
  }
}

/** Undefined if the process was killed meanwhile. */
export const survive = (working) =>
  working?.catch((error) => {
    if (!(error instanceof Killed)) throw error;
  });
