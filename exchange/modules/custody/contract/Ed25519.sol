// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Sha512} from "./Sha512.sol";

/// Verifies an Ed25519 signature without the cofactor (RFC 8032, 5.1.7), for about 0.5 million gas.
/// The caller must know that the key has no small order.
library Ed25519 {
    /// Extended coordinates: the point is (x / z, y / z), and t = x * y / z.
    struct Point {
        uint256 x;
        uint256 y;
        uint256 z;
        uint256 t;
    }

    uint256 private constant P = 2 ** 255 - 19;
    uint256 private constant L = 2 ** 252 + 27742317777372353535851937790883648493;
    uint256 private constant D = 0x52036cee2b6ffe738cc740797779e89800700a4d4141d8ab75eb4dca135978a3;
    uint256 private constant ROOT_OF_MINUS_ONE =
        0x2b8324804fc1df0b2b4d00993dfbd7a72f431806ad2fe478c4ee1b274a0ea0b0;
    uint256 private constant BASE_X =
        0x216936d3cd6e53fec0a4e231fdd6dc5c692cc7609525a7b2c9562d608f25d51a;
    uint256 private constant BASE_Y =
        0x6666666666666666666666666666666666666666666666666666666666666658;

    /// `message` has at most 47 bytes. The signature is `r` and `s`.
    function verify(bytes32 key, bytes memory message, bytes32 r, bytes32 s)
        internal
        view
        returns (bool)
    {
        uint256 response = littleEndian(s);
        (bool isPoint, Point memory negated) = negatedPointOf(littleEndian(key));
        if (!isPoint || response >= L) return false;
        uint256 challenge = challengeOf(abi.encodePacked(r, key, message));
        return encode(combine(response, challenge, negated)) == littleEndian(r);
    }

    function challengeOf(bytes memory signed) private pure returns (uint256) {
        (bytes32 low, bytes32 high) = Sha512.hash(signed);
        uint256 shift = addmod(type(uint256).max, 1, L);
        return addmod(littleEndian(low), mulmod(littleEndian(high), shift, L), L);
    }

    /// a * B + b * point, for scalars below 2^253.
    function combine(uint256 a, uint256 b, Point memory point)
        private
        pure
        returns (Point memory sum)
    {
        Point memory base = Point(BASE_X, BASE_Y, 1, mulmod(BASE_X, BASE_Y, P));
        sum = Point(0, 1, 1, 0);
        for (uint256 bit = 1 << 252; bit > 0; bit >>= 1) {
            add(sum, sum);
            if (a & bit != 0) add(sum, base);
            if (b & bit != 0) add(sum, point);
        }
    }

    /// Adds q to p in place. The formulas are complete, so they also double (RFC 8032, 5.1.4).
    function add(Point memory p, Point memory q) private pure {
        unchecked {
            uint256 a = mulmod(p.y + P - p.x, q.y + P - q.x, P);
            uint256 b = mulmod(p.y + p.x, q.y + q.x, P);
            uint256 c = mulmod(mulmod(p.t, q.t, P), 2 * D, P);
            uint256 d = mulmod(p.z, 2 * q.z, P);
            (a, b) = (b + P - a, b + a);
            (c, d) = (d + P - c, d + c);
            p.x = mulmod(a, c, P);
            p.y = mulmod(d, b, P);
            p.z = mulmod(c, d, P);
            p.t = mulmod(a, b, P);
        }
    }

    /// RFC 8032, 5.1.3, with the other sign of x.
    function negatedPointOf(uint256 encoded) private view returns (bool, Point memory point) {
        uint256 y = encoded % 2 ** 255;
        uint256 ySquared = mulmod(y, y, P);
        uint256 divisor = Math.invModPrime(addmod(mulmod(D, ySquared, P), 1, P), P);
        uint256 xSquared = mulmod(addmod(ySquared, P - 1, P), divisor, P);
        uint256 x = Math.modExp(xSquared, (P + 3) / 8, P);
        if (mulmod(x, x, P) != xSquared) x = mulmod(x, ROOT_OF_MINUS_ONE, P);
        if (y >= P || x == 0 || mulmod(x, x, P) != xSquared) return (false, point);
        if (x % 2 == encoded >> 255) x = P - x;
        return (true, Point(x, y, 1, mulmod(x, y, P)));
    }

    function encode(Point memory point) private view returns (uint256) {
        uint256 inverse = Math.invModPrime(point.z, P);
        return mulmod(point.y, inverse, P) | (mulmod(point.x, inverse, P) << 255);
    }

    function littleEndian(bytes32 data) private pure returns (uint256 value) {
        for (uint256 i = 32; i > 0; i--) value = (value << 8) | uint8(data[i - 1]);
    }
}
