/** The real client, provider and tower of one channel on one ledger, with stores in memory and a clock that only sleeping moves. */

import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { sha256 } from "../../../../crypto/hashes.ts";
import { asciiBytes, toHex } from "../../../../types/bytes.ts";
import { ClientSide } from "../client/client_side.ts";
import type { ChannelLink, ChannelPorts, ChannelStore, ChannelSuite } from "../client/ports.ts";
import { createProvider } from "../client/provider.ts";
import { type Held, providerSeedKeyOf, recordsOf } from "../client/records.ts";
import type { ChannelService } from "../client/served.ts";
import type { Party } from "../wire/messages.ts";
import { chainAs, move, openLedger, TERMS } from "./ledger_chain.ts";

export const [CHANNEL, STEP_MS] = [1, 2_000];
export const suite: ChannelSuite = {
  verify: verifyEd25519,
  signerOf: (seed) => (message) => signEd25519(seed, message),
  publicKeyOf: ed25519PublicKeyOf,
};

export const sessionSeedOf = (party: Party): Uint8Array => sha256(asciiBytes(`session key of the ${party}`));

export const linkOf = (request: (message: unknown) => Promise<unknown>): ChannelLink => ({ request, close: () => undefined });

export class Parties {
  readonly ledger = openLedger();
  /** Replacing one restores a backup, for a party that is started afterwards. */
  readonly disks = { client: new Map<string, string>(), provider: new Map<string, string>(), tower: new Map<string, string>() };

  portsOf(role: Party | "tower"): ChannelPorts {
    const disk = this.disks[role];
    const store: ChannelStore = {
      get: (key) => Promise.resolve(disk.get(key)),
      keys: (prefix) => Promise.resolve([...disk.keys()].filter((key) => key.startsWith(prefix))),
      swap(key, { previous, next }) {
        if (disk.get(key) !== previous) return Promise.resolve(false);
        if (next === undefined) disk.delete(key);
        else disk.set(key, next);
        return Promise.resolve(true);
      },
    };
    const sleep = (ms: number): Promise<void> => {
      this.pass(ms);
      return Promise.resolve();
    };
    return { store, suite, clock: { nowMs: () => this.ledger.timeMs, sleep }, chain: chainAs(this.ledger, role) };
  }

  pass(ms: number): void {
    for (let left = ms; left > 0; left -= STEP_MS) this.ledger.advance(Math.min(left, STEP_MS));
    if (this.ledger.height > 2_000) throw new Error("the parties make no progress");
  }

  /** The client deposits 1,000 of the second asset. The provider has yet to join. */
  async offer(): Promise<void> {
    const { chain } = this.portsOf("provider");
    this.disks.provider.set(providerSeedKeyOf(chain), toHex(sessionSeedOf("provider")));
    const keyOf = (party: Party): string => toHex(suite.publicKeyOf(sessionSeedOf(party)));
    const terms = { ...TERMS, provider: chain.account, clientKey: keyOf("client"), providerKey: keyOf("provider") };
    move(this.ledger, "client", { name: "channelOpen", input: { ...terms, amount0: 0n, amount1: 1_000n } });
    const seed = toHex(sessionSeedOf("client"));
    const entry = await recordsOf(this.portsOf("client"), "client").read(CHANNEL);
    await entry.replace({ format: 1, height: this.ledger.height, seed, provider: "", towers: [], firm: null, pending: null });
  }

  startProvider(towers: readonly ChannelLink[]): Promise<ChannelService> {
    const assets = [TERMS.asset0, TERMS.asset1] as const;
    return createProvider({ ...this.portsOf("provider"), assets, towers, join: () => [100n, 0n], quote: () => undefined });
  }

  async startClient(provider: ChannelLink, towers: readonly ChannelLink[]): Promise<ClientSide> {
    const ports = this.portsOf("client");
    const held = (await recordsOf(ports, "client").read(CHANNEL)).value as Held<"client">;
    return new ClientSide({ ...ports, channel: CHANNEL, held, provider, towers });
  }
}
