/** X545: the SDK's `guards` on the search's ledger. Its own code, the encoding and the limit of a transaction are real. Signing, nodes and
 *  proofs are left out. */

import type { Client } from "../../../../../client/modules/client.ts";
import { ClientError, orThrow } from "../../../../../client/modules/errors.ts";
import { fail } from "../../../../../client/modules/failures.ts";
import type { Receipt, TransactionOptions } from "../../../../../client/modules/interface.ts";
import type { Session } from "../../../../../client/modules/session.ts";
import { encodeOperations } from "../../../../../client/modules/transactions.ts";
import { findOperationsError } from "../../../../../client/operations.ts";
import { assert } from "../../../../../types/assert.ts";
import { TRANSACTION_OPERATIONS_MAX } from "../../../../../types/limits.ts";
import type { ModuleApi, Values } from "../../../../../types/modules/declaration.ts";
import { localErrorsOf } from "../../../../../types/modules/result_codes.ts";
import type { Catalog } from "../../../../client/catalog.ts";
import { assetsOfGenesis } from "../../../../client/genesis_catalog.ts";
import { activeOf, idOf } from "../../../margin/sim/fixture.ts";
import { type GuardsClient, guards } from "../../client/index.ts";
import type { Venue } from "./venue.ts";

type Operations = Parameters<Client["send"]>[0];

const NOT_SENT = { what: "The transaction was not sent", type: "notSent" } as const;

export interface SdkOptions {
  /** Runs between a call's reads and each of its transactions. */
  beforeSending?(): void;
  /** An earlier release's extension, in place of this one's. */
  readonly sdk?: typeof guards | undefined;
}

export function sdkOf(venue: Venue, name: string, { beforeSending, sdk = guards }: SdkOptions = {}): GuardsClient {
  const rpc = {
    catalog: () => catalogOf(venue),
    account: (key: { account: ReturnType<typeof idOf>; asset: number }) => ({
      available: venue.ledger.query("account", key).record?.available,
    }),
  };
  const client = {
    account: idOf(name),
    chain: async () => ({ genesis: venue.genesis }),
    async read(request: (given: object) => Promise<{ readonly value: unknown }>) {
      const answers = Object.entries(rpc).map(([route, answer]) => [route, async (input: never) => ({ ok: true, value: answer(input) })]);
      return (await request(Object.fromEntries(answers))).value;
    },
    use: (api: ModuleApi) => ({ [api.name]: moduleClientOf(venue, api) }),
    async send(operations: Operations, options: TransactionOptions) {
      beforeSending?.();
      return execute(venue, name, operations, options);
    },
  };
  return sdk.extend(client as unknown as Client, undefined as unknown as Session);
}

function moduleClientOf({ ledger }: Venue, api: ModuleApi): object {
  const operations = Object.keys(api.operations).map((name) => [name, (input: unknown) => ({ api, name, input })]);
  const queries = Object.keys(api.queries).map((name) => [
    name,
    async (input: Values) => {
      const result = activeOf(ledger, api).query(name, input);
      assert(result.ok, "the SDK asks only what a module can answer");
      return { ok: true, value: result.output };
    },
  ]);
  async function get() {
    assert(!ledger.modules.active.some((each) => each.api.id === api.id), "the SDK reads only tables of modules that the venue lacks");
    return { ok: false, reason: "moduleInactive" };
  }
  const tables = Object.keys(api.tables).map((name) => [name, { get }]);
  return { ...Object.fromEntries([...tables, ...queries]), operations: Object.fromEntries(operations) };
}

function execute(venue: Venue, name: string, operations: Operations, { urgent = false, atomic = !urgent }: TransactionOptions): Receipt {
  const { slots, parts } = orThrow(encodeOperations(operations, { isAtomic: atomic }), NOT_SENT);
  const error = findOperationsError(slots, TRANSACTION_OPERATIONS_MAX);
  if (error !== undefined) orThrow(fail(error), NOT_SENT);
  const { codes, result } = venue.execute([[name, slots]], venue.timeMs + 1);
  const slotCodes = [...([...result.receipts][0]?.operationCodes ?? [])];
  const errors = localErrorsOf(
    slots,
    slotCodes,
    venue.ledger.modules.active.map(({ api }) => api),
  );
  const results = parts.map(({ first }) => errors[first]?.name ?? venue.ledger.describeCode(slotCodes[first] ?? 0));
  const receipt = { type: "executed", results } as unknown as Receipt;
  const [reason = ""] = codes;
  if (reason === "ok") return receipt;
  throw new ClientError(`The transaction failed (${reason}).`, { type: "executed", reason, advice: "", receipt });
}

function catalogOf({ genesis }: Venue): Catalog {
  const { assets } = assetsOfGenesis(genesis);
  const traded = assets.flatMap(
    (info) => genesis.listings?.assets.filter(({ asset }) => asset === info.asset).map((each) => ({ ...info, ...each })) ?? [],
  );
  return { feeAsset: genesis.parameters.feeAsset, assets, traded, markets: [], rules: undefined };
}
