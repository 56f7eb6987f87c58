/** The transfers page of the customers' site: deposits from the EVM chain, withdrawals to it, and the account's verified balance. */

import type { ComponentChildren } from "preact";
import { useState } from "preact/hooks";
import { type AssetInfo, findAsset } from "../../../../../client/catalog.ts";
import { runTask } from "../../../../../client/dashboard/proof/prove.ts";
import type { Verdict } from "../../../../../client/dashboard/proof/questions.ts";
import { Seal } from "../../../../../client/dashboard/proof/seal.tsx";
import { useStore } from "../../../../../client/dashboard/store.ts";
import { useAccountProof } from "../../../../../client/dashboard/watch_account.ts";
import type { AccountTask } from "../../../../client/dashboard/customers/account_tasks.ts";
import type { SitePageProps } from "../../../../client/dashboard/customers/shell.tsx";
import type { Login } from "../../../../client/dashboard/customers/stored_login.ts";
import { wallets } from "../../../../client/dashboard/customers/wallets.ts";
import type { CustodyTerms } from "../../../../client/venue_site.ts";
import { chainNameOf } from "../../client/wallet_chains.ts";
import { hasExits } from "../../versions.ts";
import { Claims } from "./claim.tsx";
import type { TransfersContext } from "./context.ts";
import { Deposit } from "./deposit.tsx";
import { type Payer, readEvmSide, USUAL_TIMES, useLatest } from "./evm_side.ts";
import { ExitAddress } from "./exit_address.tsx";
import { noticesOf } from "./notices.ts";
import { History, openWithdrawalsOf, UnderWay } from "./progress.tsx";
import { sentDepositsOf } from "./sent_deposits.ts";
import type { Transfers, TransfersTask } from "./tasks.ts";
import { useOwnTask } from "./use_own_task.ts";
import { Withdraw } from "./withdraw.tsx";

/** `children` move funds between the account, spot and perpetuals. */
type PageProps = SitePageProps &
  Pick<TransfersContext, "sources" | "balanceText"> & { readonly areSourcesKnown: boolean; readonly children: ComponentChildren };
type OwnProps = PageProps & { readonly login: Login; readonly asset: AssetInfo };

const CHAIN_EVERY_MS = 2_000;
/** A wallet's provider limits its requests. */
const WALLET_EVERY_MS = 8_000;

export function TransfersPage(props: PageProps) {
  const { venue, login, loginButton, trouble, name } = props;
  const { catalog } = venue;
  const asset = findAsset(catalog, venue.custody?.asset ?? catalog.feeAsset);
  if (name === "claim" && venue.custody !== undefined)
    return (
      <div class="transfers">
        <h1>Transfers</h1>
        <Claims terms={venue.custody} asset={asset} account={login?.account} />
      </div>
    );
  return (
    <div class="transfers">
      <h1>Transfers</h1>
      <p role="status" class="trouble">
        {trouble}
      </p>
      {login === undefined ? (
        <section class="panel transfer-form">
          <p>
            Log in to deposit or withdraw {asset.symbol}
            {venue.custody && ` on ${chainNameOf(venue.custody)}`}.
          </p>
          {loginButton}
        </section>
      ) : (
        <OwnTransfers {...props} login={login} asset={asset} />
      )}
      {venue.custody !== undefined && (
        <p class="soft claim-link">
          Has the venue closed for good? <a href="#/transfers/claim">Claim your money from its contract</a>.
        </p>
      )}
    </div>
  );
}

function OwnTransfers(props: OwnProps) {
  const { venue, node, login, asset, sources, balanceText, children } = props;
  // LG10: it counts cold money, which a withdrawal revives.
  const question: AccountTask = {
    type: "mainBalance",
    account: login.account,
    asset: asset.asset,
    hasRent: venue.modules.includes("rent"),
  };
  const proven = useAccountProof(login.account, () => runTask<Verdict<bigint | undefined>>(node, question), CHAIN_EVERY_MS);
  const balance = proven?.ok === true ? (proven.value ?? 0n) : undefined;
  const account = (
    <section class="panel own-balance" aria-label="Balance">
      <h2>Total balance</h2>
      <strong>
        {balance === undefined || !props.areSourcesKnown ? "–" : balanceText(sources.reduce((sum, { total }) => sum + total, balance))}
      </strong>
      <dl>{sources.map(({ name, total }) => [<dt key={name}>{name}</dt>, <dd key={`${name} amount`}>{balanceText(total)}</dd>])}</dl>
      <section aria-label="Main account">
        <dl>
          <dt>
            Main account <Seal checked={proven} what="The main account's balance" isShort />
          </dt>
          <dd>{balance === undefined ? "–" : balanceText(balance)}</dd>
        </dl>
      </section>
      <p class="soft">Deposits arrive in the main account, which also pays fees. Your first order offers to move them to its market.</p>
      <div>{children}</div>
    </section>
  );
  if (venue.custody !== undefined) return <WithCustody {...props} terms={venue.custody} balance={balance} account={account} />;
  return (
    <>
      <section class="panel transfer-form">
        <p>This venue has no deposit contract. Funds arrive by a payment to your account:</p>
        <code>{login.account}</code>
      </section>
      {account}
    </>
  );
}

function WithCustody(
  props: OwnProps & { readonly terms: CustodyTerms; readonly balance: bigint | undefined; readonly account: ComponentChildren },
) {
  const { venue, node, session, login, asset, terms, balance, account, name, sources } = props;
  const { method } = login;
  const [chosen, choose] = useState<Payer | undefined>(undefined);
  const own = useStore(wallets).find(({ rdns }) => method.type === "wallet" && method.rdns === rdns);
  const payer = own !== undefined && method.type === "wallet" ? { wallet: own, address: method.address } : chosen;
  const evm = useLatest(payer?.address, async () => payer && readEvmSide(payer, terms), WALLET_EVERY_MS);
  const task: TransfersTask = { type: "transfers", account: login.account };
  const sent = sentDepositsOf(`${venue.chainId}:${login.account}`);
  const transfers = useOwnTask<Transfers>(node, task, {
    everyMs: CHAIN_EVERY_MS,
    // The signatures of witnesses change no account.
    isUnderWay: (last) => sent.list.value.length + openWithdrawalsOf(last).length > 0,
  });
  const context: TransfersContext = {
    sources,
    balanceText: props.balanceText,
    node,
    session,
    login,
    terms,
    asset,
    sent,
    balance,
    transfers,
    payer,
    evm,
    times: evm ?? USUAL_TIMES,
  };
  const isWithdrawal = name === "withdraw";
  return (
    <>
      {noticesOf(context).map((text) => (
        <p key={text} role="status" class="trouble">
          {text}
        </p>
      ))}
      <section class="panel">
        <nav class="directions" aria-label="Direction">
          <a href="#/transfers" aria-current={isWithdrawal ? undefined : "page"}>
            Deposit
          </a>
          <a href="#/transfers/withdraw" aria-current={isWithdrawal ? "page" : undefined}>
            Withdraw
          </a>
        </nav>
        {isWithdrawal ? <Withdraw context={context} /> : <Deposit context={context} onPayer={choose} />}
      </section>
      <div>
        {account}
        <UnderWay context={context} />
        {hasExits(transfers?.version ?? 1) && (balance ?? 0n) > 0n && <ExitAddress context={context} />}
      </div>
      <History context={context} />
    </>
  );
}
