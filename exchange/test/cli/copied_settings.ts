/** Gives a new deployment the programs' files of release 0.5.0, in which the settings are copies (VF32). */

import { existsSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { basename, dirname, join } from "node:path";
import { parseAllDocuments } from "yaml";
import { programsOf } from "../../cli/operators/founding.ts";
import { venueOf } from "../venue_file/support.ts";

export async function copySettings(directory: string, venueFile: string): Promise<void> {
  const paths = readdirSync(directory, { recursive: true }).map((path) => join(directory, path));
  const named = (name) => paths.filter((path) => basename(path) === name && existsSync(path));
  for (const { account, reader, files } of programsOf(await venueOf(readFileSync(venueFile, "utf8")))) {
    if (reader === undefined) continue;
    const { name } = reader.local;
    for (const path of named(name).filter((each) => basename(dirname(each)) === account)) {
      writeFileSync(path, files[name].text);
      rmSync(join(path, "..", "venue.yaml"));
    }
    for (const path of named(`sealstone-${account}.service`))
      writeFileSync(path, readFileSync(path, "utf8").replace(/^LoadCredential=venue.*\n/m, ""));
    for (const path of named(`${account}.yaml`)) {
      const documents = parseAllDocuments(readFileSync(path, "utf8"));
      documents[0].setIn(["stringData", name], files[name].text);
      documents[0].deleteIn(["stringData", "venue.yaml"]);
      writeFileSync(path, documents.join(""));
    }
  }
}
