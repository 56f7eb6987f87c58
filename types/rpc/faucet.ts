/** The faucet of a testnet. The address that `sealstone testnet up` prints serves this route. Validators never do. */

import { GENESIS_ASSETS_MAX } from "../limits.ts";
import { t } from "../schema/index.ts";
import { defineRoute } from "./route.ts";
import { count, height, transactionHash } from "./values.ts";

/** In whole units of the asset, for one request. */
export const FAUCET_AMOUNT = { default: 1_000, max: 1_000_000 } as const;

export const faucetRequest = t.object({
  account: t.account.describe("who receives the funds; the faucet opens the account if needed"),
  amount: t.optional(t.string.describe(`a decimal such as "12.5", at most ${FAUCET_AMOUNT.max}; default: ${FAUCET_AMOUNT.default}`)),
  asset: t.optional(t.string.describe('a symbol such as "ETH", or an asset number; default: every asset of the genesis')),
});

export const faucetRoute = defineRoute({
  method: "POST",
  path: "/v1/faucet",
  summary: "Testnets only: send test funds to an account, and respond when the transfer is executed",
  body: { "application/json": faucetRequest.jsonSchema },
  response: t
    .object({
      account: t.account,
      hash: transactionHash,
      height: height.describe("the block that holds the transfer"),
      sent: t.list(
        t.object({
          asset: count,
          symbol: t.string.describe('"asset 2" if it has none'),
          amount: t.string.describe("a decimal, in whole units"),
        }),
        GENESIS_ASSETS_MAX,
      ),
    })
    .named("FaucetReceipt"),
  errors: {
    notFound: "this address has no faucet",
    foreignPage: "the request comes from a web page other than the dashboard",
    notExecuted: "the chain did not execute the transfer, as during a partition; if it still may, `error.pending` is its hash",
  },
});
