/** Builds the load of one run: what is submitted, and the generator that submits it. */

import { randomBytes } from "node:crypto";
import { chainIdOf } from "../../crypto/hashes.ts";
import { createLoad, type Load } from "../load/load.ts";
import { offerOf } from "../load/offers.ts";
import { createPayloadSource, createTransferSource, type TransactionSource } from "../load/transactions.ts";
import { createApplicationSource, type LoadedNodes, loadApplicationLoad } from "../modules/application_load.ts";
import type { RpcClient } from "../monitor/rpc_client.ts";
import type { NetworkFiles } from "../network/network_files.ts";
import { accountRangesOf } from "../network/parameters.ts";
import type { TestnetOptions } from "../options/options.ts";

export interface RunWorkload {
  readonly source: TransactionSource;
  readonly load: Load;
}

export interface WorkloadContext extends LoadedNodes {
  readonly options: Pick<
    TestnetOptions,
    | "application"
    | "applicationFile"
    | "activated"
    | "validators"
    | "load"
    | "sealed"
    | "bundles"
    | "payloadBytes"
    | "operationsPerTransaction"
  >;
  readonly files: NetworkFiles;
  readonly client: RpcClient;
  readonly finalized: () => number;
  readonly rememberMs?: number | undefined;
}

/** Nothing is submitted before `load.start()`. */
export async function createWorkload(context: WorkloadContext): Promise<RunWorkload> {
  const { options } = context;
  const source = await createSource(context);
  const { client, targets, finalized, rememberMs } = context;
  return { source, load: createLoad({ source, client, rate: options.load, lanes: options.validators, targets, finalized, rememberMs }) };
}

async function createSource({ options, files: { genesis, accounts: all }, ...nodes }: WorkloadContext): Promise<TransactionSource> {
  const { validators: lanes, payloadBytes, operationsPerTransaction } = options;
  if (options.application === "null") return createPayloadSource({ runSeed: new Uint8Array(randomBytes(16)), payloadBytes });
  // The other accounts send sealed transactions, and a nonce belongs to one of the two kinds.
  const accounts = all.slice(0, accountRangesOf(options, all.length).open.count);
  const application = await loadApplicationLoad(options, accounts, nodes);
  if (application !== undefined) return createApplicationSource(application, { genesis, accounts, lanes });
  const offer = offerOf(genesis, { slots: operationsPerTransaction });
  return createTransferSource({ chainId: chainIdOf(genesis), accounts, lanes, operationsPerTransaction, offer });
}
