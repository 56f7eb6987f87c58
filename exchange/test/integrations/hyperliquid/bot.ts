/** A small client of the gateway, for tests and the benchmark. */

import { once } from "node:events";
import { secp256k1 } from "@noble/curves/secp256k1.js";
import { WebSocket } from "ws";
import { fromHex, toHex } from "../../../../types/bytes.ts";
import { digestOf } from "../../../integrations/hyperliquid/signatures.ts";

export const cloidOf = (number: number): string => `0x${number.toString(16).padStart(32, "0")}`;

/** A limit order in the first perpetual, unless `more` says otherwise. A negative size sells. */
export const limit = (size: number, price: number, tif = "Gtc", more = {}) => ({
  a: 0,
  b: size > 0,
  p: String(price),
  s: String(Math.abs(size)),
  r: false,
  t: { limit: { tif } },
  ...more,
});

export const orderAction = (...orders: object[]) => ({ type: "order", orders, grouping: "na" });

export function signed(action, secretKey: string, nonce: number, expiresAfter?: number) {
  const hex = toHex(secp256k1.sign(digestOf({ action, nonce, expiresAfter }, "b"), fromHex(secretKey.slice(2)), { prehash: false }));
  return { action, nonce, expiresAfter, signature: { r: `0x${hex.slice(0, 64)}`, s: `0x${hex.slice(64)}`, v: 27 } };
}

/** `config` is the file `sdk.json`. */
export function botOf({ base_url: url, account_address: address, secret_key: key }) {
  const user = address.toLowerCase();
  let nonce = 0;
  async function post(path: string, json: object) {
    const response = await fetch(url + path, {
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify(json),
    });
    return response.ok ? response.json() : `${response.status} ${await response.text()}`;
  }
  function sign(action: object, expiresAfter?: number) {
    nonce = Math.max(nonce + 1, Date.now());
    return signed(action, key, nonce, expiresAfter);
  }
  /** The statuses, or else the whole response. */
  const act = (action: object) => post("/exchange", sign(action)).then((body) => body.response?.data?.statuses ?? body);
  return {
    url,
    user,
    post,
    sign,
    act,
    info: (type: string, more = {}) => post("/info", { type, user, ...more }),
    order: async (order: object) => (await act(orderAction(order)))[0],
    async subscribe(...subscriptions: object[]) {
      const socket = await connect(`${url.replace("http", "ws")}/ws`);
      for (const each of subscriptions) socket.send({ method: "subscribe", subscription: { user, ...each } });
      return socket;
    },
  };
}

export async function connect(url: string, options = {}) {
  const socket = new WebSocket(url, options);
  const messages = [];
  socket.on("message", (data) => messages.push(JSON.parse(String(data))));
  await once(socket, "open");
  return {
    socket,
    send: (json: object) => socket.send(JSON.stringify(json)),
    /** Takes the data of the channel's next message that `matches`, and drops its earlier ones. */
    async next(channel: string, matches = (_data): unknown => true) {
      for (;;) {
        const at = messages.findIndex((each) => each.channel === channel);
        if (at < 0) await once(socket, "message");
        const [message] = at < 0 ? [] : messages.splice(at, 1);
        if (message !== undefined && matches(message.data)) return message.data;
      }
    },
    [Symbol.dispose]: () => socket.terminate(),
  };
}
