/** The overview page: the headline, and the data behind it. */

import type { Feed } from "../feed/feed.ts";
import { Charts } from "./charts.tsx";
import { Equivocations } from "./equivocations.tsx";
import { Headline } from "./headline.tsx";
import { Lanes } from "./lanes.tsx";
import { Nodes } from "./nodes.tsx";
import { Votes } from "./votes.tsx";

export function Overview({ feed }: { readonly feed: Feed }) {
  return (
    <>
      <Headline feed={feed} />
      <Equivocations feed={feed} />
      <Votes feed={feed} />
      <Charts feed={feed} />
      <Lanes feed={feed} />
      <Nodes feed={feed} />
    </>
  );
}
