/** The rules of peer exchange, without a network: nothing here is dialed. */

import t from "tap";
import { signEd25519, verifyEd25519 } from "../../crypto/ed25519_sodium.ts";
import { NETWORK_LIMITS } from "../../p2p/limits.ts";
import { type AddressBookOptions, createAddressBook } from "../../p2p/peers/address_book.ts";
import { type AddressRecord, addressRecordsCodec, publishableOf, scopeOf } from "../../p2p/peers/address_record.ts";
import { ValidatorIndex } from "../../types/ids.ts";
import { VALIDATORS_MAX } from "../../types/limits.ts";
import { addressSigningBytes } from "../../types/signer/link_proofs.ts";
import { CHAIN, OTHER_CHAIN, validatorSeed, validatorsOf } from "./support.ts";

const at = (port: number): string => `/dns/validator.example/tcp/${port}`;
const peer = (validator: number, ...addresses: string[]) => ({ validator: ValidatorIndex.of(validator), addresses });

function recordOf(validator: number, sequence: number, addresses: string[], { signer = validator, chainId = CHAIN } = {}): AddressRecord {
  const claim = { ...peer(validator, ...addresses), sequence };
  return { ...claim, signature: signEd25519(validatorSeed(signer), addressSigningBytes(chainId, claim)) };
}

/** The book of validator 0 of four. */
const bookOf = (more: Partial<AddressBookOptions> = {}) =>
  createAddressBook({
    chainId: CHAIN,
    validators: validatorsOf(4),
    self: ValidatorIndex.of(0),
    signHandshake: (message) => signEd25519(validatorSeed(0), message),
    verifyEd25519,
    limits: NETWORK_LIMITS,
    takesLoopback: false,
    ...more,
  });

t.test("PX1: a record that its validator has not signed for this chain is refused, and nothing is kept", async (t) => {
  const good = recordOf(2, 5, [at(1)]);
  const cases: Record<string, AddressRecord> = {
    "another signer": recordOf(2, 5, [at(1)], { signer: 3 }),
    "another chain": recordOf(2, 5, [at(1)], { chainId: OTHER_CHAIN }),
    "other addresses": { ...good, addresses: [at(2)] },
    "another sequence": { ...good, sequence: 6 },
    "no validator": recordOf(4, 5, [at(1)]),
  };
  for (const [what, record] of Object.entries(cases)) {
    const book = bookOf();
    t.same([book.add([record]), book.records.size], [false, 0], what);
  }
  t.ok(bookOf().add([good]));
});

t.test("PX1: the codec holds the largest list, and refuses two records of a validator and unprintable addresses", async (t) => {
  const long = "x".repeat(256);
  const largest = Array.from({ length: VALIDATORS_MAX }, (_, validator) => recordOf(validator, 2 ** 53 - 1, [long, long, long, long]));
  const bytes = addressRecordsCodec.encode(largest);
  t.equal(bytes.length, addressRecordsCodec.bytesMax);
  t.same(addressRecordsCodec.decode(bytes), { ok: true, value: largest });
  const twice = [recordOf(1, 1, []), recordOf(1, 2, [])];
  for (const records of [twice, [recordOf(1, 1, ["a\nb"])], [{ ...recordOf(1, 1, []), validator: 200 as ValidatorIndex }]])
    t.match(addressRecordsCodec.decode(addressRecordsCodec.encode(records)), { ok: false });
});

t.test("PX2: a replayed record changes nothing, and costs no signature check", async (t) => {
  let checks = 0;
  const book = bookOf({ verifyEd25519: (...given) => ++checks > 0 && verifyEd25519(...given) });
  for (const record of [recordOf(2, 7, [at(7)]), recordOf(2, 5, [at(5)]), recordOf(2, 7, [at(8)])]) t.ok(book.add([record]));
  book.refresh(0);
  t.same([book.complete([]), checks], [[peer(2, at(7))], 1]);
});

t.test("PX2: a validator whose clock went back signs above its outdated record", async (t) => {
  const book = bookOf();
  book.publish([at(2)], 100);
  book.add([recordOf(0, 900, [at(1)])]);
  t.same([...book.records.values()], [recordOf(0, 901, [at(2)])]);
  book.add([recordOf(0, 950, [at(2)])]);
  t.match([...book.records.values()], [{ sequence: 950 }], "a record with the same addresses is adopted");
  t.same([book.refresh(0), book.complete([])], [false, []], "it does not dial itself");
});

t.test("PX3: a known address is never displaced, and a validator that has left the set is not dialed", async (t) => {
  const known = [peer(1, at(10)), peer(2)];
  for (const [numbers, expected] of [
    [undefined, [peer(1, at(10)), peer(2, at(2)), peer(3, at(3))]],
    [{ numberOf: () => undefined, end: 4 }, [peer(1, at(10)), peer(2, at(2))]],
  ] as const) {
    const book = bookOf({ numbers });
    book.add([1, 2, 3].map((validator) => recordOf(validator, 1, [at(validator)])));
    book.refresh(0);
    t.strictSame(book.complete(known), expected);
  }
});

t.test("PX4: a validator that changes its addresses all the time is followed once a minute, to its newest", async (t) => {
  const book = bookOf();
  const followed: unknown[] = [];
  for (let second = 0; second <= 150; second++) {
    book.add([recordOf(3, second, [at(1 + second)])]);
    if (book.refresh(second * 1_000)) followed.push(...book.complete([]));
  }
  t.same(followed, [peer(3, at(1)), peer(3, at(61)), peer(3, at(121))]);
  t.same([book.refresh(180_000), book.complete([]), book.refresh(900_000)], [true, [peer(3, at(151))], false]);
});

t.test("PX4: scopeOf, only addresses of other machines and of loopback have a scope", async (t) => {
  const cases = {
    network: ["/ip4/203.0.113.1/tcp/4001", "/ip6/2001:db8::1/tcp/1/ws", "/dns4/a.example/tcp/443/wss", "/dns/sealstone-v0/tcp/4001"],
    loopback: ["/ip4/127.0.0.2/tcp/1", "/ip6/::1/tcp/1", "/ip6/0:0:0:0:0:0:0:1/tcp/1", "/dns/LocalHost./tcp/1", "/dns/a.localhost/tcp/1"],
    none: [
      ...["/ip4/0.0.0.0/tcp/1", "/ip4/169.254.0.7/tcp/1", "/ip4/224.0.0.7/tcp/1", "/ip4/256.0.0.1/tcp/1", "/ip4/203.0.113.1/tcp/0"],
      ...["/ip6/::/tcp/1", "/ip6/fe80::7/tcp/1", "/ip6/ff02::7/tcp/1", "/ip6/::ffff:127.0.0.1/tcp/1", "/ip6/x/tcp/1"],
      ...["/dns/127.0.0.1/tcp/1", "/dns/0x7f000001/tcp/1", "/dns/a.example/tcp/65536", "/dns/a.example/tcp/1/p2p/id", "/unix/socket", ""],
    ],
  };
  for (const [scope, addresses] of Object.entries(cases))
    for (const address of addresses) t.equal(scopeOf(address) ?? "none", scope, address);
});

t.test("PX4: loopback is dialed only in a local network, and published only for lack of another address", async (t) => {
  const local = "/ip4/127.0.0.1/tcp/1";
  for (const takesLoopback of [false, true]) {
    const book = bookOf({ takesLoopback });
    book.add([recordOf(1, 1, [local, at(1), "/unix/socket"]), recordOf(2, 1, [local])]);
    book.refresh(0);
    t.strictSame(book.complete([]), takesLoopback ? [peer(1, local, at(1)), peer(2, local)] : [peer(1, at(1))]);
  }
  t.strictSame(publishableOf([`${local}/p2p/id`]), [local]);
  t.strictSame(publishableOf([local, ...[1, 1, 2, 3, 4, 5].map(at)]), [1, 2, 3, 4].map(at));
});
