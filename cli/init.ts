/** `sealstone init`: writes a project with an application, its tests and a chaos scenario, or with bots or a venue. It replaces no file,
 *  and to an existing package.json or .gitignore it only adds what is missing. */

import {
  appendFileSync,
  existsSync,
  lstatSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  realpathSync,
  renameSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { basename, join, resolve } from "node:path";
import process from "node:process";
import { type Command, Option } from "commander";
import { CommandFailure, messageOf, systemCodeOf } from "../command/failure.ts";
import { PACKAGE_ROOT } from "../command/module_file.ts";
import { printResult } from "../command/result.ts";
import { readBytesSync, readTextFileSync } from "../node/config/text_file.ts";
import { isRecord } from "../types/modules/declaration_check.ts";
import { APPLICATION, BOTS, BUILDER, type Project, REPLICA, ROLLUP, SQL } from "./init_projects.ts";

type Json = Readonly<Record<string, unknown>>;
type InitChoice = { readonly json?: boolean } & Partial<
  Readonly<Record<"bots" | "rollup" | "venue" | "builder" | "replica" | "sql", true>>
>;

const CHAIN_NAME_LENGTH_MAX = 64;

const TSCONFIG = {
  compilerOptions: {
    target: "ESNext",
    module: "NodeNext",
    types: ["node"],
    strict: true,
    noEmit: true,
    allowImportingTsExtensions: true,
    erasableSyntaxOnly: true,
    verbatimModuleSyntax: true,
    skipLibCheck: true,
  },
};

/** `venueProject` makes the project of `--venue`, for a chain of that name. */
export function addInit(program: Command, venueProject: (name: string) => Promise<Project>): void {
  program
    .command("init [directory]")
    .description("create a project with an application of your own, or with a venue")
    .option("--bots", "write a market maker and a backstop for perpetuals instead")
    .addOption(new Option("--rollup", "write a rollup that follows a namespace instead").conflicts("bots"))
    .addOption(new Option("--venue", "write a venue.yaml, which describes a trading venue, instead").conflicts(["bots", "rollup"]))
    .addOption(
      new Option("--builder", "write a block builder that backruns, and a sandwich attack, instead").conflicts(["bots", "rollup", "venue"]),
    )
    .addOption(
      new Option("--replica", "write a replicated SQLite key-value store instead").conflicts(["bots", "rollup", "venue", "builder"]),
    )
    .addOption(
      new Option("--sql", "write a registry in SQL for a consortium instead").conflicts(["bots", "rollup", "venue", "builder", "replica"]),
    )
    .action(async (directory: string | undefined, { json, bots, rollup, venue, builder, replica, sql }: InitChoice) => {
      const path = directory ?? ".";
      const ofVenue = venue && (await venueProject(nameOf(resolve(path), "venue").slice(0, CHAIN_NAME_LENGTH_MAX)));
      const chosen = ofVenue ?? (bots && BOTS) ?? (rollup && ROLLUP) ?? (builder && BUILDER) ?? (replica && REPLICA) ?? (sql && SQL);
      const result = initProject(path, chosen ?? APPLICATION);
      const text = `Wrote ${result.files.join(", ")} in ${result.directory}.\n\nNext:\n  ${result.next.join("\n  ")}`;
      printResult(result, { json, text: [text, ofVenue?.advice ?? []].flat().join("\n\n"), pipe: "text" });
    });
}

/** Checks everything before it writes anything. Throws CommandFailure. */
export function initProject(
  path: string,
  project = APPLICATION,
): { readonly directory: string; readonly files: string[]; readonly next: string[] } {
  const directory = resolve(path);
  try {
    const has = (name: string): boolean => lstatSync(join(directory, name), { throwIfNoEntry: false }) !== undefined;
    const taken = Object.keys({ ...project.examples, ...project.texts }).filter(has);
    if (taken.length > 0) {
      throw new CommandFailure(
        "usage",
        `${directory} already has ${taken.join(" and ")}, and init replaces no file; name another directory`,
      );
    }
    const manifestFile = join(directory, "package.json");
    const given = existsSync(manifestFile)
      ? readManifest(manifestFile, project)
      : { name: nameOf(directory, hasCode(project) ? "application" : "venue"), private: true };
    const script = given.type === "module" || !hasCode(project) || !existsSync(directory) ? undefined : findScript(directory);
    if (script !== undefined) {
      const advice = 'if that is right, run "npm pkg set type=module"; otherwise name another directory';
      throw new CommandFailure("usage", `the project needs "type": "module", which would make ${script} an ES module; ${advice}`);
    }
    const manifest = completeManifest(given, project);
    const texts = {
      ...Object.fromEntries(Object.entries(project.examples).map(([name, example]) => [name, exampleText(example)])),
      ...project.texts,
      ...(hasCode(project) && { "tsconfig.json": jsonText(TSCONFIG) }),
      "README.md": project.readme,
      ".gitignore": `${["node_modules/", ...(project.ignored ?? [])].join("\n")}\n`,
    };
    const files = Object.entries(texts).filter(([name]) => !has(name));
    mkdirSync(directory, { recursive: true });
    for (const [name, text] of files) writeFileSync(join(directory, name), text, { flag: "wx" });
    completeIgnored(join(directory, ".gitignore"), project);
    replaceFile(manifestFile, jsonText(manifest));
    return { directory, files: [...files.map(([name]) => name), "package.json"], next: nextCommands(path, manifest, project) };
  } catch (error) {
    if (error instanceof CommandFailure || systemCodeOf(error) === undefined) throw error;
    throw new CommandFailure("environment", `${directory} cannot be used (${messageOf(error)}); name another directory`, { cause: error });
  }
}

/** A repository's own .gitignore would let the project's secrets be committed. */
function completeIgnored(file: string, { ignored = [] }: Project): void {
  if (!lstatSync(file).isFile()) return;
  const lines = new TextDecoder().decode(readBytesSync(file, "the file")).split(/\r?\n/);
  const missing = ignored.filter((line) => !lines.includes(line));
  if (missing.length > 0) appendFileSync(file, `${lines.at(-1) === "" ? "" : "\n"}${missing.join("\n")}\n`);
}

/** A project without code needs neither ES modules nor TypeScript. */
const hasCode = ({ examples }: Project): boolean => Object.keys(examples).length > 0;

/** A .js file whose meaning depends on the `type` in the package.json of `directory`. */
function findScript(directory: string): string | undefined {
  for (const entry of readdirSync(directory, { withFileTypes: true })) {
    const path = join(directory, entry.name);
    if (!entry.isDirectory() && entry.name.endsWith(".js")) return path;
    const isOwn = entry.isDirectory() && !/^(\.|node_modules$)/.test(entry.name) && !existsSync(join(path, "package.json"));
    const found = isOwn ? findScript(path) : undefined;
    if (found !== undefined) return found;
  }
  return undefined;
}

/** A full disk must not leave the file half written. It keeps its permissions, and a link to it stays a link. */
function replaceFile(path: string, text: string): void {
  const [file, mode] = existsSync(path) ? [realpathSync(path), statSync(path).mode & 0o777] : [path, 0o666];
  const draft = `${file}.${process.pid}`;
  writeFileSync(draft, text, { flag: "wx", mode });
  renameSync(draft, file);
}

/** The example as a user writes it: with the package's entries in place of relative imports. */
function exampleText(name: string): string {
  return readFileSync(join(PACKAGE_ROOT, name), "utf8")
    .replace(/"(?:\.\.\/)+scripts\/entries\/(\w+)\.ts"/g, '"sealstone/$1"')
    .replace(/"(\.\.\/)+client\/index\.ts"/g, '"sealstone"')
    .replaceAll("./names_scenario.yaml", "./scenario.yaml")
    .replace(/"\.\/(kv|permits)_/g, '"./');
}

function readManifest(file: string, project: Project): Json {
  let manifest: unknown;
  try {
    manifest = JSON.parse(readTextFileSync(file, "the file"));
  } catch (cause) {
    throw new CommandFailure("usage", `${file} cannot be read (${messageOf(cause)}); fix it or name another directory`, { cause });
  }
  if (!isRecord(manifest)) throw new CommandFailure("usage", `${file} is not a JSON object; fix it or name another directory`);
  if ((manifest.type ?? "module") === "module" || !hasCode(project)) return manifest;
  throw new CommandFailure("usage", `${file} is not for ES modules; run "npm pkg set type=module", or name another directory`);
}

/** The dependency is the copy that runs, since no registry has this package. The tools are those that it was built with. */
function completeManifest(manifest: Json, project: Project): Json {
  const own = JSON.parse(readFileSync(join(PACKAGE_ROOT, "package.json"), "utf8")) as { readonly devDependencies: Json };
  const installed = { ...Object(manifest.dependencies), ...Object(manifest.devDependencies) } as Json;
  const missing = (wanted: Json): Json => Object.fromEntries(Object.entries(wanted).filter(([name]) => !(name in installed)));
  const typescript = String(own.devDependencies["@typescript/native"]).replace("npm:typescript@", "");
  const tools = { "@types/node": own.devDependencies["@types/node"], typescript };
  return {
    ...manifest,
    ...(hasCode(project) && { type: "module" }),
    scripts: { ...project.scripts, ...Object(manifest.scripts) },
    dependencies: { ...Object(manifest.dependencies), ...missing({ sealstone: `file:${PACKAGE_ROOT}`, ...project.dependencies }) },
    ...(hasCode(project) && { devDependencies: { ...Object(manifest.devDependencies), ...missing(tools) } }),
  };
}

/** A script of the user's own keeps its name, so its command is spelled out instead. */
function nextCommands(path: string, manifest: Json, project: Project): string[] {
  const scripts = manifest.scripts as Json;
  const command = (name: string): string => (scripts[name] === project.scripts[name] ? `npm run ${name}` : `${project.scripts[name]}`);
  const directory = resolve(path);
  const quoted = /^\w[\w./-]*$/.test(path) ? path : `'${directory.replaceAll("'", "'\\''")}'`;
  return [...(directory === process.cwd() ? [] : [`cd ${quoted}`]), "npm install", ...project.first.map(command)];
}

/** A name that npm accepts. It must differ from this package's, or the project would import itself. */
function nameOf(directory: string, fallback: string): string {
  const name = basename(directory)
    .toLowerCase()
    .replace(/[^a-z0-9]+/g, "-")
    .replace(/^-|-$/g, "");
  return name === "" || name === "sealstone" ? fallback : name;
}

const jsonText = (value: unknown): string => `${JSON.stringify(value, undefined, 2)}\n`;
