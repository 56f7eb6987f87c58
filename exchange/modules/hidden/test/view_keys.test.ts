/** HO21: a chain that shows a copy of an account from another chain. */

import t from "tap";
import { testnetAccount } from "../../../../client/index.ts";
import { toHex } from "../../../../types/bytes.ts";
import { TAGS } from "../../../../types/votes/signing.ts";
import { ViewKeys } from "../client/view_keys.ts";
import { ownedFields } from "../client/wallet.ts";
import { commit, IDENTITY } from "../crypto/commitments.ts";
import { viewKeyOf } from "../crypto/notes.ts";

const [HOME, OTHER] = ["aa", "bb"].map((byte) => byte.repeat(32));
const HELD = { size: { amount: 3n, blinding: 5n }, cash: { amount: 700n, blinding: 11n } };
const KEY = commit(IDENTITY, { amount: 9n, blinding: 13n });
const signer = testnetAccount(1);

const restore = (chainId, account, { earlierChain, ...use } = {}) =>
  new ViewKeys(signer, earlierChain).restore({ scope: { chainId, pool: 1, key: KEY }, owner: signer.id }, account, use);

/** The account after an operation of this wallet. */
function storedBy(wallet) {
  const [size, cash] = [HELD.size, HELD.cash].map((opening) => toHex(commit(KEY, opening)));
  return { version: 1, size, cash, note: ownedFields(wallet, HELD).note, change: "none", factors: [] };
}

t.test("HO21: a note opens on its own chain, and on another only if the user names its chain", async (t) => {
  const account = storedBy(await restore(HOME, undefined));
  t.same((await restore(HOME, account)).held, HELD);
  await t.rejects(restore(OTHER, account), { reason: "wrongNote" });
  const moved = storedBy(await restore(OTHER, account, { earlierChain: HOME }));
  t.same((await restore(OTHER, moved)).held, HELD, "a successor needs the name only once");
});

t.test("HO21: a note of release 0.7.0 is shown, and is signed for only once the user names a chain", async (t) => {
  const account = storedBy({ ...(await restore(HOME, undefined)), viewKey: viewKeyOf(signer.sign(TAGS.hiddenView)) });
  t.same((await restore(HOME, account, { onlyShows: true })).held, HELD);
  await t.rejects(restore(OTHER, account), { type: "notSent", reason: "earlierChain" });
  const bound = storedBy(await restore(HOME, account, { earlierChain: HOME }));
  t.same((await restore(HOME, bound)).held, HELD);
  await t.rejects(restore(OTHER, bound), { reason: "wrongNote" });
});
