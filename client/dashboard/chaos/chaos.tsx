/** The chaos console: injects faults into a testnet and shows their effect. Without the token it only shows. */

import { useState } from "preact/hooks";
import type { Feed } from "../feed/feed.ts";
import { Charts } from "../overview/charts.tsx";
import { Headline } from "../overview/headline.tsx";
import { Votes } from "../overview/votes.tsx";
import { useStore } from "../store.ts";
import { CommonActs, ValidatorActs } from "./acts.tsx";
import { Islands } from "./islands.tsx";
import { inTerminal, Transcript, tell } from "./transcript.tsx";

export function Chaos({ feed }: { readonly feed: Feed }) {
  const { testnet } = useStore(feed.state);
  const [chosen, choose] = useState(0);
  const { control, site } = feed;
  const isLive = site.testnet === "live";
  const run = control && ((command: string): Promise<void> => tell(control, command));
  return (
    <>
      <Headline feed={feed} />
      <div class="console">
        <div>
          <section class="panel" aria-label="Fault injection">
            {testnet === undefined ? (
              isLive && <p role="status">Loading…</p>
            ) : (
              <>
                <Islands status={testnet} chosen={chosen} choose={choose} run={run} />
                {run && <ValidatorActs validator={chosen} status={testnet} strategies={site.strategies} run={run} />}
                {run && <CommonActs status={testnet} run={run} />}
              </>
            )}
            {run === undefined && <NoControl isLive={isLive} />}
          </section>
          {run && <Transcript name={testnet?.name} />}
        </div>
        <div>
          <Votes feed={feed} />
          <Charts feed={feed} />
        </div>
      </div>
    </>
  );
}

function NoControl({ isLive }: { readonly isLive: boolean }) {
  if (isLive)
    return <p>This page is read-only. Open the address that the testnet printed: it has the token that lets you inject faults.</p>;
  return (
    <>
      <p>
        This testnet is a checked run and accepts no faults. Start one that stays up, and inject faults from its dashboard or from a
        terminal:
      </p>
      <p>
        <code class="command">{inTerminal("up", undefined)}</code>
      </p>
    </>
  );
}
