/** What the commands of markets share: their client, and the options of subaccounts and orders. */

import { markets } from "../../../../client/index.ts";
import { usageFailure } from "../../../../command/failure.ts";
import { duration, type InputOf, integer, NODE, oneOf, SIGNER } from "../../../../command/sdk/command_input.ts";
import { commandsOf } from "../../../../command/sdk/command_table.ts";
import type { OrderMode } from "../../../../types/markets/market_operation.ts";

export const { read, send, readerOf, signerOf } = commandsOf((client) => client.use(markets));

export const orderId = integer(0, 999_999_999_999_999);
/** X236: the order of a trigger has an id beyond those that a trader can choose. */
export const openOrderId = integer(0, Number.MAX_SAFE_INTEGER);

/** Refuses a symbol in the place of an order's size. */
export const sizeFirst = (example: string) => (text: string) => {
  if (/[a-z]/i.test(text)) throw usageFailure(`the size comes first, as in: sealstone ${example}`);
  return text;
};

export const MARKET = { "<market>": "a symbol such as ETH/USD, or a number" } as const;
export const SUBACCOUNT = {
  ...SIGNER,
  "--subaccount <number>": { about: "the subaccount to trade with; default: 0", parse: integer(0, 65_535), fallback: 0 },
} as const;
/** For the commands whose JSON counts in ticks, lots and scaled base units. */
export const RAW = {
  "--raw": "show ticks, lots and grains in place of decimals, as a pipe gets without --text or a symbol",
  "--json": "print one JSON object, in ticks, lots and grains",
  ...NODE,
} as const;
export const SLIPPAGE = {
  "--slippage <percent>": "how far beyond the best price an order without a price may trade; default: 1%",
} as const;
export const AMENDMENT = {
  "<id>": { about: "the order's id", parse: openOrderId },
  "--price <price>": "the new limit price",
  "--size <size>": "the size that is open afterwards",
} as const;
export const CANCEL_AFTER = {
  "<time>": {
    about: "from now, such as 30s; 0 turns the switch off",
    parse: duration({ plainUnit: "s", minMs: 0, maxMs: 365 * 86_400_000 }),
  },
} as const;
export const describeCancelAfter = ({ timeMs }: { readonly timeMs: number | undefined }): string =>
  timeMs === undefined ? "turned the dead man's switch off" : `all orders end at ${new Date(timeMs).toISOString()} unless you repeat this`;
export const orderTerms = (modes: readonly OrderMode[]) =>
  ({
    "--mode <mode>": oneOf(`with a price: ${modes.join(", ")}; default: limit`, modes),
    "--id <number>": { about: "your id for the order; default: the time in ms", parse: orderId },
    "--open": "do not seal the order: it is faster, but others can front-run it",
  }) as const;

export type Trading = InputOf<typeof SUBACCOUNT> & { readonly raw?: true };
