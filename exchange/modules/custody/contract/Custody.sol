// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {EIP712} from "@openzeppelin/contracts/utils/cryptography/EIP712.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";
import {EnumerableSet} from "@openzeppelin/contracts/utils/structs/EnumerableSet.sol";
import {Exits} from "./Exits.sol";
import {Log} from "./Log.sol";

/// Holds one token for a Sealstone venue, and pays the withdrawals that a quorum of witnesses has
/// signed. It cannot be upgraded. The numbered rules are in SPEC.md, here and one folder above.
contract Custody is EIP712, Exits {
    using EnumerableSet for EnumerableSet.AddressSet;
    using EnumerableSet for EnumerableSet.Bytes32Set;
    using SafeERC20 for IERC20;

    /// The module's record. `count` and `logHash` are the log as the module knew it at the burn.
    struct Withdrawal {
        bytes32 id;
        address to;
        uint256 amount;
        uint64 count;
        bytes32 logHash;
    }

    struct Request {
        address to;
        uint64 count;
        uint96 amount;
        uint64 payableAt;
    }

    struct PendingRequest {
        Withdrawal withdrawal;
        uint64 payableAt;
    }

    /// What the owner can change after `changeDelay`. The witnesses are in ascending order.
    struct Settings {
        uint128 dailyLimit;
        uint128 depositMin;
        address[] witnesses;
    }

    /// In seconds.
    struct Delays {
        uint32 pay;
        uint32 change;
        uint32 exit;
    }

    /// The first contract's summary ends with `changeAt`.
    struct Summary {
        address token;
        address owner;
        uint256 balance;
        uint256 count;
        bytes32 logHash;
        bool isPaused;
        uint256 available;
        uint256 dailyLimit;
        uint256 depositMin;
        uint256 payDelay;
        uint256 changeDelay;
        uint256 pendingCount;
        uint256 changeAt;
        Phase phase;
        uint256 surplus;
        uint256 heldUntil;
        uint256 exitDelay;
        address predecessor;
        Exit exit;
        uint256 firstCount;
    }

    enum Outcome {
        None,
        Paid,
        Voided
    }

    uint256 private constant WITNESSES_MAX = 16;
    bytes10 private constant MODULE_PREFIX = "sealstone ";
    bytes12 private constant RETURN_PREFIX = 0xffffffffffffffffffffffff;
    bytes32 private constant VOID_TYPE = keccak256("Void(bytes32 id)");
    bytes32 private constant WITHDRAWAL_TYPE =
        keccak256("Withdrawal(bytes32 id,address to,uint256 amount,uint64 count,bytes32 logHash)");

    uint32 private immutable payDelay;
    uint32 private immutable changeDelay;

    Settings private settings;
    Settings private proposed;
    /// When `proposed` may be enacted, or 0 if nothing is proposed.
    uint64 private changeAt;
    bool private isPaused;
    /// No request's delay begins before this time (CU62).
    uint64 private heldUntil;
    uint128 private bucket;
    uint64 private bucketAt;
    /// Those that still have their right to pause.
    EnumerableSet.AddressSet private watchers;
    mapping(uint64 round => EnumerableSet.Bytes32Set) private pendingIds;
    mapping(bytes32 id => Request) private requests;
    mapping(bytes32 id => Outcome) private outcomes;

    event Deposited(uint256 indexed entry, bytes32 indexed account, address from, uint256 amount);
    event Requested(bytes32 indexed id, address to, uint256 amount, uint64 payableAt);
    event Paid(uint256 indexed entry, bytes32 indexed id, address to, uint256 amount);
    event Voided(uint256 indexed entry, bytes32 indexed id);
    event Covered(uint256 indexed entry, uint256 amount);
    event WitnessesReplaced(address[] witnesses, uint64 heldUntil);
    event Paused(address indexed by, bytes32 id);
    event Resumed();
    event WatcherSet(address indexed watcher, bool mayPause);
    event Proposed(Settings settings, uint64 changeAt);
    event Cancelled();
    event Enacted();

    error IsPaused();
    error NotPaused();
    error NotWatcher();
    error BadAccount();
    error BelowMinimum();
    error AlreadyRequested();
    error NoQuorum();
    error NotPending();
    error AboveLimit();
    error AboveSurplus();
    error AlreadySettled();

    modifier unlessPaused() {
        if (isPaused) revert IsPaused();
        _;
    }

    constructor(
        IERC20 token_,
        address owner_,
        Delays memory delays,
        Settings memory first,
        address[] memory watchers_,
        address predecessor_
    ) EIP712("Sealstone custody", "1") Log(predecessor_) Exits(token_, owner_, delays.exit) {
        if (delays.pay == 0 || delays.change == 0) revert BadSettings();
        if (delays.exit < delays.change) revert BadSettings();
        check(first);
        payDelay = delays.pay;
        changeDelay = delays.change;
        settings = first;
        setBucket(first.dailyLimit);
        for (uint256 i = 0; i < watchers_.length; i++) watchers.add(watchers_[i]);
    }

    /// CU2: logs a deposit for a Sealstone account.
    function deposit(bytes32 account, uint256 amount) external nonReentrant unlessPaused {
        // CU31: nobody has the key of a padded EVM address, or of a module's account.
        if (bytes12(account) == 0 || uint96(uint256(account)) == 0) revert BadAccount();
        if (bytes10(account) == MODULE_PREFIX) revert BadAccount();
        uint96 arrived = collect(DEPOSIT, account, amount);
        if (arrived < settings.depositMin) revert BelowMinimum();
        setBucket(available() + arrived);
        emit Deposited(count(), account, msg.sender, arrived);
    }

    /// CU63: adds money that credits nobody, and that is no surplus.
    function cover(uint256 amount) external nonReentrant onlyOwner {
        uint96 arrived = collect(COVER, 0, amount);
        if (arrived == 0) revert BadAmount();
        emit Covered(count(), arrived);
    }

    /// CU8: starts a withdrawal's delay. The signatures are in ascending order of their signers.
    function request(Withdrawal calldata w, bytes[] calldata signatures)
        external
        unlessPaused
        unlessClosed
    {
        checkRecipient(w.to);
        if (w.amount == 0 || w.amount > type(uint96).max) revert BadAmount();
        if (outcomes[w.id] != Outcome.None) revert AlreadyRequested();
        if (!pendingIds[round].add(w.id)) revert AlreadyRequested();
        // CU66: the predecessor may have paid a record from before the move.
        if (w.count < firstCount) revert OtherLog();
        if (w.count > count() || hashAt(w.count) != w.logHash) revert OtherLog();
        if (isReturn(w.id) && w.amount > surplus()) revert AboveSurplus();
        requireQuorum(keccak256(abi.encode(WITHDRAWAL_TYPE, w)), signatures);
        uint64 payableAt = uint64(Math.max(block.timestamp, heldUntil)) + payDelay;
        requests[w.id] = Request(w.to, w.count, uint96(w.amount), payableAt);
        emit Requested(w.id, w.to, w.amount, payableAt);
    }

    /// CU9: pays one request after its delay. CU10: it draws on the bucket.
    function pay(bytes32 id) external nonReentrant unlessPaused unlessClosed {
        if (!pendingIds[round].contains(id)) revert NotPending();
        Request memory due = requests[id];
        if (block.timestamp < due.payableAt) revert TooEarly();
        if (due.amount > available()) revert AboveLimit();
        if (!isReturn(id)) booked = uint128(Math.saturatingSub(booked, due.amount));
        else if (due.amount > surplus()) revert AboveSurplus();
        setBucket(available() - due.amount);
        settle(id, Outcome.Paid);
        append(isReturn(id) ? RETURN : PAYMENT, id, due.to, due.amount);
        emit Paid(count(), id, due.to, due.amount);
        token.safeTransfer(due.to, due.amount);
    }

    /// CU61: the id can never be paid, so the module refunds it. No money leaves, so nothing waits.
    function voidWithdrawal(bytes32 id, bytes[] calldata signatures) external unlessClosed {
        if (outcomes[id] != Outcome.None) revert AlreadySettled();
        requireQuorum(keccak256(abi.encode(VOID_TYPE, id)), signatures);
        settle(id, Outcome.Voided);
        append(VOID, id, address(0), 0);
        emit Voided(count(), id);
    }

    /// CU11: uses up the watcher's right. CU32: `id` is the request that it objects to, or 0.
    function pause(bytes32 id) external unlessPaused {
        if (!watchers.remove(msg.sender) && msg.sender != owner) revert NotWatcher();
        if (id != 0 && !pendingIds[round].contains(id)) revert NotPending();
        isPaused = true;
        emit Paused(msg.sender, id);
    }

    /// CU33: drops the pending requests, whose delays have run on during the pause.
    function resume() external onlyOwner {
        if (!isPaused) revert NotPaused();
        isPaused = false;
        round += 1;
        emit Resumed();
    }

    function setWatcher(address watcher, bool mayPause) external onlyOwner {
        if (mayPause) watchers.add(watcher);
        else watchers.remove(watcher);
        emit WatcherSet(watcher, mayPause);
    }

    /// CU12: announces new settings. It replaces an earlier proposal, and restarts the delay.
    function propose(Settings calldata next) external onlyOwner {
        check(next);
        proposed = next;
        changeAt = uint64(block.timestamp) + changeDelay;
        emit Proposed(next, changeAt);
    }

    function cancel() external onlyOwner {
        if (changeAt == 0) revert NoProposal();
        changeAt = 0;
        emit Cancelled();
    }

    /// CU12: drops the old keys and all pending requests. CU34: a proposal expires.
    function enact() external onlyOwner {
        if (changeAt == 0 || block.timestamp > changeAt + CHANGE_WINDOW) revert NoProposal();
        if (block.timestamp < changeAt) revert TooEarly();
        uint256 left = available();
        settings = proposed;
        setBucket(left);
        changeAt = 0;
        round++;
        emit Enacted();
    }

    /// CU62: the old keys count no more, and what the new ones sign waits as a proposal would.
    function replaceWitnesses(address[] calldata witnesses) external onlyOwner {
        settings.witnesses = witnesses;
        check(settings);
        heldUntil = uint64(block.timestamp) + changeDelay;
        // An open proposal may list the stolen keys.
        delete changeAt;
        round++;
        emit WitnessesReplaced(witnesses, heldUntil);
    }

    function summary() external view returns (Seen memory, Summary memory s) {
        s.token = address(token);
        s.owner = owner;
        s.balance = balance();
        s.count = count();
        s.logHash = hashAt(count());
        s.isPaused = isPaused;
        s.available = available();
        s.dailyLimit = settings.dailyLimit;
        s.depositMin = settings.depositMin;
        s.payDelay = payDelay;
        s.changeDelay = changeDelay;
        s.pendingCount = pendingIds[round].length();
        s.changeAt = block.timestamp > changeAt + CHANGE_WINDOW ? 0 : changeAt;
        s.phase = phase;
        s.surplus = surplus();
        s.heldUntil = heldUntil;
        s.exitDelay = exitDelay;
        s.predecessor = predecessor;
        s.exit = exit;
        s.firstCount = firstCount;
        return (seen(), s);
    }

    /// `next` means nothing unless the summary has a `changeAt`.
    function roles()
        external
        view
        returns (Seen memory, address[] memory, address[] memory, Settings memory next)
    {
        return (seen(), settings.witnesses, watchers.values(), proposed);
    }

    /// CU35: the pending requests below the position `end`, and the position of the first of them.
    function pending(uint256 end, uint256 max)
        external
        view
        returns (Seen memory, uint256 start, PendingRequest[] memory page)
    {
        end = Math.min(end, pendingIds[round].length());
        page = new PendingRequest[](Math.min(max, end));
        start = end - page.length;
        for (uint256 i = 0; i < page.length; i++) {
            bytes32 id = pendingIds[round].at(start + i);
            Request memory r = requests[id];
            Withdrawal memory w = Withdrawal(id, r.to, r.amount, r.count, hashAt(r.count));
            page[i] = PendingRequest(w, r.payableAt);
        }
        return (seen(), start, page);
    }

    /// `payableAt` is 0 unless the withdrawal is pending.
    function progress(bytes32 id)
        external
        view
        returns (Seen memory, Outcome, uint256 payableAt, bool paused, bool limited)
    {
        if (!pendingIds[round].contains(id)) return (seen(), outcomes[id], 0, isPaused, false);
        Request memory r = requests[id];
        return (seen(), Outcome.None, r.payableAt, isPaused, r.amount > available());
    }

    function requireQuorum(bytes32 message, bytes[] calldata signatures) private view {
        bytes32 digest = _hashTypedDataV4(message);
        address[] memory witnesses = settings.witnesses;
        if (3 * signatures.length <= 2 * witnesses.length) revert NoQuorum();
        // Both lists ascend, so one pass finds each signer, and none counts twice.
        uint256 position = 0;
        for (uint256 i = 0; i < signatures.length; i++) {
            address signer = ECDSA.recover(digest, signatures[i]);
            while (position < witnesses.length && witnesses[position] != signer) position++;
            if (position == witnesses.length) revert NoQuorum();
            position += 1;
        }
    }

    function check(Settings memory given) private pure {
        uint256 size = given.witnesses.length;
        if (size == 0 || size > WITNESSES_MAX) revert BadSettings();
        if (given.dailyLimit == 0 || given.depositMin == 0) revert BadSettings();
        address previous = address(0);
        for (uint256 i = 0; i < size; i++) {
            if (given.witnesses[i] <= previous) revert BadSettings();
            previous = given.witnesses[i];
        }
    }

    /// CU2: logs what has really arrived, since a token may charge a fee.
    function collect(uint8 kind, bytes32 subject, uint256 amount) private returns (uint96 arrived) {
        uint256 before = balance();
        token.safeTransferFrom(msg.sender, address(this), amount);
        // Checked after the transfer, whose hooks could execute a signed call of the owner.
        if (isClosed()) revert IsClosed();
        arrived = SafeCast.toUint96(balance() - before);
        booked += arrived;
        append(kind, subject, msg.sender, arrived);
    }

    function settle(bytes32 id, Outcome outcome) private {
        pendingIds[round].remove(id);
        delete requests[id];
        outcomes[id] = outcome;
    }

    /// CU64: such a request returns a plain transfer, and is paid only from the surplus.
    function isReturn(bytes32 id) private pure returns (bool) {
        return bytes12(id) == RETURN_PREFIX;
    }

    /// CU10: what may be paid now. The bucket holds one day's limit, and refills in a day.
    function available() private view returns (uint256) {
        uint256 refill = ((block.timestamp - bucketAt) * settings.dailyLimit) / 1 days;
        return Math.min(bucket + refill, settings.dailyLimit);
    }

    function setBucket(uint256 amount) private {
        bucket = uint128(Math.min(amount, settings.dailyLimit));
        bucketAt = uint64(block.timestamp);
    }
}
