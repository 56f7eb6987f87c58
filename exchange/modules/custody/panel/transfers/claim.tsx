/** LG12: has the claims of a wind-down paid. It needs the wind-down's file and a wallet, and neither a login nor a node. */

import { useEffect, useMemo, useState } from "preact/hooks";
import type { AssetInfo } from "../../../../../client/catalog.ts";
import type { Done } from "../../../../../client/dashboard/session.ts";
import { dateText } from "../../../../../client/dashboard/words.ts";
import { textOfFile } from "../../../../client/dashboard/customers/file_text.ts";
import { WalletChoice } from "../../../../client/dashboard/customers/login_dialog.tsx";
import { useAction } from "../../../../client/dashboard/customers/use_action.tsx";
import { addressesOf, type Wallet } from "../../../../client/dashboard/customers/wallets.ts";
import type { CustodyTerms } from "../../../../client/venue_site.ts";
import { type Claim, claimStatus, claimsOf, needsKey, parseWindDown, sendClaim, type WindDown } from "../../client/claims.ts";
import { custodyWallet } from "../../client/wallet.ts";
import { chainNameOf } from "../../client/wallet_chains.ts";
import { checksummed } from "../../crypto/address.ts";
import { moneyOf } from "./context.ts";
import { type Payer, useLatest } from "./evm_side.ts";

interface ClaimsProps {
  readonly terms: CustodyTerms;
  readonly asset: AssetInfo;
  /** Of the login, if there is one. */
  readonly account: string | undefined;
}

const CLAIMS_JSON = "claims.json";
const EVERY_MS = 5_000;
/** Each takes requests to the wallet's node. */
const SHOWN_MAX = 10;
const DONE: Done = { isDone: true, text: "" };

export function Claims({ terms, asset, account }: ClaimsProps) {
  const [file, setFile] = useState<WindDown | undefined>(undefined);
  const { run, outcome } = useAction();
  async function read(given: Blob | undefined): Promise<Done> {
    if (given === undefined) return DONE;
    const parsed = parseWindDown(await textOfFile(given));
    // A stranger's file must not make the wallet call another contract.
    if (parsed.contract !== terms.contract.toLowerCase() || parsed.evmChainId !== terms.evmChainId)
      return { isDone: false, text: "This file is for another contract than this venue's." };
    setFile(parsed);
    return DONE;
  }
  useEffect(() => run(() => servedFile().then(read)), []);
  return (
    <section class="panel transfer-form claims" aria-label="Claims">
      <h2>Claim your money</h2>
      <p>
        When a venue closes for good, it publishes a file with everybody's money. The contract on {chainNameOf(terms)} then pays each claim
        to its exit address.
      </p>
      <form>
        <label>
          {file === undefined ? "The venue's file of claims" : "The venue's file is loaded. Or take another one"}
          <input type="file" onChange={({ currentTarget: { files } }) => run(() => read(files?.[0]))} />
        </label>
      </form>
      {outcome}
      {file !== undefined && <OwnClaims file={file} terms={terms} asset={asset} account={account} />}
    </section>
  );
}

/** Some hosts answer a missing file with the site's page. */
async function servedFile(): Promise<Blob | undefined> {
  const response = await fetch(CLAIMS_JSON, { cache: "no-cache" }).catch(() => undefined);
  return response?.ok === true && response.headers.get("content-type")?.includes("html") !== true ? response.blob() : undefined;
}

function OwnClaims({ file, terms, asset, account }: ClaimsProps & { readonly file: WindDown }) {
  const [payer, setPayer] = useState<Payer | undefined>(undefined);
  const [typed, setTyped] = useState<string | undefined>(undefined);
  const { run, outcome } = useAction();
  const wanted = typed ?? account ?? payer?.address ?? "";
  const claims = useMemo(() => claimsOf(file, wanted).toSorted((left, right) => Number(right.amount - left.amount)), [file, wanted]);
  async function connect(wallet: Wallet): Promise<Done> {
    const [address] = await addressesOf(wallet);
    await custodyWallet(wallet.provider, terms).switchChain();
    setPayer({ wallet, address });
    return DONE;
  }
  return (
    <>
      {payer === undefined && <p>Choose a wallet that pays the gas. It need not be the one that is paid.</p>}
      {payer === undefined && <WalletChoice onChoice={(wallet) => run(() => connect(wallet))} />}
      {outcome}
      <form onSubmit={(event) => event.preventDefault()}>
        <label>
          Account id or exit address
          <input autocomplete="off" spellcheck={false} value={wanted} onInput={(event) => setTyped(event.currentTarget.value)} />
        </label>
      </form>
      {wanted !== "" && claims.length === 0 && <p class="soft">The file has no claim for it.</p>}
      {claims.slice(0, SHOWN_MAX).map((claim) => (
        <OwnClaim key={`${file.root} ${claim.index}`} file={file} claim={claim} asset={asset} payer={payer} />
      ))}
      {claims.length > SHOWN_MAX && (
        <p class="soft">These are the largest of {claims.length} claims. Search by account or address for another.</p>
      )}
    </>
  );
}

function OwnClaim({ file, claim, asset, payer }: Readonly<{ file: WindDown; claim: Claim; asset: AssetInfo; payer: Payer | undefined }>) {
  const { run, isBusy, outcome } = useAction();
  const status = useLatest(payer?.address, async () => payer && claimStatus(payer.wallet.provider, file, claim), EVERY_MS);
  async function pay({ wallet: { provider }, address }: Payer): Promise<Done> {
    await custodyWallet(provider, file).switchChain();
    return { isDone: true, text: `Sent in transaction ${await sendClaim(provider, file, claim, { from: address })}.` };
  }
  return (
    <article>
      <h3>Claim of {moneyOf(asset, claim.amount)}</h3>
      {needsKey(file, claim) ? (
        <p>
          This account had no exit address, so only its key can claim. Save the recovery key in a file, and run{" "}
          <code>sealstone custody claim claims.json --seed-file FILE --evm-key-file WALLET</code>
        </p>
      ) : (
        <p>
          It goes to <code>{checksummed(claim.to)}</code>
        </p>
      )}
      {status?.stage === "unproposed" && <p class="warn">The contract's owner has not proposed this file.</p>}
      {status?.stage === "delayed" && <p>It can be paid from {dateText(status.claimableAtMs ?? 0)}.</p>}
      {status?.stage === "paid" && <p>{moneyOf(asset, status.paid)} has been paid.</p>}
      {status !== undefined && status.stage !== "unproposed" && status.due + status.paid < claim.amount && (
        <p class="warn">The contract holds less than all claims, so each gets the same share.</p>
      )}
      {status?.stage === "due" && payer !== undefined && !needsKey(file, claim) && (
        <button type="button" class="main" aria-disabled={isBusy} onClick={() => run(() => pay(payer))}>
          {isBusy ? `Confirm in ${payer.wallet.name}…` : `Pay out ${moneyOf(asset, status.due)}`}
        </button>
      )}
      {outcome}
    </article>
  );
}
