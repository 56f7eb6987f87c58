"""CCXT places, amends and cancels by REST and by WebSocket, on spot and on a perpetual. It runs in a gateway's data folder."""

import asyncio
import json

import ccxt
import ccxt.pro

exchange = ccxt.pro.hyperliquid(json.load(open("ccxt.json")))


async def until(read, fits):
    while not fits(value := await read()):
        pass
    return value


async def raises(error, call):
    try:
        await call
    except error:
        return
    raise AssertionError(f"no {error.__name__}")


async def trade(symbol, suffix, size, low, high, ask):
    create, edit, cancel = (getattr(exchange, f"{verb}_order{suffix}") for verb in ("create", "edit", "cancel"))

    def seen(watch, fits):
        return asyncio.create_task(until(lambda: watch(symbol), fits))

    book = seen(exchange.watch_order_book, lambda book: book["bids"][0][:2] == [high, 2 * size])
    ended = seen(exchange.watch_orders, lambda orders: any(each["status"] == "canceled" for each in orders))
    order = await create(symbol, "limit", "buy", size, low, {"postOnly": True})
    await edit(order["id"], symbol, "limit", "buy", 2 * size, high)
    await book
    [listed] = await exchange.fetch_open_orders(symbol)
    assert (listed["id"], listed["price"], listed["remaining"]) == (order["id"], high, 2 * size), listed
    await cancel(order["id"], symbol)
    assert (await ended)[-1]["id"] == order["id"]
    await raises(ccxt.OrderNotFound, cancel(order["id"], symbol))
    await raises(ccxt.InvalidOrder, create(symbol, "limit", "buy", size, ask, {"postOnly": True}))
    await raises(ccxt.InsufficientFunds, create(symbol, "limit", "buy", 1000 * size, low))

    known = {each["id"] for each in await exchange.fetch_my_trades(symbol)}
    fills = seen(exchange.watch_my_trades, lambda fills: any(each["id"] not in known for each in fills))
    bought = await create(symbol, "market", "buy", 3 * size, ask)
    assert (bought["filled"], bought["average"]) == (3 * size, ask), bought
    assert (await fills)[-1]["order"] == bought["id"]
    assert (await exchange.fetch_order(bought["id"], symbol))["status"] == "closed"
    fill = (await exchange.fetch_my_trades(symbol))[-1]
    assert (fill["order"], fill["takerOrMaker"], fill["fee"]["currency"]) == (bought["id"], "taker", "USDC"), fill


async def main():
    try:
        perp, spot = "BTC/USDC:USDC", "ACME/USDC"
        assert sorted(await exchange.load_markets()) == [spot, perp]
        assert exchange.options["approvedBuilderFee"]
        for suffix in ("", "_ws"):
            await trade(perp, suffix, 0.002, 49997, 49998, 50005)
            await trade(spot, suffix, 2, 9.97, 9.98, 10.05)
        [position] = await exchange.fetch_positions()
        assert (position["side"], position["contracts"], position["entryPrice"]) == ("long", 0.012, 50005), position
        assert (await exchange.watch_balance())["USDC"]["total"] > 4990
        assert (await exchange.fetch_balance({"type": "spot"}))["ACME"]["total"] == 14
        assert (await exchange.watch_ticker(perp))["bid"] == 49995
        assert (await exchange.watch_bids_asks([spot]))[spot]["ask"] == 10.05
        assert (await exchange.watch_ohlcv(perp, "3m"))[-1][4] == 50005
        assert (await exchange.fetch_ohlcv(spot, "1h"))[-1][4] == 10.05
        assert (await exchange.fetch_funding_rate(perp))["markPrice"] == 50000
        assert (await exchange.fetch_trading_fee(perp))["taker"] > 0
        assert len(await exchange.fetch_closed_orders(perp)) == 4
        stop = await exchange.create_order(perp, "market", "sell", 0.012, 49000, {"stopLossPrice": 49000, "reduceOnly": True})
        assert (await exchange.fetch_order(stop["id"], perp))["stopLossPrice"] == 49000
        await exchange.create_order(perp, "market", "sell", 0.012, 49995, {"reduceOnly": True})
        assert await exchange.fetch_positions() == []
        await raises(ccxt.ExchangeError, exchange.set_margin_mode("isolated", perp, {"leverage": 2}))
        print("done")
    finally:
        await exchange.close()


asyncio.run(asyncio.wait_for(main(), 150))
