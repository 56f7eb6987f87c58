/** `sealstone namespace open`, `send`, `follow` and `show`. */

import { once } from "node:events";
import { stat } from "node:fs/promises";
import process from "node:process";
import { type Command, Option } from "commander";
import type { Receipt } from "../../client/modules/interface.ts";
import { messageOf, usageFailure } from "../../command/failure.ts";
import { integerOf } from "../../command/options.ts";
import { formatTable, type JsonChoice, printResult } from "../../command/result.ts";
import { clientOf, orFail, sent, succeeded, type TrustChoice, withTrustOptions } from "../../command/sdk/client.ts";
import type { ModuleCommands } from "../../command/sdk/commands.ts";
import { fromOption, readSigner, resolveAccount, type SignerChoice } from "../../command/sdk/testnet_account.ts";
import { readWithin } from "../../storage/files/read_within.ts";
import { toHex, tryFromHex } from "../../types/bytes.ts";
import { decodeUtf8 } from "../../types/schema/utf8.ts";
import { ANYBODY, namespaces } from "./api.ts";
import { type NamespaceClient, type NamespaceEntry, namespace } from "./client/index.ts";
import { DATA_BYTES_MAX, PARTS_MAX } from "./wire/parts.ts";

type ReadChoice = TrustChoice & JsonChoice;
type SignChoice = ReadChoice & SignerChoice;
type SendChoice = SignChoice & { readonly hex?: true; readonly file?: true; readonly sealed: boolean };
type FollowChoice = ReadChoice & { readonly first?: string; readonly after?: string; readonly once?: true };

export const commands: ModuleCommands = {
  planDefaults: ({ amountOf }) => ({ deposit: amountOf(0) }),
  add(program) {
    const parent = program.command("namespace").description("logs that the chain orders for rollups");
    withSigner(parent.command("open"))
      .description("open a namespace; its deposit stays locked")
      .argument("<name>", "such as my-rollup")
      .option("--writer <account>", "the only account that may append (default: anybody)")
      .action(open);
    withSigner(parent.command("send"))
      .description("append data to a namespace, or to several at once: to all or to none")
      .argument("<name-and-data...>", `up to ${PARTS_MAX} pairs of a namespace and its data, by default as text`)
      .addOption(new Option("--hex", "the data are hex digits").conflicts("file"))
      .option("--file", "the data are names of files, whose bytes are sent unchanged")
      .option("--no-sealed", "let everybody read the data before its position is final")
      .action(send);
    withTrustOptions(parent.command("follow"))
      .description("print a namespace's entries in order, each verified, and wait for more")
      .argument("<name>", "the namespace")
      .addOption(new Option("--first <index>", "begin at this entry (default: 0)").conflicts("after"))
      .option("--after <cursor>", "resume behind the entry whose --json line has this cursor")
      .option("--once", "end with the last entry that is certified now")
      .action((name: string, choice: FollowChoice) => orFail(follow(name, choice)));
    withTrustOptions(parent.command("show"))
      .description("prove a namespace's record, or list all namespaces as the node reports them")
      .argument("[name]", "the namespace")
      .action((name: string | undefined, choice: ReadChoice) => orFail(name === undefined ? list(choice) : show(name, choice)));
  },
  examples: {
    namespace: ["namespace open my-rollup --from 0", "namespace follow my-rollup"],
    "namespace open": ["namespace open my-rollup --from 0", "namespace open my-rollup --writer ACCOUNT --seed-file owner.seed"],
    "namespace send": [
      'namespace send my-rollup "any text" --from 1',
      "namespace send --file rollup-a debit.bin rollup-b credit.bin --seed-file alice.seed",
    ],
    "namespace follow": ["namespace follow my-rollup", "namespace follow my-rollup --after CURSOR --once --chain CHAIN_ID"],
    "namespace show": ["namespace show", "namespace show my-rollup"],
  },
};

const withSigner = (command: Command): Command =>
  withTrustOptions(command)
    .option("--seed-file <file>", "your key, as `sealstone account create` makes it; default: SEALSTONE_SEED")
    .addOption(fromOption());

const signingClientOf = async (choice: SignChoice): Promise<NamespaceClient> =>
  clientOf(choice, await readSigner(choice)).use(namespace).namespace;

function printReceipt({ hash, height }: Receipt, what: string, { json }: JsonChoice): void {
  printResult({ hash, height }, { json, text: `Block ${height}: ${what}`, pipe: "text" });
}

async function open(name: string, choice: SignChoice & { readonly writer?: string }): Promise<void> {
  const writer = choice.writer === undefined ? undefined : await resolveAccount(choice.writer, { name: "--writer", node: choice.node });
  const receipt = await sent((await signingClientOf(choice)).open({ name, writer }));
  printReceipt(receipt, `opened ${name}, to which ${writer === undefined ? "anybody" : `only ${writer}`} may append`, choice);
}

async function send(words: readonly string[], choice: SendChoice): Promise<void> {
  if (words.length % 2 !== 0)
    throw usageFailure('give a namespace and its data, or several such pairs, as in: namespace send my-rollup "any text"');
  const parts = [];
  for (let at = 0; at < words.length; at += 2)
    parts.push({ name: words[at] as string, data: await dataOf(words[at + 1] as string, choice) });
  const receipt = await sent((await signingClientOf(choice)).bundle(parts, choice.sealed ? {} : { sealed: false }));
  printReceipt(receipt, `appended to ${parts.map(({ name }) => name).join(", ")}`, choice);
}

async function dataOf(word: string, { hex, file }: SendChoice): Promise<Uint8Array | string> {
  if (hex === true) {
    const bytes = tryFromHex(word.trim().toLowerCase().replace(/^0x/, ""));
    if (bytes === undefined)
      throw usageFailure(`with --hex, data is an even number of hex digits, not ${JSON.stringify(word.slice(0, 40))}`);
    return bytes;
  }
  if (file !== true) return word;
  const unreadable = (error: unknown): never => {
    throw usageFailure(`the file ${JSON.stringify(word)} cannot be read: ${messageOf(error)}`);
  };
  const { size } = await stat(word).catch(unreadable);
  if (size > DATA_BYTES_MAX) throw usageFailure(`${JSON.stringify(word)} has ${size} bytes, and one operation carries ${DATA_BYTES_MAX}`);
  return readWithin(word, DATA_BYTES_MAX).catch(unreadable);
}

async function follow(name: string, choice: FollowChoice): Promise<void> {
  const { first, after } = choice;
  const from = first === undefined ? undefined : integerOf(first, { name: "--first", min: 0, max: Number.MAX_SAFE_INTEGER, fallback: 0 });
  const { namespace: reader } = clientOf(choice).use(namespace);
  for await (const entry of reader.follow(name, { from, after, isLive: choice.once !== true })) {
    const line = choice.json === true ? JSON.stringify({ ...entry, data: toHex(entry.data) }) : lineOf(entry);
    if (!process.stdout.write(`${line}\n`)) await once(process.stdout, "drain");
  }
}

/** Anybody chooses the data, so only printable text is shown as text. */
function lineOf({ index, height, sender, data }: NamespaceEntry): string {
  const text = decodeUtf8(data);
  const shown = text === undefined || /[\p{C}\p{Zl}\p{Zp}]/u.test(text) ? `0x${toHex(data)}` : JSON.stringify(text);
  return `${index}  block ${height}  from ${sender.slice(0, 8)}  ${shown}`;
}

async function show(name: string, choice: ReadChoice): Promise<void> {
  const record = await clientOf(choice).use(namespace).namespace.show(name);
  if (record === undefined) throw usageFailure(`there is no namespace "${name}"; open it with: sealstone namespace open ${name}`);
  const rows = [
    ["entries", `${record.count}`],
    ["head", record.head],
    ["writer", record.writer ?? "anybody"],
    ["opened by", record.owner],
    ["proven at", `block ${record.height}`],
  ];
  printResult({ ...record, writer: record.writer ?? null }, { json: choice.json, text: formatTable(rows), pipe: "text" });
}

async function list(choice: ReadChoice): Promise<void> {
  const { logs } = clientOf(choice).use(namespaces).namespaces;
  const found = [];
  for (let after: string | undefined, hasMore = true; hasMore; hasMore = after !== undefined) {
    const { entries, next } = succeeded(await logs.list({ after, count: 100 })).value;
    found.push(...entries.map(({ key, value }) => ({ ...key, ...value, writer: value.writer === ANYBODY ? null : value.writer })));
    after = next;
  }
  const rows = found.map(({ name, count, lastHeight, writer }) => [name, `${count}`, `${lastHeight}`, writer ?? "anybody"]);
  const table = formatTable([["namespace", "entries", "last block", "writer"], ...rows], { right: [1, 2] });
  printResult({ namespaces: found }, { json: choice.json, text: found.length === 0 ? "No namespace is open." : table, pipe: "text" });
}
