/** `--node` of all commands, behind a proxy on loopback that has the node under a path and wants a password. The commands run in this process. */

import process from "node:process";
import { Hono } from "hono";
import t from "tap";
import { runProgram } from "../../cli/program.ts";
import { messageOf } from "../../command/failure.ts";
import { baseUrlOf } from "../../command/sdk/node_option.ts";
import { hashHeader, sha256 } from "../../crypto/hashes.ts";
import { runMemberCommand } from "../../modules/members/commands/request.ts";
import { startRpcServer } from "../../node/rpc/http/server.ts";
import { boundaryCodec } from "../../types/blocks/boundary.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import { boundaries } from "../conformance/epoch_samples.ts";

const HASH = "ab".repeat(32);
const LEADERS = [
  { validator: 0, delayMs: 6.4, isSlow: false },
  { validator: 1, isSlow: false },
  { validator: 2, delayMs: 140, isSlow: true },
];
const ANSWERS: Readonly<Record<string, object>> = {
  status: { finalHeight: 7, finalHash: HASH, height: 7, whyNotFinal: null, leaders: LEADERS },
  "blocks/7": { timeMs: 1_234 },
  members: { epoch: 3, validatorSetHash: HASH, seats: [] },
};
const asked: string[] = [];
const app = new Hono().all("*", (context) => {
  const { path } = context.req;
  asked.push(`${context.req.header("authorization")} ${path.replace(/\/v1\/.*/, "")}`);
  const answer = ANSWERS[path.replace("/good/v1/", "")];
  return answer === undefined ? context.json({ error: { message: "not here" } }, 404) : context.json(answer);
});
const server = await startRpcServer({ app, host: "127.0.0.1", port: 0, origins: [], connectionsMax: 100 });
t.teardown(() => server.stop());
const { host } = new URL(server.url);

/** All that it prints or throws. */
async function run(...words: readonly string[]): Promise<string> {
  const real = [process.stdout, process.stderr].map((stream) => [stream, stream.write] as const);
  let text = "";
  const note = (written: unknown): boolean => {
    text += String(written);
    return true;
  };
  for (const [stream] of real) stream.write = note;
  try {
    await (words[0] === "validator" ? runMemberCommand(words.slice(1)) : runProgram(words));
    return text;
  } catch (error) {
    return `${text}${messageOf(error)}`;
  } finally {
    for (const [stream, write] of real) stream.write = write;
  }
}

t.test("baseUrlOf: a path is kept, a pasted route of the node is not", async (t) => {
  for (const [text, base] of [
    ["host:8080", "http://host:8080"],
    ["http://host/testnet/", "http://host/testnet"],
    ["https://host/v1", "https://host"],
    ["host/v1/blocks/7?count=1", "http://host"],
    ["http://host/testnet/v1/status", "http://host/testnet"],
    ["http://host/api/v1/chain", "http://host/api/v1/chain"],
    ["http://host/metrics", "http://host"],
    ["http://host/#/markets", "http://host"],
    ["alice:secret@host:80/a", "http://alice:secret@host/a"],
  ] as const)
    t.equal(baseUrlOf(text), base);
});

t.test("CL12: every command keeps the path of --node, sends its password and never repeats it", async (t) => {
  process.env.SEALSTONE_SEED = HASH;
  const commands = [
    "checkpoint",
    "query status",
    `query account ${HASH}`,
    `query history ${HASH}`,
    "watch",
    "why",
    "spot market list",
    "spot book 1",
    "spot fills",
    "spot orders",
    "spot cancel",
    `pay --to ${HASH} --amount 1`,
    "validator status",
  ];
  for (const command of commands) {
    asked.length = 0;
    const text = await run(...command.split(" "), "--node", `http://alice:secret@${host}/testnet`);
    t.strictSame([...new Set(asked)], [`Basic ${btoa("alice:secret")} /testnet`], command);
    t.match(text, `http://${host}/testnet`);
    t.notMatch(text, /secret/);
  }
});

t.test("CL12: an address that is refused, or stands in the wrong place, is shown without its password", async (t) => {
  for (const [words, said] of [
    [["why", "--node", "http://alice:secret@"], /--node must be an address/],
    [["why", "--node", `http://alice:secret/x@${host}`], /percent-encode/],
    [["why", "--node", `${host}/secret@${host}`], /percent-encode/],
    [["why", "--node", `ftp://alice:secret@${host}`], /--node must be an address/],
    [["why", `--nod=http://alice:secret@${host}`], /unknown option/],
    [["query", `alice:secret@${host}`], /Allowed choices/],
    [["validator", "status", `--nod=http://alice:secret@${host}`], /unknown option/],
    [["validator", "status", `http://alice:secret@${host}`], /a word too many/],
  ] as const) {
    const text = await run(...words);
    t.match(text, said);
    t.notMatch(text, /secret/, words.join(" "));
  }
});

t.test("LT3: why: reports the leaders' delays, and names the slow one", async (t) => {
  t.same(JSON.parse(await run("why", "--json", "--node", `${host}/good`)), { isFinal: true, height: 7, why: null, leaders: LEADERS });
});

t.test("CL9: checkpoint: for a node as before, and with --client the set with the time of the newest block", async (t) => {
  const checkpointBy = async (...more: readonly string[]) =>
    JSON.parse(await run("checkpoint", "--node", `${host}/good`, ...more)) as unknown;
  t.strictSame(await checkpointBy(), { checkpoint: { height: 7, hash: HASH } });
  t.strictSame(await checkpointBy("--client"), { checkpoint: { epoch: 3, validatorSetHash: HASH, timeMs: 1_234 } });
});

t.test("E25: checkpoint: after changes of the validator set it names the boundaries up to its epoch", async (t) => {
  const checkpointIn = (epoch: number) => {
    Object.assign(ANSWERS.status, { epoch });
    return run("checkpoint", "--node", `${host}/good`);
  };
  const ends = [0, 1].map((epoch) => ({ ...boundaries[0], closing: { ...boundaries[0].closing, epoch } }));
  Object.assign(ANSWERS, { boundaries: { boundaries: ends.map((proof) => toHex(boundaryCodec.encode(proof))) } });
  const boundariesHash = toHex(sha256(fromHex("00".repeat(32) + hashHeader(ends[0].closing))));
  t.strictSame(JSON.parse(await checkpointIn(1)), { checkpoint: { height: 7, hash: HASH, epoch: 1, boundariesHash } });
  t.match(await checkpointIn(3), /does not show how epoch 2 ended/);
});
