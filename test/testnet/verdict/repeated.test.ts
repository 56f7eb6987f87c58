/** A transaction in two final blocks is named with both heights; other surplus is somebody else's. */

import t from "tap";
import type { RpcClient } from "../../../testnet/monitor/rpc_client.ts";
import { checkNoneRepeated } from "../../../testnet/verdict/repeated.ts";

const clientOf = (blocks: Readonly<Record<number, readonly string[]>>): RpcClient =>
  ({
    get: async (_base: string, path: string) => {
      const transactions = blocks[Number(path.split("/").at(-1))]?.map((digits) => digits.padEnd(64, "0"));
      return { status: transactions === undefined ? 404 : 200, text: JSON.stringify({ transactions }) };
    },
  }) as unknown as RpcClient;

t.test("checkNoneRepeated: twice in the chain, a safety failure that names both heights; all different, silent", async (t) => {
  await checkNoneRepeated(clientOf({ 1: ["aa"], 2: [], 3: ["bb", "cc"] }), "", 3);
  await t.rejects(checkNoneRepeated(clientOf({ 1: ["aa"], 2: ["bb"], 3: ["cc", "aa"] }), "", 3), {
    message: /transaction aa0{62} is final at height 1 and again at height 3/,
    exitCode: 129,
  });
  const many = ["a", "b", "c", "d", "e", "f", "1"];
  await t.rejects(checkNoneRepeated(clientOf({ 1: many, 2: many }), "", 2), { message: /and 2 more$/ });
});

t.test("TV1: a validator that is busy is asked again, and one that stays so leaves the check unchecked", async (t) => {
  const busyFor = (times: number) => ({
    get: async (base, path) => (times-- > 0 ? { status: 503, text: "busy" } : clientOf({ 1: ["aa"] }).get(base, path, 0)),
  });
  t.match(await checkNoneRepeated(busyFor(1), "", 1), { outcome: "held", count: 1 });
  t.match(await checkNoneRepeated(busyFor(99), "", 1), { outcome: "unchecked", isRequired: true, detail: /block 1 cannot be read/ });
});
