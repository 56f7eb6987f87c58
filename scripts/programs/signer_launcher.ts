/** The process of one signer in a testnet. */

import { blobSigningBytes, decodeAnnouncement } from "../../exchange/modules/blobs/wire/announcement.ts";
import { launchSigner } from "../../testnet/signers/launcher.ts";

launchSigner((chainId, bytes) => {
  const announcement = decodeAnnouncement(bytes);
  return announcement && blobSigningBytes(chainId, announcement);
});
