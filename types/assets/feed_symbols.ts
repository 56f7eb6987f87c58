/** The names of price feeds, which several sections of a venue file use. */

export const FEED_SYMBOL_RULE = 'two names of 1 to 12 capital letters and digits with "/" between them, such as BTC/USD';

export const isFeedSymbol = (text: string): boolean => /^[A-Z0-9]{1,12}\/[A-Z0-9]{1,12}$/.test(text);
