/** HG1: whether the gateway's own bot key has signed an action. The digests are those of EIP-712. */

import { Buffer } from "node:buffer";
import { createSecp256k1Verifier, keccak256 } from "../../../crypto/secp256k1.ts";
import type { ActionOf, SignedAction } from "./actions.ts";
import { type Edition, pack } from "./message_pack.ts";

export type UnsignedAction = Pick<SignedAction, "action" | "nonce" | "expiresAfter">;

const hashOf = (...parts: readonly Uint8Array[]): Uint8Array => keccak256(Buffer.concat(parts));
const textOf = (text: string): Uint8Array => keccak256(Buffer.from(text));
const bytesOf = (value: number | string, length = 32): Uint8Array =>
  Buffer.from(
    BigInt(value)
      .toString(16)
      .padStart(2 * length, "0"),
    "hex",
  );

const DOMAIN_TYPE = textOf("EIP712Domain(string name,string version,uint256 chainId,address verifyingContract)");
const AGENT_TYPE = textOf("Agent(string source,bytes32 connectionId)");
const APPROVAL_TYPE = textOf(
  "HyperliquidTransaction:ApproveBuilderFee(string hyperliquidChain,string maxFeeRate,address builder,uint64 nonce)",
);

const domainOf = (name: string, chainId: number | string): Uint8Array =>
  hashOf(DOMAIN_TYPE, textOf(name), textOf("1"), bytesOf(chainId), bytesOf(0));
const typedDigestOf = (domain: Uint8Array, message: Uint8Array): Uint8Array => hashOf(Uint8Array.of(0x19, 0x01), domain, message);

const EXCHANGE_DOMAIN = domainOf("Exchange", 1337);
/** CCXT signs as for Hyperliquid's main network, and the SDK as for its testnet. */
const SOURCES = { a: textOf("a"), b: textOf("b") };
const FORMS = (["current", "first"] as const).flatMap((edition) => (["a", "b"] as const).map((source) => ({ source, edition })));

export function createAuthenticator(publicKey: Uint8Array): (request: SignedAction) => boolean {
  const verify = createSecp256k1Verifier(publicKey);
  let forms = FORMS;
  return (request) => {
    const { action, signature } = request;
    if (action.type === "approveBuilderFee") return action.nonce === request.nonce && verify(approvalDigestOf(action), signature);
    // A request does not name its form, so that of the last one is tried first.
    const form = forms.find(({ source, edition }) => verify(digestOf(request, source, edition), signature));
    if (form !== undefined && form !== forms[0]) forms = [form, ...forms.filter((each) => each !== form)];
    return form !== undefined;
  };
}

export function digestOf(
  { action, nonce, expiresAfter }: UnsignedAction,
  source: keyof typeof SOURCES,
  edition: Edition = "current",
): Uint8Array {
  const noVault = Uint8Array.of(0);
  const expiry = typeof expiresAfter === "number" ? [Uint8Array.of(0), bytesOf(expiresAfter, 8)] : [];
  const connectionId = hashOf(pack(action, edition), bytesOf(nonce, 8), noVault, ...expiry);
  return typedDigestOf(EXCHANGE_DOMAIN, hashOf(AGENT_TYPE, SOURCES[source], connectionId));
}

function approvalDigestOf({ signatureChainId, hyperliquidChain, maxFeeRate, builder, nonce }: ActionOf<"approveBuilderFee">): Uint8Array {
  const message = hashOf(APPROVAL_TYPE, textOf(hyperliquidChain), textOf(maxFeeRate), bytesOf(builder), bytesOf(nonce));
  return typedDigestOf(domainOf("HyperliquidSignTransaction", signatureChainId), message);
}
