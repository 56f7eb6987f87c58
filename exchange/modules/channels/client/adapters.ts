/** The ports of a channel for any runtime: the SDK's client as its chain, the system's clock, and Ed25519 in JavaScript. */

import type { Client } from "../../../../client/modules/client.ts";
import { inputError, orThrow } from "../../../../client/modules/errors.ts";
import { ownOpening } from "../../../../client/modules/own_opening.ts";
import { moduleVersion } from "../../../../client/modules/versions.ts";
import { ed25519PublicKeyOf, signEd25519, verifyEd25519 } from "../../../../crypto/ed25519_noble.ts";
import { channels as api } from "../api.ts";
import { CONTENT_VERSION, canSubmitContent } from "../versions.ts";
import { expectClientError } from "./errors.ts";
import type { ChannelChain, ChannelClock, ChannelSuite } from "./ports.ts";

export const READ = { what: "The channel cannot be read" } as const;

export const portableSuite: ChannelSuite = {
  verify: verifyEd25519,
  signerOf: (seed) => (message) => signEd25519(seed, message),
  publicKeyOf: ed25519PublicKeyOf,
};

export const systemClock: ChannelClock = {
  nowMs: () => Date.now(),
  sleep: (ms, signal) =>
    new Promise((resolve) => {
      const end = (): void => {
        clearTimeout(timer);
        signal?.removeEventListener("abort", end);
        resolve();
      };
      const timer = setTimeout(end, signal?.aborted ? 0 : ms);
      signal?.addEventListener("abort", end);
    }),
};

export async function chainOf(client: Client): Promise<ChannelChain> {
  const { account } = client;
  if (account === undefined) throw inputError("Give `createClient` an `account` to sign with.");
  const raw = client.use(api).channels;
  const takesContent = async (): Promise<boolean> => canSubmitContent(await moduleVersion(client, api, { sufficient: CONTENT_VERSION }));
  let writtenHeight = 0;
  // Moves are open, which is faster. After one has got no result the next is sealed, since inclusion lists keep a leader from censoring it.
  let isSealed = false;
  return {
    chainId: (await client.chain()).chainId,
    account,
    async prove(channel, minHeight) {
      const proven = orThrow(await raw.records.prove({ channel }, { minHeight: Math.max(minHeight, writtenHeight) }), READ);
      return { record: proven.value, height: proven.height, timeMs: proven.header.timeMs };
    },
    disputeMs: async () => orThrow(await raw.clock.prove({}), READ).value?.disputeMs ?? 0,
    takesContent,
    contentOf: async (channel, minHeight) =>
      (await takesContent()) ? orThrow(await raw.contents.prove({ channel }, { minHeight }), READ).value?.encrypted : undefined,
    async send(moves, { opens = [], debits, isUrgent = false } = {}) {
      const openings = (await Promise.all([...new Set(opens)].map((asset) => ownOpening(client, { asset })))).flat();
      const operations = [...openings, ...moves.map((move) => ({ api, ...move }))];
      const receipt = await client
        .send(operations, { atomic: false, sealed: isSealed ? undefined : false, urgent: isUrgent && !isSealed, debits })
        .catch((error: unknown) => {
          const failed = expectClientError(error).receipt;
          if (failed !== undefined && failed.results.length > 0) return failed;
          isSealed = !isSealed;
          throw error;
        });
      [writtenHeight, isSealed] = [Math.max(writtenHeight, receipt.height), false];
      return receipt.results.slice(openings.length);
    },
  };
}
