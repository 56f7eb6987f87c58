/** The peer id that a node has under its key file's node seed. */

import { publicKeyFromRaw } from "@libp2p/crypto/keys";
import { ed25519PublicKeyOf } from "../../crypto/ed25519_sodium.ts";

export const peerIdOfSeed = (nodeSeed: Uint8Array): string => publicKeyFromRaw(ed25519PublicKeyOf(nodeSeed)).toString();
