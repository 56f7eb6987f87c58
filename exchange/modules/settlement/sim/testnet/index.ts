/** Settlement's part of a testnet: pairs of dealers who swap two assets, and an issuer who pays dividends on one of them. */

import { usageFailure } from "../../../../../command/failure.ts";
import { integerOf } from "../../../../../command/options.ts";
import type { ModuleTestnet } from "../../../../../testnet/modules/module_testnet.ts";
import type { SettlementSettings } from "./run.ts";

const OFFERS_MAX = 2_000;
const DIVIDENDS_MAX = 10_000;
/** In each second. */
const PAIR_OFFERS_MAX = 50;

export const testnet: ModuleTestnet<SettlementSettings> = {
  options: {
    offers: {
      type: "string",
      value: "N",
      default: "200",
      about: `offers per second, which their counterparties accept, up to ${OFFERS_MAX}`,
    },
    dividends: { type: "string", value: "N", default: "0", about: "dividends, one after another, each announced 4 s ahead" },
  },
  about: "Dealers settle trades by delivery versus payment, and an issuer pays dividends.",
  isStarted: ({ dividends }) => Number(dividends) > 0,
  parameters: { offerDeposit: 1_000_000n, noticeSeconds: 1, allowsShortNotice: true },
  plan(values, { application }) {
    const numberOf = (name: string, max: number): number =>
      integerOf(values[name] as string | undefined, { name: `--${name}`, min: 0, max, fallback: 0 });
    const settings = { offers: numberOf("offers", OFFERS_MAX), dividends: numberOf("dividends", DIVIDENDS_MAX) };
    if (settings.offers === 0 && settings.dividends === 0) return undefined;
    const flag = settings.offers > 0 ? "--offers" : "--dividends";
    if (application === "null") throw usageFailure(`${flag} needs --application ledger: the null application has no modules`);
    if (values["no-receipts"] === true)
      throw usageFailure(`--no-receipts goes without ${flag}: a chain with modules always certifies results`);
    const accounts = 2 * Math.max(1, Math.ceil(settings.offers / PAIR_OFFERS_MAX));
    const traffic = `${accounts} dealers with ${settings.offers} offers a second, and ${settings.dividends} dividends`;
    return { settings, accounts, extraAssets: 2, activates: true, offOption: `${flag} 0`, traffic };
  },
  workload: () => ({ options: { offers: "1", dividends: "10000" } }),
  start: async (settings, context) => (await import("./run.ts")).startSettlement(settings, context),
};
