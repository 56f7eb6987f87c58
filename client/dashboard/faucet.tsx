/** The faucet of a testnet: sends test funds to any account, and opens the account if needed. */

import { useState } from "preact/hooks";
import { FAUCET_AMOUNT, faucetRoute } from "../../types/rpc/faucet.ts";
import type { ResponseOf } from "../../types/rpc/route.ts";
import { createRouteCaller } from "../route_caller.ts";
import type { Feed } from "./feed/feed.ts";
import { useStore } from "./store.ts";
import { useAssets } from "./use_assets.ts";
import { grouped, shortHash } from "./words.ts";

/** The faucet responds when the transfer is executed, or gives up well within this time. */
const DEADLINE_MS = 60_000;

type Outcome = ResponseOf<typeof faucetRoute> | { readonly failure: string } | "sending";

/** `account` fills the form. */
export function Faucet({ feed, account }: { readonly feed: Feed; readonly account: string }) {
  const catalog = useAssets(feed.site.nodes[useStore(feed.state).viewpoint]);
  const [outcome, setOutcome] = useState<Outcome | undefined>(undefined);
  const onSubmit = (event: SubmitEvent): void => {
    event.preventDefault();
    if (outcome === "sending") return;
    setOutcome("sending");
    void requestFunds(new FormData(event.currentTarget as HTMLFormElement)).then(setOutcome);
  };
  return (
    <section class="panel faucet">
      <h1>Faucet</h1>
      <p class="soft">Sends test funds to any account, and opens the account if needed.</p>
      <form class="fields" onSubmit={onSubmit}>
        <label class="account">
          Account
          <input name="account" required defaultValue={account} placeholder="64 hex digits" autocomplete="off" spellcheck={false} />
        </label>
        <label>
          Amount
          <input name="amount" required inputMode="decimal" defaultValue={String(FAUCET_AMOUNT.default)} autocomplete="off" />
        </label>
        <label>
          Asset
          <select name="asset">
            <option value="">All assets</option>
            {catalog?.assets.map(({ asset, symbol }) => (
              <option key={asset} value={asset}>
                {symbol}
              </option>
            ))}
          </select>
        </label>
        <button type="submit" class="main" aria-disabled={outcome === "sending"}>
          Send
        </button>
      </form>
      <p role="status">{outcome !== undefined && <Result outcome={outcome} />}</p>
    </section>
  );
}

function Result({ outcome }: { readonly outcome: Outcome }) {
  if (outcome === "sending") return <>Sending…</>;
  if ("failure" in outcome) return <span class="failed">{outcome.failure}</span>;
  const { sent, account, hash } = outcome;
  return (
    <>
      Sent {sent.map(({ amount, symbol }) => `${grouped(amount)} ${symbol}`).join(", ")} to{" "}
      <a href={`#/account/${account}`}>{shortHash(account)}</a> in <a href={`#/transaction/${hash}`}>this transaction</a>.
    </>
  );
}

async function requestFunds(form: FormData): Promise<Outcome> {
  const field = (name: string): string => String(form.get(name)).trim();
  const account = field("account").toLowerCase().replace(/^0x/, "");
  if (!/^[0-9a-f]{64}$/.test(account)) return { failure: "An account id has 64 hex digits. Create one with: npx sealstone account create" };
  const bytes = new TextEncoder().encode(JSON.stringify({ account, amount: field("amount"), asset: field("asset") || undefined }));
  const call = createRouteCaller({ baseUrl: location.origin, deadlineMs: DEADLINE_MS });
  const response = await call(faucetRoute, {}, { body: { contentType: "application/json", bytes } });
  if (response.ok) return response.value;
  return { failure: response.failure.type === "refused" ? `Failed: ${response.failure.message}` : "The testnet does not respond." };
}
