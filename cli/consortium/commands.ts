/** `sealstone consortium`: founds a chain without money whose members are its validators, and changes who belongs to it
 *  (docs/operate/consortium.md). */

import { existsSync } from "node:fs";
import { join } from "node:path";
import * as z from "zod";
import { generateSeed } from "../../client/keys.ts";
import { usageFailure } from "../../command/failure.ts";
import { formatTable, type JsonChoice, printResult } from "../../command/result.ts";
import { parseAccount, readAccount } from "../../command/sdk/account.ts";
import { printable } from "../../command/sdk/client.ts";
import { integer, required } from "../../command/sdk/command_input.ts";
import { command } from "../../command/sdk/command_table.ts";
import type { CommandTable } from "../../command/sdk/commands.ts";
import {
  addWriterSlots,
  admit,
  fetchMembers,
  type MemberAccess,
  readCandidate,
  removeWriterSlots,
  sendOperations,
  sendRequest,
  votersIn,
} from "../../command/sdk/consortium.ts";
import { warn } from "../../command/sdk/outcome.ts";
import { chainIdOf } from "../../crypto/hashes.ts";
import { memberNamed, whyNeeded } from "../../modules/members/commands/hints.ts";
import { describeMembers } from "../../modules/members/commands/status_text.ts";
import { PASSPHRASE_ENV, readConfig } from "../../node/config/config.ts";
import { readJsonFile } from "../../node/config/json_file.ts";
import { readJson } from "../../node/config/json_text.ts";
import { readPassphrase } from "../../node/config/passphrase.ts";
import { agreedCodeIn } from "../../node/modules/application_code.ts";
import { fromHex, toHex } from "../../types/bytes.ts";
import type { AccountId } from "../../types/ids.ts";
import { membersRoute } from "../../types/members/routes.ts";
import type { Values } from "../../types/modules/declaration.ts";
import { SEALING_SUITES } from "../../types/sealing/sealing.ts";
import { writeSeed } from "../keys.ts";
import { writeNewFile } from "../upgrade_files.ts";
import {
  type Charter,
  charterText,
  foundConsortium,
  founderIndexOf,
  RPC_PORT_DEFAULT,
  readCharter,
  verifyCharter,
  writeLocalConsortium,
  writeMemberConfig,
  writeMemberKeys,
} from "./founding.ts";
import { founderAddressesIn, nodeOf, readMember } from "./member.ts";
import { changeOwner } from "./owner.ts";

const PASSPHRASE = { "--passphrase-file <file>": `a file with the passphrase of the keys (default: ${PASSPHRASE_ENV})` } as const;
const CONFIG = { "--config <file>": required("the member's config.json, which names its keys and its node") } as const;
const MEMBER = {
  ...CONFIG,
  ...PASSPHRASE,
  "--owner <file>": "the key of the member's owner, after `sealstone consortium change-owner` (default: the validator's own key)",
} as const;
const FOUNDING = {
  "--application <file>": required("the application that the consortium runs"),
  "--parameters <json>": { about: `the application's parameters, such as '{"limit":7}'`, parse: parametersIn },
  "--name <name>": "the name of the chain (default: consortium)",
  "--sealed": "encrypt each write until its place in the order is final, which makes writes slower",
} as const;

const requestSchema = z.object({ request: z.string().regex(/^([0-9a-f]{2})+$/, { error: "must be hex digits" }) });

export const CONSORTIUM_COMMANDS: CommandTable = {
  consortium: { about: "found a closed network whose members are its validators, and admit or remove organisations" },
  "consortium keygen": command({
    about: "make an organisation's keys, and member.json for the others",
    input: {
      "<directory>": "the new folder of this member",
      "--address <address>": required("where the other members reach its node, such as /dns/node.acme.example/tcp/4001"),
      ...PASSPHRASE,
    },
    examples: ["consortium keygen acme --address /dns/node.acme.example/tcp/4001"],
    async run({ directory, address, passphraseFile, json }) {
      const member = await writeMemberKeys(directory, { address, passphrase: await readPassphrase(PASSPHRASE_ENV, passphraseFile) });
      print({ member }, `Wrote the keys of member ${member}.\nOnly ${join(directory, "member.json")} is for the others.`, { json });
    },
  }),
  "consortium found": command({
    about: "write the file that founds a consortium, from each founder's member.json",
    input: { "<members...>": "each founder's member.json", ...FOUNDING, "--out <file>": required("the new file, for every member") },
    examples: ["consortium found acme.json globex.json initech.json umbrella.json --application permits.ts --out consortium.json"],
    async run(input) {
      const charter = await foundConsortium(input.members, input);
      writeNewFile(input.out, charterText(charter));
      if (input.members.length < 4) warn("Three members tolerate no failure and can remove nobody. All three must vote to admit a fourth.");
      printCharter(charter, `Wrote ${input.out}. Each member runs \`sealstone consortium join\` with it.`, input);
    },
  }),
  "consortium join": command({
    about: "write a member's configuration, and for an organisation that is no founder its request to join",
    input: {
      "<directory>": "the folder that keygen has made",
      "<consortium>": "the file that found has written",
      "--application <file>": "your own copy of the application, with which a founder checks that file",
      "--rpc-port <port>": { about: "the port of the node's RPC", default: `${RPC_PORT_DEFAULT}`, parse: integer(1, 65_535) },
      ...PASSPHRASE,
    },
    examples: ["consortium join acme consortium.json --application permits.ts"],
    async run({ directory, consortium: file, application, rpcPort, passphraseFile, json }) {
      const charter = await readCharter(file);
      const passphrase = () => readPassphrase(PASSPHRASE_ENV, passphraseFile);
      const isFounder = (await founderIndexOf(directory, charter)) >= 0;
      if (isFounder && application === undefined) throw usageFailure("a founder checks the consortium's file; add --application FILE");
      // A newcomer may have a later release and a later application. It compares the chain id with those who have checked.
      const parameters = isFounder && application !== undefined ? await verifyCharter(charter, application) : undefined;
      await writeMemberConfig(directory, charter, { rpcPort, passphrase });
      const asking = isFounder
        ? ""
        : `\nYou are no founder. To become a new member, send ${join(directory, "request.json")} to the members, who vote on it. A member's new machine needs no vote.`;
      const next = `Wrote ${join(directory, "config.json")}. Compare the chain id with the other members.${asking}`;
      printCharter({ ...charter, parameters }, next, { json });
    },
  }),
  "consortium init": command({
    about: "do keygen, found and join for four members on this machine",
    input: {
      "<directory>": "gets the folders member0 to member3",
      ...FOUNDING,
      "--port <port>": { about: "the first of eight ports (default: 4001 for peers, 8080 for the RPC)", parse: integer(1, 65_528) },
    },
    examples: ["consortium init net --application permits.ts"],
    async run(input) {
      const charter = await writeLocalConsortium(input.directory, input);
      const starts = charter.addresses.map((_, index) => {
        const [config, passphrase] = ["config.json", "passphrase"].map((name) => join(input.directory, `member${index}`, name));
        return `  npx sealstone validator --config ${config} --passphrase-file ${passphrase} --application ${input.application}`;
      });
      printCharter(charter, ["Start each member in a terminal of its own:", ...starts].join("\n"), input);
    },
  }),
  "consortium members": command({
    about: "list the members and candidates, with the votes on each",
    input: CONFIG,
    examples: ["consortium members --config acme/config.json"],
    async run({ config: file, json }) {
      const config = await readConfig(file, warn);
      const listed = await fetchMembers({ node: nodeOf(config) });
      const members = listed.members.map(({ member, owner, address, isSeated: isValidator, isAdmitted, admitting, expelling }) => {
        return { member, owner, address, isValidator, isAdmitted, admitting, expelling };
      });
      const text = describeMembers(membersRoute.response.write(listed), { addresses: await founderAddressesIn(config) });
      print({ epoch: listed.epoch, members }, text ?? "", { json });
    },
  }),
  "consortium admit": command({
    about: "vote to admit an organisation; more than two thirds of the members must",
    input: { "<request>": "the organisation's request.json", ...MEMBER },
    examples: ["consortium admit request.json --config acme/config.json"],
    async run(input) {
      const member = await readMember(input);
      const candidate = readCandidate(fromHex((await readJsonFile(input.request, "request", requestSchema, warn)).request), member.chainId);
      const voters = votersIn(await fetchMembers(member));
      await admit(member, candidate);
      await printVotes(member, { id: candidate.id, side: "admitting", voters }, input);
    },
  }),
  "consortium remove": command({
    about: "vote to remove a member; more than two thirds of all members must",
    input: { "<member>": "its id, or the first digits of that", ...MEMBER },
    examples: ["consortium remove 3fa92c --config acme/config.json"],
    async run(input) {
      const member = await readMember(input);
      const listed = await fetchMembers(member);
      const id = memberNamed(input.member, listed);
      await requireQuorumWithout(id, member);
      await sendRequest(member, { type: "approve", member: id, isExpulsion: true });
      await printVotes(member, { id, side: "expelling", voters: votersIn(listed) }, input);
    },
  }),
  "consortium leave": command({
    about: "leave the consortium",
    input: MEMBER,
    examples: ["consortium leave --config acme/config.json"],
    async run(input) {
      const member = await readMember(input);
      const id = await idOf(member);
      await requireQuorumWithout(id, member);
      await sendRequest(member, { type: "leave" });
      print({ member: id }, "You are leaving. Keep the node running until `consortium members` says that it may be stopped.", input);
    },
  }),
  "consortium change-owner": command({
    about: "let a new key control this member, and end the writers that the former key has added",
    input: { "<seed-file>": "the new key, which is made if the file does not exist", ...MEMBER },
    examples: ["consortium change-owner owner.seed --config acme/config.json"],
    async run(input) {
      const [member, { seedFile }] = [await readMember(input), input];
      const id = await idOf(member);
      const owner = await changeOwner(member, { id, seedFile });
      const lines = [
        `The key in ${seedFile} now controls this member. Name it with --owner.`,
        "The member's writers and open votes have ended. Add each writer that you still need with `consortium add-writer`.",
      ];
      print({ member: id, owner, seedFile }, lines.join("\n"), input);
    },
  }),
  "consortium add-writer": command({
    about: "let another account write for this member, such as that of a program",
    input: { "<seed-file>": "the writer's key; a new one is made if the file does not exist", ...MEMBER },
    examples: ["consortium add-writer app.seed --config acme/config.json"],
    async run(input) {
      const [member, { seedFile }] = [await readMember(input), input];
      const id = await idOf(member);
      if (!existsSync(seedFile)) writeSeed(seedFile, generateSeed());
      const writer = await readAccount(seedFile);
      await sendOperations(member, addWriterSlots(id, writer));
      print(
        { member: id, writer: writer.id, seedFile },
        `The key in ${seedFile} now writes for this member. Its account is\n${writer.id}`,
        input,
      );
    },
  }),
  "consortium remove-writer": command({
    about: "end the right of one of this member's writers",
    input: { "<account>": "the writer's account, as 64 hex digits", ...MEMBER },
    examples: ["consortium remove-writer ACCOUNT --config acme/config.json"],
    async run(input) {
      const writer = parseAccount(input.account);
      if (writer === undefined) throw usageFailure("the account must be 64 hex digits");
      await sendOperations(await readMember(input), removeWriterSlots(writer));
      print({ writer }, `${writer} can no longer write.`, input);
    },
  }),
};

const print = (value: object, text: string, { json }: JsonChoice): void => printResult(value, { json, text, pipe: "text" });

function parametersIn(text: string): unknown {
  const json = readJson(text);
  if (!json.ok) throw usageFailure(`--parameters is not JSON: ${json.message}`);
  return json.value;
}

/** Shows all that a member must check: the chain id covers the founders, the parameters and the hash. */
function printCharter({ genesis, parameters }: Charter & { readonly parameters?: Values | undefined }, next: string, choice: JsonChoice) {
  const { applicationHash = "" } = agreedCodeIn(genesis.plan?.modules ?? []) ?? {};
  const [chainId, members] = [chainIdOf(genesis), genesis.validators.map(({ ed25519PublicKey }) => ed25519PublicKey)];
  const shown = parameters && JSON.stringify(parameters, plainValueOf);
  const facts = formatTable([
    ["Chain id", chainId],
    ["Application", applicationHash],
    ...(shown === undefined
      ? []
      : [
          ["Parameters", printable(shown)],
          ["Sealed", genesis.parameters.sealingSuite === SEALING_SUITES.none ? "no" : "yes"],
        ]),
    ...members.map((id) => ["Founder", id]),
  ]);
  print({ chainId, applicationHash, members, ...(shown && { parameters: JSON.parse(shown) }) }, `${facts}\n\n${next}`, choice);
}

function plainValueOf(_: string, value: unknown): unknown {
  if (value instanceof Uint8Array) return toHex(value);
  return typeof value === "bigint" ? String(value) : value;
}

async function idOf(member: MemberAccess): Promise<AccountId> {
  const own = (await fetchMembers(member)).members.find(({ owner }) => owner === member.account.id);
  if (own === undefined) throw usageFailure(`the account ${member.account.id} owns no member; \`consortium members\` lists them`);
  return own.member as AccountId;
}

async function requireQuorumWithout(id: AccountId, member: MemberAccess): Promise<void> {
  const reason = whyNeeded(id, await fetchMembers(member));
  if (reason !== undefined) throw usageFailure(reason);
}

async function printVotes(
  member: MemberAccess,
  { id, side, voters }: { readonly id: AccountId; readonly side: "admitting" | "expelling"; readonly voters: readonly AccountId[] },
  choice: JsonChoice,
) {
  const about = (await fetchMembers(member)).members.find((each) => each.member === id);
  const needed = Math.floor((2 * voters.length) / 3) + 1;
  // A removal drops the votes. A later vote against the same member finds nothing left to decide.
  const isDone = about === undefined || (side === "admitting" ? about.isAdmitted : !about.isAdmitted && about.admitting.length === 0);
  const votes = isDone ? needed : about[side].filter((voter) => voters.includes(voter as AccountId)).length;
  const what = side === "admitting" ? "to admit" : "to remove";
  print({ member: id, votes, needed }, `You have voted ${what} ${id}.\nIt has ${votes} of the ${needed} votes that are needed.`, choice);
}
