/** HO13: watches the shares that honest simulated validators send. */

import type { Scenario } from "../../../../chaos/scenario/manifest.ts";
import type { TraceEvent } from "../../../../chaos/trace/events.ts";
import type { SimulatedNodes } from "../../../../chaos/workload/module_workload.ts";
import type { Ledger } from "../../../../ledger/ledger.ts";
import { fromHex } from "../../../../types/bytes.ts";
import type { AccountId } from "../../../../types/ids.ts";
import type { HiddenInput, RequestRecord } from "../api.ts";
import { verifyShares } from "../crypto/shares.ts";
import { POINT_BYTES, partsOf } from "../wire/lists.ts";
import { readOperation } from "./test_oracle.ts";
import { tablesOf } from "./views.ts";

export class ShareCheck {
  violation: string | undefined;
  readonly #nodes: SimulatedNodes;
  readonly #byzantine: ReadonlySet<number>;
  /** By node, the last height whose CC it has on its disk. */
  readonly #storedHeights = new Map<number, number>();
  /** The model has checked that these are sums of HO6 and PM3. */
  readonly #requests = new Map<number, RequestRecord>();
  /** By sharing and validator. */
  readonly #shareKeys = new Map<string, string>();
  readonly #seen = new WeakSet<Uint8Array>();

  constructor({ byzantine }: Scenario, nodes: SimulatedNodes) {
    this.#nodes = nodes;
    this.#byzantine = new Set(byzantine.map(({ validator }) => validator));
  }

  observe(event: TraceEvent): void {
    if (event.type === "started") this.#storedHeights.set(event.validator, event.finalHeight);
    if (event.type === "saved") for (const { height } of event.durable.finality) this.#storedHeights.set(event.validator, height);
    if (event.type === "started" || event.type === "saved" || event.type === "ordered") this.#read(event.validator);
    if (event.type !== "sent" || event.message.type !== "transactions" || this.#byzantine.has(event.from)) return;
    for (const bytes of event.message.transactions) {
      if (!this.#seen.has(bytes)) this.violation ??= this.#findError(event.from, bytes);
      this.#seen.add(bytes);
    }
  }

  #read(node: number): void {
    const ledger = this.#nodes.applicationOf(node) as Ledger | undefined;
    const tables = ledger && tablesOf(ledger);
    if (tables === undefined || tables.requests.count === 0) return;
    for (const { key, value } of tables.requests.list({ limit: 1_000 }).entries) this.#requests.set(key.request, value);
    const sharing = tables.keys.get({ id: 0 })?.sharing;
    for (const { key, value } of tables.holders.list({ limit: 1_000 }).entries)
      this.#shareKeys.set(`${sharing} ${key.validator}`, value.shareKey);
  }

  #findError(node: number, bytes: Uint8Array): string | undefined {
    const operation = readOperation(bytes);
    if (operation?.name !== "share" || operation.sender !== (this.#nodes.keys[node]?.ed25519PublicKey as AccountId)) return undefined;
    const { request, sharing, shares, proof } = operation.input as HiddenInput<"share">;
    this.#read(node);
    const [record, shareKey] = [this.#requests.get(request), this.#shareKeys.get(`${sharing} ${operation.sender}`)];
    if (record === undefined || shareKey === undefined)
      return `HO4: validator ${node} has sent shares for request ${request}, which no block made`;
    if (record.height > (this.#storedHeights.get(node) ?? 0))
      return `MK42: validator ${node} has sent shares before height ${record.height} was final on its disk`;
    const points = partsOf(record.points, POINT_BYTES).filter((point) => point.some((byte) => byte !== 0));
    const isTrue = verifyShares({ shareKey: fromHex(shareKey), points, shares: partsOf(shares, POINT_BYTES), proof });
    return isTrue ? undefined : `HO4: validator ${node} has sent shares of other points than those of request ${request}`;
  }
}
