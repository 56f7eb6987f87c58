/** HO21: which key opens an account's note. A chain can copy an account from another, and would learn its amounts from what the wallet
 *  then signs. So a note that does not name this chain is used only if the user names the chain that it comes from. */

import { ClientError, inputError } from "../../../../client/modules/errors.ts";
import { OLD_SEED_ADVICE, viewSignersOf } from "../../../../client/rekey/present_key.ts";
import type { Signer } from "../../../../client/signer.ts";
import { bytesEqual, concatBytes, fromHex } from "../../../../types/bytes.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import { viewKeyOf } from "../crypto/notes.ts";
import { type NotedAccount, restoreWallet, type Wallet, type WalletKeys } from "./wallet.ts";

export interface Use {
  /** Nothing that is signed or sent will depend on the wallet. */
  readonly onlyShows?: boolean;
}

/** The notes of release 0.7.0 name no chain. */
const NO_CHAIN = "";
const HOW = "once as `earlierChain` (for commands: SEALSTONE_EARLIER_CHAIN)";

export class ViewKeys {
  readonly #signer: Signer;
  readonly #earlierChain: string | undefined;
  /** By chain id, the present key's first. */
  readonly #keys = new Map<string, readonly Uint8Array[]>();

  constructor(signer: Signer, earlierChain: string | undefined) {
    this.#signer = signer;
    this.#earlierChain = earlierChain;
  }

  /** Throws ClientError. */
  async restore(own: Omit<WalletKeys, "viewKey">, account: NotedAccount | undefined, { onlyShows }: Use = {}): Promise<Wallet> {
    const { chainId, pool } = own.scope;
    const named = this.#earlierChain;
    for (const chain of [chainId, ...(named === undefined ? [] : [named]), NO_CHAIN])
      for (const viewKey of await this.#keysOf(chain)) {
        const wallet = restoreWallet({ ...own, viewKey }, account);
        if (wallet === undefined) continue;
        if (chain === NO_CHAIN && named === undefined && onlyShows !== true) throw unboundNote(pool);
        // AK12: the next note is for the present key and this chain alone.
        return { ...wallet, viewKey: (await this.#keysOf(chainId))[0] as Uint8Array };
      }
    const others = `If all agree, another wallet or signer wrote the note: use that one. ${OLD_SEED_ADVICE}`;
    const advice = `Try another node. ${others} On a successor chain that you trust, give the id of the chain before it ${HOW}.`;
    throw new ClientError(`The note of your account in pool ${pool} does not open it. ${advice}`, {
      type: "read",
      reason: "wrongNote",
      advice,
    });
  }

  async #keysOf(chain: string): Promise<readonly Uint8Array[]> {
    const keys = this.#keys.get(chain) ?? (await Promise.all(viewSignersOf(this.#signer).map((signer) => deriveViewKey(signer, chain))));
    this.#keys.set(chain, keys);
    return keys;
  }
}

export const signBy = async (signer: Signer, message: Uint8Array): Promise<Uint8Array> =>
  new Uint8Array((await signer.sign(new Uint8Array(message))) ?? []);

async function deriveViewKey(signer: Signer, chain: string): Promise<Uint8Array> {
  const message = concatBytes([TAGS.hiddenView, fromHex(chain)]);
  const [first, second] = [await signBy(signer, message), await signBy(signer, message)];
  if (first.length === 64 && bytesEqual(first, second)) return viewKeyOf(first);
  throw inputError(
    "Hidden accounts need a signer that always gives one signature for one message (RFC 8032), since their notes' key comes from it.",
  );
}

function unboundNote(pool: number): ClientError {
  const advice = `If you made the account on this chain, give this chain's id ${HOW}. Otherwise do not: the chain has copied it.`;
  return new ClientError(`An earlier release wrote your account in pool ${pool}, and named no chain. ${advice}`, {
    type: "notSent",
    reason: "earlierChain",
    advice,
  });
}
