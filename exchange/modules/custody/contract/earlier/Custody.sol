// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {SafeERC20} from "@openzeppelin/contracts/token/ERC20/utils/SafeERC20.sol";
import {ReentrancyGuard} from "@openzeppelin/contracts/utils/ReentrancyGuard.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {EIP712} from "@openzeppelin/contracts/utils/cryptography/EIP712.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {SafeCast} from "@openzeppelin/contracts/utils/math/SafeCast.sol";
import {EnumerableSet} from "@openzeppelin/contracts/utils/structs/EnumerableSet.sol";

/// Holds one token for a Sealstone venue, and pays the withdrawals that a quorum of witnesses has
/// signed. It cannot be upgraded. The numbered rules are in SPEC.md, here and one folder above.
contract Custody is EIP712, ReentrancyGuard {
    using EnumerableSet for EnumerableSet.AddressSet;
    using EnumerableSet for EnumerableSet.Bytes32Set;
    using SafeERC20 for IERC20;

    /// The subject of a deposit is its account, and that of a payment its withdrawal's id.
    struct Entry {
        uint8 kind;
        uint128 amount;
        bytes32 subject;
        bytes32 logHash;
    }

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
        uint128 amount;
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
    }

    /// CU30: every view begins with this, so a client notices a node of another chain.
    struct Seen {
        uint256 chainId;
        uint256 time;
    }

    uint8 private constant DEPOSIT = 1;
    uint8 private constant PAYMENT = 2;
    uint256 private constant WITNESSES_MAX = 16;
    uint256 private constant CHANGE_WINDOW = 7 days;
    bytes10 private constant MODULE_PREFIX = "sealstone ";
    bytes32 private constant WITHDRAWAL_TYPE =
        keccak256("Withdrawal(bytes32 id,address to,uint256 amount,uint64 count,bytes32 logHash)");

    IERC20 private immutable token;
    address private immutable owner;
    uint32 private immutable payDelay;
    uint32 private immutable changeDelay;
    bytes32 private immutable firstHash;

    Entry[] private log;
    Settings private settings;
    Settings private proposed;
    /// When `proposed` may be enacted, or 0 if nothing is proposed.
    uint64 private changeAt;
    bool private isPaused;
    /// Raising it voids all pending requests at a constant cost.
    uint64 private round;
    uint128 private bucket;
    uint64 private bucketAt;
    /// Those that still have their right to pause.
    EnumerableSet.AddressSet private watchers;
    mapping(uint64 round => EnumerableSet.Bytes32Set) private pendingIds;
    mapping(bytes32 id => Request) private requests;
    mapping(bytes32 id => bool) private isPaid;

    event Deposited(uint256 indexed entry, bytes32 indexed account, address from, uint256 amount);
    event Requested(bytes32 indexed id, address to, uint256 amount, uint64 payableAt);
    event Paid(uint256 indexed entry, bytes32 indexed id, address to, uint256 amount);
    event Paused(address indexed by, bytes32 id);
    event Resumed();
    event WatcherSet(address indexed watcher, bool mayPause);
    event Proposed(Settings settings, uint64 changeAt);
    event Cancelled();
    event Enacted();

    error IsPaused();
    error NotPaused();
    error NotOwner();
    error NotWatcher();
    error BadAccount();
    error BadRecipient();
    error BadSettings();
    error BelowMinimum();
    error AlreadyRequested();
    error OtherLog();
    error NoQuorum();
    error NotPending();
    error TooEarly();
    error AboveLimit();
    error NoProposal();

    modifier onlyOwner() {
        if (msg.sender != owner) revert NotOwner();
        _;
    }

    modifier unlessPaused() {
        if (isPaused) revert IsPaused();
        _;
    }

    constructor(
        IERC20 token_,
        address owner_,
        uint32 payDelay_,
        uint32 changeDelay_,
        Settings memory first,
        address[] memory watchers_
    ) EIP712("Sealstone custody", "1") {
        if (address(token_).code.length == 0 || owner_ == address(0)) revert BadSettings();
        if (payDelay_ == 0 || changeDelay_ == 0) revert BadSettings();
        check(first);
        token = token_;
        owner = owner_;
        payDelay = payDelay_;
        changeDelay = changeDelay_;
        firstHash = sha256(abi.encodePacked(block.chainid, address(this)));
        settings = first;
        setBucket(first.dailyLimit);
        for (uint256 i = 0; i < watchers_.length; i++) watchers.add(watchers_[i]);
    }

    /// CU2: logs what has really arrived, since a token may charge a fee.
    function deposit(bytes32 account, uint256 amount) external nonReentrant unlessPaused {
        // CU31: nobody has the key of a padded EVM address, or of a module's account.
        if (bytes12(account) == 0 || uint96(uint256(account)) == 0) revert BadAccount();
        if (bytes10(account) == MODULE_PREFIX) revert BadAccount();
        uint256 before = token.balanceOf(address(this));
        token.safeTransferFrom(msg.sender, address(this), amount);
        uint96 arrived = SafeCast.toUint96(token.balanceOf(address(this)) - before);
        if (arrived < settings.depositMin) revert BelowMinimum();
        setBucket(available() + arrived);
        append(DEPOSIT, account, arrived);
        emit Deposited(log.length, account, msg.sender, arrived);
    }

    /// CU8: starts a withdrawal's delay. The signatures are in ascending order of their signers.
    function request(Withdrawal calldata w, bytes[] calldata signatures) external unlessPaused {
        if (w.to == address(0) || w.to == address(this)) revert BadRecipient();
        if (isPaid[w.id]) revert AlreadyRequested();
        if (!pendingIds[round].add(w.id)) revert AlreadyRequested();
        if (w.count > log.length || hashAt(w.count) != w.logHash) revert OtherLog();
        requireQuorum(_hashTypedDataV4(keccak256(abi.encode(WITHDRAWAL_TYPE, w))), signatures);
        uint64 payableAt = uint64(block.timestamp) + payDelay;
        requests[w.id] = Request(w.to, w.count, SafeCast.toUint128(w.amount), payableAt);
        emit Requested(w.id, w.to, w.amount, payableAt);
    }

    /// CU9: pays one request after its delay. CU10: it draws on the bucket.
    function pay(bytes32 id) external nonReentrant unlessPaused {
        if (!pendingIds[round].remove(id)) revert NotPending();
        Request memory due = requests[id];
        if (block.timestamp < due.payableAt) revert TooEarly();
        if (due.amount > available()) revert AboveLimit();
        setBucket(available() - due.amount);
        delete requests[id];
        isPaid[id] = true;
        append(PAYMENT, id, due.amount);
        emit Paid(log.length, id, due.to, due.amount);
        token.safeTransfer(due.to, due.amount);
    }

    /// CU11: uses up the watcher's right. CU32: `id` is the request that it objects to, or 0.
    function pause(bytes32 id) external unlessPaused {
        if (!watchers.remove(msg.sender) && msg.sender != owner) revert NotWatcher();
        if (id != 0 && !pendingIds[round].contains(id)) revert NotPending();
        isPaused = true;
        emit Paused(msg.sender, id);
    }

    /// CU33: voids the pending requests, whose delays have run on during the pause.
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

    /// CU12: voids the old keys and all pending requests. CU34: a proposal expires.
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

    function summary() external view returns (Seen memory, Summary memory s) {
        s.token = address(token);
        s.owner = owner;
        s.balance = token.balanceOf(address(this));
        s.count = log.length;
        s.logHash = hashAt(log.length);
        s.isPaused = isPaused;
        s.available = available();
        s.dailyLimit = settings.dailyLimit;
        s.depositMin = settings.depositMin;
        s.payDelay = payDelay;
        s.changeDelay = changeDelay;
        s.pendingCount = pendingIds[round].length();
        s.changeAt = block.timestamp > changeAt + CHANGE_WINDOW ? 0 : changeAt;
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

    /// CU1: the log's length, its hash after `from` entries (0 if it is shorter), and the next ones.
    function entries(uint256 from, uint256 max)
        external
        view
        returns (Seen memory, uint256 count, bytes32 logHash, Entry[] memory page)
    {
        if (from > log.length) return (seen(), log.length, 0, page);
        page = new Entry[](Math.min(max, log.length - from));
        for (uint256 i = 0; i < page.length; i++) page[i] = log[from + i];
        return (seen(), log.length, hashAt(from), page);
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
        returns (Seen memory, bool paid, uint256 payableAt, bool paused, bool limited)
    {
        if (!pendingIds[round].contains(id)) return (seen(), isPaid[id], 0, isPaused, false);
        return (seen(), false, requests[id].payableAt, isPaused, requests[id].amount > available());
    }

    function requireQuorum(bytes32 digest, bytes[] calldata signatures) private view {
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
        uint256 count = given.witnesses.length;
        if (count == 0 || count > WITNESSES_MAX) revert BadSettings();
        if (given.dailyLimit == 0 || given.depositMin == 0) revert BadSettings();
        address previous = address(0);
        for (uint256 i = 0; i < count; i++) {
            if (given.witnesses[i] <= previous) revert BadSettings();
            previous = given.witnesses[i];
        }
    }

    function append(uint8 kind, bytes32 subject, uint128 amount) private {
        bytes32 next = sha256(abi.encodePacked(hashAt(log.length), kind, subject, uint256(amount)));
        log.push(Entry(kind, amount, subject, next));
    }

    function hashAt(uint256 count) private view returns (bytes32) {
        return count == 0 ? firstHash : log[count - 1].logHash;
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

    function seen() private view returns (Seen memory) {
        return Seen(block.chainid, block.timestamp);
    }
}
