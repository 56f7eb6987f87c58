// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// The log that witnesses report (CU1). It may continue that of an earlier contract (CU66).
abstract contract Log {
    /// `value` is an address of 20 bytes, and an amount of 12 (CU60).
    struct Entry {
        uint8 kind;
        uint256 value;
        bytes32 subject;
        bytes32 logHash;
    }

    /// CU30: every view begins with this, so a client notices a node of another chain.
    struct Seen {
        uint256 chainId;
        uint256 time;
    }

    uint8 internal constant FIRST_CONTRACT_PAYMENT = 2;
    uint8 internal constant DEPOSIT = 3;
    uint8 internal constant PAYMENT = 4;
    uint8 internal constant VOID = 5;
    uint8 internal constant COVER = 6;
    uint8 internal constant RETURN = 7;
    uint8 internal constant MOVE = 8;

    /// The contract whose funds and log this one takes over, or 0.
    address public immutable predecessor;

    /// The count and hash before this contract's own entries.
    uint256 internal firstCount;
    bytes32 internal firstHash;
    Entry[] private log;

    constructor(address predecessor_) {
        predecessor = predecessor_;
        firstHash = sha256(abi.encodePacked(block.chainid, address(this)));
    }

    /// The log's count, its hash after `from` entries (0 if it is shorter), and the next ones.
    function entries(uint256 from, uint256 max)
        external
        view
        returns (Seen memory, uint256, bytes32 logHash, Entry[] memory page)
    {
        if (from < firstCount) {
            (,, logHash, page) = Log(predecessor).entries(from, Math.min(max, firstCount - from));
        } else if (from <= count()) {
            logHash = hashAt(from);
            page = new Entry[](Math.min(max, count() - from));
            for (uint256 i = 0; i < page.length; i++) page[i] = log[from - firstCount + i];
        }
        return (seen(), count(), logHash, page);
    }

    function append(uint8 kind, bytes32 subject, address party, uint96 amount) internal {
        uint256 value = (uint256(uint160(party)) << 96) | amount;
        bytes32 next = sha256(abi.encodePacked(hashAt(count()), kind, subject, value));
        log.push(Entry(kind, value, subject, next));
    }

    function count() internal view returns (uint256) {
        return firstCount + log.length;
    }

    function hashAt(uint256 entry) internal view returns (bytes32) {
        return entry > firstCount ? log[entry - firstCount - 1].logHash : firstHash;
    }

    function seen() internal view returns (Seen memory) {
        return Seen(block.chainid, block.timestamp);
    }
}
