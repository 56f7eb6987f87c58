/** The page of an account: its certified balance, its builder registration and its history. */

import { useState } from "preact/hooks";
import type { AccountId } from "../../../types/ids.ts";
import { useProof } from "../proof/prove.ts";
import { Seal } from "../proof/seal.tsx";
import { amountText, clockText, numberText, shortHash } from "../words.ts";
import { type Assets, accountOf, assetsOf, blockRowsOf, type Details, historyOf, type ShownAccount } from "./answers.ts";
import { Facts, Nothing } from "./facts.tsx";
import { BlockTable } from "./latest_blocks.tsx";
import { useAnswer } from "./use_answer.ts";

const EVERY_MS = 2_000;
const ASSETS_MAX = 8;
const BLOCKS_SEARCHED = 200;

interface AccountProps {
  readonly node: string;
  readonly account: string;
}

export function AccountPage({ node, account }: AccountProps) {
  const assets = useAnswer(`${node}/v1/genesis`, assetsOf);
  const shown = useAnswer(assets ? accountUrl(node, account, assets.feeAsset) : undefined, accountOf, EVERY_MS);
  if (!assets || !shown) return <Nothing answer={assets === null || shown === null ? null : undefined} what="such account" />;
  const others = [...assets.decimals.keys()].filter((asset) => asset !== assets.feeAsset);
  return (
    <>
      <section class="panel">
        <header class="title">
          <h1>Account</h1>
          <code>{account}</code>
        </header>
        {[assets.feeAsset, ...others].slice(0, ASSETS_MAX).map((asset) => (
          <Balance key={asset} {...{ node, account, asset, assets }} />
        ))}
      </section>
      {shown.builder !== undefined && <Builder {...{ node, account, shown, assets }} />}
      <History {...{ node, account, assets }} />
    </>
  );
}

const accountUrl = (node: string, account: string, asset: number): string =>
  `${node}/v1/accounts/${encodeURIComponent(account)}?asset=${asset}`;

/** Only a verified balance is shown in large type. */
function Balance({ node, account, asset, assets }: AccountProps & { readonly asset: number; readonly assets: Assets }) {
  const reported = useAnswer(accountUrl(node, account, asset), accountOf, EVERY_MS);
  const question = { type: "balance", account: account as AccountId, asset } as const;
  const checked = useProof(node, question, `${account} ${asset}`, EVERY_MS);
  const text = (amount: bigint | undefined): string =>
    amount === undefined ? "not open" : amountText(amount, assets.decimals.get(asset) ?? 0);
  return (
    <div class="balance">
      <span class="soft">
        Asset {asset}
        {asset === assets.feeAsset && ", the fee asset"}
      </span>
      <p class="large">{checked?.ok === true ? text(checked.value) : "–"}</p>
      <Seal checked={checked} what={`The account's balance after block ${checked?.ok === true ? checked.header.executedHeight : ""}`} />
      {checked?.ok === true && <small> after block {numberText(checked.header.executedHeight)}</small>}
      {reported &&
        (checked?.ok !== true || (checked.value !== reported.available && reported.executedHeight >= checked.header.executedHeight)) && (
          <p class="soft">
            After block {numberText(reported.executedHeight)} it is {text(reported.available)} according to this node.
          </p>
        )}
    </div>
  );
}

function Builder({ node, account, shown, assets }: AccountProps & { readonly shown: ShownAccount; readonly assets: Assets }) {
  const from = Math.max(1, shown.executedHeight - BLOCKS_SEARCHED + 1);
  // The range of blocks is fixed when the page opens.
  const [url] = useState(`${node}/v1/blocks?from=${from}&count=${BLOCKS_SEARCHED}`);
  const blocks = (useAnswer(url, blockRowsOf) ?? []).filter(({ builder }) => builder === account);
  const { builder } = shown;
  const amount = (value: bigint): string => amountText(value, assets.decimals.get(assets.feeAsset) ?? 0);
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
          ["State", builder?.unbondingHeight === undefined ? "may build" : `unbonding since block ${numberText(builder.unbondingHeight)}`],
          [
            `Of the last ${BLOCKS_SEARCHED} blocks`,
            `built ${blocks.length}, paid ${amount(blocks.reduce((sum, { paid }) => sum + paid, 0n))}`,
          ],
        ]}
      />
      {blocks.length > 0 && <BlockTable blocks={blocks.slice(-10).reverse()} />}
    </section>
  );
}

function History({ node, account, assets }: AccountProps & { readonly assets: Assets }) {
  const [before, setBefore] = useState<string | undefined>(undefined);
  const url = `${node}/v1/accounts/${encodeURIComponent(account)}/history?count=25${before === undefined ? "" : `&before=${before}`}`;
  const page = useAnswer(url, historyOf, before === undefined ? EVERY_MS : undefined);
  return (
    <section class="panel">
      <h2>History</h2>
      {page === null && <p class="soft">This node keeps no history of accounts.</p>}
      {page?.transactions.length === 0 && <p class="soft">Nothing yet.</p>}
      <ul class="history">
        {page?.transactions.map((transaction) => (
          <li key={transaction.hash}>
            <time>{clockText(transaction.timeMs)}</time>
            <a href={`#/transaction/${transaction.hash}`}>{summaryOf(transaction, account, assets)}</a>
            {transaction.code !== 0 && <span class="warn"> {transaction.codeName}</span>}
          </li>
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

const TERMS_CHARACTERS_MAX = 400;
const shortened = (terms: string): string =>
  terms.length > TERMS_CHARACTERS_MAX ? `${terms.slice(0, TERMS_CHARACTERS_MAX).toWellFormed()}…` : terms;

function summaryOf({ operations, sender, hash }: Details, account: string, assets: Assets): string {
  const [first, ...more] = operations ?? [];
  if (first === undefined) return `transaction ${shortHash(hash)}`;
  const amount = amountText(first.amount, assets.decimals.get(first.asset) ?? 0);
  const rest = more.length === 0 ? "" : ` and ${more.length} more`;
  if (first.terms !== undefined) return `${first.kind} ${shortened(first.terms)}${rest}`;
  if (first.kind !== "transfer") return `${first.kind} ${amount}${rest}`;
  return sender === account
    ? `paid ${amount} to ${shortHash(first.account)}${rest}`
    : `got ${amount} from ${shortHash(sender ?? "")}${rest}`;
}
