/** `npm run vectors`, with made-up sources on a loopback server. */

import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { createServer } from "node:http";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import t from "tap";
import { PROJECT_ROOT } from "../../command/paths.ts";
import { VECTORS_DIRECTORY } from "../../scripts/vectors/directory.ts";
import { downloaderOf } from "../../scripts/vectors/download.ts";
import { hashOf, provideVectors } from "../../scripts/vectors/provide.ts";
import { listVectors } from "../../scripts/vectors/sources.ts";
import { recordsOf } from "../../scripts/vectors/text.ts";
import { vectorPath } from "../support/vectors.ts";

/** SHA-256 of "abc", from FIPS 180. */
const ABC = "ba7816bf8f01cfea414140de5dae2223b00361a396177a9cb410ff61f20015ad";
const BODIES = { "/o/r/c/right%20%5B1%5D": "abc", "/o/r/c/wrong": "abd", "/o/r/c/large": Buffer.alloc(16 * 2 ** 20 + 1) };

async function setUp(t) {
  const requests = [];
  const server = createServer(({ url }, response) => {
    requests.push(url);
    response.writeHead(url in BODIES ? 200 : 404).end(BODIES[url]);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const directory = mkdtempSync(join(tmpdir(), "sealstone-vectors-"));
  t.teardown(() => {
    server.close().closeAllConnections();
    rmSync(directory, { recursive: true });
  });
  const download = downloaderOf(`http://127.0.0.1:${server.address().port}/`);
  async function provide(...paths) {
    const lines = [];
    const vectors = paths.map((path) => ({ file: `a/${path}`, hash: ABC, recipe: (get) => get("o/r/c", path) }));
    return { isComplete: await provideVectors(vectors, { directory, download, print: (line) => lines.push(line) }), lines };
  }
  return { directory, requests, provide };
}

t.test("provideVectors: writes only what has its hash, and goes on after a failure", async (t) => {
  const { directory, provide } = await setUp(t);
  const { isComplete, lines } = await provide("wrong", "absent", "large", "right [1]");
  t.equal(isComplete, false);
  t.match(lines, [
    new RegExp(`^failed a/wrong: the download has the hash \\w{64}, not ${ABC}`),
    /^failed a\/absent: http:.*\/o\/r\/c\/absent: status 404$/,
    /^failed a\/large: .* more than 16777216 bytes$/,
    "downloaded a/right [1]",
    "1 downloaded, 0 already there, 3 failed",
  ]);
  t.strictSame(readdirSync(join(directory, "a")), ["right [1]"]);
});

t.test("provideVectors: a file that is there is checked, and neither downloaded nor overwritten", async (t) => {
  const { directory, requests, provide } = await setUp(t);
  t.strictSame([(await provide("right [1]")).isComplete, (await provide("right [1]")).isComplete], [true, true]);
  const path = join(directory, "a", "right [1]");
  writeFileSync(path, "edited");
  t.match(await provide("right [1]"), { isComplete: false, lines: [/has another hash; remove it/] });
  t.strictSame([readFileSync(path, "utf8"), requests.length], ["edited", 1]);
});

t.test("downloaderOf: a mirror that is no plain HTTP address is refused", async (t) => {
  for (const mirror of ["", "mirror", "file:///tmp", "http://a:b@127.0.0.1", "http://127.0.0.1/?a"])
    t.throws(() => downloaderOf(mirror), /--mirror must be/, mirror);
});

t.test("hashOf: compression, layout and remarks do not count, and values do", async (t) => {
  t.equal(hashOf("a.gz", gzipSync("abc", { level: 1 })), ABC);
  const [plain, remarked, changed] = ['{"a":[1]}', '{ "note": "x", "a": [1.0] }', '{"a":[2]}'].map((text) =>
    hashOf("a.json", Buffer.from(text)),
  );
  t.equal(remarked, plain);
  t.not(changed, plain);
});

t.test("recordsOf: an empty cell, and a comma between quotes", async (t) => {
  t.strictSame(recordsOf('a,b,c\r\n,"1,2",\n'), [{ a: "", b: '"1,2"', c: "" }]);
});

t.test("listVectors: has a source for every file and folder that a test names", async (t) => {
  const files = listVectors().map(({ file }) => file);
  const pattern = '(readVectors(<.*>)?|readVectorText|vectorPath)\\("[^"]+"';
  const calls = execFileSync("grep", ["-rhoE", pattern, "test", "modules", "exchange"], { cwd: PROJECT_ROOT, encoding: "utf8" });
  const names = calls.match(/(?<=\(")[^"]+/g);
  t.ok(names.length > 20);
  t.strictSame(
    names.filter((name) => !files.some((file) => file === name || file.startsWith(`${name}/`))),
    [],
  );
});

t.test(
  "hashes.txt: the vectors beside this checkout have these hashes",
  { skip: !existsSync(VECTORS_DIRECTORY) && "there are none" },
  async (t) => {
    const present = listVectors().filter(({ file }) => existsSync(vectorPath(file)));
    const wrong = present.filter(({ file, hash }) => hashOf(file, readFileSync(vectorPath(file))) !== hash);
    t.strictSame(
      wrong.map(({ file }) => file),
      [],
    );
  },
);
