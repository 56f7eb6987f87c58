// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {ReentrancyGuard} from "@openzeppelin/contracts/utils/ReentrancyGuard.sol";
import {MerkleProof} from "@openzeppelin/contracts/utils/cryptography/MerkleProof.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Log} from "./Log.sol";

/// The start of every custody contract's summary.
interface Predecessor {
    function summary() external view returns (Log.Seen memory, IERC20 token, address owner);
}

/// The two ways in which all funds leave: a move to a successor, and a wind-down.
abstract contract Exits is Log, ReentrancyGuard {
    using SafeERC20 for IERC20;

    /// The log grows only in Open and Moving. Moved and WoundDown are final.
    enum Phase {
        Unopened,
        Open,
        Moving,
        Moved,
        WindingDown,
        WoundDown
    }

    /// A move has a `successor`, and a wind-down the other three.
    struct Exit {
        uint256 dueAt;
        address successor;
        bytes32 root;
        uint256 total;
        uint256 claimed;
    }

    struct Claim {
        bytes32 account;
        address to;
        uint256 amount;
    }

    uint256 internal constant CHANGE_WINDOW = 7 days;

    IERC20 internal immutable token;
    address internal immutable owner;
    uint32 internal immutable exitDelay;

    Phase internal phase;
    /// Raising it drops all pending requests at a constant cost.
    uint64 internal round;
    /// Deposits and covers, less payments. The rest of the balance is the surplus (CU63).
    uint128 internal booked;
    Exit internal exit;
    mapping(bytes32 leaf => uint256) private paidFor;

    event TookOver(uint256 indexed entry, uint256 amount);
    event MoveProposed(address successor, uint256 dueAt);
    event Moved(uint256 indexed entry, address successor);
    event WindDownProposed(bytes32 root, uint256 total, uint256 dueAt);
    event ExitCancelled();
    event Claimed(bytes32 indexed account, address recipient, uint256 amount);

    error NotOwner();
    error IsClosed();
    error BadRecipient();
    error BadSettings();
    error BadAmount();
    error BadSuccessor();
    error BadProof();
    error OtherLog();
    error TooEarly();
    error NoProposal();
    error NothingDue();

    modifier onlyOwner() {
        if (msg.sender != owner) revert NotOwner();
        _;
    }

    modifier unlessClosed() {
        if (isClosed()) revert IsClosed();
        _;
    }

    constructor(IERC20 token_, address owner_, uint32 exitDelay_) {
        if (address(token_).code.length == 0 || owner_ == address(0)) revert BadSettings();
        token = token_;
        owner = owner_;
        exitDelay = exitDelay_;
        if (predecessor == address(0)) {
            phase = Phase.Open;
        } else {
            (, IERC20 held,) = Predecessor(predecessor).summary();
            if (held != token_) revert BadSuccessor();
        }
    }

    /// CU66: continues the predecessor's log after the entry that has moved the funds here.
    function takeOver(uint256 entry) external {
        if (phase != Phase.Unopened) revert BadSuccessor();
        (,,, Entry[] memory page) = Log(predecessor).entries(entry - 1, 1);
        if (page.length == 0 || page[0].subject != moveIdOf(address(this))) revert OtherLog();
        if (page[0].kind != MOVE && page[0].kind != FIRST_CONTRACT_PAYMENT) revert OtherLog();
        // The first contract logs no recipient, so stolen keys could forge its entry. Its owner
        // may confirm it too, or a mistyped owner of this contract would lock all funds in.
        (,, address earlierOwner) = Predecessor(predecessor).summary();
        bool isOwner = msg.sender == owner || msg.sender == earlierOwner;
        if (page[0].kind != MOVE && !isOwner) revert NotOwner();
        firstCount = entry;
        firstHash = page[0].logHash;
        booked = uint128(Math.min(uint96(page[0].value), balance()));
        phase = Phase.Open;
        emit TookOver(entry, booked);
    }

    /// CU65: everything goes on during the delay, so that customers can leave.
    function proposeMove(address successor) external onlyOwner unlessClosed {
        if (Log(successor).predecessor() != address(this)) revert BadSuccessor();
        phase = Phase.Moving;
        exit = Exit(block.timestamp + exitDelay, successor, 0, 0, 0);
        emit MoveProposed(successor, exit.dueAt);
    }

    /// CU65: writes the last entry, and sends the whole balance. CU34: the proposal expires.
    function move() external nonReentrant onlyOwner {
        if (phase != Phase.Moving) revert NoProposal();
        if (block.timestamp > exit.dueAt + CHANGE_WINDOW) revert NoProposal();
        if (block.timestamp < exit.dueAt) revert TooEarly();
        closeAs(Phase.Moved);
        address successor = exit.successor;
        append(MOVE, moveIdOf(successor), successor, uint96(Math.min(booked, type(uint96).max)));
        emit Moved(count(), successor);
        token.safeTransfer(successor, balance());
    }

    /// CU68: the claims were computed for exactly this log, which now stands still.
    function proposeWindDown(bytes32 root, uint128 total, uint64 count_, bytes32 logHash)
        external
        onlyOwner
        unlessClosed
    {
        if (count_ != count() || logHash != hashAt(count_)) revert OtherLog();
        if (total == 0) revert BadAmount();
        closeAs(Phase.WindingDown);
        exit = Exit(block.timestamp + exitDelay, address(0), root, total, 0);
        emit WindDownProposed(root, total, exit.dueAt);
    }

    /// Withdraws either proposal, as long as no money has left by it.
    function cancelExit() external onlyOwner {
        if (phase != Phase.Moving && phase != Phase.WindingDown) revert NoProposal();
        phase = Phase.Open;
        delete exit;
        emit ExitCancelled();
    }

    /// CU69: anybody may have a claim paid to its address. Only that may name another recipient.
    function claim(Claim calldata c, address recipient, bytes32[] calldata proof)
        external
        nonReentrant
    {
        if (phase != Phase.WindingDown && phase != Phase.WoundDown) revert NoProposal();
        if (exit.dueAt > block.timestamp) revert TooEarly();
        if (recipient != c.to && msg.sender != c.to) revert BadRecipient();
        checkRecipient(recipient);
        if (!MerkleProof.verifyCalldata(proof, exit.root, leafOf(c))) revert BadProof();
        (,, uint256 due) = claimable(c);
        if (due == 0) revert NothingDue();
        phase = Phase.WoundDown;
        paidFor[leafOf(c)] += due;
        exit.claimed += due;
        emit Claimed(c.account, recipient, due);
        token.safeTransfer(recipient, due);
    }

    /// CU70: passes on what would otherwise stay in a closed contract for ever.
    function sweep() external nonReentrant {
        if (phase == Phase.Moved) return token.safeTransfer(exit.successor, balance());
        uint256 excess = Math.saturatingSub(balance() + exit.claimed, exit.total);
        if (phase != Phase.WoundDown || excess == 0) revert NothingDue();
        token.safeTransfer(owner, excess);
    }

    /// CU69: each claim gets the same share, also of money that arrives later.
    function claimable(Claim calldata c)
        public
        view
        returns (Seen memory, uint256 paid, uint256 due)
    {
        if (exit.total == 0) return (seen(), 0, 0);
        uint256 funds = Math.min(balance() + exit.claimed, exit.total);
        paid = paidFor[leafOf(c)];
        due = Math.saturatingSub((c.amount * funds) / exit.total, paid);
        return (seen(), paid, Math.min(due, funds - exit.claimed));
    }

    function checkRecipient(address to) internal view {
        if (to == address(0) || to == address(this) || to == address(token)) revert BadRecipient();
    }

    function isClosed() internal view returns (bool) {
        return phase != Phase.Open && phase != Phase.Moving;
    }

    function balance() internal view returns (uint256) {
        return token.balanceOf(address(this));
    }

    function surplus() internal view returns (uint256) {
        return Math.saturatingSub(balance(), booked);
    }

    /// Drops the pending requests, whose delays would run on unwatched.
    function closeAs(Phase next) private {
        phase = next;
        round++;
    }

    /// A leaf hashes 96 bytes and an inner node 64, so neither can pass for the other.
    function leafOf(Claim calldata c) private pure returns (bytes32) {
        return keccak256(abi.encode(c));
    }

    function moveIdOf(address successor) private pure returns (bytes32) {
        return bytes32(uint256(uint160(successor)));
    }
}
