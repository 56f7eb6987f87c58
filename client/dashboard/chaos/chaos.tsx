/** The chaos console: injects faults into a testnet and shows their effect. Without the token it only shows. */

import { useState } from "preact/hooks";
import type { PageProps } from "../lazy_panel.tsx";
import { Charts } from "../overview/charts.tsx";
import { Equivocations } from "../overview/equivocations.tsx";
import { Headline } from "../overview/headline.tsx";
import { Votes } from "../overview/votes.tsx";
import type { Site } from "../site.ts";
import { useStore } from "../store.ts";
import { numberText } from "../words.ts";
import { CommonActs, ValidatorActs } from "./acts.tsx";
import { Islands } from "./islands.tsx";
import { inTerminal, Refusal, Transcript, tell } from "./transcript.tsx";

export function Page({ feed }: PageProps) {
  const { testnet, isTestnetLost } = useStore(feed.state);
  const [chosen, choose] = useState(0);
  const { control, site } = feed;
  const isLive = site.testnet === "live";
  const run = control && ((command: string): Promise<boolean> => tell(control, command));
  return (
    <>
      <Headline feed={feed} />
      <Equivocations feed={feed} />
      <div class="console">
        <div>
          <section class="panel" aria-label="Fault injection">
            {run === undefined && !isTestnetLost && <NoControl site={site} />}
            {testnet === undefined ? (
              isLive && <p role="status">{isTestnetLost ? TESTNET_LOST : "Loading…"}</p>
            ) : (
              <>
                <Islands status={testnet} chosen={chosen} choose={choose} run={run} />
                {testnet.guests.map(({ guest, state, finalHeight }) => (
                  <p key={guest} class="soft guest">
                    {guest.startsWith("f") ? "Full node" : "Twin"} {guest}: {state}
                    {finalHeight !== null && `, at height ${numberText(finalHeight)}`}
                  </p>
                ))}
                {run && <ValidatorActs validator={chosen} status={testnet} strategies={site.strategies} run={run} />}
                {run && <CommonActs status={testnet} run={run} />}
              </>
            )}
          </section>
          {run && <Transcript name={testnet?.name} />}
        </div>
        <div>
          <Votes feed={feed} />
          <Charts feed={feed} />
        </div>
      </div>
      <Refusal />
    </>
  );
}

const TESTNET_LOST = "The testnet does not respond, and may have ended. This page goes on when a testnet runs at this address again.";

function NoControl({ site }: { readonly site: Site }) {
  if (site.testnet === "live")
    return (
      <p class="read-only">
        {site.hasOldToken ? "A new testnet runs at this address, so this page is read-only." : "This page is read-only."} To inject faults,
        open the dashboard's address that <code>testnet up</code> or <code>testnet status</code> prints. It has the token.
      </p>
    );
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
