/** CH3: what the client, the provider and a tower keep of a channel. */

import { type Infer, type Schema, t } from "../../../../types/schema/index.ts";
import { acceptedQuote, copyFields, proposedFields, signatureFields, stateFields, watchedFields } from "../wire/messages.ts";
import { channelError } from "./errors.ts";
import type { ChannelPorts } from "./ports.ts";

const firmState = t.object({ ...stateFields, ...signatureFields });
const proposal = t.object({ ...stateFields, quote: t.nullable(acceptedQuote) });
/** `height` is a block after which the channel was proven to exist, so that an older state cannot pass as its end. */
const shared = { format: t.literal(1), height: t.u64 };

export const TOWERS_MAX = 8;

const SCHEMAS = {
  client: t.object({
    ...shared,
    seed: t.hash,
    provider: t.string,
    towers: t.list(t.string, TOWERS_MAX),
    firm: t.nullable(firmState),
    pending: t.nullable(proposal),
  }),
  provider: t.object({ ...shared, firm: t.nullable(firmState) }),
  // Release 0.5.0 wrote only `signed`.
  tower: t.object({
    ...shared,
    signed: t.optional(t.object(watchedFields)),
    copies: t.optional(t.list(t.object(copyFields), 2)),
    proposed: t.optional(t.list(t.object(proposedFields), 2)),
  }),
};

export type FirmState = Infer<typeof firmState>;
export type Proposal = Infer<typeof proposal>;
export type StoreRole = keyof typeof SCHEMAS;
export type Held<Role extends StoreRole> = Infer<(typeof SCHEMAS)[Role]>;

/** A record as it was read. */
export interface Entry<Value> {
  readonly value: Value | undefined;
  /** Syncs the next value, or deletes the record. Throws ClientError "storeChanged" if anybody has written it since it was read. */
  replace(next: Value | undefined): Promise<Entry<Value>>;
}

export interface Records<Value> {
  read(channel: number): Promise<Entry<Value>>;
  /** Of all chains. */
  channels(): Promise<readonly number[]>;
}

/** Where the store has the seed of a provider's session key. */
export const providerSeedKeyOf = ({ account }: ChannelPorts["chain"]): string => `session/${account}`;

export function recordsOf<Role extends StoreRole>(
  { store, chain }: Pick<ChannelPorts, "store" | "chain">,
  role: Role,
): Records<Held<Role>> {
  const schema = SCHEMAS[role] as unknown as Schema<Held<Role>>;
  // A tower may change the account that pays its fees.
  const owner = role === "tower" ? "" : `${chain.account}/`;
  const keyOf = (chainId: string, channel: number): string => `${role}/${owner}${chainId}/${channel}`;
  /** CH2: of inherited channels, the chain of their opening. */
  const origins = new Map<number, string>();
  /** By key, the last write. It is not parsed again if the store still has it. */
  const written = new Map<string, { readonly text: string; readonly value: Held<Role> | undefined }>();
  const entryOf = (key: string, previous: string | undefined, value: Held<Role> | undefined): Entry<Held<Role>> => ({
    value,
    async replace(changed) {
      const next = changed && JSON.stringify(schema.write(changed));
      if (!(await store.swap(key, { previous, next }))) throw channelError("storeChanged");
      if (next === undefined) written.delete(key);
      else written.set(key, { text: next, value: changed });
      return entryOf(key, next, changed);
    },
  });
  return {
    async read(channel) {
      let text = await store.get(keyOf(origins.get(channel) ?? chain.chainId, channel));
      if (text === undefined && !origins.has(channel)) {
        const { record } = await chain.prove(channel, 0);
        if (record !== undefined && record.chainId !== chain.chainId) origins.set(channel, record.chainId);
      }
      const key = keyOf(origins.get(channel) ?? chain.chainId, channel);
      text ??= await store.get(key);
      const last = written.get(key);
      const value = text === undefined ? undefined : text === last?.text ? last.value : schema.read(parseJson(text));
      if (text !== undefined && value === undefined) throw channelError("storeDamaged", `Channel ${channel} cannot be used`);
      // Heights begin anew on a successor chain, all of whose blocks come after an inherited channel's opening.
      return entryOf(key, text, value && origins.has(channel) ? { ...value, height: 0 } : value);
    },
    channels: async () => [...new Set((await store.keys(`${role}/${owner}`)).map((key) => Number(key.slice(key.lastIndexOf("/") + 1))))],
  };
}

/** Undefined unless the text is JSON. */
export function parseJson(text: string): unknown {
  try {
    return JSON.parse(text);
  } catch {
    return undefined;
  }
}
