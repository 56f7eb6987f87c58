// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {ReentrancyGuard} from "@openzeppelin/contracts/utils/ReentrancyGuard.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Ed25519} from "./Ed25519.sol";

struct Claim {
    bytes32 account;
    address to;
    uint256 amount;
}

/// What every custody contract with a wind-down has.
interface WoundDown {
    function claim(Claim calldata c, address recipient, bytes32[] calldata proof) external;

    function claimable(Claim calldata c)
        external
        view
        returns (uint256 chainId, uint256 time, uint256 paid, uint256 due);
}

/// CU140: the address of the claims that have no other. It passes each on to the recipient that
/// its account's key has signed for. It has no owner, and anybody may deploy it.
contract KeyClaims is ReentrancyGuard {
    using SafeERC20 for IERC20;

    bytes16 private constant TAG = "sls/claim/1";

    WoundDown private immutable custody;
    IERC20 private immutable token;

    mapping(bytes32 key => mapping(uint256 amount => uint256)) public passedOn;

    event PassedOn(bytes32 indexed key, address recipient, uint256 amount);

    error BadRecipient();
    error BadSignature();
    error NothingDue();

    constructor(WoundDown custody_, IERC20 token_) {
        custody = custody_;
        token = token_;
    }

    /// Anybody may send it. Like every claim, it can be repeated when more money has arrived.
    function claim(
        bytes32 key,
        uint256 amount,
        address recipient,
        bytes32[2] calldata signature,
        bytes32[] calldata proof
    ) external nonReentrant {
        if (recipient == address(0) || recipient == address(this)) revert BadRecipient();
        if (recipient == address(token) || recipient == address(custody)) revert BadRecipient();
        bytes32 digest = keccak256(abi.encode(block.chainid, address(this), recipient));
        if (!Ed25519.verify(key, abi.encodePacked(TAG, bytes31(digest)), signature[0], signature[1]))
        {
            revert BadSignature();
        }
        passOn(Claim(key, address(this), amount), recipient, proof);
    }

    /// Anybody can have a claim paid to this address, so a part of it may be here already.
    function passOn(Claim memory c, address recipient, bytes32[] calldata proof) private {
        (,, uint256 paid, uint256 due) = custody.claimable(c);
        // A token that takes a fee has delivered less.
        uint256 here = Math.min(paid - passedOn[c.account][c.amount], token.balanceOf(address(this)));
        if (here + due == 0) revert NothingDue();
        passedOn[c.account][c.amount] = paid + due;
        emit PassedOn(c.account, recipient, here + due);
        if (due > 0) custody.claim(c, recipient, proof);
        if (here > 0) token.safeTransfer(recipient, here);
    }
}
