/** `sealstone signer`. The commands that set a signer up are loaded lazily, so that a running signer has none of their imports. */

import { resolve } from "node:path";
import process from "node:process";
import { CommandFailure, EXIT_CODES, messageOf, systemCodeOf, usageFailure } from "../../command/failure.ts";
import { asksForHelp, integerOf, type OptionValues, readOptionsAndWords, required } from "../../command/options.ts";
import { chooseFormat, printResult } from "../../command/result.ts";
import type { Files } from "../../storage/files/files.ts";
import { createRealFiles } from "../../storage/files/real_files.ts";
import { Epoch, View } from "../../types/ids.ts";
import { meantHint } from "../../types/near.ts";
import { parseHostPort } from "./channel.ts";
import { HOST_PORT_RULE } from "./config.ts";
import { isSignerCommand, SIGNER_COMMANDS, type SignerCommand, signerHelp } from "./options.ts";
import { runSigner } from "./process.ts";
import type { StartOptions } from "./start.ts";
import type { Outcome } from "./upkeep.ts";

type ValuesOf<Name extends SignerCommand> = OptionValues<(typeof SIGNER_COMMANDS)[Name]["options"]>;
/** These four have all options between them. */
type Values = ValuesOf<"import"> & ValuesOf<"init"> & ValuesOf<"add-node"> & ValuesOf<"resume">;

/** Resolves to the exit code. Rejects with CommandFailure. */
export async function runSignerCommandLine(args: readonly string[], blobBytesOf: StartOptions["blobBytesOf"]): Promise<number> {
  const [name = "", ...rest] = args;
  if (args.length === 0 || asksForHelp(args)) {
    process.stdout.write(`${signerHelp(name)}\n`);
    return EXIT_CODES.ok;
  }
  if (!isSignerCommand(name)) {
    throw usageFailure(`${JSON.stringify(name)} is no command of the signer${meantHint(name, Object.keys(SIGNER_COMMANDS))}; see --help`);
  }
  const { values, words }: { values: Values; words: readonly string[] } = readOptionsAndWords(rest, SIGNER_COMMANDS[name].options);
  chooseFormat(values);
  const [word, extra] = name === "import" ? [values.out, ...words] : words;
  if (extra !== undefined) throw usageFailure(`${JSON.stringify(extra)} is one argument too many; see --help`);
  const folder = resolve(required(word, name === "import" ? "--out FOLDER" : "FOLDER"));
  const common = {
    files: createRealFiles(),
    folder,
    passphraseFile: values["passphrase-file"],
    acceptMissingCounter: values["accept-missing-counter"] === true,
  };
  try {
    if (name === "run") return await runSigner({ ...common, json: values.json, blobBytesOf });
    const { result, text } = await perform(name, values, { ...common, warn: (message) => process.stderr.write(`warning: ${message}\n`) });
    printResult(result, { json: values.json, text, pipe: "text" });
    return EXIT_CODES.ok;
  } catch (error) {
    if (error instanceof CommandFailure || systemCodeOf(error) === undefined) throw error;
    throw new CommandFailure("environment", `${messageOf(error)}; check the disk and permissions, then run the command again`, {
      cause: error,
    });
  }
}

async function perform(
  name: Exclude<SignerCommand, "run">,
  values: Values,
  common: {
    readonly files: Files;
    readonly folder: string;
    readonly passphraseFile: string | undefined;
    readonly acceptMissingCounter: boolean;
    readonly warn: (message: string) => void;
  },
): Promise<Outcome> {
  const newFolder = () => ({
    listen: hostPortOf(values.listen, "--listen"),
    counterFile: values["counter-file"] === undefined ? undefined : resolve(required(values["counter-file"], "--counter-file FILE")),
    hasNeverSigned: values["never-signed"] === true,
  });
  if (name === "import") {
    const address = values.address === undefined ? undefined : hostPortOf(values.address, "--address");
    const given = { ...common, ...newFolder(), address, configFile: required(values.config, "--config FILE") };
    return (await import("./import.ts")).importValidator(given);
  }
  if (name === "export") return (await import("./export.ts")).exportValidator({ ...common, configFile: values.config });
  const upkeep = await import("./upkeep.ts");
  switch (name) {
    case "status":
      return upkeep.signerStatus(common);
    case "init":
      return upkeep.initSigner({ ...common, ...newFolder(), genesis: required(values.genesis, "--genesis FILE") });
    case "add-node": {
      const node = { name: required(values.name, "--name NAME"), keyFile: required(values.out, "--out FILE") };
      return upkeep.addNode({ ...common, ...node, nodePassphraseFile: values["node-passphrase-file"] });
    }
    case "reset":
      return upkeep.resetSigner(common);
    case "resume":
      return resume(values, common);
  }
}

async function resume(values: Values, common: Parameters<typeof perform>[2]): Promise<Outcome> {
  const { dismissStop, readChainPosition, resumeSigner } = await import("./resume.ts");
  const urls = values.node ?? [];
  const isTyped = values.epoch !== undefined || values.view !== undefined;
  const isCorrection = values.correct === true;
  if (values["false-stop"] === true) {
    if (isTyped || urls.length > 0 || isCorrection) throw usageFailure("--false-stop does not go with a position or --correct");
    return dismissStop(common);
  }
  if (isTyped && urls.length > 0) throw usageFailure("give either --node, or --epoch and --view");
  const position =
    urls.length > 0
      ? await readChainPosition(common, urls)
      : { epoch: Epoch.of(numberOf(values.epoch, "--epoch")), view: View.of(numberOf(values.view, "--view")) };
  return resumeSigner({ ...common, ...position, isCorrection });
}

const numberOf = (text: string | undefined, name: string): number =>
  integerOf(required(text, name), { name, min: 0, max: 2 ** 52, fallback: 0 });

function hostPortOf(given: string | undefined, name: string): string {
  const text = required(given, `${name} HOST:PORT`);
  if (parseHostPort(text) === undefined) throw usageFailure(`${name} ${HOST_PORT_RULE}, not ${JSON.stringify(text)}`);
  return text;
}
