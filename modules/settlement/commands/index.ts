/** The commands of settlement. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { requireRange } from "../../../node/config/plan_values.ts";
import { NOTICE_SECONDS_MIN } from "../api.ts";
import { addDividends } from "./dividends.ts";
import { addCollect, addOffers } from "./offers.ts";

export const commands: ModuleCommands = {
  planForm: {
    check({ noticeSeconds, allowsShortNotice }: { readonly noticeSeconds: number; readonly allowsShortNotice: boolean }) {
      if (!allowsShortNotice) requireRange(noticeSeconds, { name: "noticeSeconds", min: NOTICE_SECONDS_MIN, max: 2 ** 32 - 1 });
    },
  },
  planDefaults: ({ amountOf }) => ({ offerDeposit: amountOf(0), noticeSeconds: 86_400, allowsShortNotice: false }),
  add(program) {
    const settlement = program.command("settlement").description("settle trades by delivery versus payment, and pay dividends");
    addOffers(settlement.command("offer").description("exchange two assets with one counterparty: both legs move, or none"));
    addDividends(settlement.command("dividend").description("pay and list dividends"));
    addCollect(settlement);
  },
  earlierNames: {
    offer: "settlement offer create",
    offers: "settlement offer list",
    accept: "settlement offer accept",
    decline: "settlement offer decline",
    dividend: "settlement dividend pay",
    dividends: "settlement dividend list",
    collect: "settlement collect",
  },
  examples: {
    "settlement offer create": ['settlement offer create --give "2 BTC" --want "120000 USD" --to 2 --valid 1h --from 1'],
    "settlement offer list": ["settlement offer list 2"],
    "settlement offer accept": ['settlement offer accept 7 --receive "2 BTC" --pay "120000 USD" --from 2'],
    "settlement offer decline": ["settlement offer decline 7 --from 2"],
    "settlement collect": ["settlement collect USD --seed-file holder.seed"],
    "settlement dividend pay": ['settlement dividend pay ACME --amount "50000 USD" --record 2d --seed-file issuer.seed'],
    "settlement dividend list": ["settlement dividend list"],
  },
};
