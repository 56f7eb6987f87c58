/** The explorer: search by height, hash or account, and the latest blocks. */

import { useEffect, useState } from "preact/hooks";
import { lookUp } from "../ask.ts";
import type { Feed } from "../feed/feed.ts";
import type { PageProps } from "../lazy_panel.tsx";
import type { Panel } from "../panel.ts";
import { NodeChoice, sourceName } from "../source.tsx";
import { useStore } from "../store.ts";
import { type ModuleWording, unitsOf } from "../units.ts";
import { CATALOG_EVERY_MS, callerOf, useAssets } from "../use_assets.ts";
import { watch } from "../watch.ts";
import { AccountPage } from "./account.tsx";
import { BlockPage } from "./block.tsx";
import { Nothing } from "./facts.tsx";
import { LatestBlocks } from "./latest_blocks.tsx";
import { type Found, search } from "./search.ts";
import { TransactionPage } from "./transaction.tsx";

export function Page({ feed, node, route: { page, name }, panels }: PageProps) {
  const { hasMoney } = useStore(feed.state);
  const catalog = useAssets(node);
  const wordings = useWordings(node, panels);
  const units = hasMoney === undefined ? undefined : catalog && unitsOf(catalog, wordings);
  return (
    <>
      <Search at={`${page} ${name}`} feed={feed} node={node} feeAsset={catalog?.feeAsset ?? 0} />
      {page === "blocks" ? <LatestBlocks feed={feed} node={node} /> : units === undefined && <Nothing answer={undefined} what="" />}
      {units && page === "block" && <BlockPage key={name} node={node} name={name} units={units} />}
      {units && page === "transaction" && <TransactionPage key={name} feed={feed} node={node} hash={name} units={units} />}
      {units && catalog && page === "account" && (
        <AccountPage
          key={name}
          node={node}
          account={name}
          catalog={hasMoney ? catalog : undefined}
          units={units}
          hasFaucet={feed.site.hasFaucet}
        />
      )}
    </>
  );
}

function useWordings(node: string, panels: readonly Panel[]): readonly ModuleWording[] {
  const fetchers = panels.flatMap(({ fetchWording }) => fetchWording ?? []);
  const [wordings, setWordings] = useState<readonly ModuleWording[]>([]);
  useEffect(() => {
    async function poll(signal: AbortSignal): Promise<boolean> {
      const fetched = await Promise.all(fetchers.map((fetchWording) => fetchWording(callerOf(node), signal).catch(() => undefined)));
      if (!fetched.every((each) => each !== undefined)) return false;
      setWordings(fetched);
      return true;
    }
    return fetchers.length === 0 ? undefined : watch({ topics: [], onPushed: () => false, poll, everyMs: CATALOG_EVERY_MS });
  }, [node, fetchers.length]);
  return wordings;
}

interface SearchProps {
  readonly feed: Feed;
  readonly node: string;
  readonly feeAsset: number;
  /** The message of a search goes when this changes. */
  readonly at: string;
}

function Search({ feed, node, feeAsset, at }: SearchProps) {
  const [missed, setMissed] = useState<(Found & { readonly source: string }) | undefined>(undefined);
  useEffect(() => setMissed(undefined), [at]);
  const onSubmit = async (event: SubmitEvent): Promise<void> => {
    event.preventDefault();
    const form = event.currentTarget as HTMLFormElement;
    const source = sourceName.value;
    setMissed(undefined);
    const found = await search(String(new FormData(form).get("what") ?? ""), feeAsset, (path) => lookUp(`${node}/v1/${path}`));
    if (!("name" in found) || found.type === "unknown") return setMissed({ ...found, source });
    location.hash = `#/${found.type}/${found.name}`;
    form.reset();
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
        <NodeChoice feed={feed} label="Read from" />
      </form>
      <p role="status" class="warn">
        {missed?.type === "malformed" && "A height is a number; hashes and accounts have 64 hex digits."}
        {missed?.type === "failed" && `${missed.source} ${missed.why}, so the search has no result.`}
        {missed?.type === "unknown" && (
          <>
            {missed.source} knows no transaction, block or account with this hash.{" "}
            <a href={`#/account/${missed.name}`}>Open it as an account</a>
          </>
        )}
      </p>
    </search>
  );
}
