/** The explorer: search by height, hash or account, and the latest blocks. */

import { useEffect, useState } from "preact/hooks";
import { ask } from "../ask.ts";
import type { Feed } from "../feed/feed.ts";
import type { Panel } from "../panel.ts";
import type { Route } from "../route.ts";
import { useStore } from "../store.ts";
import { type ModuleWording, unitsOf } from "../units.ts";
import { CATALOG_EVERY_MS, callerOf, useAssets } from "../use_assets.ts";
import { watch } from "../watch.ts";
import { AccountPage } from "./account.tsx";
import { BlockPage } from "./block.tsx";
import { LatestBlocks } from "./latest_blocks.tsx";
import { transactionIsKnown } from "./search.ts";
import { TransactionPage } from "./transaction.tsx";

export const EXPLORER_PAGES = ["blocks", "block", "transaction", "account"] as const;

export function Explorer({ feed, route, panels }: { readonly feed: Feed; readonly route: Route; readonly panels: readonly Panel[] }) {
  const { viewpoint } = useStore(feed.state);
  const node = feed.site.nodes[viewpoint] ?? ".";
  const { page, name } = route;
  const catalog = useAssets(node);
  const wordings = useWordings(node, panels);
  const units = catalog && unitsOf(catalog, wordings);
  return (
    <>
      <Search node={node} />
      {page === "blocks" && <LatestBlocks feed={feed} node={node} />}
      {units && page === "block" && <BlockPage key={name} node={node} name={name} units={units} />}
      {units && page === "transaction" && <TransactionPage key={name} feed={feed} node={node} hash={name} units={units} />}
      {units && page === "account" && (
        <AccountPage key={name} node={node} account={name} catalog={catalog} units={units} hasFaucet={feed.site.hasFaucet} />
      )}
    </>
  );
}

function useWordings(node: string, panels: readonly Panel[]): readonly ModuleWording[] {
  const fetchers = panels.flatMap(({ fetchWording }) => fetchWording ?? []);
  const [wordings, setWordings] = useState<readonly ModuleWording[]>([]);
  useEffect(() => {
    async function poll(signal: AbortSignal): Promise<boolean> {
      const fetched = await Promise.all(fetchers.map((fetchWording) => fetchWording(callerOf(node), signal)));
      if (!fetched.every((each) => each !== undefined)) return false;
      setWordings(fetched);
      return true;
    }
    return fetchers.length === 0 ? undefined : watch({ topics: [], onPushed: () => false, poll, everyMs: CATALOG_EVERY_MS });
  }, [node, fetchers.length]);
  return wordings;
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
