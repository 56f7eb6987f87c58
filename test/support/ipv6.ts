/** Tests over IPv6 need its loopback address, which many containers lack. */

import { hasIpv6Loopback } from "../../testnet/network/loopback.ts";

export const WITH_IPV6 = { skip: !hasIpv6Loopback() && "this machine has no ::1" };
