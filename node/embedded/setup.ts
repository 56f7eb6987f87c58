/** Checks the options of `startNode`, and turns them into plain data for the node's thread. The thread checks the configuration. */

import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { messageOf, usageFailure } from "../../command/failure.ts";
import type { EmbeddedOptions, NodeSetup } from "./interface.ts";

type Rule = readonly [isValid: (value: unknown) => boolean, expected: string];

const isPath = (value: unknown): boolean => (value instanceof URL ? value.protocol === "file:" : typeof value === "string" && value !== "");
const isObject = (value: unknown): boolean => typeof value === "object" && value !== null && !(value instanceof URL);
const LOGGER_METHODS = ["error", "warn", "info", "debug"];
const FLAG: Rule = [(value) => typeof value === "boolean", "true or false"];

const RULES: Readonly<Record<keyof EmbeddedOptions, Rule>> = {
  config: [(value) => isPath(value) || isObject(value), "the path of a configuration file, or its content as an object"],
  application: [isPath, "the path of the file that exports your application, because the node's threads import it themselves"],
  passphrase: [(value) => typeof value === "string" && value !== "", "a text that is not empty"],
  passphraseFile: [isPath, "the path of a file"],
  logger: [
    (value) => LOGGER_METHODS.every((name) => typeof Object(value)[name] === "function"),
    `an object with the methods ${LOGGER_METHODS.join(", ")}`,
  ],
  acceptMissingCounter: FLAG,
  resumeSigning: FLAG,
};

/** Throws CommandFailure "usage". */
export function setupOf(options: EmbeddedOptions): NodeSetup {
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(RULES, name));
  if (unknown !== undefined) throw usageFailure(`startNode has no option ${JSON.stringify(unknown)}; the node's settings go into "config"`);
  for (const [name, [isValid, expected]] of Object.entries(RULES)) {
    const value = options[name as keyof EmbeddedOptions];
    if ((value !== undefined || name === "config") && !isValid(value)) throw usageFailure(`startNode: "${name}" must be ${expected}`);
  }
  const { config, application, passphrase, passphraseFile } = options;
  return {
    config: typeof config === "string" || config instanceof URL ? { file: absolute(config) } : { json: jsonOf(config) },
    application: application && absolute(application),
    passphrase,
    passphraseFile: passphraseFile && absolute(passphraseFile),
    acceptMissingCounter: options.acceptMissingCounter === true,
    resumeSigning: options.resumeSigning === true,
  };
}

/** `import.meta.resolve` gives a URL as text. */
const absolute = (path: string | URL): string => (path instanceof URL || path.startsWith("file:") ? fileURLToPath(path) : resolve(path));

/** A file URL would otherwise count as a relative path, and the node would create its store in a folder "file:". */
function jsonOf(config: object): string {
  try {
    return JSON.stringify(config, (_, value) => (typeof value === "string" && value.startsWith("file:///") ? absolute(value) : value));
  } catch (error) {
    throw usageFailure(`startNode: "config" must hold only what a JSON file can: ${messageOf(error)}`);
  }
}
