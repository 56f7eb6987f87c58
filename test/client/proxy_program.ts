/** For `proxies.test.ts`: a user's program that asks the URL in its arguments, and prints who has answered. */

import process from "node:process";
import { openWebSocket } from "../../client/loopback.ts";
import { callPath } from "../../client/route_caller.ts";

const [baseUrl = ""] = process.argv.slice(2);
const own = async () => (await (await fetch(baseUrl)).json()).from;
const before = await own();
const answer = await callPath({ baseUrl, deadlineMs: 60_000 }, "/v1/status", { read: (json) => json.from });
const socket = openWebSocket(`${baseUrl.replace("http", "ws")}/v1/orders`);
const link = await new Promise((resolve) => Object.assign(socket, { onmessage: ({ data }) => resolve(data), onerror: () => resolve("") }));
console.log(JSON.stringify({ before, sdk: answer.value, link, after: await own() }));
process.exit(0);
