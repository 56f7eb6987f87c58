/** The faucet of a testnet: sends test funds to any account, and opens the account if needed. */

import { useState } from "preact/hooks";
import { FAUCET_AMOUNT, faucetRoute } from "../../types/rpc/faucet.ts";
import type { ResponseOf } from "../../types/rpc/route.ts";
import { transactionRoute } from "../../types/rpc/transactions.ts";
import { select, t } from "../../types/schema/index.ts";
import { request } from "../http.ts";
import { useResponse } from "./explorer/use_response.ts";
import type { PageProps } from "./lazy_panel.tsx";
import { useStore } from "./store.ts";
import { useAssets } from "./use_assets.ts";
import { grouped, shortHash } from "./words.ts";

/** The faucet responds when the transfer is executed, or gives up well within this time. */
const DEADLINE_MS = 60_000;
const EVERY_MS = 1_000;

/** pending: the hash of a transfer that the faucet has sent, and has stopped waiting for. */
type Outcome = ResponseOf<typeof faucetRoute> | { readonly failure: string } | { readonly pending: string } | "sending";

const refusal = t.object({ error: t.object({ message: t.string, pending: t.optional(t.hash) }) });
const statusOf = select(transactionRoute.response, ["status"]).read;

/** The route's name fills the form. */
export const Page = (props: PageProps) => <Faucet key={props.route.name} {...props} />;

function Faucet({ feed, node, route: { name: account } }: PageProps) {
  const isHalted = useStore(feed.state).verdict.state === "stopped";
  const catalog = useAssets(node);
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
      <p role="status">{outcome !== undefined && <Result node={node} outcome={outcome} isHalted={isHalted} />}</p>
    </section>
  );
}

function Result({ node, outcome, isHalted }: { readonly node: string; readonly outcome: Outcome; readonly isHalted: boolean }) {
  if (outcome === "sending") return <>Sending…{isHalted && " No block becomes final at the moment, so the transfer has to wait."}</>;
  if ("pending" in outcome) return <Pending key={outcome.pending} node={node} hash={outcome.pending} />;
  if ("failure" in outcome) return <span class="failed">{outcome.failure}</span>;
  const { sent, account, hash } = outcome;
  return (
    <>
      Sent {sent.map(({ amount, symbol }) => `${grouped(amount)} ${symbol}`).join(", ")} to{" "}
      <a href={`#/account/${account}`}>{shortHash(account)}</a> in <a href={`#/transaction/${hash}`}>this transaction</a>.
    </>
  );
}

function Pending({ node, hash }: { readonly node: string; readonly hash: string }) {
  const isFinal = useResponse(`${node}/v1/transactions/${hash}`, statusOf, EVERY_MS)?.status === "final";
  const link = <a href={`#/transaction/${hash}`}>the transaction</a>;
  if (isFinal) return <>Final now: see the result of {link}.</>;
  return <span class="warn">Pending: {link} was sent, and may still run when blocks become final again.</span>;
}

async function requestFunds(form: FormData): Promise<Outcome> {
  const field = (name: string): string => String(form.get(name)).trim();
  const account = field("account").toLowerCase().replace(/^0x/, "");
  if (!/^[0-9a-f]{64}$/.test(account)) return { failure: "An account id has 64 hex digits. Create one with: npx sealstone account create" };
  const bytes = new TextEncoder().encode(JSON.stringify({ account, amount: field("amount"), asset: field("asset") || undefined }));
  const body = { contentType: "application/json", bytes };
  const response = await request((to, init) => fetch(to, init), {
    url: faucetRoute.path,
    body,
    deadlineMs: DEADLINE_MS,
    signal: undefined,
  });
  const json = response.ok ? response.value.json : undefined;
  const error = refusal.read(json)?.error;
  if (error !== undefined) return error.pending === undefined ? { failure: `Failed: ${error.message}` } : { pending: error.pending };
  return faucetRoute.response.read(json) ?? { failure: "The testnet does not respond. Check the account before you send again." };
}
