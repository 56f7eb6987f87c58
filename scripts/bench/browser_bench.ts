/** The SDK in a real browser: how long it takes to verify a commit certificate of four validators, and how much a page loads for that. */

import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { join } from "node:path";
import { gzipSync } from "node:zlib";
import { build } from "esbuild";
import { PROJECT_ROOT } from "../../command/runtimes.ts";
import { createBlstBackend } from "../../crypto/bls_blst.ts";
import { hashHeader, validatorSetContext } from "../../crypto/hashes.ts";
import { type BlockHeader, blockHeaderCodec, PLAIN_BLOCK } from "../../types/blocks/block.ts";
import { toHex } from "../../types/bytes.ts";
import {
  type BodyRoot,
  type ChainId,
  Epoch,
  Height,
  type StateRoot,
  TimestampMs,
  ValidatorIndex,
  View,
  ZERO_HASH,
} from "../../types/ids.ts";
import { voteSigningBytes } from "../../types/votes/signing.ts";
import { certificateCodec, type VotePayload } from "../../types/votes/vote.ts";
import { findChromium, openBrowser } from "./chromium.ts";

/** The input that the page measures with. */
interface Task {
  readonly chainId: string;
  readonly publicKeys: readonly string[];
  readonly header: string;
  readonly certificate: string;
}

interface PageGlobals {
  readonly measure: (task: Task) => Promise<Readonly<Record<"withWebAssemblyMs" | "withoutMs", number>>>;
}

const VALIDATORS = 4;
const SIGNERS = 3;

const PAGE = `
import { findCertificateError } from "./client/certified_header.ts";
import { loadFastBls } from "./client/fast_bls.ts";
import { validatorSetContext } from "./crypto/hashes.ts";
import { blockHeaderCodec } from "./types/blocks/block.ts";
import { fromHex } from "./types/bytes.ts";
import { certificateCodec } from "./types/votes/vote.ts";
globalThis.measure = async ({ chainId, publicKeys, header, certificate }) => {
  const members = publicKeys.map((key) => ({
    blsPublicKey: fromHex(key),
    blsPossession: new Uint8Array(96),
    weight: 1,
    sealingPublicKey: new Uint8Array(32),
    ed25519PublicKey: "00".repeat(32),
  }));
  const validators = validatorSetContext({ epoch: 0, validators: members });
  const [named, proof] = [blockHeaderCodec.decode(fromHex(header)).value, certificateCodec.decode(fromHex(certificate)).value];
  const median = (bls) => {
    const times = [];
    for (let call = 0; call < 150; call++) {
      const startMs = performance.now();
      const flaw = findCertificateError(proof, named, { chainId, validators, bls });
      if (flaw !== undefined) throw new Error(flaw);
      if (call >= 100) times.push(performance.now() - startMs);
    }
    return times.sort((left, right) => left - right)[times.length >> 1];
  };
  return { withWebAssemblyMs: median(await loadFastBls()), withoutMs: median(undefined) };
};`;

export async function benchBrowser(): Promise<object> {
  const { bytes: sdk } = await bundle('export * from "./client/index.ts";');
  const sdkGzipBytes = gzipSync(sdk, { level: 9 }).length;
  const executable = findChromium();
  if (executable === undefined) throw new Error("no Chromium on the PATH: install Debian's package chromium");
  const { text } = await bundle(PAGE);
  const server = createServer((request, response) => {
    const isScript = request.url === "/page.js";
    response.writeHead(200, { "content-type": isScript ? "text/javascript" : "text/html" });
    response.end(isScript ? text : '<!doctype html><script type="module" src="page.js"></script>');
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  try {
    await using browser = await openBrowser(executable);
    const page = await browser.newPage();
    await page.goto(`http://127.0.0.1:${(server.address() as AddressInfo).port}/`);
    await page.waitForFunction("globalThis.measure !== undefined");
    const certificate = await page.evaluate((task) => (globalThis as unknown as PageGlobals).measure(task), makeTask());
    return { certificate, sdkGzipBytes };
  } finally {
    server.close();
  }
}

async function bundle(contents: string): Promise<{ readonly text: string; readonly bytes: Uint8Array }> {
  const stdin = { contents, resolveDir: PROJECT_ROOT, sourcefile: join(PROJECT_ROOT, "page.ts"), loader: "ts" } as const;
  // The package imports these only outside a browser.
  const external = ["fs", "path", "crypto", "node:*"];
  const built = await build({ stdin, bundle: true, format: "esm", minify: true, write: false, external, logLevel: "silent" });
  const [file] = built.outputFiles;
  return { text: file?.text ?? "", bytes: file?.contents ?? new Uint8Array(0) };
}

function makeTask(): Task {
  const suite = createBlstBackend();
  const secrets = Array.from({ length: VALIDATORS }, (_, index) => suite.deriveSecretKey(new Uint8Array(32).fill(index + 1)));
  const members = secrets.map((secret) => ({
    blsPublicKey: suite.publicKeyOf(secret),
    blsPossession: new Uint8Array(96),
    weight: 1,
    sealingPublicKey: new Uint8Array(32),
    ed25519PublicKey: "00".repeat(32),
  }));
  const chainId = "11".repeat(32) as ChainId;
  const { hash: validatorSetHash } = validatorSetContext({ epoch: Epoch.ZERO, validators: members });
  const [height, view, epoch] = [Height.of(7), View.of(9), Epoch.ZERO];
  const header: BlockHeader = {
    epoch,
    height,
    view,
    proposer: ValidatorIndex.of(0),
    parentHash: ZERO_HASH,
    parentView: View.of(8),
    timeMs: TimestampMs.of(1),
    bodyRoot: ZERO_HASH as string as BodyRoot,
    transactionCount: 0,
    bodyBytes: 0,
    executedHeight: Height.of(6),
    executedRoot: ZERO_HASH as string as StateRoot,
    ...PLAIN_BLOCK,
  };
  const ballot: VotePayload = { kind: "commit", epoch, view, height, blockHash: hashHeader(header) };
  const message = voteSigningBytes({ chainId, epoch, validatorSetHash }, ballot);
  const signature = suite.aggregate(secrets.slice(0, SIGNERS).map((secret) => suite.sign(secret, message))) ?? new Uint8Array(0);
  const signers = Uint8Array.from({ length: 16 }, (_, index) => (index === 0 ? 2 ** SIGNERS - 1 : 0));
  return {
    chainId,
    publicKeys: members.map(({ blsPublicKey }) => toHex(blsPublicKey)),
    header: toHex(blockHeaderCodec.encode(header)),
    certificate: toHex(certificateCodec.encode({ ballot, signers, signature })),
  };
}
