/** A gateway in this process, and a client for it. Their codec writes names for tags, so these tests need no library. */

import { once } from "node:events";
import { connect } from "node:net";
import { Gateway, LIMITS } from "../../../integrations/fix/gateway.ts";
import { formatTime, frameOf, nextFrame, SOH } from "../../../integrations/fix/message.ts";
import { readResetTime } from "../../../integrations/fix/trading_day.ts";
import { LedgerVenue, until } from "./ledger_venue.ts";

const NAMED_CODEC = {
  encode({ type, fields }) {
    const given = Object.entries({ 35: type, ...fields }).filter(([, value]) => value !== undefined);
    return frameOf(given.map(([name, value]) => `${name}=${value}${SOH}`).join(""));
  },
  decode(frame) {
    const { 8: _, 9: __, 10: ___, 35: type, ...fields } = Object.fromEntries(frame.split(SOH).map((field) => field.split(/=(.*)/s, 2)));
    return { type, fields };
  },
};

export const LIMIT = { Symbol: "ETH/USD", Side: "1", OrdType: "2", TimeInForce: "1", OrderQty: "1", Price: "100" };

/** `restart` is a crash: the gateway writes nothing more. */
export async function serveGateway(t, { venue = new LedgerVenue(), limits = {}, ...options } = {}) {
  const lines = [];
  // Half a day away, so that no test meets it by chance.
  const dayOf = readResetTime(new Date(Date.now() + 43_200_000).toISOString().slice(11, 16));
  const session = { dayOf, compId: "SEALSTONE", clientCompId: "CLIENT", codec: NAMED_CODEC, cancelOnDisconnect: false };
  const all = {
    ...session,
    venue,
    directory: options.directory ?? t.testdir(),
    host: "127.0.0.1",
    port: 0,
    limits: { ...LIMITS, ...limits },
    ...options,
  };
  const served = {
    venue,
    lines,
    options: all,
    /** The client's next MsgSeqNum. */
    next: 1,
    async restart(meanwhile) {
      served.gateway?.close();
      await meanwhile?.();
      served.gateway = new Gateway({ ...all, log: (line) => lines.push(line) });
      served.port = await served.gateway.start();
    },
    connect: () => connectClient(served),
    async logon(fields) {
      const client = await served.connect();
      client.send("A", { EncryptMethod: "0", HeartBtInt: "30", ...fields });
      client.logon = await client.read();
      return client;
    },
  };
  await served.restart();
  t.teardown(() => {
    served.gateway.close();
    venue.stop();
  });
  return served;
}

async function connectClient(served) {
  const { codec } = served.options;
  const socket = connect(served.port, "127.0.0.1").setNoDelay().setEncoding("latin1");
  await once(socket, "connect");
  const received = [];
  let unread = "";
  socket.on("error", () => socket.destroy());
  socket.on("data", (chunk) => {
    unread += chunk;
    for (let frame = nextFrame(unread); frame.type === "message"; frame = nextFrame(unread)) {
      const { type, fields } = codec.decode(unread.slice(0, frame.length));
      unread = unread.slice(frame.length);
      if (type === "1") client.tests.push(fields.TestReqID);
      else received.push({ type, ...fields });
    }
  });
  const client = {
    socket,
    /** The gateway's TestRequests, which `read` leaves out. */
    tests: [],
    encode(type, { MsgSeqNum = served.next++, ...fields } = {}) {
      const header = { SenderCompID: "CLIENT", TargetCompID: "SEALSTONE", MsgSeqNum, SendingTime: formatTime(Date.now()) };
      return codec.encode({ type, fields: { ...header, ...fields } });
    },
    send: (type, fields) => socket.write(client.encode(type, fields), "latin1"),
    /** The next message, or "closed". */
    read: () => until(() => received.shift() ?? (socket.destroyed && "closed")),
    ask(type, fields) {
      client.send(type, fields);
      return client.read();
    },
    /** Confirms what has come, and returns once the gateway knows. A TestRequest may have overtaken `report` in the gateway's queue. */
    async confirm(report = { MsgSeqNum: 0 }) {
      const TestReqID = await until(() => client.tests.shift());
      client.send("0", { TestReqID });
      await client.ask("1", { TestReqID: "done" });
      if (Number(TestReqID) < Number(report.MsgSeqNum)) await client.confirm(report);
    },
    async hangUp() {
      const count = served.lines.length;
      socket.destroy();
      await until(() => served.lines.slice(count).some((line) => line.includes("has ended")));
    },
  };
  return client;
}
