/** The gateway for Hyperliquid's API, and a client that names its orders by `cloid`. */

import { createClient } from "../../../../client/modules/client.ts";
import { addressOf } from "../../../../crypto/secp256k1.ts";
import { openSubaccount, serve, setAgent } from "../../../client/market_operations.ts";
import { startGateway, WAIT_MS } from "../../../integrations/hyperliquid/gateway.ts";
import { ERRORS } from "../../../integrations/hyperliquid/order_errors.ts";
import type { Api } from "../../../integrations/hyperliquid/socket.ts";
import { FeeReserve } from "../../../integrations/orders/fee_reserve.ts";
import {
  type Access,
  ALL_KINDS,
  type FrontEnd,
  isTrigger,
  LARGE_LOTS,
  lotsOf,
  type Order,
  sizeOf,
  type Terms,
  type Told,
  type View,
} from "../front_end.ts";
import { UNPROVEN } from "../market.ts";
import { type Program, programs, sleep } from "../runtime/clock.ts";
import { agentsOf, type World } from "../world.ts";
import { superviseGateway } from "./gateway_process.ts";
import { withExposure } from "./outcomes.ts";

type Status = string | { readonly error?: string; readonly filled?: { readonly totalSz: string } };
type ShownOrder = Readonly<Record<"limitPx" | "triggerPx" | "sz" | "origSz", string>>;

/** The verifier's stand-in accepts any key and signature. */
const PUBLIC_KEY = new Uint8Array(65);
const SIGNATURE = { r: "0x1", s: "0x1", v: 27 };
/** That of CCXT. */
const TIMEOUT_MS = 10_000;
const FIRST_SPOT_ASSET = 10_000;

export async function openHyperliquid(access: Access, world: World): Promise<FrontEnd> {
  const { url, chainId, account } = access.options;
  const [owner, agents] = [account.id, agentsOf(access.name)];
  await programs.run(undefined, async () => {
    const client = world.clientOf(access.name);
    await client.send([openSubaccount({ subaccount: 1 - access.subaccount })], UNPROVEN);
    await Promise.all(agents.map((name, subaccount) => world.clientOf(name).send([serve({ owner, subaccount })], UNPROVEN)));
    const settings = agents.map((name, subaccount) => setAgent({ subaccount, key: world.accountOf(name).id, rights: "trade" }));
    await client.send(settings, UNPROVEN);
  });
  await world.serversCatchUp();
  const programOf = await superviseGateway(world, access.name, async (given) => {
    const clientOf = (name: string) =>
      createClient({ url, chainId, account: world.accountOf(name), orderLinks: access.options.orderLinks });
    const clients = { spot: clientOf(agents[0]), perp: clientOf(agents[1]) };
    const reserves = Object.values(clients).map((client) => new FeeReserve(client, given));
    await Promise.all(reserves.map(({ funds }) => funds.refresh()));
    const settings = { owner, subaccounts: { spot: 0, perp: 1 }, quote: 1, port: 0, publicKey: PUBLIC_KEY, waitMs: WAIT_MS };
    return startGateway({ ...given, ...settings, clients, reserves });
  });
  const frontEnd = new HyperliquidFrontEnd(access, programOf);
  if (world.plan.routines.includes("large")) await frontEnd.limitLeverage();
  return frontEnd;
}

class HyperliquidFrontEnd implements FrontEnd {
  readonly kinds = ALL_KINDS;
  readonly hasBrackets = true;
  readonly isGateway = true;
  readonly #access: Access;
  readonly #programOf: () => Program;
  readonly #asset: number;
  #nonce = 0;

  constructor(access: Access, programOf: () => Program) {
    this.#access = access;
    this.#programOf = programOf;
    this.#asset = access.isSpot ? FIRST_SPOT_ASSET : 0;
  }

  readonly place = async (order: Order): Promise<Told> => {
    const orders = [order, ...order.exits].map((each) => this.#wireOf(each, each));
    const action = { type: "order", orders, grouping: orders.length > 1 ? "normalTpsl" : "na" };
    const told = await this.#act(action);
    const holdsCloid = told.filledLots !== undefined || (order.lots === LARGE_LOTS && told.type === "done");
    if (!holdsCloid || orders.length > 1) return { ...told, filledLots: undefined };
    // A client whose response was lost sends the order again. An error about margin or the position would say that it was not placed.
    const again = await this.#act(action);
    if ([ERRORS.margin, ERRORS.reduceOnly].some((text) => again.text?.startsWith(text))) return again;
    return told.filledLots === undefined ? told : { ...told, type: "ended" };
  };

  readonly placeAll = (orders: readonly Order[]): Promise<Told> => {
    const grouping = this.#access.random.pick(["na", "positionTpsl"]);
    return this.#act({ type: "order", orders: orders.map((each) => this.#wireOf(each, each)), grouping });
  };

  readonly amend = async (order: Order, terms: Terms): Promise<Told> => {
    const told = await this.#act({ type: "batchModify", modifies: [{ oid: cloidOf(order), order: this.#wireOf(order, terms) }] });
    return { ...told, filledLots: undefined };
  };

  readonly cancel = (order: Order): Promise<Told> =>
    this.#act({ type: "cancelByCloid", cancels: [{ asset: this.#asset, cloid: cloidOf(order) }] });

  readonly status = async (order: Order): Promise<Told> => {
    const body = await this.#info<{ order?: { status: string; order: ShownOrder } }>("orderStatus", { oid: cloidOf(order) });
    if (typeof body === "string") return { type: "unknown", text: body };
    const { status: text = "unknownOid", order: shown } = body.order ?? {};
    if (text === "open" || text === "triggered") return { type: "unknown", text };
    return { type: "ended", text, filledLots: lotsOf(shown?.origSz) - lotsOf(shown?.sz) };
  };

  readonly view = async (): Promise<View | string> => {
    const [open, state] = await Promise.all([
      this.#info<readonly ShownOrder[]>("frontendOpenOrders"),
      this.#access.isSpot
        ? undefined
        : this.#info<{ assetPositions: { position: Record<"coin" | "szi", string> }[] }>("clearinghouseState"),
    ]);
    if (typeof open === "string") return open;
    if (typeof state === "string") return state;
    return {
      orders: open.map(({ triggerPx, limitPx, sz }) => ({ price: Number(triggerPx) || Number(limitPx), lots: lotsOf(sz) })),
      positionLots: state && lotsOf(state.assetPositions.find(({ position }) => position.coin === "BTC")?.position.szi),
    };
  };

  async limitLeverage(): Promise<void> {
    await this.#post("action", this.#signed({ type: "updateLeverage", asset: this.#asset, isCross: true, leverage: 1 }));
  }

  #signed(action: object): object {
    this.#nonce = Math.max(this.#nonce + 1, Date.now());
    return { action, nonce: this.#nonce, signature: SIGNATURE };
  }

  async #act(action: object): Promise<Told> {
    const startMs = Date.now();
    const signed = this.#signed(action);
    const body = await this.#post<{ response: string | { data: { statuses: readonly [Status] } } }>("action", signed);
    if (typeof body === "string") return { type: "undecided", text: body };
    if (typeof body.response === "string") return { type: "refused", text: body.response };
    const [status] = body.response.data.statuses;
    if (typeof status === "string") return { type: "done" };
    const { error: text, filled } = status;
    if (filled !== undefined) return { type: "done", filledLots: lotsOf(filled.totalSz) };
    // HG8: an order without a result is reported as resting.
    if (text === undefined) return { type: Date.now() - startMs < WAIT_MS ? "done" : "undecided", text: "resting" };
    return withExposure({ type: text.includes(ERRORS.notFound) ? "ended" : text.startsWith("pending") ? "undecided" : "refused", text });
  }

  #info<Body>(type: string, more: object = {}): Promise<Body | string> {
    return this.#post<Body>("info", { type, user: addressOf(PUBLIC_KEY), ...more });
  }

  /** A text stands for any response but 200. */
  async #post<Body>(kind: "action" | "info", json: object): Promise<Body | string> {
    const program = this.#programOf();
    const api = program.listener as Api | undefined;
    if (api === undefined) return "the gateway is down";
    const { promise: broken, resolve } = Promise.withResolvers<undefined>();
    const end = (): void => resolve(undefined);
    program.connections.add(end);
    const response = await Promise.race([programs.run(program, () => api.respond(kind, json, 1)), broken, sleep(TIMEOUT_MS, undefined)]);
    program.connections.delete(end);
    if (response === undefined) return "no response";
    if (response.status === 500) throw new Error("the hyperliquid gateway has responded with 500");
    return response.status === 200 ? (response.body as Body) : `${response.status} ${response.body}`;
  }

  #wireOf(order: Order, { price, lots }: Terms): object {
    const { kind, side } = order;
    const trigger = { isMarket: kind !== "stopLimit", triggerPx: String(price), tpsl: kind === "takeProfit" ? "tp" : "sl" };
    const type = isTrigger(order) ? { trigger } : { limit: { tif: kind === "postOnly" ? "Alo" : kind === "market" ? "Ioc" : "Gtc" } };
    const isReduceOnly = ["close", "stop", "takeProfit"].includes(kind);
    const a = this.#asset + (order.isEther ? 1 : 0);
    return { a, b: side === "buy", p: String(price), s: sizeOf(lots), r: isReduceOnly, t: type, c: cloidOf(order) };
  }
}

const cloidOf = ({ number }: Order): string => `0x${number.toString(16).padStart(32, "0")}`;
