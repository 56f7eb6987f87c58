/** The signing client of settlement's commands, and how they print a time. */

import { clientOf } from "../../../node/cli/client.ts";
import type { SendOptions } from "../../../node/cli/sending.ts";
import { readSigner } from "../../../node/cli/testnet_account.ts";
import { type SettlementClient, settlement } from "../client/index.ts";

export const signingClientOf = async (options: SendOptions): Promise<SettlementClient> =>
  clientOf(options, await readSigner(options)).use(settlement).settlement;

export const timeText = (ms: number): string => new Date(ms).toISOString().replace(/\.\d+Z$/, "Z");
