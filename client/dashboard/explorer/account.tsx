/** The page of an account: its certified balance, its builder registration and its history. */

import { useState } from "preact/hooks";
import type { AccountId } from "../../../types/ids.ts";
import type { AssetCatalog, AssetInfo } from "../../catalog.ts";
import { useProof } from "../proof/prove.ts";
import { Seal } from "../proof/seal.tsx";
import type { Units } from "../units.ts";
import { amountText, countOf, momentText, numberText, shortHash } from "../words.ts";
import { accountOf, type ShownAccount } from "./account_response.ts";
import { Deposits } from "./deposits.tsx";
import { Facts, Missing, Nothing } from "./facts.tsx";
import { BlockTable } from "./latest_blocks.tsx";
import { blockRowsOf, type Details, historyOf } from "./responses.ts";
import { useResponse } from "./use_response.ts";
import { linesOf } from "./wording.ts";

const EVERY_MS = 2_000;
/** Each balance is polled with its proof, so further ones are shown on request. */
const ASSETS_AT_ONCE = 8;
const BLOCKS_SEARCHED = 200;

interface AccountProps {
  readonly node: string;
  readonly account: string;
}

interface AccountPageProps extends AccountProps {
  /** Undefined on a chain without money. */
  readonly catalog: AssetCatalog | undefined;
  readonly units: Units;
  readonly hasFaucet: boolean;
}

export function AccountPage({ node, account, catalog, units, hasFaucet }: AccountPageProps) {
  const shown = useResponse(accountUrl(node, account, units.feeAsset), accountOf, EVERY_MS);
  if (!shown) return <Nothing answer={shown} what="such account" />;
  return (
    <>
      <section class="panel">
        <header class="title">
          <h1>Account</h1>
          <code>{account}</code>
          {hasFaucet && catalog && (
            <nav aria-label="Testnet">
              <a href={`#/faucet/${account}`}>Get test funds</a>
            </nav>
          )}
        </header>
        {catalog && <Balances node={node} account={account} catalog={catalog} />}
      </section>
      {shown.builder !== undefined && <Builder node={node} account={account} shown={shown} units={units} />}
      <History node={node} account={account} units={units} />
      {catalog && <Deposits node={node} account={account} units={units} />}
    </>
  );
}

function Balances({ node, account, catalog }: AccountProps & { readonly catalog: AssetCatalog }) {
  const { feeAsset } = catalog;
  const [count, setCount] = useState(ASSETS_AT_ONCE);
  const assets = catalog.assets.toSorted((left, right) => Number(right.asset === feeAsset) - Number(left.asset === feeAsset));
  return (
    <>
      <div class="balances">
        {assets.slice(0, count).map((asset) => (
          <Balance key={asset.asset} node={node} account={account} info={asset} isFeeAsset={asset.asset === feeAsset} />
        ))}
      </div>
      {assets.length > count && (
        <button type="button" onClick={() => setCount(count + ASSETS_AT_ONCE)}>
          Show more assets
        </button>
      )}
    </>
  );
}

const accountUrl = (node: string, account: string, asset: number): string =>
  `${node}/v1/accounts/${encodeURIComponent(account)}?asset=${asset}`;

/** Only a verified balance is shown in large type. */
function Balance({ node, account, info, isFeeAsset }: AccountProps & { readonly info: AssetInfo; readonly isFeeAsset: boolean }) {
  const { asset, symbol, decimals } = info;
  const reported = useResponse(accountUrl(node, account, asset), accountOf, EVERY_MS);
  const question = { type: "balance", account: account as AccountId, asset } as const;
  const checked = useProof(node, question, `${account} ${asset}`, EVERY_MS);
  const text = (amount: bigint | undefined): string => (amount === undefined ? "no account" : amountText(amount, decimals));
  return (
    <div class="balance">
      <span class="soft">
        <b>{symbol}</b>
        {isFeeAsset && " pays the fees"}
      </span>
      <p class="large">{checked?.ok === true ? text(checked.value) : "–"}</p>
      <Seal checked={checked} what={`The account's balance after block ${checked?.ok === true ? checked.header.executedHeight : ""}`} />
      {checked?.ok === true && <small> after block {numberText(checked.header.executedHeight)}</small>}
      {reported &&
        (checked?.ok !== true || (checked.value !== reported.available && reported.executedHeight >= checked.header.executedHeight)) && (
          <p class="soft">
            Unverified, after block {numberText(reported.executedHeight)}: {text(reported.available)}
          </p>
        )}
    </div>
  );
}

function Builder({ node, account, shown, units }: AccountProps & { readonly shown: ShownAccount; readonly units: Units }) {
  const from = Math.max(1, shown.executedHeight - BLOCKS_SEARCHED + 1);
  // The range of blocks is fixed when the page opens.
  const [path] = useState(`/v1/blocks?from=${from}&count=${BLOCKS_SEARCHED}`);
  const searched = useResponse(node + path, blockRowsOf);
  const blocks = (searched ?? []).filter(({ builder }) => builder === account);
  const { builder } = shown;
  const amount = (value: bigint): string => units.amountText(units.feeAsset, value);
  return (
    <section class="panel">
      <h2>Builder</h2>
      <Facts
        facts={[
          ["Bond", amount(builder?.bond ?? 0n)],
          [
            "Fee recipient",
            <a key="fees" href={`#/account/${builder?.feeRecipient}`}>
              {shortHash(builder?.feeRecipient ?? "")}
            </a>,
          ],
          ["State", builder?.unbondingHeight === undefined ? "active" : `unbonding since block ${numberText(builder.unbondingHeight)}`],
          [
            `Of the last ${BLOCKS_SEARCHED} blocks`,
            searched ? `built ${blocks.length}, paid ${amount(blocks.reduce((sum, { paid }) => sum + paid, 0n))}` : "…",
          ],
        ]}
      />
      {blocks.length > 0 && <BlockTable blocks={blocks.slice(-10).reverse()} />}
    </section>
  );
}

function History({ node, account, units }: AccountProps & { readonly units: Units }) {
  const [before, setBefore] = useState<string | undefined>(undefined);
  const url = `${node}/v1/accounts/${encodeURIComponent(account)}/history?count=25${before === undefined ? "" : `&before=${before}`}`;
  const page = useResponse(url, historyOf, before === undefined ? EVERY_MS : undefined);
  return (
    <section class="panel">
      <h2>History</h2>
      {!page && <Missing answer={page} what="history of accounts" />}
      {page?.transactions.length === 0 && <p class="soft">No transactions yet.</p>}
      <ul class="history">
        {page?.transactions.map((transaction) => (
          <Entry key={transaction.hash} transaction={transaction} account={account} units={units} />
        ))}
      </ul>
      <p>
        {before !== undefined && (
          <button type="button" onClick={() => setBefore(undefined)}>
            Newest
          </button>
        )}{" "}
        {page?.next !== undefined && (
          <button type="button" onClick={() => setBefore(page.next)}>
            Older
          </button>
        )}
      </p>
    </section>
  );
}

function Entry({ transaction, account, units }: { readonly transaction: Details; readonly account: string; readonly units: Units }) {
  const { lines, more } = linesOf(transaction, account, units);
  return (
    <li>
      <time>{momentText(transaction.timeMs)}</time>
      <a href={`#/transaction/${transaction.hash}`}>
        {lines.map(({ isFailure, text, detail }, index) => (
          <p key={`${index} ${text}`}>
            <span class={isFailure ? "failed" : ""}>{text}</span> <span class="soft">{detail}</span>
          </p>
        ))}
        {more > 0 && <p class="soft">and {countOf(more, "more operation")}</p>}
      </a>
    </li>
  );
}
