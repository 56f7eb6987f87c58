/** Links of a validator whose proofs come from a remote signer. */

import t from "tap";
import { signEd25519, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { createAddressBook } from "../../p2p/peers/address_book.ts";
import { createDialer } from "../../p2p/peers/dialer.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { addressSigningBytes, handshakeSigningBytes } from "../../types/signer/link_proofs.ts";
import { addressesOf, areLinked, CHAIN, startNode, stopAll, until, validatorSeed, validatorsOf } from "./support.ts";

const validators = validatorsOf(2);
const [FIRST, SECOND] = [ValidatorIndex.of(0), ValidatorIndex.of(1)];

t.test("RS8: a handshake that the signer refuses costs no penalty, and the link comes up once it signs", async (t) => {
  let refusals = 0;
  const other = await startNode({ validators, self: FIRST });
  const own = await startNode({
    validators,
    self: SECOND,
    peers: [addressesOf(other, 0)],
    hurriesForMs: 60_000,
    signHandshake: undefined,
    async signRemotely(request) {
      if (refusals++ < 2) return undefined;
      const parts = { ...request, chainId: CHAIN, epoch: validators.set.epoch, validatorSetHash: validators.hash, validator: SECOND };
      return signEd25519(validatorSeed(1), handshakeSigningBytes(parts));
    },
  });
  t.teardown(() => stopAll([own, other]));
  await until("they are linked", () => areLinked([other, own]), 60_000);
  t.ok(refusals >= 3);
  t.same(
    other.network.peers.map(({ score }) => score),
    [0],
  );
});

t.test("PX1: an address record that the signer refuses is requested again", async (t) => {
  let asked = 0;
  const options = { chainId: CHAIN, validators, verifyEd25519, limits: NETWORK_LIMITS, takesLoopback: true, signHandshake: undefined };
  const signRemotely = async (request) =>
    asked++ === 0 ? undefined : signEd25519(validatorSeed(1), addressSigningBytes(CHAIN, { ...request, validator: SECOND }));
  const book = createAddressBook({ ...options, self: SECOND, signRemotely });
  book.publish(["/ip4/127.0.0.1/tcp/4001"], 5);
  await until("the record is signed", () => book.refresh(0) || book.records.size === 1);
  const other = createAddressBook({ ...options, self: FIRST });
  t.same([asked, other.add([...book.records.values()]), other.records.size], [2, true, 1]);
});

t.test("RS10: a hurried dialer neither yields nor backs off", async (t) => {
  const limits = { ...NETWORK_LIMITS, dialYieldMs: 600_000, dialRetryMsMin: 600_000, dialRetryMsMax: 600_000 };
  let [nowMs, dials] = [0, 0];
  const dialer = createDialer({
    limits,
    self: SECOND,
    peers: [{ validator: FIRST, addresses: ["somewhere"] }],
    hurriesForMs: 5_000,
    randomBytes: (length) => new Uint8Array(length),
    nowMs: () => nowMs,
    isLinked: () => false,
    async dial() {
      [nowMs, dials] = [nowMs + 2_000, dials + 1];
      return { ok: false, detail: "duplicate", isHopeless: false };
    },
    report: () => undefined,
  });
  t.teardown(dialer.stop);
  dialer.start();
  await until("the hurry is over", () => nowMs > 5_000);
  await new Promise((resolve) => setTimeout(resolve, 250));
  t.equal(dials, 3);
});
