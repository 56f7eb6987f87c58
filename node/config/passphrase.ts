/** Reads the passphrase of a key file. Editors, `echo` and secret stores add line ends and byte-order marks that nobody typed, so one
 *  source can give several candidates. */

import process from "node:process";
import { CommandFailure } from "../../command/failure.ts";
import { decodeText, readBytes } from "./text_file.ts";

/** The first candidate is what was probably typed, and encrypts new key files. The others are how earlier releases may have read the same
 *  source. */
export type Passphrase = readonly [string, ...string[]];

/** From `passphraseFile` (its first line) or the environment; never from the command line, which other users can read. */
export async function readPassphrase(environmentName: string, passphraseFile: string | undefined): Promise<Passphrase> {
  if (passphraseFile !== undefined) {
    return readingsOf(`passphrase file ${passphraseFile}`, inFile(await readBytes(passphraseFile, "passphrase file")));
  }
  const text = process.env[environmentName];
  if (text === undefined) {
    throw new CommandFailure("usage", `no passphrase: set the environment variable ${environmentName}, or give --passphrase-file FILE`);
  }
  return passphraseOfText(text, `environment variable ${environmentName}`);
}

/** `source` names the text in an error. */
export const passphraseOfText = (text: string, source: string): Passphrase => readingsOf(source, [withoutLineEnd(text), text]);

function inFile(bytes: Uint8Array): readonly string[] {
  const decoded = decodeText(bytes);
  const text = decoded.ok ? decoded.text : undefined;
  // The last one is how release 0.1.0 read every file.
  const read = text === undefined ? [] : [firstLineOf(text).replace(/\r.*/s, ""), firstLineOf(text), withoutLineEnd(text), text];
  return [...read, firstLineOf(new TextDecoder("utf-8", { ignoreBOM: true }).decode(bytes))];
}

function readingsOf(source: string, readings: readonly string[]): Passphrase {
  const [first, ...others] = new Set([...readings, ...readings.slice(0, 1).map((typed) => typed.trim())]);
  if (first === undefined || first === "") throw new CommandFailure("usage", `${source} is empty; put the key file's passphrase there`);
  return [first, ...others];
}

const withoutLineEnd = (text: string): string => text.replace(/[\r\n]+$/, "");
const firstLineOf = (text: string): string => text.split(/\r?\n/)[0] ?? "";
