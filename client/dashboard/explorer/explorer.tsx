/** The explorer: search by height, hash or account, and the latest blocks. */

import { useState } from "preact/hooks";
import { ask } from "../ask.ts";
import type { Feed } from "../feed/feed.ts";
import type { Route } from "../route.ts";
import { useStore } from "../store.ts";
import { unitsOf } from "../units.ts";
import { useCatalog } from "../use_catalog.ts";
import { AccountPage } from "./account.tsx";
import { BlockPage } from "./block.tsx";
import { LatestBlocks } from "./latest_blocks.tsx";
import { transactionIsKnown } from "./search.ts";
import { TransactionPage } from "./transaction.tsx";

export const EXPLORER_PAGES = ["blocks", "block", "transaction", "account"] as const;

export function Explorer({ feed, route }: { readonly feed: Feed; readonly route: Route }) {
  const { viewpoint } = useStore(feed.state);
  const node = feed.site.nodes[viewpoint] ?? ".";
  const { page, name } = route;
  const catalog = useCatalog(node);
  return (
    <>
      <Search node={node} />
      {page === "blocks" && <LatestBlocks feed={feed} node={node} />}
      {catalog && page === "block" && <BlockPage key={name} node={node} name={name} units={unitsOf(catalog)} />}
      {catalog && page === "transaction" && <TransactionPage key={name} feed={feed} node={node} hash={name} units={unitsOf(catalog)} />}
      {catalog && page === "account" && (
        <AccountPage key={name} node={node} account={name} catalog={catalog} hasFaucet={feed.site.hasFaucet} />
      )}
    </>
  );
}

function Search({ node }: { readonly node: string }) {
  const [said, say] = useState("");
  const onSubmit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const text = String(new FormData(form).get("what") ?? "")
      .trim()
      .toLowerCase();
    say("");
    if (/^\d{1,15}$/.test(text)) location.hash = `#/block/${text}`;
    else if (!/^[0-9a-f]{64}$/.test(text)) say("A height is a number; hashes and accounts have 64 hex digits.");
    else if (transactionIsKnown(await ask(`${node}/v1/transactions/${text}`))) location.hash = `#/transaction/${text}`;
    else if ((await ask(`${node}/v1/blocks/${text}`)) !== undefined) location.hash = `#/block/${text}`;
    else location.hash = `#/account/${text}`;
    if (location.hash.endsWith(`/${text}`)) form.reset();
  };
  return (
    <search>
      <form class="search" onSubmit={(event) => void onSubmit(event)}>
        <input
          name="what"
          type="search"
          aria-label="Height, hash or account"
          placeholder="Height, hash or account"
          autocomplete="off"
          spellcheck={false}
        />
        <button type="submit">Search</button>
        <span role="status" class="warn">
          {said}
        </span>
      </form>
    </search>
  );
}
