/** `createClient(…).use(settlement)`: offers and dividends in symbols and decimals. The methods throw ClientError. */

import { type AmountInput, type AmountView, amountViewOf, parseAmount } from "../../../../client/modules/amounts.ts";
import type { Client, ClientExtension } from "../../../../client/modules/client.ts";
import { checkKeys, inputError, orThrow, show } from "../../../../client/modules/errors.ts";
import type {
  ModuleClient,
  ModuleOperation,
  OperationOptions,
  ReadOptions,
  Receipt,
  TransactionOptions,
} from "../../../../client/modules/interface.ts";
import { ownOpening } from "../../../../client/modules/own_opening.ts";
import { idOf } from "../../../../client/modules/session.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { Values } from "../../../../types/modules/declaration.ts";
import { settlement as api } from "../api.ts";

export interface NewOffer {
  /** What you deliver. It is locked at once. */
  readonly give: AmountInput;
  readonly want: AmountInput;
  /** The only account that can accept. */
  readonly to: string;
  /** For how long you are bound, by this machine's clock. Default: ten minutes. */
  readonly validMs?: number | undefined;
}

export interface OfferView {
  readonly offer: number;
  readonly maker: AccountId;
  readonly taker: AccountId;
  /** What the maker delivers, and what the taker pays for it. */
  readonly give: AmountView;
  readonly want: AmountView;
  readonly expiryMs: number;
}

/** The terms that you have agreed to. If the offer has others, nothing moves. */
export interface Acceptance {
  readonly offer: number;
  readonly receive: AmountInput;
  readonly pay: AmountInput;
}

export interface NewDividend {
  /** The asset whose holders are paid, by symbol or number. */
  readonly asset: string | number;
  /** For all holders together. */
  readonly amount: AmountInput;
  readonly recordMs: number;
  /** Pay although some of the asset lies where it gets nothing: in cold accounts, on shards or in other modules. Default: false. */
  readonly isPartial?: boolean | undefined;
}

export interface DividendView {
  readonly asset: number;
  readonly symbol: string;
  readonly amount: AmountView;
  readonly recordMs: number;
  /** Cold accounts, shards or other modules hold some of the asset, and get nothing unless it leaves them by the record. */
  readonly isPartial: boolean;
  /** The record is taken, and the payout is under way. */
  readonly isRecorded: boolean;
}

export interface SettlementClient {
  /** Locks one leg of a trade. `offer` is its number as one node reports it, and undefined if that node could not tell. */
  offer(offer: NewOffer, options?: OperationOptions): Promise<{ readonly receipt: Receipt; readonly offer: number | undefined }>;
  /** Moves both legs, or none. It opens your account in the asset that you receive, if need be. */
  accept(acceptance: Acceptance, options?: OperationOptions): Promise<Receipt>;
  /** Ends an offer that was made to you, or any that has lapsed. Its maker gets the locked leg back. */
  decline(offer: number, options?: OperationOptions): Promise<Receipt>;
  /** The proven terms of an open offer. Undefined: there is none with this number. */
  terms(offer: number, options?: ReadOptions): Promise<OfferView | undefined>;
  /** Up to 256 open offers from or to an account, by default your own, from the number `from` on. They are one node's word.
   *  `firmUntilMs` is the expiry, or an earlier record time of a dividend. */
  offers(
    options?: ReadOptions & { readonly account?: string | undefined; readonly from?: number | undefined },
  ): Promise<readonly (OfferView & { readonly isFirm: boolean; readonly firmUntilMs: number })[]>;
  /** For an issuer: pays in a dividend. It cannot be taken back. */
  dividend(dividend: NewDividend, options?: OperationOptions): Promise<Receipt>;
  /** The dividends that are not paid out yet, and the chain's notice period, as one node reports them. */
  dividends(options?: ReadOptions): Promise<{ readonly noticeMs: number; readonly dividends: readonly DividendView[] }>;
  /** Opens your account in an asset, if need be, and takes what could not be paid to you without it. */
  collect(asset: string | number, options?: OperationOptions): Promise<Receipt>;
}

type Raw = ModuleClient<typeof api>;
type StoredOffer = Values<typeof api.tables.offers.value.fields> & { readonly offer: number };

const VALID_MS_DEFAULT = 600_000;
const READ = { what: "The offers and dividends could not be read" } as const;

/** The extension for delivery versus payment and dividends: `createClient(options).use(settlement)`. */
export const settlement: ClientExtension<"settlement", SettlementClient> = {
  name: "settlement",
  extend(client) {
    const raw = client.use(api).settlement;
    return {
      offer: (given, options) => offer(client, raw, given, options),
      async accept(given, options) {
        checkKeys(given, ["offer", "receive", "pay"], 'accept({ offer: 7, receive: "100 ACME", pay: "2500 USD" })');
        const [give, want] = [await parseAmount(client, given.receive, "receive"), await parseAmount(client, given.pay, "pay")];
        const operation = raw.operations.accept({ offer: numberOf(given.offer), ...legsOf(give, want) });
        return sendOpening(client, give.asset, operation, { ...options, debits: [want.asset] });
      },
      decline: async (number, options) => client.send([raw.operations.decline({ offer: numberOf(number) })], options),
      async terms(number, options) {
        const key = { offer: numberOf(number) };
        // The certified state may not have the offer yet.
        const { height: minHeight } = orThrow(await raw.offers.get(key, options), READ);
        const { value } = orThrow(await raw.offers.prove(key, { minHeight, ...options }), READ);
        return value && offerViewOf(client, { ...key, ...value });
      },
      async offers({ account = client.account, from = 0, ...options } = {}) {
        if (account === undefined) throw inputError("Name an `account`, or give the client one.");
        const { value } = orThrow(await raw.offersOf({ account: idOf(account, "account"), from }, options), READ);
        return Promise.all(
          (value?.offers ?? []).map(async ({ isFirm, firmUntilMs, ...each }) => ({
            ...(await offerViewOf(client, each)),
            isFirm,
            firmUntilMs,
          })),
        );
      },
      async dividend(given, options) {
        checkKeys(given, ["asset", "amount", "recordMs", "isPartial"], 'dividend({ asset: "ACME", amount: "50000 USD", recordMs })');
        const [{ asset }, paid] = [await client.asset(given.asset ?? ""), await parseAmount(client, given.amount, "amount")];
        const { recordMs, isPartial = false } = given;
        const operation = raw.operations.dividend({ asset, payAsset: paid.asset, amount: paid.units, recordMs, isPartial });
        return client.send([operation], { ...options, debits: [paid.asset] });
      },
      dividends: (options) => dividends(client, raw, options),
      async collect(name, options) {
        const { asset } = await client.asset(name ?? "");
        return sendOpening(client, asset, raw.operations.collect({ asset }), options);
      },
    };
  },
};

async function offer(client: Client, raw: Raw, ...[given, options]: Parameters<SettlementClient["offer"]>) {
  checkKeys(given, ["give", "want", "to", "validMs"], 'offer({ give: "100 ACME", want: "2500 USD", to })');
  const { validMs = VALID_MS_DEFAULT } = given;
  if (!Number.isSafeInteger(validMs) || validMs < 1) throw inputError(`\`validMs\` is a whole number above 0, not ${show(validMs)}.`);
  const taker = idOf(given.to, "to");
  const [give, want] = [await parseAmount(client, given.give, "give"), await parseAmount(client, given.want, "want")];
  const operation = raw.operations.offer({ ...legsOf(give, want), taker, expiryMs: Date.now() + validMs });
  const receipt = await sendOpening(client, want.asset, operation, { ...options, debits: [give.asset] });
  // The offer stands, so a failure to read its number must not look like a failure to make it.
  const page = await raw.events.offered(
    { where: { maker: client.account ?? "" }, count: 100 },
    { minHeight: receipt.height, signal: options?.signal },
  );
  const made = page.ok ? page.value.events.find(({ transaction }) => transaction === receipt.hash) : undefined;
  return { receipt, offer: made?.fields.offer };
}

async function dividends(client: Client, raw: Raw, options?: ReadOptions) {
  const noticeMs = 1_000 * (orThrow(await raw.status({}, options), READ).value?.noticeSeconds ?? 0);
  const views: DividendView[] = [];
  for (let from = 0; from < 2 ** 32;) {
    const page = (orThrow(await raw.openDividends({ from }, options), READ).value?.dividends ?? []).filter(({ asset }) => asset >= from);
    for (const { asset, payAsset, amount, ...rest } of page)
      views.push({ asset, symbol: (await client.asset(asset)).symbol, amount: await amountViewOf(client, payAsset, amount), ...rest });
    from = (page.at(-1)?.asset ?? Infinity) + 1;
  }
  return { noticeMs, dividends: views };
}

/** Opens the sender's account in the asset first, unless it is open. */
async function sendOpening(client: Client, asset: number, operation: ModuleOperation, options?: TransactionOptions): Promise<Receipt> {
  return client.send([...(await ownOpening(client, { asset, signal: options?.signal })), operation], options);
}

async function offerViewOf(client: Client, stored: StoredOffer): Promise<OfferView> {
  const { offer: number, maker, taker, expiryMs } = stored;
  const give = await amountViewOf(client, stored.giveAsset, stored.giveAmount);
  return { offer: number, maker, taker, give, want: await amountViewOf(client, stored.wantAsset, stored.wantAmount), expiryMs };
}

const legsOf = (give: AmountView, want: AmountView) => ({
  giveAsset: give.asset,
  giveAmount: give.units,
  wantAsset: want.asset,
  wantAmount: want.units,
});

function numberOf(offer: number): number {
  if (Number.isSafeInteger(offer) && offer > 0) return offer;
  throw inputError(`An offer's number is a whole number above 0, not ${show(offer)}.`);
}
