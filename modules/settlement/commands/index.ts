/** The commands of settlement. */

import type { ModuleCommands } from "../../../node/cli/commands.ts";
import { requireRange } from "../../../node/config/plan_values.ts";
import { NOTICE_SECONDS_MIN } from "../api.ts";
import { addDividends } from "./dividends.ts";
import { addOffers } from "./offers.ts";

export const commands: ModuleCommands = {
  planForm: {
    check({ noticeSeconds, allowsShortNotice }: { readonly noticeSeconds: number; readonly allowsShortNotice: boolean }) {
      if (!allowsShortNotice) requireRange(noticeSeconds, { name: "noticeSeconds", min: NOTICE_SECONDS_MIN, max: 2 ** 32 - 1 });
    },
  },
  planDefaults: ({ amountOf }) => ({ offerDeposit: amountOf(0), noticeSeconds: 86_400, allowsShortNotice: false }),
  add(program) {
    addOffers(program);
    addDividends(program);
  },
  examples: {
    offer: ['offer --give "2 BTC" --want "120000 USD" --to 2 --valid 1h --from 1'],
    offers: ["offers 2"],
    accept: ['accept 7 --receive "2 BTC" --pay "120000 USD" --from 2'],
    decline: ["decline 7 --from 2"],
    collect: ["collect USD --seed-file holder.seed"],
    dividend: ['dividend ACME --amount "50000 USD" --record 2d --seed-file issuer.seed'],
    dividends: ["dividends"],
  },
};
