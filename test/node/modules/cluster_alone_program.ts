/** Runs the validator of a folder inside this process until it has executed some blocks, and prints the paths of its OpenAPI document. */

import process from "node:process";
import { setTimeout as sleep } from "node:timers/promises";
import { startNode } from "../../../scripts/entries/node.ts";

const [folder, application] = process.argv.slice(2);
const node = await startNode({ config: `${folder}/config.json`, passphraseFile: `${folder}/passphrase`, application });
const get = (path: string): Promise<Response> => fetch(`${node.url}${path}`);
while ((await (await get("/v1/status")).json()).executedHeight < 3) await sleep(100);
for (const path of ["/v1/modules", "/v1/genesis", "/v1/blocks/1", "/v1/markets", "/metrics"]) await (await get(path)).text();
const { paths } = await (await get("/v1/openapi.json")).json();
await node.stop();
console.log(JSON.stringify(Object.keys(paths)));
