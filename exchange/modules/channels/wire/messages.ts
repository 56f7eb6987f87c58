/** CH8: the JSON that the client, the provider and the towers of a channel exchange. */

import { type Infer, t } from "../../../../types/schema/index.ts";

/** A connection that carries a longer message is closed. */
export const MESSAGE_BYTES_MAX = 2_048;

/** CH4: how long a quote holds, how long its client may think, and how long it then waits for the countersignature. */
export const QUOTE_MS = { valid: 5_000, accept: 1_000, countersign: 1_000 } as const;

const [channel, version, signature] = [t.u64, t.u64, t.hex(64)];
const type = <const Name extends string>(name: Name) => ({ type: t.literal(name) });

/** A quote for the version below the proposal's, with the same net payments. */
export const acceptedQuote = t.object({ expiryMs: t.u64, signature });
export const stateFields = { version, net: t.hash, salt: t.hash, isFinal: t.bool };
export const signatureFields = { clientSignature: signature, providerSignature: signature };

export const providerRequest = t.union(
  "type",
  t.object(type("terms")),
  t.object({ ...type("join"), channel }),
  // The client pays `amount` of the asset with this index, or receives it if it is below 0.
  t.object({ ...type("quote"), channel, access: signature, version, asset: t.integer<0 | 1>(0, 1), amount: t.signedAmount }),
  t.object({ ...type("propose"), channel, ...stateFields, signature, quote: t.nullable(acceptedQuote) }),
);

export const watchedFields = { ...type("watch"), channel, version, hash: t.hash, isFinal: t.bool, ...signatureFields };
/** CH15: a state's encrypted content, and the party that has sent it. */
export const copyFields = { party: t.literal("client", "provider"), encrypted: t.hex(64) };
/** CH17: the encrypted content of a state that the client is about to sign. */
export const proposedFields = { version, hash: t.hash, encrypted: copyFields.encrypted };

export const towerRequest = t.union(
  "type",
  // CH15: a tower also defends a state that comes without content.
  t.object({ ...watchedFields, content: t.optional(t.object({ ...copyFields, signature })) }),
  t.object({ ...type("expect"), channel, ...proposedFields, signature }),
  t.object({ ...type("recall"), channel, hash: t.hash }),
);

export const REFUSALS = {
  malformed: "it does not understand the request; is this the address of a provider, or of a tower?",
  notSeen: "it does not see this channel on its chain",
  busy: "it is busy or cannot reach its chain",
  declined: "it declines",
  closing: "the channel is closing",
  wrongVersion: "its newest state is another one; was a store restored from a backup?",
  badSignature: "a signature is wrong",
  overdrawn: "the deposits that it sees do not cover the amounts",
  quoteExpired: "the quote has expired",
} as const;

export type Refusal = keyof typeof REFUSALS;

export const response = t.union(
  "type",
  t.object({ ...type("terms"), chainId: t.hash, account: t.account, key: t.hash, asset0: t.u32, asset1: t.u32 }),
  t.object(type("joined")),
  // `other` is what the client pays of the other asset, or receives if it is below 0.
  t.object({ ...type("quote"), other: t.signedAmount, expiryMs: t.u64, signature }),
  t.object({ ...type("signed"), signature }),
  t.object(type("watching")),
  t.object({ ...type("contents"), copies: t.list(copyFields.encrypted, 2) }),
  t.object({ ...type("refused"), reason: t.literal(...(Object.keys(REFUSALS) as Refusal[])) }),
);

export type ProviderRequest = Infer<typeof providerRequest>;
export type TowerRequest = Infer<typeof towerRequest>;
export type ExpectRequest = Extract<TowerRequest, { readonly type: "expect" }>;
export type WatchRequest = Extract<TowerRequest, { readonly type: "watch" }>;
export type Party = Infer<typeof copyFields.party>;
export type ChannelResponse = Infer<typeof response>;
