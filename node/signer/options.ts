/** The commands of `sealstone signer`, with their options and help. */

import { helpOf, JSON_OPTION, type OptionTable, TEXT_OPTION } from "../../command/options.ts";
import { manualPath } from "../../command/paths.ts";
import { formatTable } from "../../command/result.ts";

const FORMAT = { json: JSON_OPTION, text: TEXT_OPTION } as const;
const PASSPHRASE = {
  "passphrase-file": { type: "string", value: "FILE", about: "a file with the key file's passphrase (default: the environment variable)" },
} as const;
const COUNTER = {
  "accept-missing-counter": {
    type: "boolean",
    about: "write a missing counter file anew; only if the folder was never restored from a copy",
  },
} as const;
const NEW_FOLDER = {
  listen: { type: "string", value: "HOST:PORT", about: "where the signer listens for its nodes" },
  "counter-file": { type: "string", value: "FILE", about: "a file on another disk of the signer's host, which shows a rollback" },
  "never-signed": { type: "boolean", about: "the key has never signed on this chain; without this, a new record is stopped" },
} as const;

export const SIGNER_COMMANDS = {
  run: {
    summary: "run the signer",
    usage: "FOLDER",
    about: "Run the signer until SIGINT or SIGTERM. It prints one line when it listens, and logs to standard error.",
    example: "/srv/signer",
    options: { ...PASSPHRASE, ...COUNTER, ...FORMAT },
  },
  status: {
    summary: "show its keys, nodes and record",
    usage: "FOLDER",
    about: "Show a signer's keys, nodes and record. The signer may be running.",
    example: "/srv/signer",
    options: FORMAT,
  },
  init: {
    summary: "make a signer for a new validator",
    usage: "FOLDER --genesis FILE --listen HOST:PORT",
    about: "Make a signer around the keys that `sealstone validator keygen --out FOLDER/validator.key` has created.",
    example: "/srv/signer --genesis genesis.json --listen 10.0.0.5:4100 --never-signed",
    options: { genesis: { type: "string", value: "FILE", about: "the chain's genesis file" }, ...NEW_FOLDER, ...PASSPHRASE, ...FORMAT },
  },
  "add-node": {
    summary: "admit a node, and write its key file",
    usage: "FOLDER --name NAME --out FILE",
    about: "Write the key file for a node, and admit that node from the signer's next start on. A signer has two nodes at most.",
    example: "/srv/signer --name standby --out standby.key",
    options: {
      name: { type: "string", value: "NAME", about: "the node's name in logs and status" },
      out: { type: "string", value: "FILE", about: "the node's key file; an existing file is never replaced" },
      "node-passphrase-file": { type: "string", value: "FILE", about: "a passphrase for the node's key file (default: the signer's)" },
      ...PASSPHRASE,
      ...FORMAT,
    },
  },
  import: {
    summary: "move a stopped validator's keys and record to a new signer",
    usage: "--config FILE --out FOLDER --listen HOST:PORT",
    about:
      "Move a stopped validator's keys and record into a new signer's folder, and configure the node for it. After a crash, run it again.",
    example: "--config config.json --out signer --listen 10.0.0.5:4100",
    options: {
      config: { type: "string", value: "FILE", about: "the node's configuration, which is rewritten" },
      out: { type: "string", value: "FOLDER", about: "the signer's new folder" },
      ...NEW_FOLDER,
      address: { type: "string", value: "HOST:PORT", about: "where the node dials the signer (default: --listen)" },
      ...PASSPHRASE,
      ...FORMAT,
    },
  },
  export: {
    summary: "retire a signer, and move keys and record back to a node",
    usage: "FOLDER [--config FILE]",
    about:
      "Retire a stopped signer, and move its keys and record to a stopped node. Without --config it only retires it, so that its folder can be moved to the node's host. After a crash, run it again.",
    example: "signer --config config.json",
    options: { config: { type: "string", value: "FILE", about: "the node's configuration, which is rewritten" }, ...COUNTER, ...FORMAT },
  },
  reset: {
    summary: "replace a lost or old record with a stopped one",
    usage: "FOLDER",
    about: "Replace a lost, damaged or old record with a stopped one that has a new store id.",
    example: "/srv/signer",
    options: { ...PASSPHRASE, ...FORMAT },
  },
  resume: {
    summary: "let a stopped signer sign again",
    usage: "FOLDER (--node URL | --epoch E --view V | --false-stop)",
    about:
      "Let a stopped signer sign again, from 67 views above the given one. First end every other user of the key, and the signer's process. Then read the position from nodes that you trust, never from this signer's own.",
    example: "/srv/signer --epoch 12 --view 480211",
    options: {
      epoch: { type: "string", value: "E", about: "the chain's present epoch" },
      view: { type: "string", value: "V", about: "the chain's present view" },
      node: { type: "string", multiple: true, value: "URL", about: "read the position from this trusted node; of several, the highest" },
      correct: { type: "boolean", about: "replace the position of an earlier resume, which was mistyped" },
      "false-stop": { type: "boolean", about: "sign again at once; only if a hostile node invented the stop, and the record is complete" },
      ...COUNTER,
      ...FORMAT,
    },
  },
} as const;

export type SignerCommand = keyof typeof SIGNER_COMMANDS;

/** For shell completion. */
export const ALL_OPTIONS: OptionTable = Object.assign({}, ...Object.values(SIGNER_COMMANDS).map(({ options }) => options));

export const isSignerCommand = (name: string): name is SignerCommand => Object.hasOwn(SIGNER_COMMANDS, name);

const EXIT_CODES_HELP = `Exit codes:
  0    done, or stopped by a signal
  1    wrong arguments, configuration or files
  2    a problem of the machine, such as a port in use
  127  a bug
  129  refused, to avoid double-signing; never restart automatically`;

export function signerHelp(name: string): string {
  if (isSignerCommand(name)) {
    const { usage, about, example, options } = SIGNER_COMMANDS[name];
    const command = `sealstone signer ${name}`;
    return helpOf(options, { usage: `${command} ${usage} [options]`, about, examples: [`${command} ${example}`] });
  }
  const rows = Object.entries(SIGNER_COMMANDS).map(([each, { summary }]) => [`  sealstone signer ${each}`, summary]);
  const notes = [
    `Commands, each with its own --help:\n${formatTable(rows)}`,
    EXIT_CODES_HELP,
    `The manual: ${manualPath("docs/operate/signer.md")}.`,
  ];
  return helpOf(
    {},
    {
      usage: "sealstone signer <command> [options]",
      about: "Keep a validator's keys in a small process on another host, which checks each vote against its own record before it signs.",
      examples: [`sealstone signer run ${SIGNER_COMMANDS.run.example}`],
      notes: notes.join("\n\n"),
    },
  );
}
