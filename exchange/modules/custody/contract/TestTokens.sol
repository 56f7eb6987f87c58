// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.28;

import {ERC20} from "@openzeppelin/contracts/token/ERC20/ERC20.sol";
import {Address} from "@openzeppelin/contracts/utils/Address.sol";

interface Depository {
    function deposit(bytes32 account, uint256 amount) external;
}

struct Deposit {
    bytes32 account;
    uint256 amount;
}

/// For testnets and tests only: anybody may mint it, and anybody may edit its blacklist.
contract TestUsdc is ERC20 {
    uint8 private immutable digits;
    mapping(address => bool) public isBlacklisted;

    constructor(uint8 decimals_) ERC20("Test USD Coin", "USDC") {
        digits = decimals_;
    }

    function decimals() public view override returns (uint8) {
        return digits;
    }

    function mint(address to, uint256 amount) external {
        _mint(to, amount);
    }

    /// Funds the accounts of a testnet in one transaction.
    function mintAndDeposit(Depository custody, Deposit[] calldata deposits) external {
        _approve(address(this), address(custody), type(uint256).max);
        for (uint256 i = 0; i < deposits.length; i++) {
            _mint(address(this), deposits[i].amount);
            custody.deposit(deposits[i].account, deposits[i].amount);
        }
    }

    function setBlacklisted(address account, bool isListed) external {
        isBlacklisted[account] = isListed;
    }

    function _update(address from, address to, uint256 amount) internal virtual override {
        require(!isBlacklisted[from] && !isBlacklisted[to], "account is blacklisted");
        super._update(from, to, amount);
    }
}

/// Burns 1% of every transfer, so the recipient gets less than was sent.
contract FeeUsdc is TestUsdc {
    constructor(uint8 decimals_) TestUsdc(decimals_) {}

    function _update(address from, address to, uint256 amount) internal override {
        uint256 fee = from == address(0) ? 0 : amount / 100;
        if (fee > 0) super._update(from, address(0), fee);
        super._update(from, to, amount - fee);
    }
}

/// Makes one call during its next transfer, as a token with transfer hooks lets a sender do.
contract HookUsdc is TestUsdc {
    address private target;
    bytes private data;

    constructor(uint8 decimals_) TestUsdc(decimals_) {}

    function setHook(address target_, bytes calldata data_) external {
        target = target_;
        data = data_;
        _approve(address(this), target_, type(uint256).max);
    }

    function _update(address from, address to, uint256 amount) internal override {
        address called = target;
        target = address(0);
        if (called != address(0)) Address.functionCall(called, data);
        super._update(from, to, amount);
    }
}
