/** The FIX gateway, and an initiator that knows its orders only from the reports. It logs on again after a restart, with a reset. */

import { EventEmitter } from "node:events";
import { createClient } from "../../../../client/modules/client.ts";
import { assert } from "../../../../types/assert.ts";
import { loadCodec } from "../../../integrations/fix/codec.ts";
import { Gateway, LIMITS } from "../../../integrations/fix/gateway.ts";
import { type Fields, formatTime, type Message, nextFrame } from "../../../integrations/fix/message.ts";
import { readResetTime } from "../../../integrations/fix/trading_day.ts";
import { connectFixVenue } from "../../../integrations/fix/venue.ts";
import { FeeReserve } from "../../../integrations/orders/fee_reserve.ts";
import {
  type Access,
  type FrontEnd,
  lotsOf,
  type Order,
  PLAIN_KINDS,
  sizeOf,
  symbolOf,
  type Terms,
  type Told,
  type View,
} from "../front_end.ts";
import { later, type Program, programs, sleep } from "../runtime/clock.ts";
import type { World } from "../world.ts";
import { superviseGateway } from "./gateway_process.ts";
import { withExposure } from "./outcomes.ts";

const codec = await loadCodec();
const SESSION = { host: "127.0.0.1", port: 0, compId: "VENUE", clientCompId: "BOT", password: undefined, cancelOnDisconnect: false };
const TIMEOUT_MS = 10_000;
/** OrdStatus (39): filled, ended within missing blocks, canceled, rejected and expired. */
const ENDED = ["2", "3", "4", "8", "C"];

export async function openFix(access: Access, world: World): Promise<FrontEnd> {
  const programOf = await superviseGateway(world, access.name, async (given) => {
    const client = createClient({ ...access.options, deadlineMs: undefined });
    const [venue, reserve] = [await connectFixVenue(client), new FeeReserve(client, given)];
    await reserve.funds.refresh();
    const gateway = new Gateway({ ...given, ...SESSION, venue, reserves: [reserve], codec, dayOf: readResetTime("never"), limits: LIMITS });
    await gateway.start();
    return { failed: gateway.failed, stop: () => gateway.close() };
  });
  return new Initiator(access, programOf);
}

class Initiator implements FrontEnd {
  readonly kinds = [...PLAIN_KINDS, "close" as const];
  readonly isGateway = true;
  readonly #own = programs.getStore();
  readonly #access: Access;
  /** The last ExecutionReport of each order, by its number. A ClOrdID is that number, a dash and a count. */
  readonly #reports = new Map<number, Fields>();
  readonly #execIds = new Set<string | undefined>();
  readonly #waiting = new Map<string | undefined, (told: Told) => void>();
  #write: ((message: Message) => void) | undefined;
  #requests = 0;

  constructor(access: Access, programOf: () => Program) {
    this.#access = access;
    this.#connect(programOf());
    setInterval(() => this.#connect(programOf()), 250);
  }

  readonly place = (order: Order): Promise<Told> => this.#request("D", order, termsOf(order, order));

  readonly amend = (order: Order, { price, lots }: Terms): Promise<Told> => {
    const { ClOrdID, CumQty } = this.#reports.get(order.number) ?? {};
    return this.#request("G", order, { OrigClOrdID: ClOrdID, ...termsOf(order, { price, lots: lots + lotsOf(CumQty) }) });
  };

  readonly cancel = (order: Order): Promise<Told> => {
    const { ClOrdID, OrderQty } = this.#reports.get(order.number) ?? {};
    return this.#request("F", order, { OrigClOrdID: ClOrdID, OrderQty });
  };

  readonly status = ({ number }: Order): Promise<Told> => {
    const { OrdStatus = "", CumQty, Text: text } = this.#reports.get(number) ?? {};
    return Promise.resolve(ENDED.includes(OrdStatus) ? { type: "ended", text, filledLots: lotsOf(CumQty) } : { type: "unknown" });
  };

  readonly view = (): Promise<View> => {
    const open = [...this.#reports.values()].filter(({ OrdStatus = "" }) => !ENDED.includes(OrdStatus));
    const orders = open.map(({ Price, LeavesQty }) => ({ price: Number(Price), lots: lotsOf(LeavesQty) }));
    return Promise.resolve({ orders, positionLots: undefined });
  };

  #request(type: string, order: Order, more: Fields): Promise<Told> {
    const { number, side } = order;
    if (this.#write === undefined) return Promise.resolve({ type: "refused", text: "the gateway is down" });
    const ClOrdID = `${number}-${++this.#requests}`;
    const fields = {
      ClOrdID,
      Symbol: symbolOf(order, this.#access.symbol),
      Side: side === "buy" ? "1" : "2",
      TransactTime: formatTime(Date.now()),
    };
    this.#write({ type, fields: { ...fields, ...more } });
    return Promise.race([
      new Promise<Told>((resolve) => this.#waiting.set(ClOrdID, resolve)),
      sleep<Told>(TIMEOUT_MS, { type: "undecided" }),
    ]);
  }

  #receive({ type, fields }: Message): void {
    const { ClOrdID = "", ExecID, Text: text } = fields;
    const respond = this.#waiting.get(ClOrdID);
    assert(type !== "3" && type !== "j", `the FIX gateway accepts every message of the bot: ${text}`);
    if (type === "1") this.#write?.({ type: "0", fields: { TestReqID: fields.TestReqID } });
    if (type === "9")
      respond?.({ type: fields.CxlRejReason === "0" && ENDED.includes(fields.OrdStatus ?? "") ? "ended" : "refused", text });
    if (type !== "8" || this.#execIds.has(ExecID)) return;
    this.#execIds.add(ExecID);
    this.#reports.set(Number.parseInt(ClOrdID, 10), fields);
    respond?.(withExposure({ type: fields.ExecType === "8" ? "refused" : fields.ExecType === "3" ? "ended" : "done", text }));
  }

  #connect(gateway: Program): void {
    const accept = gateway.listener as ((socket: EventEmitter) => void) | undefined;
    if (this.#write !== undefined || accept === undefined) return;
    const socket = new EventEmitter();
    const end = (): EventEmitter => {
      if (gateway.connections.delete(end)) this.#write = undefined;
      return socket;
    };
    const read = (text: string): void => {
      for (let rest = text; rest !== "" && gateway.connections.has(end);) {
        const frame = nextFrame(rest);
        assert(frame.type === "message", "the FIX gateway writes whole messages");
        this.#receive(codec.decode(rest.slice(0, frame.length)));
        rest = rest.slice(frame.length);
      }
    };
    const write = (text: string): void => later(this.#own, 1, () => read(text));
    Object.assign(socket, { setNoDelay: () => socket, setEncoding: () => socket, write, end, destroy: end });
    gateway.connections.add(end);
    programs.run(gateway, () => accept(socket));
    let sequence = 0;
    this.#write = ({ type, fields }) => {
      const header = { SenderCompID: SESSION.clientCompId, TargetCompID: SESSION.compId, MsgSeqNum: String(++sequence) };
      const frame = codec.encode({ type, fields: { ...header, SendingTime: formatTime(Date.now()), ...fields } });
      later(gateway, 1, () => socket.emit("data", frame));
    };
    this.#write({ type: "A", fields: { EncryptMethod: "0", HeartBtInt: "30", ResetSeqNumFlag: "Y" } });
  }
}

const termsOf = ({ kind }: Order, { price, lots }: Terms): Fields => ({
  OrderQty: sizeOf(lots),
  OrdType: kind === "market" ? "1" : "2",
  Price: kind === "market" ? undefined : String(price),
  TimeInForce: "1",
  ExecInst: kind === "postOnly" ? "6" : kind === "close" ? "E" : undefined,
});
